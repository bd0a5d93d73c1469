import type {
  KubernetesObject,
  V1PersistentVolume,
  V1Pod,
  V1PodTemplateSpec,
  V1StatefulSet,
} from '@kubernetes/client-node'
import { zoneOfNode, zonesOfVolume } from '../../cluster/kube/volume-affinity.ts'
import { claimNameOf, podNameOf } from '../../cluster/manifests/workload/set-names.ts'
import { claimsOf } from '../../cluster/kube/pod-state.ts'
import { type NodeIndex, zonesOf } from './node-index.ts'
import type { ClusterView } from './read-cluster.ts'

/** The facts that are the same in all parts of one database. */
export interface SharedFacts {
  readonly namespace: string
  readonly serviceName: string
  /** The name of the database's container. */
  readonly container: string
}

/** A workload: a StatefulSet, a Deployment, or another object that keeps pods running. */
export interface Part {
  readonly kind: string
  readonly name: string
  readonly shared: SharedFacts
  /** Whether it is a StatefulSet, or its pods have claims. */
  readonly isStateful: boolean
  /** Its template, or else its first pod. */
  readonly template: V1PodTemplateSpec
  /** The uid of the object for which an operator made the StatefulSet. */
  readonly madeFor?: string | undefined
  readonly members: readonly Member[]
  /**
   * `podManagementPolicy` is OrderedReady: while a pod isn't ready, the controller makes no missing
   * pod with a higher ordinal (`processReplica` in kubernetes/pkg/controller/statefulset).
   */
  readonly isOrdered: boolean
}

type Owner = Pick<Part, 'kind' | 'name'>

/** A pod that a part should have. */
export interface Member {
  readonly namespace: string
  readonly name: string
  readonly owner: Owner
  /** Undefined while the pod doesn't exist. */
  readonly pod: V1Pod | undefined
  /** The pod, or its template while it doesn't exist. */
  readonly template: V1PodTemplateSpec
  readonly zone: string | undefined
  /** The zone to which its node selector or affinity ties it; null without such a tie. */
  readonly tiedTo: string | null
  /** Zones in which the pod can have all its volumes; undefined if they don't tie it to a zone. */
  readonly volumeZones: readonly string[] | undefined
  readonly volumes: readonly V1PersistentVolume[]
  readonly unboundClaims: readonly string[]
}

/** `StatefulSet/shop/db` */
export function objectOf({ kind, shared, name }: Part): string {
  return `${kind}/${shared.namespace}/${name}`
}

/** The claims that several of these members use, unless the volume is known to name no zone. */
export function sharedClaims(members: readonly Member[]): string[] {
  const claims = members.flatMap(({ pod, volumes }) =>
    [...new Set(pod ? claimsOf(pod) : [])].filter(
      (name) => !volumes.some(({ spec }) => spec?.claimRef?.name === name && !spec.nodeAffinity),
    ),
  )
  return [...Map.groupBy(claims, (name) => name)].flatMap(([name, uses]) =>
    uses.length > 1 ? name : [],
  )
}

/** Whether a StatefulSet makes its pods one after another. */
export function isOrdered({ spec }: V1StatefulSet): boolean {
  return spec?.podManagementPolicy !== 'Parallel' && (spec?.replicas ?? 1) > 1
}

/** All workloads of a view. */
export function partsOf(view: ClusterView, index: NodeIndex): Part[] {
  const lookup = lookupOf(view, index)
  return [
    ...(view.opaque ?? []).map(partOfOpaque),
    ...view.sets.map((set) => partOfSet(set, lookup)),
    ...partsBy(ownerOf, lookup),
  ]
}

/** The Jobs with pods that have not ended. They are no workloads, but the scheduler counts them. */
export function jobsOf(view: ClusterView, index: NodeIndex): Part[] {
  return partsBy(jobOf, lookupOf(view, index))
}

function lookupOf(view: ClusterView, index: NodeIndex): Lookup {
  return {
    ...view,
    podOf: new Map(view.pods.map((pod) => [keyOf(pod.metadata), pod])),
    volumeOf: new Map(
      view.volumes
        .filter(({ status }) => status?.phase === 'Bound')
        .map((volume) => [keyOf(volume.spec?.claimRef), volume]),
    ),
    index,
  }
}

function partsBy(findOwner: (pod: V1Pod) => Owner | undefined, view: Lookup): Part[] {
  const made = view.pods.flatMap((pod) => {
    const owner = findOwner(pod)
    return owner ? [{ pod, owner }] : []
  })
  const byOwner = Map.groupBy(
    made,
    ({ pod, owner }) => `${pod.metadata?.namespace}/${owner.kind}/${owner.name}`,
  )
  return [...byOwner.values()].map((those) => partOfPods(those, view))
}

interface Lookup extends ClusterView {
  readonly podOf: ReadonlyMap<string, V1Pod>
  readonly volumeOf: ReadonlyMap<string, V1PersistentVolume>
  readonly index: NodeIndex
}

function partOfSet(set: V1StatefulSet, view: Lookup): Part {
  const { metadata, spec } = set
  const { namespace = '', name = '' } = metadata ?? {}
  const names = { statefulSet: name, firstOrdinal: spec?.ordinals?.start ?? 0 }
  const template = spec?.template ?? {}
  const owner = { kind: 'StatefulSet', name }
  return {
    ...owner,
    isStateful: true,
    template,
    shared: {
      namespace,
      serviceName: spec?.serviceName ?? '',
      container: spec?.template.spec?.containers[0]?.name ?? '',
    },
    madeFor: metadata?.ownerReferences?.find(({ controller }) => controller)?.uid,
    members: Array.from({ length: spec?.replicas ?? 1 }, (_, index) => {
      const pod = { namespace, name: podNameOf(names, index) }
      const claims = (spec?.volumeClaimTemplates ?? []).map((template) =>
        claimNameOf(names, template.metadata?.name ?? '', index),
      )
      return { ...memberOf(pod, view.podOf.get(keyOf(pod)), claims, template, view), owner }
    }),
    isOrdered: isOrdered(set),
  }
}

function partOfOpaque({ kind = '', metadata = {} }: KubernetesObject): Part {
  const { namespace = '', name = '' } = metadata
  const shared = { namespace, serviceName: '', container: '' }
  return { kind, name, shared, isStateful: true, template: {}, members: [], isOrdered: false }
}

/** The workload of a pod; undefined for pods of StatefulSets and of nodes, and for pods that end. */
function ownerOf(pod: V1Pod): Owner | undefined {
  const { metadata = {}, spec, status } = pod
  // Pods of pipelines have claims, too, but they end.
  if ((spec?.restartPolicy ?? 'Always') !== 'Always') return undefined
  const owner = metadata.ownerReferences?.find(({ controller }) => controller)
  if (owner === undefined || (owner.kind === 'StatefulSet' && owner.apiVersion.startsWith('apps/')))
    return undefined
  if (owner.kind === 'DaemonSet' || owner.kind === 'Node') return undefined
  if (owner.kind !== 'ReplicaSet') return owner
  const isReplaced =
    metadata.deletionTimestamp !== undefined ||
    status?.phase === 'Failed' ||
    status?.phase === 'Succeeded'
  return isReplaced ? undefined : controllerOf(pod)
}

/** The object that keeps a pod running. For the ReplicaSet of a Deployment, that is the Deployment. */
export function controllerOf({ metadata }: V1Pod): Owner | undefined {
  const owner = metadata?.ownerReferences?.find(({ controller }) => controller)
  const suffix = `-${metadata?.labels?.['pod-template-hash']}`
  return owner?.kind === 'ReplicaSet' && owner.name.endsWith(suffix)
    ? { kind: 'Deployment', name: owner.name.slice(0, -suffix.length) }
    : owner
}

function jobOf({ metadata, status }: V1Pod): Owner | undefined {
  if (status?.phase === 'Failed' || status?.phase === 'Succeeded') return undefined
  return metadata?.ownerReferences?.find(({ kind }) => kind === 'Job')
}

/** Its pods are those that exist, because only the owner knows how many there should be. */
function partOfPods(
  made: readonly { readonly pod: V1Pod; readonly owner: Owner }[],
  view: Lookup,
): Part {
  const [first] = made
  const { metadata, spec } = first?.pod ?? {}
  return {
    kind: first?.owner.kind ?? '',
    name: first?.owner.name ?? '',
    isStateful: made.some(({ pod }) => claimsOf(pod).length > 0),
    template: first?.pod ?? {},
    shared: {
      namespace: metadata?.namespace ?? '',
      serviceName: spec?.subdomain ?? '',
      container: spec?.containers[0]?.name ?? '',
    },
    members: made.map(({ pod, owner }) => ({
      ...memberOf(pod.metadata ?? {}, pod, [], pod, view),
      owner,
    })),
    isOrdered: false,
  }
}

/** @param expectedClaims the names of its claims, if the pod doesn't exist */
function memberOf(
  { namespace = '', name = '' }: { readonly namespace?: string; readonly name?: string },
  pod: V1Pod | undefined,
  expectedClaims: readonly string[],
  template: V1PodTemplateSpec,
  view: Lookup,
): Omit<Member, 'owner'> {
  const tiedTo = view.index.tieOf(template)
  const found = (pod ? claimsOf(pod) : expectedClaims).map((claim) => ({
    claim,
    volume: view.volumeOf.get(keyOf({ namespace, name: claim })),
  }))
  const volumes = found.flatMap(({ volume }) => volume ?? [])
  const volumeZones = commonZones(volumes, view.index)
  const node = view.index.named(pod?.spec?.nodeName)
  return {
    namespace,
    name,
    pod,
    template: pod ?? template,
    zone:
      (node && zoneOfNode(node)) ??
      // Since Kubernetes 1.35, the API server writes the zone there. This helps users who may not
      // list nodes.
      pod?.metadata?.labels?.['topology.kubernetes.io/zone'] ??
      (volumeZones?.length === 1 ? volumeZones[0] : (tiedTo ?? undefined)),
    tiedTo,
    volumeZones,
    volumes,
    // Without the right to list volumes, all claims would look unbound. The volumes of a missing
    // pod may still come.
    unboundClaims:
      pod === undefined || view.isPlanned || view.forbidden.includes('persistentvolumes')
        ? []
        : found.filter(({ volume }) => volume === undefined).map(({ claim }) => claim),
  }
}

/** Zones that all volumes admit; undefined if none of them is tied to a place. */
function commonZones(
  volumes: readonly V1PersistentVolume[],
  index: NodeIndex,
): string[] | undefined {
  const each = volumes.flatMap((volume) => {
    if (volume.spec?.nodeAffinity?.required === undefined) return []
    const named = zonesOfVolume(volume)
    // A volume on a node's own disk names only the node.
    const zones = named.length > 0 ? named : zonesOf(index.admittedBy([volume]))
    return zones.length > 0 ? [zones] : []
  })
  const [first, ...others] = each
  return first?.filter((zone) => others.every((zones) => zones.includes(zone)))
}

function keyOf(object: { readonly namespace?: string; readonly name?: string } = {}): string {
  return `${object.namespace ?? ''}/${object.name ?? ''}`
}
