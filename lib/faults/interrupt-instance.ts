import { InconclusiveError } from '../base/model/errors.ts'
import type { Shutdown } from '../base/model/fault-numbers.ts'
import { listOf } from '../base/std/list-of.ts'
import { until } from '../base/std/poll.ts'
import { formatDuration } from '../base/std/text.ts'
import { cordonNodes, openedEarly } from './cordon-zone.ts'
import { deletedNode } from './delete-node.ts'
import { drainNode } from './drain-node.ts'
import { type Drained, type DrainPlan, evictAll } from './drain-zone.ts'
import type { Fault, FaultContext } from './fault.ts'
import { podsOn } from './instance-plan.ts'
import { deleteByForce } from './release-terminated-node.ts'
import {
  terminateInstance,
  type TerminationEffect,
  type TerminationParams,
  type TerminationPlan,
} from './terminate-instance.ts'

/** Source: EC2 user guide, "Spot Instance interruption notices". */
const NOTICE_MS = 120_000

export interface InterruptionPlan extends TerminationPlan {
  readonly drain: DrainPlan
}

export interface Interruption extends TerminationEffect, Pick<Drained, 'refused'> {
  /** The pods that had ended before the termination, with their time since the notice. */
  readonly stopped: readonly { readonly pod: string; readonly afterMs: number }[]
  /** The pods that were still there when the notice ran out. */
  readonly stillRunning: readonly string[]
}

type InterruptionFault = Fault<Omit<TerminationParams, 'abrupt'>, InterruptionPlan, Interruption>

/**
 * What a Spot instance goes through under a handler of its notice: a drain, and two minutes later the termination.
 * If a pod is still there, the instance loses its power, because a shutdown would give the pod more time.
 */
export const interruptInstance: InterruptionFault = interruptionBy(terminateInstance)

/** Auto Mode would wait for a pod that is still there, so that one is deleted by force. */
export const interruptedNode: InterruptionFault = interruptionBy({
  ...deletedNode,
  calls: [...deletedNode.calls, ['kubernetes', 'delete pods', 'pods']],
  inject: async (context, plan) => {
    const effect = await deletedNode.inject(context, plan)
    const left = plan.abrupt ? await podsOn(context, plan.instances) : []
    for (const pod of left) await deleteByForce(context, pod)
    return effect
  },
})

function interruptionBy(termination: typeof terminateInstance): InterruptionFault {
  const calls = new Map([...drainNode.calls, ...termination.calls].map((one) => [one.join(), one]))
  return {
    ...termination,
    name: 'interrupt-instance',
    does: 'drains a node, and terminates its instance two minutes later',
    calls: [...calls.values()],
    plan: async (view, params) => {
      const plan = await termination.plan(view, params)
      const { zone = '', node, id } = plan.instances[0] ?? {}
      const drain = await drainNode.plan(view, { ...params, name: zone, giveUpMs: NOTICE_MS })
      const text = `Drain ${node} (${id}) in ${zone}, and terminate it two minutes later.`
      return { ...plan, text, drain }
    },
    inject: async (context, plan) => {
      const { drain } = plan
      const cordon = { changes: await cordonNodes(context, drain.nodes) }
      const over = new AbortController()
      const [{ refused }, stopped] = await Promise.all([
        evictAll(context, drain, over.signal),
        watchNotice(context, plan, cordon).finally(() => over.abort()),
      ])
      // The guards have judged the cluster of two minutes ago.
      await context.confirm?.()
      await refuseEnded(context, drain, cordon)
      const stillRunning = drain.pods
        .map(({ name }) => name)
        .filter((name) => !stopped.some(({ pod }) => pod === name))
      const ended = await termination.inject(context, { ...plan, abrupt: stillRunning.length > 0 })
      const changes = [...cordon.changes, ...ended.changes]
      return { ...ended, changes, refused, stopped, stillRunning }
    },
    observe: async (context, plan, effect) => {
      const abrupt = effect.stillRunning.length > 0
      const { text, data } = await termination.observe(context, { ...plan, abrupt }, effect)
      const shutdown: Shutdown = abrupt ? 'overdue' : 'drained'
      return { text: `${text} ${noticeText(effect)}`, data: { ...data, shutdown } }
    },
  }
}

/**
 * Waits until the notice has run out, and notes when each pod was first seen to be gone.
 *
 * @throws InconclusiveError if the fault is ended meanwhile
 */
async function watchNotice(
  context: FaultContext,
  { drain, instances }: InterruptionPlan,
  cordon: TerminationEffect,
): Promise<Interruption['stopped']> {
  const beganMs = performance.now()
  const stopped = new Map<string, number>()
  await until(
    { what: `the notice of ${drain.place} to run out`, budget: 'faultHeld', intervalMs: 1000 },
    async () => {
      const present = (await podsOn(context, instances)).map(({ metadata }) => metadata?.uid)
      const afterMs = Math.round(performance.now() - beganMs)
      for (const { name, uid } of drain.pods)
        if (!present.includes(uid)) stopped.getOrInsert(name, afterMs)
      await refuseEnded(context, drain, cordon)
      return afterMs >= NOTICE_MS || `${formatDuration(NOTICE_MS - afterMs)} are left`
    },
  )
  return [...stopped].map(([pod, afterMs]) => ({ pod, afterMs }))
}

/** Whoever uncordons the node wants the fault to end, as a guard does. */
async function refuseEnded(
  context: FaultContext,
  drain: DrainPlan,
  cordon: TerminationEffect,
): Promise<void> {
  const why = (await openedEarly(context, drain, cordon)) ?? context.whyEnded?.()
  if (why !== undefined) throw new InconclusiveError(`${why} So the instance was not terminated.`)
}

/** Says which pods had stopped in time, and what kept the others. */
export function noticeText({ stopped, stillRunning, refused }: Interruption): string {
  const held = refused.filter(({ pod }) => stillRunning.includes(pod))
  return [
    ...(stillRunning.length > 0
      ? [`${listOf(stillRunning)} had not stopped when the two minutes were over.`]
      : []),
    ...held.map(({ pod, times }) => `A disruption budget refused to evict ${pod} ${times} times.`),
    ...stopped.map(({ pod, afterMs }) => `${pod} had stopped after ${formatDuration(afterMs)}.`),
  ].join(' ')
}
