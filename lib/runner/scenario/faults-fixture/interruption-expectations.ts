import { withOptions } from '../../../base/model/call-options.ts'
import { AvailabilityError } from '../../../base/model/errors.ts'
import { type Interruption, noticeText } from '../../../faults/interrupt-instance.ts'
import { conclude, Expectations } from '../checks.ts'
import type { DatabaseContext } from '../deployment/database-context.ts'

/** Checks of `faults.interruptInstance(pod)`. */
export class InterruptionExpectations extends Expectations {
  readonly #context: DatabaseContext
  readonly #effect: Interruption
  readonly #lookedAtMs: number

  constructor(context: DatabaseContext, effect: Interruption) {
    super(context)
    this.#context = context
    this.#effect = effect
    this.#lookedAtMs = context.run.timeline.nowMs()
    withOptions(this, { toHaveStoppedInTime: [0, {}] })
  }

  /** The node's pods had ended when the notice ran out, by themselves or at the end of their grace period. */
  toHaveStoppedInTime(): void {
    const { stopped, stillRunning } = this.#effect
    const summary = noticeText(this.#effect)
    conclude(this.#context.control, 'has stopped in time', AvailabilityError, {
      examined: stopped.length + stillRunning.length,
      lookedAtMs: this.#lookedAtMs,
      isAboutThePast: true,
      data: { stopped, stillRunning },
      wrong: stillRunning.length > 0 ? [summary] : [],
      summary,
      hint: 'Let the disruption budget allow one eviction, and keep preStop and the shutdown under two minutes.',
    })
  }
}
