import { declarationOf, FAULT_NAMES, type FaultName } from '../../../base/model/built-in-faults.ts'
import type { CallOptions } from '../../../base/model/call-options.ts'

/** The arguments of each method of the fixture `faults`. */
export const FAULT_OPTIONS: Readonly<Record<string, CallOptions>> = Object.fromEntries(
  FAULT_NAMES.flatMap((name): [string, CallOptions][] => {
    const { method } = declarationOf(name)
    return method === undefined ? [] : [[method, argumentsOf(name)]]
  }),
)

function argumentsOf(name: FaultName): CallOptions {
  const { takes, options } = declarationOf(name)
  const optional = Object.entries(options).map(([key, schema]) => [key, schema.optional()] as const)
  return [takes, Object.fromEntries(optional)]
}
