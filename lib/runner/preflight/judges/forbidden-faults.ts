import type { FaultName } from '../../../base/model/scenario.ts'
import type { Request } from '../facts.ts'
import { asReason } from '../refusal.ts'
import type { Refusal } from '../../../base/model/refusal.ts'

/** The checks that ask for a permission. Any other refusal still stops the run. */
const PERMISSIONS: ReadonlySet<string> = new Set(['faults', 'rights', 'role'])

/**
 * The optional faults of a request that are not allowed, each with the reason.
 *
 * @param judge finds the refusals of a request for one fault
 */
export async function forbiddenFaults(
  request: Request,
  { optional = [] }: { readonly optional?: readonly FaultName[] },
  judge: (one: Request) => Promise<readonly Refusal[]>,
): Promise<Record<string, string>> {
  const forbidden: Record<string, string> = {}
  for (const fault of request.faults.filter((one) => optional.includes(one))) {
    const refusals = await judge({ ...request, faults: [fault] })
    const refusal = refusals.find(({ check }) => PERMISSIONS.has(check))
    if (refusal) forbidden[fault] = asReason(refusal)
  }
  return forbidden
}
