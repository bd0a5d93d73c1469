import { z } from 'zod'
import { isRecord } from '../../cluster/manifests/without-nulls.ts'
import {
  type CustomFault,
  customFaultSchema,
  patchedKindSchema,
} from '../../base/model/custom-fault.ts'
import { DeclarationError } from '../../base/model/errors.ts'
import { FAULT_NAMES } from '../../base/model/scenario.ts'

const PATCHES =
  'A patch can lower spec.replicas of a Deployment or StatefulSet, or add labels to spec.template.spec.nodeSelector of a DaemonSet or to spec.selector of a Service.'

/**
 * Defines a fault of your own: patches of named objects. A scenario lists it under `faults`, and
 * causes it with `faults.inject()`. Its plan, its proof and its undo follow from the patches.
 *
 * @throws DeclarationError if the definition is invalid
 */
export function defineFault(definition: CustomFault): CustomFault {
  return readCustomFault(definition, 'In')
}

/** @param where begins the message of an error */
export function readCustomFault(definition: unknown, where: string): CustomFault {
  const name = isRecord(definition) ? definition['name'] : undefined
  const fault = `${where} ${typeof name === 'string' ? `the custom fault ${name}` : 'a custom fault'}`
  const { data, error } = customFaultSchema.safeParse(definition, { error: problemOf })
  if (!data) {
    // A misspelt field is also a missing one, and its name says more.
    const issue = error.issues.find(({ code }) => code === 'unrecognized_keys') ?? error.issues[0]
    const path = z.core.toDotPath(issue?.path ?? []) || 'the definition'
    const options = issue?.path.includes('patch') ? { hint: PATCHES } : {}
    throw new DeclarationError(`${fault}, ${path} ${issue?.message}.`, options)
  }
  if (FAULT_NAMES.some((builtIn) => builtIn === data.name)) {
    throw new DeclarationError(`${fault}, name must not be that of a built-in fault.`)
  }
  return data
}

function problemOf(issue: z.core.$ZodRawIssue): string {
  if (issue.code === 'unrecognized_keys') return `can't have the field ${issue.keys.join(', ')}`
  if (issue.code === 'invalid_union') {
    return `must be one of ${patchedKindSchema.options.join(', ')}`
  }
  if (issue.input === undefined) return 'is missing'
  if (issue.code === 'too_big') return `is too ${issue.origin === 'string' ? 'long' : 'large'}`
  if (issue.code === 'too_small') {
    return `must not be ${issue.origin === 'number' ? 'negative' : 'empty'}`
  }
  return issue.code === 'invalid_type' ? `must have the type ${issue.expected}` : 'is invalid'
}
