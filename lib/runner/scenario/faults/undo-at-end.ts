import { NOTICE } from '../../../base/model/timeline.ts'
import { messageOf } from '../../../base/std/message-of.ts'
import { within } from '../../../base/std/poll.ts'
import { undoFault } from '../../../faults/active-fault.ts'
import type { AnyFault, FaultContext, FaultEffect, FaultPlan } from '../../../faults/fault.ts'
import type { ScenarioContext } from '../context.ts'

/** A fault whose injection has begun. */
export interface BegunFault {
  readonly plan: FaultPlan
  /** It has no changes until the injection has returned. */
  effect: FaultEffect
  isHealed: boolean
}

/**
 * Undoes a fault at the end of its scenario, unless it is healed by then. An error is only told,
 * because what has no undo in the journal goes with the deployment.
 */
export function undoAtEnd(
  context: ScenarioContext,
  fault: Pick<AnyFault, 'name' | 'customName' | 'revert'>,
  faultContext: FaultContext,
  begun: BegunFault,
): void {
  const { journal, timeline } = context.state.run
  context.control.undoAtEnd?.(async () => {
    const { plan, effect, isHealed } = begun
    if (isHealed || (effect.changes.length === 0 && !fault.revert)) return
    // The journal's undo has just failed, and the scenario reports that.
    if (journal.pending().some(({ id }) => effect.changes.includes(id))) return
    // The fault's own code may open connections again.
    await using _connections = context
    await within({ what: `the heal of ${plan.subject}`, budget: 'exec' }, () =>
      undoFault(fault, faultContext, plan, effect),
    ).catch((error: unknown) => timeline.emit({ kind: NOTICE, text: messageOf(error) }))
  })
}
