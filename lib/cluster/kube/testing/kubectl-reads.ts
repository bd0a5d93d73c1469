import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'

/**
 * kubectl's results for texts; null if it refuses them. `read-as-kubectl.lab.test.ts` compares them
 * with the real code. To add a text, give it any value. The test then prints the right one.
 */
export const KUBECTL_READS = {
  /** The value of each text after `a: `, as JSON. */
  scalars: record('scalars', z.string()),
  /** The list of the values in each file, as JSON. */
  files: record('files', z.string()),
  quantities: record('quantities', z.number()),
}

function record<T>(name: string, value: z.ZodType<T>): Record<string, T | null> {
  const text = readFileSync(join(import.meta.dirname, `kubectl-${name}.json`), 'utf8')
  return z.record(z.string(), value.nullable()).parse(JSON.parse(text))
}
