/** The workloads that share nodes with a run, as plain data. Nothing here knows a product. */
import type { V1Node, V1PersistentVolume, V1Pod } from '@kubernetes/client-node'
import { isNodeReady } from '../../../cluster/kube/node-state.ts'
import { claimsOf, isPodReady } from '../../../cluster/kube/pod-state.ts'
import { zoneOfNode, zonesOfVolume } from '../../../cluster/kube/volume-affinity.ts'

export interface NeighbourPod {
  readonly pod: V1Pod
  readonly name: string
  readonly node: string | undefined
  /** Its node's zone. A pod without a node has the zone of its volume, if that has one. */
  readonly zone: string | undefined
  readonly isReady: boolean
}

/** A workload that the run has neither deployed nor tests. */
export interface Neighbour {
  /** `NAMESPACE/NAME` */
  readonly name: string
  /** The kind of its controller, or `Pod` if it has none. */
  readonly kind: string
  readonly pods: readonly NeighbourPod[]
  /** The number of pods that its owner asks for; undefined if only its pods can be seen. */
  readonly replicas: number | undefined
}

export interface NeighbourFacts {
  /** Only those of other people. */
  readonly pods: readonly V1Pod[]
  readonly nodes: readonly V1Node[]
  readonly volumes: readonly V1PersistentVolume[]
  /** The Deployments and StatefulSets that the run may read. */
  readonly controllers: readonly Omit<Neighbour, 'pods'>[]
}

export function neighbourKey({ kind, name }: Pick<Neighbour, 'kind' | 'name'>): string {
  return `${kind} ${name}`
}

/** Groups pods by their controllers. Jobs and other pods that end by themselves are no workloads. */
export function neighboursIn({ pods, nodes, volumes, controllers }: NeighbourFacts): Neighbour[] {
  const nodesByName = new Map(nodes.map((node) => [node.metadata?.name, node]))
  const claimZones = new Map(
    volumes.map((volume) => [claimOfVolume(volume), zonesOfVolume(volume)]),
  )
  const describe = (pod: V1Pod): NeighbourPod => {
    const { name = '', namespace } = pod.metadata ?? {}
    const node = nodesByName.get(pod.spec?.nodeName)
    const [zone, ...otherZones] = new Set(
      claimsOf(pod).flatMap((claim) => claimZones.get(`${namespace}/${claim}`) ?? []),
    )
    return {
      pod,
      name,
      node: pod.spec?.nodeName,
      zone: node ? zoneOfNode(node) : otherZones.length === 0 ? zone : undefined,
      // Kubernetes marks the pods of a lost node only after the node.
      isReady: isPodReady(pod) && node !== undefined && isNodeReady(node),
    }
  }
  const found = new Map(
    controllers.map((one) => [neighbourKey(one), { ...one, pods: new Array<NeighbourPod>() }]),
  )
  for (const pod of pods.filter((one) => isLasting(one))) {
    const owner = ownerOf(pod)
    const neighbour = found.get(neighbourKey(owner)) ?? { ...owner, replicas: undefined, pods: [] }
    neighbour.pods.push(describe(pod))
    found.set(neighbourKey(owner), neighbour)
  }
  return [...found.values()]
}

/** `NAMESPACE/NAME` of the claim that is bound to a volume; empty if none is. */
export function claimOfVolume({ spec, status }: V1PersistentVolume): string {
  return status?.phase === 'Bound' ? `${spec?.claimRef?.namespace}/${spec?.claimRef?.name}` : ''
}

export function hasVolumes({ pods }: Pick<Neighbour, 'pods'>): boolean {
  return pods.some(({ pod }) => claimsOf(pod).length > 0)
}

export function isOn({ pods }: Pick<Neighbour, 'pods'>, nodes: readonly string[]): boolean {
  return pods.some(({ node = '' }) => nodes.includes(node))
}

/** An evicted pod stays in the list as Failed, beside its replacement. */
function isLasting({ spec, status }: V1Pod): boolean {
  const hasEnded = status?.phase === 'Failed' || status?.phase === 'Succeeded'
  return (spec?.restartPolicy ?? 'Always') === 'Always' && !hasEnded
}

/** A rollout changes a pod's ReplicaSet, but not its workload. */
function ownerOf({ metadata = {} }: V1Pod): Pick<Neighbour, 'kind' | 'name'> {
  const { namespace, labels = {}, ownerReferences = [] } = metadata
  const owner = ownerReferences.find(({ controller }) => controller)
  if (!owner || owner.kind === 'Node') return { kind: 'Pod', name: `${namespace}/${metadata.name}` }
  const hash = labels['pod-template-hash'] ?? labels['rollouts-pod-template-hash']
  if (owner.kind !== 'ReplicaSet' || hash === undefined || !owner.name.endsWith(`-${hash}`))
    return { kind: owner.kind, name: `${namespace}/${owner.name}` }
  return {
    kind: 'pod-template-hash' in labels ? 'Deployment' : 'Rollout',
    name: `${namespace}/${owner.name.slice(0, -hash.length - 1)}`,
  }
}
