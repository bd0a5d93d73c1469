import type { V1Pod } from '@kubernetes/client-node'
import { explainApiError, orAbsent, statusOf } from '../cluster/kube/client/cluster.ts'
import { AGENT_ROLE, ROLE_LABEL } from '../base/model/run-label.ts'
import { InconclusiveError } from '../base/model/errors.ts'
import type { Zone } from '../base/model/target.ts'
import { budgetMs } from '../base/std/budgets.ts'
import { poll, WaitTimeoutError } from '../base/std/poll.ts'
import type { Fault, FaultContext, FaultEffect, FaultPlan, FaultView } from './fault.ts'
import { type KeptPod, keptPods, keptPodsBack } from './kept-pods.ts'
import { podSetOf } from './pod-set-of.ts'
import {
  cordonNodes,
  nodesAsBefore,
  type NodeToCordon,
  nodesToCordon,
  openedEarly,
} from './cordon-zone.ts'

interface PodToEvict {
  readonly name: string
  readonly uid: string
  readonly node: string
}

export interface DrainWish extends Zone {
  /** How long to repeat a refused eviction; default: the budget `eviction`. */
  readonly giveUpMs?: number
}

export interface DrainPlan extends FaultPlan {
  readonly zone: string
  /** `zone us-east-1a`, or `node …`. */
  readonly place: string
  readonly nodes: readonly NodeToCordon[]
  readonly pods: readonly PodToEvict[]
  /** The pods that come back under the same name. */
  readonly kept: readonly KeptPod[]
  readonly giveUpMs: number
}

export interface Drained extends FaultEffect {
  readonly evicted: readonly PodToEvict[]
  /** Refusals by a disruption budget. They are evidence, not errors. */
  readonly refused: readonly {
    readonly pod: string
    readonly times: number
    readonly said: string
  }[]
}

/**
 * Does to a zone what `kubectl drain` does, but only to the pods that faults may pick. It cordons the
 * nodes and evicts the pods as their disruption budgets allow. Static pods and those of DaemonSets
 * stay.
 */
export const drainZone: Fault<DrainWish, DrainPlan, Drained> = {
  name: 'drain-zone',
  does: 'cordons the nodes of one zone and evicts their pods',
  hits: 'nodes',
  evicts: 'database',
  reach: 'zone',
  needs: [],
  calls: [
    ['kubernetes', 'patch nodes', 'nodes'],
    ['kubernetes', 'create pods/eviction', 'pods'],
  ],
  closesNodesBy: 'cordon',
  trial: ({ zones: [zone] }) => zone,
  plan: async (view, zone) => {
    const subject = `zone/${zone.name}`
    const plan = await planDrain(view, zone, `zone ${zone.name}`)
    return { ...plan, subject, touches: [subject, ...plan.touches] }
  },
  inject: async (context, plan) => ({
    changes: await cordonNodes(context, plan.nodes),
    ...(await evictAll(context, plan)),
  }),
  observe: async (context, { place }, { evicted, refused }) => {
    const { cluster } = context
    const { namespace } = podSetOf(context)
    const left = await poll(
      { what: `${evicted.length} evicted pods of ${place} to be gone`, budget: 'podGone' },
      async () => {
        const { items } = await cluster.core.listNamespacedPod({ namespace })
        const there = evicted.filter(({ uid }) =>
          items.some(({ metadata }) => metadata?.uid === uid),
        )
        return there.length === 0
          ? { done: true, value: items }
          : { done: false, seen: there.map(({ name }) => name) }
      },
    )
    return {
      text:
        `Evicted from ${place}: ${evicted.map(({ name }) => name).join(', ') || 'none'}; ` +
        `refused: ${refused.map(({ pod, times }) => `${pod} (${times}×)`).join(', ') || 'none'}.`,
      data: { evicted, refused, pods: left.map(({ metadata }) => metadata?.name) },
    }
  },
  endedEarly: openedEarly,
  recovered: async (context, { zone, nodes, kept }, { evicted }) => {
    await nodesAsBefore(context.cluster, zone, nodes)
    await keptPodsBack(
      context,
      kept.filter((pod) => evicted.some(({ name }) => name === pod.name)),
    )
  },
}

/**
 * Finds the pods to evict from the wish's nodes.
 *
 * @throws InconclusiveError if there is none
 */
export async function planDrain(
  view: FaultView,
  wish: DrainWish,
  place: string,
): Promise<Omit<DrainPlan, 'subject'>> {
  const { cluster } = view
  const { namespace, selector: labelSelector } = podSetOf(view)
  const nodes = await nodesToCordon(cluster, wish)
  const { items } = await cluster.core.listNamespacedPod({ namespace, labelSelector })
  const evictable = items.filter(
    (pod) => isEvictable(pod) && nodes.some(({ name }) => name === pod.spec?.nodeName),
  )
  const pods = evictable.map(({ metadata, spec }) => {
    const { name = '', uid = '' } = metadata ?? {}
    return { name, uid, node: spec?.nodeName ?? '' }
  })
  if (pods.length === 0) {
    throw new InconclusiveError(`There is no pod of ${namespace} to evict from ${place}.`)
  }
  return {
    text: `Drain ${place}, which has ${pods.map(({ name }) => name).join(', ')}.`,
    touches: [...nodes.map(({ name }) => `node/${name}`), ...pods.map(({ name }) => `pod/${name}`)],
    zone: wish.name,
    place,
    nodes,
    pods,
    kept: keptPods(evictable),
    giveUpMs: wish.giveUpMs ?? budgetMs('eviction'),
  }
}

/** Asks for the eviction of the plan's pods, all at once, until the plan's time is up or `over` is aborted. */
export async function evictAll(
  context: FaultContext,
  { pods, giveUpMs }: DrainPlan,
  over?: AbortSignal,
): Promise<Omit<Drained, 'changes'>> {
  const outcomes = await Promise.all(
    pods.map(async (pod) => ({ pod, ...(await evict(context, pod, giveUpMs, over)) })),
  )
  return {
    evicted: outcomes.flatMap(({ pod, evicted }) => (evicted ? [pod] : [])),
    refused: outcomes.flatMap(({ pod, times, said }) =>
      said === undefined ? [] : [{ pod: pod.name, times, said }],
    ),
  }
}

/**
 * Two budgets cover the pod, so a retry can't help
 * (kubernetes/pkg/registry/core/pod/storage/eviction.go).
 */
const TWO_BUDGETS = /more than one PodDisruptionBudget/

/** Requests an eviction, and repeats it while a disruption budget refuses it (HTTP 429). */
async function evict(
  context: FaultContext,
  { name, uid, node }: PodToEvict,
  giveUpMs: number,
  over: AbortSignal | undefined,
): Promise<{ evicted: boolean; times: number; said: string | undefined }> {
  const { cluster } = context
  const { namespace } = podSetOf(context)
  let times = 0
  let said: string | undefined
  try {
    const { value: evicted } = await context.log.change(
      { action: `evict pod ${name} (${uid}) from ${node}`, undo: { kind: 'none' } },
      () =>
        poll<boolean>(
          {
            what: `pod ${name} to be evicted`,
            budget: 'eviction',
            budgetMs: giveUpMs,
            intervalMs: 1000,
          },
          async () => {
            if (over?.aborted) return { done: true, value: false }
            try {
              await orAbsent(
                cluster.core.createNamespacedPodEviction({
                  name,
                  namespace,
                  body: {
                    metadata: { name, namespace },
                    deleteOptions: { preconditions: { uid } },
                  },
                }),
              )
              return { done: true, value: true }
            } catch (error) {
              // 429: a disruption budget refuses. 409: another pod has the name, so ours is gone.
              if (statusOf(error) === 409) return { done: true, value: true }
              const isHopeless = statusOf(error) === 500 && TWO_BUDGETS.test(explainApiError(error))
              if (statusOf(error) !== 429 && !isHopeless) throw error
              times += 1
              said = explainApiError(error)
              return isHopeless ? { done: true, value: false } : { done: false, seen: said }
            }
          },
        ),
    )
    return { evicted, times, said }
  } catch (error) {
    if (!(error instanceof WaitTimeoutError)) throw error
    return { evicted: false, times, said }
  }
}

/**
 * Whether `kubectl drain` would evict the pod: no DaemonSet's, not static, and not ended. Agents
 * stay too.
 */
export function isEvictable({ metadata, status }: V1Pod): boolean {
  const isOfDaemonSet = (metadata?.ownerReferences ?? []).some(({ kind }) => kind === 'DaemonSet')
  const isStatic = metadata?.annotations?.['kubernetes.io/config.mirror'] !== undefined
  const isEnded = status?.phase === 'Succeeded' || status?.phase === 'Failed'
  const isAgent = metadata?.labels?.[ROLE_LABEL] === AGENT_ROLE
  return (
    !isAgent && !isOfDaemonSet && !isStatic && !isEnded && metadata?.deletionTimestamp === undefined
  )
}
