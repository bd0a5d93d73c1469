import type { z } from 'zod'
import { PreflightError } from '../../base/model/errors.ts'
import type { ManifestObject } from './manifest-object.ts'

/** @throws PreflightError for an object that is not understood */
export function parse<T>(schema: z.ZodType<T>, { object, origin }: ManifestObject): T {
  const result = schema.safeParse(object)
  if (result.success) return result.data
  const [issue] = result.error.issues
  throw new PreflightError(
    `${origin}: ${object.kind} ${object.metadata.name}: ${issue?.path.join('.') ?? ''} ${issue?.message ?? 'is not understood'}.`,
  )
}
