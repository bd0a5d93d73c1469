import type { Cause } from '../../../base/model/risk.ts'
import type { VolumeSeries } from '../../../verdict/harm.ts'
import type { FaultName } from '../../../base/model/built-in-faults.ts'
import type { ActiveFault } from '../../../faults/active-fault.ts'
import type { LastingWatch } from './lasting-watch.ts'
import type { V1Pod } from '@kubernetes/client-node'
import { isPodReady } from '../../../cluster/kube/pod-state.ts'

/** A fault that has taken effect. */
export interface SeenFault {
  readonly name: FaultName
  readonly active: ActiveFault
  /** False for the deletion of a pod. */
  readonly needsHeal: boolean
  /** Set once its heal has begun. */
  isHealing: boolean
  readonly watch: LastingWatch
}

/** What a scenario remembers around its faults. A database declares the fields that only it uses. */
export interface FaultState {
  readonly caused: SeenFault[]
  /** How one of the faults ended before its heal, if one did. */
  endedEarly?: string
  /** Each heal waits for this. */
  beforeHeal?: (() => Promise<unknown>) | undefined
  /** The watch of the latest fault that could harm a running database. */
  harmWatch:
    | { readonly harm: Cause | undefined; readonly volumes: readonly VolumeSeries[] }
    | undefined
  /** The zones that the scenario has hit. Their state is the run's own doing. */
  takenZones: readonly string[]
  /** Journal ids of the faults that can hit other people's pods. */
  readonly sharedChanges: string[]
  /** When the latest fault made its first change, on the run's clock. */
  beganAtMs: number
}

/** A fault acts until its heal begins. A deletion has no heal, and ends when its pod is Ready again. */
export function stillActs(
  { needsHeal, isHealing, active }: SeenFault,
  pods: readonly V1Pod[],
): boolean {
  if (needsHeal) return !isHealing
  return !pods.some((pod) => `pod/${pod.metadata?.name}` === active.plan.subject && isPodReady(pod))
}
