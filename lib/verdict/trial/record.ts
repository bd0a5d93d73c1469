import type { ReturnedZone } from '../judge/downtime.ts'
import type { ServiceWindow } from '../judge/outage.ts'
import type { ApplicationRequests } from '../../base/model/application.ts'
import type { CatchUp } from '../../base/model/catch-up.ts'
import type { CatchUpLimit } from '../checkers/catch-up.ts'
import type { FilledRows } from '../../base/model/fill.ts'
import type { OperationRecord } from '../../base/model/operation.ts'
import type { BackgroundWrites, LoadFacts } from '../../base/model/rate.ts'
import type { Cause, Risk } from '../../base/model/risk.ts'
import type { Displacement, Restart, ZoneTest, ZoneTrial } from '../../base/model/zone-trial.ts'
import type { VolumeSeries } from '../harm.ts'
import type { Doubt, Problem } from './findings.ts'
import type { TrialHistory } from './trial-history.ts'

/** All that a trial has seen, as plain data. `evaluateTrial` needs nothing else. */
export interface TrialRecord {
  readonly plan: TrialPlan
  /** What the fault hit, and for how long. */
  readonly hit: Pick<ZoneTrial, 'pods' | 'primary' | 'nodes' | 'isLong'>
  /** The review before the fault. */
  readonly before: Omit<ZoneTest, 'trial' | 'newRisks'>
  /** The database's own reasons why a good trial would prove nothing. */
  readonly doubts: readonly string[]
  /** How earlier trials have gathered pods in the zone, which may explain an outage. */
  readonly gathered: readonly Cause[]
  readonly course: TrialCourse
  readonly clients: ClientsRecord & { readonly readsMayLag: boolean } & Pick<
      ClientsFacts,
      'load' | 'background'
    >
  readonly pinnedWriter?: PinnedWriter | undefined
  readonly application?: ApplicationRecord | undefined
  readonly earlierWrites?: EarlierWrites | undefined
  /** Absent without the setting `size`, and if `after` is. */
  readonly filled?: FilledRows | undefined
  /** Empty unless the database is a running one. */
  readonly volumes: readonly VolumeSeries[]
  /** Absent if the trial did not get there, or if the database was not healthy again. */
  readonly after?: LastReview | undefined
}

/** The risks that the review at a trial's end found, or why it could not be made. */
export interface LastReview {
  readonly risks?: readonly Risk[]
  readonly error?: string
}

export interface ClientsRecord {
  readonly operations: readonly OperationRecord[]
  /** Absent if the trial broke off before the clients had stopped. */
  readonly end?: ClientsAtEnd | undefined
}

export interface ClientsAtEnd {
  readonly clockUncertaintyNs: number
  /** The zones whose client did not come back. */
  readonly lostZones: readonly string[]
}

/** The application's part in a trial. Its operations have the same clock as the database's. */
export interface ApplicationRecord extends ClientsRecord {
  readonly requests: ApplicationRequests
  readonly load?: LoadFacts | undefined
  /** Its Ready pods before the fault. One on a node that the run may not touch has no zone. */
  readonly pods: readonly { readonly pod: string; readonly zone: string | undefined }[]
}

/** The writer in a cut-off zone that stays with one pod. */
export interface PinnedWriter {
  readonly pod: string
  /** Whether the client's other connections go through a proxy. */
  readonly isProxied: boolean
}

/** One fault in one zone, and what the database may do about it. */
export interface TrialPlan extends Pick<
  ZoneTrial,
  'zone' | 'fault' | 'towards' | 'limitMs' | 'hasNoLimit' | 'secondFailure'
> {
  /** The zones whose clients must be served. */
  readonly others: readonly string[]
  readonly hasOneWriter: boolean
  /** The primary is in the zone, so another server must be seen to take over. */
  readonly hasPrimary: boolean
  /** Acknowledged writes of this age may be lost; 0: none. */
  readonly rpoMs: number
  /** The goal `p99`. */
  readonly p99Ms?: number
  readonly catchUp?: CatchUpLimit
  /** The goal `headroom`, if this trial makes the search. */
  readonly headroom?: number
  /**
   * Set for the search after a passed outage of the same zone. That one has shown the service and the time to catch
   * up after the heal, without a backlog of ours. So this trial then checks only the data, and that the servers rejoin.
   */
  readonly isReturnKnown?: true
  /** Set if the setting `accept` allows a load that is not carried. */
  readonly acceptsErrors?: true
  /** The zone stays dark for at least this long, unless the database has failed already. */
  readonly holdMs: number
  /** The zone must be back this long after the injection. A trial that has not decided by then is unknown. */
  readonly deadline?: { readonly ms: number; readonly reason: string }
  /** The pods that short timers replace early, where the fault takes most pods of a Deployment. */
  readonly movedEarly?: readonly string[]
}

/** What a trial saw besides the history. */
export interface TrialCourse {
  readonly dark: ServiceWindow
  /** From then on, the fault was seen to act, and no pod in another zone was restarted or displaced. */
  readonly settledNs?: number
  readonly unavailable: readonly Cause[]
  readonly diagnoses: readonly Diagnosis[]
  readonly lostServices: readonly string[]
  readonly restarts?: readonly Restart[]
  readonly displaced?: readonly Displacement[]
  /** Set once the second failure has hit these pods. */
  readonly second?: { readonly pods: readonly string[]; readonly stuck: readonly StuckPod[] }
  /** Set if the fault was ended to keep it from damaging a running database. */
  readonly harm?: Cause
  /** Why the fault ended early, if the plan's deadline or somebody else ended it. */
  readonly cutShort?: string
  /** From the heal to the end of the load; absent if the trial didn't get there. */
  readonly after?: ServiceWindow
  /** Absent after a failure, because the trial doesn't wait for the zone then. */
  readonly returned?: ReturnedZone
  readonly stoppedNs?: number
  readonly notRejoined?: string
  /** Set if a probe has killed a server that did not rejoin. */
  readonly probeKill?: Cause
  readonly catchUp?: CatchUp
  /** The servers that took writes for separate clusters after the heal, by their own answers. */
  readonly rivalPrimaries?: readonly string[] | undefined
  /** What ended the trial during or after the heal. A failure before it still counts. */
  readonly error?: string
}

/** A restarted pod that doesn't serve. */
export interface StuckPod {
  readonly pod: string
  /** A sentence without its full stop. */
  readonly state: string
  /** Set if its StatefulSet has made no new pod. */
  readonly isUncreated?: true
}

/** A cause that the servers give while a zone is dark. */
export interface Diagnosis extends Cause {
  /** Nothing but the zone's return can end it, so the trial need not wait for its limit. */
  readonly isFinal?: true
}

/** What has become of the acknowledged writes that earlier trials or loads left in the same deployment. */
export interface EarlierWrites {
  readonly count: number
  readonly lost: number
  /** Those whose sets could not be read. */
  readonly unread: number
}

/** What the verdict on one set of clients rests on. */
export interface ClientsFacts {
  readonly plan: TrialPlan
  readonly course: TrialCourse
  readonly history: TrialHistory
  /** Set for the clients of an application that takes no test data. */
  readonly onlyReads?: boolean
  /** Set if the fault ended early because of the database's other clients. */
  readonly isCutShort?: boolean
  /** Infinity if a client's clock was never compared with the run's. */
  readonly clockUncertaintyNs: number
  /** Absent if no earlier trial left writes in this deployment, or if this one broke off. */
  readonly earlierWrites?: EarlierWrites | undefined
  readonly load?: LoadFacts | undefined
  readonly background?: BackgroundWrites | undefined
  /** Failures of the service that the history doesn't show. */
  readonly problems?: readonly Problem[]
  /** Other reasons why the trial can't prove survival. */
  readonly doubts: readonly Doubt[]
}
