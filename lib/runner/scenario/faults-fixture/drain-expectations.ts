import { podSchema, withOptions } from '../../../base/model/call-options.ts'
import { AvailabilityError } from '../../../base/model/errors.ts'
import type { ActiveFault } from '../../../faults/active-fault.ts'
import type { Drained, DrainPlan } from '../../../faults/drain-zone.ts'
import { conclude, Expectations, type Findings } from '../checks.ts'
import type { DatabaseContext } from '../deployment/database-context.ts'
import type { PodHandle } from '../pods/pod-handle.ts'

/** Checks of `faults.drainZone(zone)` and `faults.drainNode(pod)`. */
export class DrainExpectations extends Expectations {
  readonly #drain: ActiveFault<DrainPlan, Drained>
  /** What both checks rest on: the answers to the evictions, which the drain has recorded. */
  readonly #seen: Pick<Findings, 'examined' | 'lookedAtMs' | 'isAboutThePast' | 'data'>

  constructor(context: DatabaseContext, drain: ActiveFault<DrainPlan, Drained>) {
    super(context)
    this.#drain = drain
    withOptions(this, { toHaveEvicted: [[podSchema], {}], toHaveBeenRefusedFor: [[podSchema], {}] })
    const { evicted, refused } = drain.effect
    this.#seen = {
      examined: new Set([...evicted.map(({ name }) => name), ...refused.map(({ pod }) => pod)])
        .size,
      lookedAtMs: context.run.timeline.nowMs(),
      isAboutThePast: true,
      data: { evicted, refused },
    }
  }

  /** The pod's eviction was granted, at once or after some refusals. */
  toHaveEvicted(pod: PodHandle): void {
    const { effect, plan } = this.#drain
    const refusal = effect.refused.find((item) => item.pod === pod.name)
    conclude(pod.context.control, 'is evicted', AvailabilityError, {
      ...this.#seen,
      wrong: effect.evicted.some(({ uid }) => uid === pod.placement.uid)
        ? []
        : [
            `Pod ${pod.name} was not evicted from ${plan.place}: ${refusal?.said ?? 'nobody asked'}`,
          ],
      summary: `Pod ${pod.name} was evicted from ${plan.place}.`,
      hint: 'Which PodDisruptionBudget covers it?',
    })
  }

  /** A disruption budget refused the pod's eviction for as long as the drain asked for it. */
  toHaveBeenRefusedFor(pod: PodHandle): void {
    const { evicted, refused } = this.#drain.effect
    const refusal = refused.find((item) => item.pod === pod.name)
    conclude(pod.context.control, 'is not evicted', AvailabilityError, {
      ...this.#seen,
      // Refusals are known only by name, and the handle may be that of an earlier pod.
      wrong: evicted.some(({ name }) => name === pod.name)
        ? [`Pod ${pod.name} was evicted while others were away: its disruption budget allows it.`]
        : [],
      unknown: refusal === undefined ? [`Nobody asked to evict pod ${pod.name}.`] : [],
      summary: `Eviction of pod ${pod.name} was refused ${refusal?.times ?? 0} times: ${refusal?.said ?? ''}`,
    })
  }
}
