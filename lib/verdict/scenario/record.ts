import type { CatchUp } from '../../base/model/catch-up.ts'
import type { ScenarioResult } from '../../base/model/scenario.ts'
import type { CatchUpLimit } from '../checkers/catch-up.ts'
import type { DurabilityEvidence } from '../checkers/durability.ts'
import type { OperationGroup } from '../judge/operation-groups.ts'
import type { Phase } from '../checkers/phases.ts'
import type { ServiceClaim } from '../checkers/service.ts'
import type { Goals } from '../goals.ts'
import type { LoadRecord } from '../judge/cases.ts'
import type { Span } from '../judge/span.ts'
import type { ClientPlace, FaultReach } from './hit-zones.ts'
import type { ScenarioFacts } from './proof.ts'

/** All that a scenario has seen, as plain data. `judgeScenario` needs nothing else. */
export interface ScenarioRecord extends ScenarioFacts {
  readonly demands: ScenarioDemands
  readonly loads: readonly ScenarioLoad[]
  /** Set if it was a trial, which has judged its loads and the goals already. */
  readonly trial?: { readonly survived: boolean | null } | undefined
  /** The errors that have ended its body and its clean-up, and the one about a fault that ended behind its back. */
  readonly errors: Readonly<Partial<Record<ErrorSource, Ended | undefined>>>
}

export type ErrorSource = 'body' | 'cleanUp' | 'spoiled'

/** The fields of a scenario's result that say how it ended. */
export type VerdictFields = Pick<
  ScenarioResult,
  'outcome' | 'errorClass' | 'reason' | 'skip' | 'hint' | 'stack' | 'foreign' | 'mayBeLoad'
>

export interface Ended extends VerdictFields {
  /** Set for lost data, which no early end of a fault excuses. */
  readonly showsLoss?: true
}

/** What the run asks of every fault. */
export interface ScenarioDemands {
  readonly goals?: Goals | undefined
  readonly catchUp?: CatchUpLimit | undefined
  /** The goal `headroom`, if the scenario is one that searches. */
  readonly headroom?: number | undefined
  readonly accept?: readonly string[] | undefined
}

/** One set of clients, from their start to their stop. Times in nanoseconds count from their start. */
export interface ScenarioLoad {
  readonly subject: 'clients' | 'application'
  /** On the run's clock. */
  readonly startedAtMs: number
  readonly load: LoadRecord
  readonly places: readonly ClientPlace[]
  /** The scenario's faults, but for those that were over before the clients came. */
  readonly faults: readonly LoadFault[]
  readonly phases: readonly Phase[]
  /** The same, if a deletion ends when its pod is back. */
  readonly phasesToReturn: readonly Phase[]
  /** What the scenario has claimed of the service. */
  readonly claims: readonly ServiceClaim[]
  /** Absent unless the clients wrote, and made their last reads. */
  readonly loss?: CountedLoss | undefined
  /** Set if `underLoad` has run these clients. */
  readonly held?: HeldLoad | undefined
}

export interface LoadFault extends FaultReach {
  readonly beganNs: number
  /** When its heal began; Infinity without one. */
  readonly healNs: number
  /** When its heal had ended; Infinity or absent without one. */
  readonly healedNs?: number
  /** Whether it lasts longer if its heal comes later. */
  readonly canBeHeld: boolean
}

export interface CountedLoss {
  readonly summary: string
  /** When the last reads began, on the run's clock. */
  readonly readAtMs: number
  /** Absent if the loss is not known. */
  readonly count?: Pick<DurabilityEvidence, 'counts' | 'lostAcknowledged'> | undefined
  /** Set if the scenario only measures it. */
  readonly isMeasured: boolean
  /** Says which writes of earlier loads are lost, unless the scenario allows that. */
  readonly ofEarlierLoads: readonly string[]
}

export interface HeldLoad {
  /** The operations that may be down until the heal. */
  readonly downUntilHeal: readonly OperationGroup[]
  /** The times by which holds have prolonged the faults. */
  readonly holds: readonly Span[]
  /** Set if service was not steady at the end of the hold: that moment, and the zones without a fault. */
  readonly gaveUp?: { readonly atNs: number; readonly zones: readonly string[] } | undefined
  /** Set once the returning servers were awaited. It is empty if the faults have hit none. */
  readonly catchUps?: readonly CatchUp[] | undefined
  /** When the body ended. Nobody watches the servers return from a later fault. */
  readonly bodyEndedNs?: number | undefined
}
