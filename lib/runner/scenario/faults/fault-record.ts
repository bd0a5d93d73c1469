import type { V1Pod } from '@kubernetes/client-node'
import {
  declarationOf,
  type FaultName,
  lastsUntilHealed,
} from '../../../base/model/built-in-faults.ts'
import type { CatchUp } from '../../../base/model/catch-up.ts'
import type { Cause } from '../../../base/model/risk.ts'
import { isPodReady } from '../../../cluster/kube/pod-state.ts'
import type { ActiveFault } from '../../../faults/active-fault.ts'
import { type AnyFault, type FaultPlan, titleOf } from '../../../faults/fault.ts'
import type { OutageLimit } from '../../preflight/outage/outage-limit.ts'
import type { Timeline } from '../../run/timeline.ts'
import type { LastingWatch } from './lasting-watch.ts'

/** `underLoad` and a trial heal as the scenario. The clean-up heals what is left at its end. */
export type Healer = 'scenario' | 'guard' | 'clean-up'

/** What `underLoad` has made of a fault of its body. `held-longer` means longer than `--hold`. */
export type Holding = 'held' | 'held-longer' | 'healed-by-body' | 'no-clients'

/** What a fault has once it was seen to take effect. */
interface Seen {
  /** What the scenario gets. */
  readonly handle: ActiveFault
  readonly watch: LastingWatch
}

/** See `ReturnWatch`. */
export interface Returning {
  readonly probeKill: Cause | undefined
  readonly progress: number
  readonly killedInVain: Promise<void>
  unlessKilled<Result>(waiting: Promise<Result>): Promise<Result>
  caughtUp(): Promise<CatchUp | undefined>
}

interface Injection {
  readonly id: string
  readonly fault: Pick<AnyFault, 'name' | 'customName'>
  readonly plan: FaultPlan
  readonly limit: OutageLimit | undefined
  readonly timeline: Timeline
}

/** One fault of a scenario, from the start of its injection. Its times are on the run's clock. */
export class FaultRecord {
  /** Each of its events has this as `faultId`. */
  readonly id: string
  readonly name: FaultName
  readonly title: string
  readonly plan: FaultPlan
  /** For how long it may last, if that has a limit. */
  readonly limit: OutageLimit | undefined
  /** Its changes in the journal. There are none until the injection has returned. */
  changes: readonly string[] = []
  /** When it made the first change that the database can feel. Each time is Infinity until it has come. */
  beganAtMs = Infinity
  /** When it was seen to act. */
  seenAtMs = Infinity
  healBeganAtMs = Infinity
  healedAtMs = Infinity
  seen: Seen | undefined
  /** Who has begun its heal. */
  healer: Healer | undefined
  /** Set by `underLoad`. */
  holding: Holding | undefined
  /** Set when its servers are free to return, if clients run then. */
  returning: Returning | undefined
  /** The pods that had not caught up from another fault when this one hit them. */
  readonly inherited = new Set<string>()
  readonly #timeline: Timeline

  constructor({ id, fault, plan, limit, timeline }: Injection) {
    this.id = id
    this.name = fault.name
    this.title = titleOf(fault)
    this.plan = plan
    this.limit = limit
    this.#timeline = timeline
  }

  get state(): 'injecting' | 'active' | 'healing' | 'healed' {
    if (this.healedAtMs < Infinity) return 'healed'
    if (this.healer) return 'healing'
    return this.seen ? 'active' : 'injecting'
  }

  /** The deletion of a pod has no heal, so it stays active. */
  get awaitsHeal(): boolean {
    return this.state === 'active' && declarationOf(this.name).method !== undefined
  }

  /** Whether it lasts longer if its heal comes later. */
  get canBeHeld(): boolean {
    return lastsUntilHealed(this.name)
  }

  /** A fault acts until its heal begins, and a deletion until its pod is Ready again. */
  stillActs(pods: readonly V1Pod[]): boolean {
    const isBack = (pod: V1Pod): boolean =>
      `pod/${pod.metadata?.name}` === this.plan.subject && isPodReady(pod)
    return this.awaitsHeal || (this.state === 'active' && !pods.some(isBack))
  }

  /**
   * The one way to end a fault. A heal that has failed may be tried again. One that has succeeded is
   * never repeated, because that could end a later fault in the same place.
   */
  async heal(healer: Healer, undo: () => Promise<void>): Promise<void> {
    if (this.state === 'healed') return
    this.healer ??= healer
    this.healBeganAtMs = Math.min(this.healBeganAtMs, this.#timeline.nowMs())
    const about = { faultId: this.id, subject: this.plan.subject, text: this.title }
    // The clean-up has one span for all faults.
    await (healer === 'clean-up' ? undo() : this.#timeline.span('heal', about, undo))
  }
}

/** How one of the faults ended before its heal, if one did. */
export function howEndedEarly(faults: readonly FaultRecord[]): string | undefined {
  return faults.map(({ seen }) => seen?.watch.endedEarly).find(Boolean)
}

/** Proves those of the faults that would end with a pod which the scenario is about to touch. */
export async function proveBefore(
  faults: readonly FaultRecord[],
  next: Pick<FaultPlan, 'touches'>,
): Promise<void> {
  await Promise.all(faults.map(async ({ seen }) => seen?.watch.beforeFault(next)))
}
