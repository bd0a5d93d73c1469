import type { CatchUp } from '../../../base/model/catch-up.ts'
import type { Phase } from '../../../verdict/checkers/phases.ts'
import type { OperationRecord } from '../../../base/model/operation.ts'
import type { ScenarioContext } from '../context.ts'
import type { OperationGroup } from '../../../verdict/judge/operation-groups.ts'
import type { FaultRecord } from '../faults/fault-record.ts'
import type { ServiceClaim } from '../../../verdict/checkers/service.ts'
import type { BackgroundWrites, LoadFacts } from '../../../base/model/rate.ts'
import type { ClientPlace } from '../../../verdict/scenario/hit-zones.ts'
import type { EarlierWrites } from '../../../verdict/trial/record.ts'

/** What `underLoad` and the matchers of its clients tell each other. */
export interface LoadNotes {
  /** It is also the default of the matchers. */
  readonly downUntilHeal: OperationGroup | boolean
  /** The limit of each wait for steady service. */
  readonly waitMs: number
  /** Set if service was not steady at the end of the hold: that moment, and the zones without a fault. */
  gaveUp?: { readonly atNs: number; readonly zones: readonly string[] }
  /** The times by which holds have prolonged the faults, on the run's clock. */
  readonly holds: { readonly fromMs: number; readonly untilMs: number }[]
  /** Set once the returning servers were awaited. */
  catchUps?: readonly CatchUp[]
  bodyEndedNs?: number
  /** Holds the open faults of a body that ends the load itself. */
  beforeEnd?: () => Promise<void>
}

/** What a scenario's matchers have said of its clients. */
export interface Said {
  readonly claims: ServiceClaim[]
  isLossMeasured?: true
}

/** What checks need of `Clients`. */
export interface CheckedClients {
  readonly context: ScenarioContext
  /** Default: those of the database. */
  readonly subject?: 'clients' | 'application'
  readonly records: readonly OperationRecord[]
  readonly readsMayLag: boolean
  readonly clockUncertaintyNs: number
  readonly loadFacts?: LoadFacts
  readonly background?: BackgroundWrites | undefined
  /** On the run's clock. */
  readonly startedAtMs: number
  /** When everything was last read, on the run's clock. */
  readonly lastReadsAtMs: number
  /** The schema or keyspace of zonefall's tables; undefined if the clients write elsewhere. */
  readonly dataName: string | undefined
  readonly notes?: LoadNotes | undefined
  readonly said: Said
  /** What these clients have found of the writes of the scenario's earlier ones. */
  readonly earlierWrites?: EarlierWrites | undefined
  /** Where the clients run, and the faults that were over before they came. */
  readonly places: {
    readonly agents: readonly ClientPlace[]
    readonly healedBefore: readonly FaultRecord[]
  }
  nowNs(): number
  recordsSoFar(): readonly OperationRecord[]
  endLoad(): Promise<readonly OperationRecord[]>
  sinceFaultMs(): number
  /** See `phasesOf`. */
  phases(endsAtReturn?: boolean): Phase[]
}
