import { type ActiveFault, cause, undoFault } from '../../../faults/active-fault.ts'
import { type Fault, type FaultEffect, type FaultPlan, titleOf } from '../../../faults/fault.ts'
import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { FaultEvents } from '../../run/fault-events.ts'
import type { ScenarioContext } from '../context.ts'
import { refuseUndeclared } from './declared-faults.ts'
import { EarlyEnd } from './early-end.ts'
import { Guards } from './guards.ts'
import { refuseBound } from '../pods/pod-pending.ts'
import { HarmWatch } from './harm-watch.ts'
import { tellHoldEffect } from './hold-effect.ts'
import { keepZoneClosed } from './keep-zone-closed.ts'
import { undoAtEnd } from './undo-at-end.ts'
import { printAs } from '../../worker/details/printed-form.ts'
import type { ClusterSnapshot } from '../../../cluster/kube/snapshot.ts'
import { randomLetters } from '../../../base/std/ids.ts'
import type { EventSink } from '../../../cluster/kube/changes.ts'
import { FaultRecord, howEndedEarly, proveBefore } from './fault-record.ts'
import { LastingWatch } from './lasting-watch.ts'
import type { Timeline } from '../../run/timeline.ts'
import { watchingNewNodes } from './watching-new-nodes.ts'

/**
 * Causes a fault for a scenario, which must have declared it, and checks that it took effect.
 *
 * @throws InconclusiveError when the fault was not seen to take effect
 */
export async function causeFault<Params, Plan extends FaultPlan, Effect extends FaultEffect>(
  context: ScenarioContext,
  fault: Fault<Params, Plan, Effect>,
  subject: string,
  params: (snapshot: ClusterSnapshot) => Promise<Params>,
  newGuards = (): Guards<Params> => new Guards(context, fault, params),
): Promise<ActiveFault<Plan, Effect>> {
  refuseUndeclared(context, fault.name)
  const title = titleOf(fault)
  await context.ready()
  const { run, seams, faultState } = context
  const { timeline } = run
  const guards = newGuards()
  const announced = new FaultEvents(run, title)
  context.control.whenHealed?.(() => announced.end())
  const id = randomLetters(8)
  // The record exists once the guards have cleared the fault.
  let record: FaultRecord
  const faultContext = seams.faultContext({
    ...context.faultContext,
    ...(faultState.load && { holdMs: faultState.load.holdMs }),
    events: recording(timeline, announced, () => record),
    timerMs: () => guards.outage.timerMs,
    confirm: () => guards.confirm(),
  })
  const given = await guards.awaitTarget((target) => fault.plan(faultContext, target))
  const early = new EarlyEnd(context)
  const watch = new HarmWatch(context, early)
  let noteSeen: (() => void) | undefined
  const guarded = async <Made extends FaultEffect>(
    plan: FaultPlan,
    inject: () => Promise<Made>,
  ): Promise<Made> => {
    const text = `check that ${title} is safe for ${subject.replaceAll('/', ' ')}`
    await announced.prepare(plan, context.databaseNamespace)
    await timeline.span('step', { text }, () => guards.clear(plan, watch))
    await proveBefore(faultState.caused, plan)
    // Somebody may be repairing the cluster, and the scenario can't pass any more.
    const endedEarly = howEndedEarly(faultState.caused)
    if (endedEarly !== undefined) throw new InconclusiveError(endedEarly)
    record = new FaultRecord({ id, fault, plan, limit: guards.outage.limit, timeline })
    if (faultState.caused.length === 0) context.atEnd(async () => tellHoldEffect(context))
    faultState.caused.push(record)
    await closeSessions(context, plan)
    noteSeen = context.control.fault?.(title)
    const undo = (): Promise<void> => undoFault(fault, faultContext, plan, record)
    undoAtEnd(context, fault, record, undo)
    const made = await seams.fault(context, plan, inject)
    const effect = keepZoneClosed(context, fault, plan, made, {
      over: early.signal,
      refuse: () => params(context.snapshot()),
    })
    record.changes = effect.changes
    early.injected(() => record.heal('guard', undo))
    guards.outage.watch(early)
    guards.gate.injected(effect)
    // A deletion is over once it has happened. Nothing stays closed because of it.
    if (effect.changes.length === 0) void announced.end()
    return effect
  }
  return spanFromBegin(timeline, { faultId: id, subject, text: title }, async (begin) => {
    const observed = cause(fault, faultContext, given, guarded, begin)
    // Kubernetes needs a minute to notice a lost node, and a volume may not have that long.
    const active = await Promise.race([observed, early.ended])
    if (!('heal' in active)) {
      const error = await watch.errorOf(active)
      // This one also names the risks behind the harm.
      context.control.spoil?.(error)
      throw error
    }
    noteSeen?.()
    const lasting = new LastingWatch(
      context,
      watchingNewNodes(context, fault),
      faultContext,
      active,
    )
    void early.asked.then(() => lasting.stop())
    const handle = printedAsFault(title, {
      ...active,
      heal: async (options) => {
        if (record.state === 'active') await faultState.load?.beforeHeal()
        const ended = await early.release()
        if (!ended && record.state !== 'healed')
          return record.heal('scenario', () => checkAndHeal(context, active, lasting, options))
        // A trial goes on after harm, to count what was lost until then.
        if (ended && !ended.harm) throw await watch.errorOf(ended)
        if (options?.waits !== false) await active.recovered()
      },
    })
    record.seen = { handle, watch: lasting }
    return handle
  })
}

/** Gives a fault's events its id, notes their times in its record, and tells Kubernetes of them. */
function recording(
  timeline: Timeline,
  announced: FaultEvents,
  recordOf: () => FaultRecord,
): EventSink {
  return {
    emit: (event) => {
      if (!event.kind.startsWith('fault.')) return timeline.emit(event)
      const [record, atMs] = [recordOf(), timeline.nowMs()]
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
  context: ScenarioContext,
  active: ActiveFault,
  watch: LastingWatch,
  options: Parameters<ActiveFault['heal']>[0],
): Promise<void> {
  const { seams, waiting, faultState } = context
  await seams.whileClosed(context, waiting)
  await seeStillWaiting(context, active)
  await watch.prove()
  await using others = new AsyncDisposableStack()
  for (const { seen } of faultState.caused)
    if (seen) others.defer(await seen.watch.beforeHeal(active.plan))
  await seams.heal(() => active.heal(options))
}

/**
 * Checks that the pods that should wait for these nodes still do, right before the nodes are
 * opened.
 */
async function seeStillWaiting(
  { waiting }: ScenarioContext,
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
async function closeSessions(context: ScenarioContext, { touches }: FaultPlan): Promise<void> {
  const { cluster } = context.run
  for (const touched of touches.filter((item) => item.startsWith('pod/'))) {
    const name = touched.slice('pod/'.length)
    const pod = await orAbsent(
      cluster.core.readNamespacedPod({ namespace: context.databaseNamespace, name }),
    )
    if (pod?.metadata?.uid !== undefined) await context.closeConnections(pod.metadata.uid)
  }
}
