import type { Search } from '../../../base/model/headroom.ts'
import type { Cause } from '../../../base/model/risk.ts'
import type { VolumeSeries } from '../../../verdict/harm.ts'
import type { FaultRecord } from './fault-record.ts'
import type { Markers } from './markers.ts'

/** What a scenario remembers around its faults. A database declares the fields that only it uses. */
export interface FaultState {
  readonly caused: FaultRecord[]
  /** Set while the body of `underLoad` runs. A fault's own timers must allow for its hold. */
  load?:
    | {
        readonly holdMs: number
        beforeHeal(): Promise<unknown>
        /** Called at the end of the hold of another load that runs inside this body. */
        afterHold?(held: { readonly fromMs: number; readonly waitedMs: number }): Promise<unknown>
      }
    | undefined
  /** Set while a trial or `underLoad` runs. Its faults' servers are then watched as they return. */
  returns?:
    | {
        readonly markers: Markers | undefined
        /** Set if the scenario repairs the replicas itself, so that they may stay behind until then. */
        isRepaired?: true
      }
    | undefined
  /** The scenario's search for headroom, with the clients that have made it, and their start on the run's clock. */
  searched?: { readonly by: object; readonly startedAtMs: number; readonly search: Search }
  /** Set by a trial, which follows `--hold` by its own rules. */
  hasTrial?: true
  /** The watch of the latest fault that could harm a running database. */
  harmWatch:
    | { readonly harm: Cause | undefined; readonly volumes: readonly VolumeSeries[] }
    | undefined
  /** The zones that the scenario has hit. Their state is the run's own doing. */
  takenZones: readonly string[]
  /** Journal ids of the faults that can hit other people's pods. */
  readonly sharedChanges: string[]
}
