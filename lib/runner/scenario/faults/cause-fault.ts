import { type ActiveFault, cause } from '../../../faults/active-fault.ts'
import type { Fault, FaultEffect, FaultPlan } from '../../../faults/fault.ts'
import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { healedEarlyText } from '../../../verdict/harm.ts'
import type { ScenarioContext } from '../context.ts'
import { markUnproven } from '../deployment/recovery.ts'
import { clearExisting } from './clear-existing.ts'
import { refuseUndeclared } from './declared-faults.ts'
import { OutageGuard } from './outage-guard.ts'
import { refuseBound } from '../pods/pod-pending.ts'
import { HarmWatch } from './harm-watch.ts'

/**
 * Causes a fault for a scenario, which must have declared it, and checks that it took effect.
 *
 * @throws InconclusiveError when the fault was not seen to take effect
 */
export async function causeFault<Params, Plan extends FaultPlan, Effect extends FaultEffect>(
  context: ScenarioContext,
  fault: Fault<Params, Plan, Effect>,
  subject: string,
  params: () => Promise<Params>,
): Promise<ActiveFault<Plan, Effect>> {
  refuseUndeclared(context, fault.name)
  await context.ready()
  const { run, seams } = context
  const guard = new OutageGuard(context)
  const faultContext = seams.faultContext({ ...context.faultContext, timerMs: () => guard.timerMs })
  return run.timeline.span('fault', { subject, text: fault.name }, async () => {
    const watch = new HarmWatch(context)
    const injected = Promise.withResolvers<FaultEffect>()
    const observed = cause(fault, faultContext, await params(), async (plan, inject) => {
      await clearExisting(context)
      await guard.clear(fault, plan)
      await watch.start(fault, plan)
      await markUnproven(context)
      context.hasCausedFault = true
      await closeSessions(context, plan)
      const effect = await seams.fault(context, plan, inject)
      guard.watch(effect, faultContext)
      // A deletion is over once it has happened. Nothing stays closed because of it.
      if (effect.changes.length > 0) context.healedAtMs = undefined
      injected.resolve(effect)
      return effect
    })
    // Kubernetes needs a minute to notice a lost node, and a volume may not have that long.
    const active = await Promise.race([observed, Promise.all([watch.found, injected.promise])])
    if (Array.isArray(active)) {
      const [harm, { changes }] = active
      await guard.release()
      await faultContext.takeBack(changes)
      throw await watch.errorOf(harm, healedEarlyText(harm))
    }
    return {
      ...active,
      heal: healOnHarm(watch, active, async (options) => {
        await guard.release()
        await heal(context, fault.name, active, options)
      }),
    }
  })
}

/** Heals as soon as the watch finds harm, whatever the scenario is doing. Its own heal then only waits. */
function healOnHarm(
  watch: HarmWatch,
  active: ActiveFault,
  healNow: ActiveFault['heal'],
): ActiveFault['heal'] {
  const early = watch.found.then(() => healNow({ waits: false }))
  // The scenario's heal gets the error. Without one, the changes stay due in the journal.
  early.catch(() => undefined)
  return async (options) => {
    watch.stop()
    if (!watch.harm) return healNow(options)
    await early
    if (options?.waits !== false) await active.recovered()
  }
}

async function heal(
  context: ScenarioContext,
  name: string,
  active: ActiveFault,
  options: Parameters<ActiveFault['heal']>[0],
): Promise<void> {
  const { subject } = active.plan
  const { run, seams, waiting } = context
  await run.timeline.span('heal', { subject, text: name }, async () => {
    await seams.whileClosed(context, waiting)
    await seeStillWaiting(context, active)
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
