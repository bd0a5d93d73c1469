import { type ActiveFault, cause, type Inject, undoFault } from '../../../faults/active-fault.ts'
import {
  type Fault,
  type FaultContext,
  type FaultEffect,
  type FaultPlan,
  titleOf,
} from '../../../faults/fault.ts'
import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { FaultEvents } from '../../run/fault-events.ts'
import { whyStopped } from '../../run/run-stop.ts'
import type { ActionContext } from './action-context.ts'
import { refuseUndeclared } from './declared-faults.ts'
import { EarlyEnd } from './early-end.ts'
import { Guards } from './guards.ts'
import { refuseBound } from './refuse-bound.ts'
import { HarmWatch } from './harm-watch.ts'
import { tellHoldEffect } from './hold-effect.ts'
import { keepZoneClosed } from './keep-zone-closed.ts'
import { undoAtEnd } from './undo-at-end.ts'
import { printAs } from '../../worker/details/printed-form.ts'
import type { ClusterSnapshot } from '../../../cluster/kube/snapshot.ts'
import { randomLetters } from '../../../base/std/ids.ts'
import type { EventSink } from '../../../cluster/kube/changes.ts'
import { FaultRecord, howEndedEarly, proveBefore } from './fault-record.ts'
import { noteSize } from './note-size.ts'
import { LastingWatch } from './lasting-watch.ts'
import { ReturnWatch } from './return-watch.ts'
import type { Timeline } from '../../run/timeline.ts'
import { watchingNewNodes } from './watching-new-nodes.ts'

/**
 * Causes a fault for a scenario, which must have declared it, and checks that it took effect.
 *
 * @throws InconclusiveError when the fault was not seen to take effect
 */
export async function causeFault<Params, Plan extends FaultPlan, Effect extends FaultEffect>(
  context: ActionContext,
  fault: Fault<Params, Plan, Effect>,
  subject: string,
  params: (snapshot: ClusterSnapshot) => Promise<Params>,
  newGuards = (): Guards<Params> => new Guards(context, fault, params),
): Promise<ActiveFault<Plan, Effect>> {
  refuseUndeclared(context, fault.name)
  await context.ready()
  if (context.faultState.caused.length === 0) await noteSize(context)
  const title = titleOf(fault)
  const guards = newGuards()
  const announced = new FaultEvents(context.run, title)
  context.control.whenHealed?.(() => announced.end())
  const id = randomLetters(8)
  const { load } = context.faultState
  const early = new EarlyEnd(context)
  const faultContext = context.seams.faultContext({
    ...context.faultContext,
    ...(load && { holdMs: load.holdMs }),
    events: recording(context, id, announced),
    timerMs: () => guards.outage.timerMs,
    confirm: () => guards.confirm(),
    whyEnded: () => (early.signal.aborted ? 'The fault was ended early.' : whyStopped(context.run)),
  })
  const given = await guards.awaitTarget((target) => fault.plan(faultContext, target))
  const steps = new FaultSteps({
    context,
    fault,
    id,
    subject,
    params,
    guards,
    announced,
    early,
    faultContext,
  })
  const about = { faultId: id, subject, text: title }
  return spanFromBegin(context.run.timeline, about, (begin) => steps.run(given, begin))
}

interface Causing<Params, Plan extends FaultPlan, Effect extends FaultEffect> {
  readonly context: ActionContext
  readonly fault: Fault<Params, Plan, Effect>
  readonly id: string
  readonly subject: string
  readonly params: (snapshot: ClusterSnapshot) => Promise<Params>
  readonly guards: Guards<Params>
  readonly announced: FaultEvents
  readonly early: EarlyEnd
  readonly faultContext: FaultContext
}

/** The steps of one fault: it is cleared, injected, observed and healed. */
class FaultSteps<Params, Plan extends FaultPlan, Effect extends FaultEffect> {
  readonly #causing: Causing<Params, Plan, Effect>
  readonly #early: EarlyEnd
  readonly #harm: HarmWatch
  #noteSeen: (() => void) | undefined

  constructor(causing: Causing<Params, Plan, Effect>) {
    this.#causing = causing
    this.#early = causing.early
    this.#harm = new HarmWatch(causing.context, this.#early)
  }

  /** Returns once the fault is observed. The last step is the result's `heal`. */
  async run(given: Params, begin: () => void): Promise<ActiveFault<Plan, Effect>> {
    const { context, fault, faultContext, id } = this.#causing
    const clearAndInject: Inject = async (plan, inject) => {
      await this.#clear(plan)
      return this.#inject(plan, inject)
    }
    const active = await this.#observe(cause(fault, faultContext, given, clearAndInject, begin))
    const watch = new LastingWatch(context, watchingNewNodes(context, fault), faultContext, active)
    void this.#early.asked.then(() => watch.stop())
    const handle = printedAsFault(titleOf(fault), {
      ...active,
      heal: (options) => this.#heal(active, watch, options),
    })
    const record = recordOf(context, id)
    record.seen = { handle, watch }
    record.seenAtMs = context.run.timeline.nowMs()
    ReturnWatch.begin(context, record, 'effect')
    return handle
  }

  /** Lets the guards judge the plan. Nothing has been changed if this throws. */
  async #clear(plan: FaultPlan): Promise<void> {
    const { context, fault, subject, guards, announced } = this.#causing
    const { caused } = context.faultState
    const text = `check that ${titleOf(fault)} is safe for ${subject.replaceAll('/', ' ')}`
    await announced.prepare(plan, context.databaseNamespace)
    await context.run.timeline.span('step', { text }, () => guards.clear(plan, this.#harm))
    await proveBefore(caused, plan)
    // Somebody may be repairing the cluster, and the scenario can't pass any more.
    const endedEarly = howEndedEarly(caused)
    if (endedEarly !== undefined) throw new InconclusiveError(endedEarly)
  }

  /** Records the fault and its undo, makes its changes, and lets the guards watch it. */
  async #inject<Made extends FaultEffect>(
    plan: FaultPlan,
    inject: () => Promise<Made>,
  ): Promise<Made> {
    const { context, fault, id, params, guards, announced, faultContext } = this.#causing
    const { timeline } = context.run
    const record = new FaultRecord({ id, fault, plan, limit: guards.outage.limit, timeline })
    const { caused } = context.faultState
    if (caused.length === 0) context.atEnd(async () => tellHoldEffect(context))
    await ReturnWatch.before(context, record)
    caused.push(record)
    await closeSessions(context, plan)
    this.#noteSeen = context.control.fault?.(titleOf(fault))
    const undo = (): Promise<void> => undoFault(fault, faultContext, plan, record)
    undoAtEnd(context, fault, record, undo)
    const made = await context.seams.fault(context, plan, inject)
    const effect = keepZoneClosed(context, fault, plan, made, {
      over: this.#early.signal,
      refuse: () => params(context.snapshot()),
    })
    record.changes = effect.changes
    this.#early.injected(() => record.heal('guard', undo))
    guards.outage.watch(this.#early)
    guards.gate.injected(effect)
    // A deletion is over once it has happened. Nothing stays closed because of it.
    if (effect.changes.length === 0) void announced.end()
    return effect
  }

  /** Waits until the fault is seen to act, unless a guard ends it first. */
  async #observe(observed: Promise<ActiveFault<Plan, Effect>>): Promise<ActiveFault<Plan, Effect>> {
    // Kubernetes needs a minute to notice a lost node, and a volume may not have that long.
    const active = await Promise.race([observed, this.#early.ended])
    if (!('heal' in active)) {
      const error = await this.#harm.errorOf(active)
      // This one also names the risks behind the harm.
      this.#causing.context.control.spoil?.(error)
      throw error
    }
    this.#noteSeen?.()
    return active
  }

  async #heal(
    active: ActiveFault<Plan, Effect>,
    watch: LastingWatch,
    options: Parameters<ActiveFault['heal']>[0],
  ): Promise<void> {
    const { context, id } = this.#causing
    const record = recordOf(context, id)
    if (record.state === 'active') await context.faultState.load?.beforeHeal()
    const ended = await this.#early.release()
    if (!ended && record.state !== 'healed')
      return record.heal('scenario', () =>
        checkAndHeal(context, record, { active, watch }, options),
      )
    // A trial goes on after harm, to count what was lost until then.
    if (ended && !ended.harm) throw await this.#harm.errorOf(ended)
    if (options?.waits !== false) await active.recovered()
  }
}

/** A fault has its record once the guards have cleared it. */
function recordOf({ faultState }: ActionContext, id: string): FaultRecord {
  const record = faultState.caused.find((one) => one.id === id)
  if (!record) throw new Error(`The fault ${id} has not been cleared.`)
  return record
}

/** Gives a fault's events its id, notes their times in its record, and tells Kubernetes of them. */
function recording(context: ActionContext, id: string, announced: FaultEvents): EventSink {
  const { timeline } = context.run
  return {
    emit: (event) => {
      if (!event.kind.startsWith('fault.')) return timeline.emit(event)
      const [record, atMs] = [recordOf(context, id), timeline.nowMs()]
      timeline.emit({ ...event, atMs, faultId: record.id })
      if (event.kind === 'fault.planned') {
        record.beganAtMs = atMs
        announced.start()
      } else if (event.kind === 'fault.healed') {
        record.healedAtMs = atMs
        void announced.end()
      }
    },
  }
}

/**
 * Runs `work`, and writes the span `fault` from its call of `begin` to its end. The clients' phases
 * and a trial count from there, so safety checks and preparations are no part of a fault.
 */
function spanFromBegin<T>(
  timeline: Timeline,
  about: Parameters<Timeline['span']>[1],
  work: (begin: () => void) => Promise<T>,
): Promise<T> {
  const { promise, resolve } = Promise.withResolvers<T>()
  const begin = (): void => {
    // The caller gets the error.
    timeline.span('fault', about, () => promise).catch(() => undefined)
  }
  resolve(work(begin))
  return promise
}

/** Makes a fault print as its name and what it did, without its plan. */
export function printedAsFault<Plan extends FaultPlan, Effect extends FaultEffect>(
  name: string,
  active: ActiveFault<Plan, Effect>,
): ActiveFault<Plan, Effect> {
  const { subject, text } = active.plan
  return printAs(active, 'Fault', () => ({ name, subject, text }))
}

/** Makes the last checks that need the fault, and heals it. */
async function checkAndHeal(
  context: ActionContext,
  record: FaultRecord,
  { active, watch }: { readonly active: ActiveFault; readonly watch: LastingWatch },
  options: Parameters<ActiveFault['heal']>[0],
): Promise<void> {
  const { seams, waiting, faultState } = context
  await seams.whileClosed(context, waiting)
  await seeStillWaiting(context, active)
  await watch.prove()
  await using others = new AsyncDisposableStack()
  for (const { seen } of faultState.caused)
    if (seen) others.defer(await seen.watch.beforeHeal(active.plan))
  ReturnWatch.begin(context, record, 'heal')
  const healing = seams.heal(() => active.heal(options))
  await (record.returning?.unlessKilled(healing) ?? healing)
}

/**
 * Checks that the pods that should wait for these nodes still do, right before the nodes are
 * opened.
 */
async function seeStillWaiting(
  { waiting }: ActionContext,
  { expectedReasons: { closedNodes } }: ActiveFault,
): Promise<void> {
  for (const pod of waiting.filter(({ placement }) => closedNodes.includes(placement.node ?? ''))) {
    const unknown = await refuseBound(pod)
    if (unknown.length > 0) throw new InconclusiveError(unknown.join(' '))
    waiting.splice(waiting.indexOf(pod), 1)
  }
}

/**
 * Closes the connections with touched pods. The driver would try for ever to reach a node that goes
 * away without a word.
 */
async function closeSessions(context: ActionContext, { touches }: FaultPlan): Promise<void> {
  const { cluster } = context.run
  for (const touched of touches.filter((item) => item.startsWith('pod/'))) {
    const name = touched.slice('pod/'.length)
    const pod = await orAbsent(
      cluster.core.readNamespacedPod({ namespace: context.databaseNamespace, name }),
    )
    if (pod?.metadata?.uid !== undefined) await context.closeConnections(pod.metadata.uid)
  }
}
