import { type ActiveFault, cause } from '../../lib/faults/active-fault.ts'
import type { AnyFault, FaultContext } from '../../lib/faults/fault.ts'
import type { Zone } from '../../lib/base/model/target.ts'
import { nodesOf, podIn } from '../benches/probe-zones.ts'

/** The place where a fault is tried: three zones, each with a pod of the probe set. */
export interface CrashSite {
  readonly context: FaultContext
  readonly zones: readonly [Zone, Zone, Zone]
  /** Reports that the fault is in effect. The process can be killed at this step too. */
  readonly observed: () => void
}

/** Faults that are in effect, in the order in which they were caused. */
export type CausedFaults = Map<unknown, ActiveFault>

/**
 * Causes a fault on its own trial target, after the faults that it depends on. Skips those that
 * were caused before.
 *
 * @param container of the pods, for faults that need a process
 */
export async function causeTrial(
  fault: AnyFault,
  { context, zones }: Pick<CrashSite, 'context' | 'zones'>,
  container: string,
  caused: CausedFaults,
): Promise<void> {
  if (caused.has(fault)) return
  const params = await fault.trial?.({
    zones,
    nodesOf,
    podIn: (zone) => podIn(context, zone),
    container,
    first: async (other, its) => {
      if (!caused.has(other)) caused.set(other, await cause(other, context, its))
    },
  })
  caused.set(fault, await cause(fault, context, params))
}
