import { z } from 'zod'
import type { Reason } from '../cluster/scheduling/scheduler-explanation.ts'
import { InconclusiveError } from '../base/model/errors.ts'
import { WaitTimeoutError } from '../base/std/poll.ts'
import { refuseEndedByAws } from './timer.ts'
import { withListener } from './first-change.ts'
import {
  type AnyFault,
  type Fault,
  type FaultContext,
  type FaultEffect,
  type FaultPlan,
  type Observation,
  titleOf,
} from './fault.ts'
import { withOptions } from '../base/model/call-options.ts'
import type { FaultEventData } from '../base/model/fault-events.ts'

/**
 * The nodes that a fault has closed. The scheduler must give this reason for them, and for no
 * others.
 */
export interface ExpectedReasons {
  readonly closedNodes: readonly string[]
  readonly because: Extract<Reason, 'unschedulable' | 'untolerated-taint'>
}

/** A fault that was seen to take effect. It lasts until `heal()`. */
export interface ActiveFault<
  Plan extends FaultPlan = FaultPlan,
  Effect extends FaultEffect = FaultEffect,
> {
  /** With the names of everything that the fault touches. */
  readonly plan: Plan
  /**
   * The results of the injection, such as the pods that a drain evicted and the refused evictions.
   */
  readonly effect: Effect
  /**
   * The proof that the fault took effect. It comes from another source than the call that made the
   * fault.
   */
  readonly observation: Observation
  /** The reason that the scheduler must give for the nodes, if the fault closes nodes. */
  readonly expectedReasons: ExpectedReasons
  /**
   * Undoes the fault and waits until everything is back that it took away: nodes, and pods by their
   * names. With `waits: false`, that wait is left to `recovered()`.
   */
  heal(options?: { readonly waits?: boolean }): Promise<void>
  /** Waits until everything that the fault took away is back, no matter who undid the fault. */
  recovered(): Promise<void>
}

/** Allows another injection in place of a fault's own; planted defects use this. */
export type Inject = <Effect extends FaultEffect>(
  plan: FaultPlan,
  inject: () => Promise<Effect>,
) => Promise<Effect>

/**
 * Plans a fault, injects it, and checks that it took effect. Reports each step. The fault begins
 * with the first change that the database can feel, and is injected once that change is accepted.
 *
 * @param begin called when the fault begins
 * @throws InconclusiveError if it can't be injected or isn't seen; its changes stay due in the
 * journal
 */
export async function cause<Params, Plan extends FaultPlan, Effect extends FaultEffect>(
  fault: Fault<Params, Plan, Effect>,
  context: FaultContext,
  params: Params,
  through: Inject = (_plan, inject) => inject(),
  begin?: () => void,
): Promise<ActiveFault<Plan, Effect>> {
  const plan = await fault.plan(context, params)
  const { subject, text, touches } = plan
  const tell = tellerOf(fault, context, subject)
  let [hasBegun, isInjected] = [false, false]
  const sending = (): void => {
    if (hasBegun) return
    hasBegun = true
    begin?.()
    // Reports count from this event.
    tell('fault.planned', text, { touches })
  }
  const accepted = (leavesUndo: boolean): void => {
    if (isInjected) return
    isInjected = true
    tell('fault.injected', text, { changes: leavesUndo ? 1 : 0 })
  }
  const injecting = withListener(context, { sending, accepted })
  const effect = await through(plan, () => fault.inject(injecting, plan))
  // There may have been nothing to change, as in a zone that somebody has cordoned.
  sending()
  accepted(effect.changes.length > 0)
  let observation: Observation
  try {
    observation = await fault.observe(context, plan, effect)
  } catch (error) {
    if (!(error instanceof WaitTimeoutError)) throw error
    throw new InconclusiveError(`The fault ${titleOf(fault)} of ${subject} was not observed.`, {
      cause: error,
      ...(fault.hint === undefined ? {} : { hint: fault.hint }),
    })
  }
  tell('fault.observed', observation.text, observation.data)
  const recovered = async (): Promise<void> => {
    await fault.recovered(context, plan, effect)
    tell('fault.recovered', `What ${titleOf(fault)} took away is back.`, {})
  }
  const heal: ActiveFault['heal'] = async ({ waits = true } = {}) => {
    await undoFault(fault, context, plan, effect)
    refuseEndedByAws(effect.changes)
    if (waits) await recovered()
  }
  return withOptions(
    { plan, effect, observation, expectedReasons: reasonsFor(fault, plan), heal, recovered },
    { heal: [0, { waits: z.boolean().optional() }], recovered: [0, {}] },
  )
}

/** Takes back what a fault has changed. It checks nothing, and doesn't wait for what the fault took away. */
export async function undoFault(
  fault: Pick<AnyFault, 'name' | 'customName' | 'revert'>,
  context: FaultContext,
  { subject }: FaultPlan,
  { changes }: FaultEffect,
): Promise<void> {
  await context.takeBack(changes)
  await fault.revert?.()
  const tell = tellerOf(fault, context, subject)
  tell('fault.healed', `What ${titleOf(fault)} changed is taken back.`, {})
}

function tellerOf(
  { name, customName }: Pick<AnyFault, 'name' | 'customName'>,
  { events }: FaultContext,
  subject: string,
): <Kind extends keyof FaultEventData>(
  kind: Kind,
  text: string,
  data: FaultEventData[Kind],
) => void {
  const names = { fault: name, ...(customName !== undefined && { customName }) }
  return (kind, text, data) => events.emit({ kind, subject, text, data: { ...names, ...data } })
}

function reasonsFor(
  { closesNodesBy }: Pick<AnyFault, 'closesNodesBy'>,
  { touches }: FaultPlan,
): ExpectedReasons {
  const touched = closesNodesBy === 'nothing' ? [] : touches
  return {
    closedNodes: touched.flatMap((item) =>
      item.startsWith('node/') ? [item.slice('node/'.length)] : [],
    ),
    because: closesNodesBy === 'cordon' ? 'unschedulable' : 'untolerated-taint',
  }
}
