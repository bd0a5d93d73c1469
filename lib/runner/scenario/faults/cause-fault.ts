import { type ActiveFault, cause } from '../../../faults/active-fault.ts'
import { type Fault, type FaultEffect, type FaultPlan, titleOf } from '../../../faults/fault.ts'
import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import type { EventSink } from '../../../cluster/kube/changes.ts'
import { FaultEvents } from '../../run/fault-events.ts'
import type { ScenarioContext } from '../context.ts'
import { refuseUndeclared } from './declared-faults.ts'
import { EarlyEnd } from './early-end.ts'
import { Guards } from './guards.ts'
import { refuseBound } from '../pods/pod-pending.ts'
import { HarmWatch } from './harm-watch.ts'
import { keepZoneClosed } from './keep-zone-closed.ts'
import { type BegunFault, undoAtEnd } from './undo-at-end.ts'
import { printAs } from '../../worker/details/printed-form.ts'
import type { ClusterSnapshot } from '../../../cluster/kube/snapshot.ts'
import { declarationOf } from '../../../base/model/built-in-faults.ts'
import type { SeenFault } from './fault-state.ts'
import { LastingWatch, proveBefore } from './lasting-watch.ts'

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
): Promise<ActiveFault<Plan, Effect>> {
  refuseUndeclared(context, fault.name)
  const title = titleOf(fault)
  await context.ready()
  const { run, seams } = context
  const guards = new Guards(context, fault, params)
  const announced = new FaultEvents(run, title)
  context.control.whenHealed?.(() => announced.end())
  let begun: BegunFault | undefined
  const noteHealed = (): void => {
    if (begun) begun.isHealed = true
  }
  const faultContext = seams.faultContext({
    ...context.faultContext,
    events: announcing(context.faultContext.events, announced, noteHealed),
    timerMs: () => guards.outage.timerMs,
    confirm: () => guards.confirm(),
  })
  const given = await guards.awaitTarget((target) => fault.plan(faultContext, target))
  const early = new EarlyEnd(context, fault, faultContext)
  const watch = new HarmWatch(context, early)
  let noteSeen: (() => void) | undefined
  const guarded = async <Made extends FaultEffect>(
    plan: FaultPlan,
    inject: () => Promise<Made>,
  ): Promise<Made> => {
    const text = `check that ${title} is safe for ${subject.replaceAll('/', ' ')}`
    await announced.prepare(plan, context.databaseNamespace)
    await run.timeline.span('step', { text }, () => guards.clear(plan, watch))
    const { faultState } = context
    await proveBefore(faultState.caused, plan)
    // Somebody may be repairing the cluster, and the scenario can't pass any more.
    if (faultState.endedEarly !== undefined) throw new InconclusiveError(faultState.endedEarly)
    context.hasCausedFault = true
    await closeSessions(context, plan)
    // A cordon extends to new nodes by itself.
    const losesZones = ['zone', 'zones'].includes(fault.reach) && fault.closesNodesBy !== 'cordon'
    noteSeen = context.control.fault?.(title, losesZones ? plan.touches : [])
    begun = { plan, effect: { changes: [] }, isHealed: false }
    undoAtEnd(context, fault, faultContext, begun)
    const made = await seams.fault(context, plan, inject)
    const effect = keepZoneClosed(context, fault, plan, made, {
      over: early.signal,
      refuse: () => params(context.snapshot()),
    })
    begun.effect = effect
    early.injected(plan, effect)
    guards.outage.watch(early)
    guards.gate.injected(effect)
    // A deletion is over once it has happened. Nothing stays closed because of it.
    if (effect.changes.length > 0) context.healedAtMs = undefined
    else void announced.end()
    return effect
  }
  return spanFromBegin(context, { subject, text: title }, async (begin) => {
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
    const lasting = new LastingWatch(context, fault, faultContext, active)
    void early.asked.then(() => lasting.stop())
    const handle = printedAsFault(title, {
      ...active,
      heal: async (options) => {
        if (!seen.isHealing) await context.faultState.beforeHeal?.()
        seen.isHealing = true
        const ended = await early.release()
        if (!ended) return heal(context, title, { active, watch: lasting }, options)
        // A trial goes on after harm, to count what was lost until then.
        if (!ended.harm) throw await watch.errorOf(ended)
        if (options?.waits !== false) await active.recovered()
      },
    })
    const needsHeal = declarationOf(fault.name).method !== undefined
    const seen: SeenFault = {
      name: fault.name,
      active: handle,
      needsHeal,
      isHealing: false,
      watch: lasting,
    }
    context.faultState.caused.push(seen)
    return handle
  })
}

/** Passes a fault's steps on, and tells Kubernetes of its start and its heal. */
function announcing(sink: EventSink, announced: FaultEvents, noteHealed: () => void): EventSink {
  return {
    emit: (event) => {
      sink.emit(event)
      if (event.kind === 'fault.planned') announced.start()
      if (event.kind !== 'fault.healed') return
      noteHealed()
      void announced.end()
    },
  }
}

/**
 * Runs `work`, and writes the span `fault` from its call of `begin` to its end. The clients' phases
 * and a trial count from there, so safety checks and preparations are no part of a fault.
 */
function spanFromBegin<T>(
  { run: { timeline }, faultState }: ScenarioContext,
  about: { readonly subject: string; readonly text: string },
  work: (begin: () => void) => Promise<T>,
): Promise<T> {
  const { promise, resolve } = Promise.withResolvers<T>()
  const begin = (): void => {
    faultState.beganAtMs = timeline.nowMs()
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

async function heal(
  context: ScenarioContext,
  name: string,
  { active, watch }: Pick<SeenFault, 'active' | 'watch'>,
  options: Parameters<ActiveFault['heal']>[0],
): Promise<void> {
  const { subject } = active.plan
  const { run, seams, waiting } = context
  await run.timeline.span('heal', { subject, text: name }, async () => {
    await seams.whileClosed(context, waiting)
    await seeStillWaiting(context, active)
    await watch.prove()
    await using others = new AsyncDisposableStack()
    for (const other of context.faultState.caused)
      others.defer(await other.watch.beforeHeal(active.plan))
    context.healedAtMs = performance.now()
    await seams.heal(() => active.heal(options))
  })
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
