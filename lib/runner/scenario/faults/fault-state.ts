import type { Cause } from '../../../base/model/risk.ts'
import type { VolumeSeries } from '../../../verdict/harm.ts'
import type { FaultName } from '../../../base/model/built-in-faults.ts'
import type { ActiveFault } from '../../../faults/active-fault.ts'

/** A fault that has taken effect. */
export interface SeenFault {
  readonly name: FaultName
  readonly active: ActiveFault
  /** False for the deletion of a pod. */
  readonly needsHeal: boolean
  /** Set once its heal has begun. */
  isHealing: boolean
}

/** What a scenario remembers around its faults. A database declares the fields that only it uses. */
export interface FaultState {
  readonly caused: SeenFault[]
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
