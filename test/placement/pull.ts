// oxlint-disable typescript/no-misused-spread -- Kubernetes' objects are plain data here
import type { V1Node, V1Pod } from '@kubernetes/client-node'
import type { Random } from '../../lib/base/std/random.ts'
import { ZONE_LABEL, zoneOfNode } from '../../lib/cluster/kube/volume-affinity.ts'
import { POOLS, roomIn, ZONES } from './eks-nodes.ts'
import type { NodeSet } from './real-scheduler.ts'
import { podsOf, type Workload } from './workloads.ts'

export interface Placed {
  readonly workload: Workload
  readonly pod: V1Pod
  /** Undefined for a pod that stays Pending. */
  readonly zone: string | undefined
}

/** The versions of a pod that the scheduler is offered, until it takes one. */
type Offers = (pod: V1Pod, workload: Workload) => V1Pod[]

/** Gives the pods to the scheduler one after another, and the refused ones again while that helps. */
export async function placeAll(
  nodes: NodeSet,
  pods: readonly Omit<Placed, 'zone'>[],
  offers: Offers = (pod) => [pod],
): Promise<Placed[]> {
  const placed: Placed[] = []
  const waiting: Placed[] = []
  for (const { pod, workload } of pods) {
    let node: V1Node | undefined
    for (const offer of offers(pod, workload)) node ??= await nodes.place(offer)
    if (node) placed.push({ pod, workload, zone: zoneOfNode(node) })
    else waiting.push({ pod, workload, zone: undefined })
  }
  return placed.length === 0 ? waiting : [...placed, ...(await placeAll(nodes, waiting, offers))]
}

/** The pods of each workload keep their order, and the workloads start at once or in turn. */
export function inSomeOrder(
  workloads: readonly Workload[],
  random: Random,
): Omit<Placed, 'zone'>[] {
  const queues = random
    .shuffle(workloads)
    .map((workload) => podsOf(workload).map((pod) => ({ pod, workload })))
  const turns = queues.flatMap((queue) => queue.map(() => queue))
  return (random.int(3) === 0 ? turns : random.shuffle(turns)).flatMap(
    (queue) => queue.shift() ?? [],
  )
}

/**
 * Starts the workloads while something draws the database's pods to a zone, and other pods away from it.
 * A class that doesn't wait makes its volumes in that zone.
 * No pull allows a node that the manifests forbid, or changes which pods and zones their rules count.
 */
export async function pull(
  nodes: NodeSet,
  workloads: readonly Workload[],
  zone: string,
  random: Random,
): Promise<Placed[]> {
  const force = random.pick([byRoom, byPreference, byOtherPods])
  const others = ZONES.filter((one) => one !== zone)
  // Some of the database's own pods may have to go elsewhere before more fit into the zone.
  const leaving = workloads.filter(({ roles }) => roles.length === 0 || random.int(6) === 0)
  const pods = inSomeOrder(workloads, random)
  for (const [at, { pod, workload }] of pods.entries()) {
    const { immediate } = workload
    if (immediate)
      pods[at] = { workload, pod: await nodes.withVolumeIn(immediate.zone ?? zone, pod) }
  }
  const placed = await placeAll(nodes, pods, (pod, workload) =>
    force(pod, leaving.includes(workload) ? random.pick(others) : zone, random),
  )
  await nodes.removePods()
  return placed
}

/** Only one pool in this zone has room, until the scheduler has refused the pod. */
function byRoom(pod: V1Pod, zone: string, random: Random): V1Pod[] {
  const pools = POOLS.filter(({ label, taints }) => {
    const { nodeSelector = {}, tolerations = [] } = pod.spec ?? {}
    return (nodeSelector['pool'] ?? label) === label && taints.length <= tolerations.length
  })
  const limits = { [roomIn(zone, random.pick(pools).name)]: '1' }
  const containers = [{ name: 'main', image: 'none', resources: { limits } }]
  return [{ ...pod, spec: { ...pod.spec, containers } }, pod]
}

function byPreference(pod: V1Pod, zone: string): V1Pod[] {
  const preference = { matchExpressions: [{ key: ZONE_LABEL, operator: 'In', values: [zone] }] }
  return [preferring(pod, 'nodeAffinity', { weight: 100, preference })]
}

/** The pod also wants to be near all pods that have started. */
function byOtherPods(pod: V1Pod, zone: string): V1Pod[] {
  const podAffinityTerm = { topologyKey: ZONE_LABEL, labelSelector: {}, namespaceSelector: {} }
  return byPreference(preferring(pod, 'podAffinity', { weight: 100, podAffinityTerm }), zone)
}

function preferring(pod: V1Pod, kind: 'nodeAffinity' | 'podAffinity', term: object): V1Pod {
  const { containers = [], affinity } = pod.spec ?? {}
  const rules = { ...affinity?.[kind], preferredDuringSchedulingIgnoredDuringExecution: [term] }
  return { ...pod, spec: { ...pod.spec, containers, affinity: { ...affinity, [kind]: rules } } }
}
