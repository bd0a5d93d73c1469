import { setTimeout as delay } from 'node:timers/promises'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { STORY } from '../../../base/model/timeline.ts'
import { BUDGETS } from '../../../base/std/budgets.ts'
import { messageOf } from '../../../base/std/message-of.ts'
import type { ActiveFault } from '../../../faults/active-fault.ts'
import { type AnyFault, type FaultContext, type FaultPlan, titleOf } from '../../../faults/fault.ts'
import type { Run } from '../../run/run.ts'
import type { ScenarioControl } from '../../worker/conduct.ts'

/** The parts of a `ScenarioContext` that the watch uses. */
export interface WatchedScenario {
  readonly run: Pick<Run, 'timeline' | 'startedAtEpochMs'>
  readonly control: Pick<ScenarioControl, 'spoil'>
}

/**
 * Asks a fault every few seconds whether it still holds, and once more before its heal or the
 * scenario's verdict. If it doesn't, the scenario can't pass, and only an earlier failure counts.
 */
export class LastingWatch {
  /** How the fault ended before its heal, if it did. */
  endedEarly: string | undefined
  readonly #scenario: WatchedScenario
  readonly #fault: AnyFault
  readonly #asked: Parameters<AnyFault['endedEarly']>
  readonly #over = new AbortController()
  #heldAtMs: number
  #ownHeals = 0
  #proof: Promise<void> | undefined

  constructor(
    scenario: WatchedScenario,
    fault: AnyFault,
    context: FaultContext,
    { plan, effect }: Pick<ActiveFault, 'plan' | 'effect'>,
  ) {
    this.#scenario = scenario
    this.#fault = fault
    this.#asked = [context, plan, effect]
    this.#heldAtMs = scenario.run.timeline.nowMs()
    void this.#keepLooking()
  }

  /** For a fault that the run itself has ended. */
  stop(): void {
    this.#over.abort()
  }

  /** Makes the last check. It never throws, because the heal must follow in any case. */
  prove(): Promise<void> {
    const ask = async (): Promise<string | undefined> =>
      (await this.#endedEarly()) ?? this.#fault.proveAgain?.(...this.#asked)
    this.#proof ??= this.#look(ask)
      .catch((error: unknown) =>
        this.#spoil(`It is not known whether ${this.#name} has lasted: ${messageOf(error)}`),
      )
      .finally(() => this.stop())
    return this.#proof
  }

  /** Call it before the scenario deletes a pod, or injects another fault that may replace one. */
  async beforeFault(other: Pick<FaultPlan, 'touches'>): Promise<void> {
    const hitsItsPod = this.#sharedWith(other).some((one) => one.startsWith('pod/'))
    if (this.#fault.endsWithItsPod && hitsItsPod) await this.prove()
  }

  /**
   * Call it before the scenario heals another fault. That may end this one too, as the heal of a
   * cordon ends a drain of the same zone.
   *
   * @returns the function to call after that heal
   */
  async beforeHeal(other: FaultPlan): Promise<() => Promise<void>> {
    if (this.#over.signal.aborted || this.#sharedWith(other).length === 0) return async () => {}
    await this.#look().catch(() => undefined)
    this.#ownHeals += 1
    return async () => {
      if ((await this.#endedEarly().catch(() => undefined)) !== undefined) this.stop()
      this.#ownHeals -= 1
    }
  }

  async #keepLooking(): Promise<void> {
    const options = { signal: this.#over.signal, ref: false }
    while (await delay(BUDGETS.faultLook, true, options).catch(() => false)) {
      // After an error, the next look decides.
      await this.#look().catch(() => undefined)
    }
  }

  async #look(ask: () => Promise<string | undefined> = () => this.#endedEarly()): Promise<void> {
    if (this.#over.signal.aborted) return
    const { timeline, startedAtEpochMs } = this.#scenario.run
    const askedAtMs = timeline.nowMs()
    const change = await ask()
    if (change === undefined) this.#heldAtMs = Math.max(this.#heldAtMs, askedAtMs)
    if (change === undefined || this.#ownHeals > 0) return
    const [from, until] = [this.#heldAtMs, timeline.nowMs()].map((atMs) =>
      new Date(startedAtEpochMs + atMs).toISOString().slice(11, 19),
    )
    this.#spoil(
      `Something ended ${this.#name} before its heal. ${change} That showed ${from === until ? 'at' : `between ${from} and`} ${until} UTC.`,
      this.#heldAtMs,
    )
  }

  #spoil(text: string, heldAtMs?: number): void {
    if (this.#over.signal.aborted) return
    this.stop()
    const { run, control } = this.#scenario
    this.endedEarly = text
    const hint =
      'Tell whoever is on call about the run, and pause what repairs the cluster by itself.'
    control.spoil?.(new InconclusiveError(text, heldAtMs === undefined ? {} : { hint }), heldAtMs)
    run.timeline.emit({ kind: STORY, text })
  }

  #endedEarly(): Promise<string | undefined> {
    return this.#fault.endedEarly(...this.#asked)
  }

  #sharedWith({ touches }: Pick<FaultPlan, 'touches'>): string[] {
    const [, plan] = this.#asked
    return touches.filter((one) => plan.touches.includes(one))
  }

  get #name(): string {
    const [, { subject }] = this.#asked
    return `the fault ${titleOf(this.#fault)} of ${subject.replaceAll('/', ' ')}`
  }
}
