import type { KubernetesObject, V1Node, V1PersistentVolume } from '@kubernetes/client-node'
import { Aws } from '../../../cluster/aws/aws.ts'
import { type Cluster, orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { zoneOfNode } from '../../../cluster/kube/volume-affinity.ts'
import type { ExistingBySetup } from '../../../base/model/existing-database.ts'
import type { TargetDescription } from '../../../base/model/target.ts'
import { capacityControl } from '../../../cluster/targets/lab-capacity.ts'
import { isOperatorPod } from '../../../base/model/operator-label.ts'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import { pollOrLast } from '../../../base/std/poll.ts'
import { type AwsNames, awsSnapshot, LEAVING } from './leaks-aws.ts'
import { zonesInScope } from '../../../cluster/targets/live-zones.ts'
import type { ResourceSnapshot } from '../../run/records.ts'
import { isEmptiedNamespace } from '../../../cluster/kube/emptied-namespace.ts'

export interface SnapshotScope {
  readonly cluster: Cluster
  readonly target: Pick<TargetDescription, 'kind' | 'context' | 'namespace' | 'aws' | 'scope'>
  readonly runId: string
  /**
   * Whether the namespace is the run's own, so that everything in it counts. In an older namespace
   * of a shared cluster, only objects with the run's label count.
   */
  readonly ownsNamespace: boolean
  /** The running databases that the run tests. Its clients are in their namespaces. */
  readonly existing?: ExistingBySetup | undefined
  /** What the run has changed in the account. It is listed beside what belongs to the nodes. */
  readonly changed?: AwsNames
}

interface Listing {
  readonly kind: string
  readonly list: (query: {
    readonly labelSelector?: string
  }) => Promise<{ items: KubernetesObject[] }>
}

/**
 * Lists everything that a run may leave behind: cordons and taints, objects in the run's namespace,
 * cluster-scoped objects, zones without capacity if that can be read, and on AWS the list of
 * `awsSnapshot`. The difference between the lists from before and after the run is the leak.
 *
 * On the lab everything counts. Elsewhere others' changes don't: see `ownsNamespace` and
 * `withOwnTraces`.
 */
export async function takeResourceSnapshot(scope: SnapshotScope): Promise<ResourceSnapshot> {
  const [machines, objects, withoutCapacity = []] = await Promise.all([
    machineSnapshot(scope),
    objectSnapshot(scope),
    capacityControl(scope.target)?.without(),
  ])
  const capacity = Object.fromEntries(withoutCapacity.map((zone) => [zone, 'none']))
  return { ...machines, ...objects, Capacity: capacity }
}

/** A lab with somebody's database isn't the run's alone: their pods and volumes may move. */
export function isOwnLab({ target, existing = {} }: SnapshotScope): boolean {
  return target.kind === 'lab' && Object.keys(existing).length === 0
}

/** The part of the list with the nodes, and with what AWS has. */
export async function machineSnapshot(scope: SnapshotScope): Promise<ResourceSnapshot> {
  const { cluster, target, runId, changed } = scope
  const { items: nodes } = await cluster.core.listNode()
  const ofNodes = { Node: Object.fromEntries(nodes.map((node) => [nameOf(node), nodeState(node)])) }
  if (!target.aws) return ofNodes
  const aws = new Aws(target.aws)
  try {
    const zones = await zonesInScope(nodes, target, aws)
    const instanceIds = zones.flatMap((zone) => zone.nodes.flatMap((node) => node.instanceId ?? []))
    return {
      ...ofNodes,
      ...(await awsSnapshot(aws, { isLab: isOwnLab(scope), runId, instanceIds, changed })),
    }
  } finally {
    await aws.close()
  }
}

async function objectSnapshot(scope: SnapshotScope): Promise<ResourceSnapshot> {
  const { cluster, target } = scope
  const existing = Object.values(scope.existing ?? {})
  const isLab = isOwnLab(scope)
  const label = { labelSelector: `${RUN_LABEL}=${scope.runId}` }
  const projection: ResourceSnapshot = {}

  for (const { kind, list } of namespacedKinds(cluster, target.namespace)) {
    const { items } = await list(isLab || scope.ownsNamespace ? {} : label)
    projection[kind] = names(items.filter((item) => !isAutomatic(kind, item)))
  }
  for (const { pods, makesSecret } of existing) {
    const made = ['Pod', 'ConfigMap', ...(makesSecret ? ['Secret'] : [])]
    for (const { kind, list } of namespacedKinds(cluster, pods.namespace)) {
      if (!made.includes(kind)) continue
      projection[kind] = { ...projection[kind], ...names((await list(label)).items) }
    }
  }
  for (const { kind, list } of clusterScopedKinds(cluster)) {
    projection[kind] = names((await list(isLab ? {} : label)).items)
  }
  projection['VolumeAttachment'] = await volumeAttachments(cluster, isLab ? {} : label)
  const { items: volumes } = await cluster.core.listPersistentVolume()
  const ofNamespace = volumes.filter(
    ({ spec }) => scope.ownsNamespace && spec?.claimRef?.namespace === target.namespace,
  )
  projection['PersistentVolume'] = names(isLab ? volumes : ofNamespace)
  if (!isLab) {
    const own = await orAbsent(cluster.core.readNamespace({ name: target.namespace }))
    projection['Namespace'] = {
      ...projection['Namespace'],
      ...names(own && !isEmptiedNamespace(own) ? [own] : []),
    }
  }
  return projection
}

/** Leftovers, missing objects and changed objects; one sentence each. */
export function compareResourceSnapshots(
  before: ResourceSnapshot,
  after: ResourceSnapshot,
  relevant: (kind: string, name: string) => boolean = () => true,
): string[] {
  const differences: string[] = []
  for (const kind of new Set([...Object.keys(before), ...Object.keys(after)])) {
    const was = before[kind] ?? {}
    const is = after[kind] ?? {}
    for (const name of new Set([...Object.keys(was), ...Object.keys(is)])) {
      if (!relevant(kind, name) || isAsBefore(was[name], is[name])) continue
      if (was[name] === undefined) {
        differences.push(`${kind} ${name} is left (${is[name]}).`)
      } else if (is[name] === undefined) {
        differences.push(`${kind} ${name} is gone, but was there before.`)
      } else {
        differences.push(`${kind} ${name} was ${was[name]} and is ${is[name]}.`)
      }
    }
  }
  return differences
}

/** Whether an object is as before, apart from changes that were already about to happen. */
function isAsBefore(was: string | undefined, is: string | undefined): boolean {
  return was === is || was === LEAVING || withoutPassedTaints(was, is) === is
}

/** The parts of the target to compare, to find a run's leftovers. */
export interface LeakScope {
  readonly look: () => Promise<ResourceSnapshot>
  /** The objects to compare; default: all. */
  readonly isOurs?: (kind: string, name: string) => boolean
  /** Milliseconds from one look to the next; see `lookEveryMs`. */
  readonly intervalMs: number
}

/**
 * Longer on AWS, because others share the account's quota of requests. The lab has no such quota.
 */
export function lookEveryMs({ kind, aws }: Pick<TargetDescription, 'kind' | 'aws'>): number {
  return kind === 'lab' || aws === undefined ? 1000 : 5000
}

/**
 * Compares until there is no difference, within the budget `leaksSettle`. Deleted objects may take
 * a moment to vanish, and a node's taint disappears a moment after its cordon.
 *
 * @returns the differences at the end
 */
export async function settledLeaks(
  before: ResourceSnapshot,
  { look, isOurs, intervalMs }: LeakScope,
  signal?: AbortSignal,
): Promise<string[]> {
  return pollOrLast(
    {
      what: 'the leak list to be empty',
      owner: 'clean-up',
      budget: 'leaksSettle',
      intervalMs,
      signal,
    },
    async () => compareResourceSnapshots(before, await look(), isOurs),
    (leaks) => leaks.length === 0,
  )
}

function namespacedKinds(cluster: Cluster, namespace: string): Listing[] {
  const { core, apps, policy } = cluster
  const of = (query: object) => ({ namespace, ...query })
  return [
    { kind: 'Pod', list: (q) => core.listNamespacedPod(of(q)) },
    {
      kind: 'PersistentVolumeClaim',
      list: (q) => core.listNamespacedPersistentVolumeClaim(of(q)),
    },
    { kind: 'StatefulSet', list: (q) => apps.listNamespacedStatefulSet(of(q)) },
    { kind: 'Deployment', list: (q) => apps.listNamespacedDeployment(of(q)) },
    { kind: 'Service', list: (q) => core.listNamespacedService(of(q)) },
    { kind: 'ConfigMap', list: (q) => core.listNamespacedConfigMap(of(q)) },
    { kind: 'Secret', list: (q) => core.listNamespacedSecret(of(q)) },
    {
      kind: 'PodDisruptionBudget',
      list: (q) => policy.listNamespacedPodDisruptionBudget(of(q)),
    },
  ]
}

function clusterScopedKinds(cluster: Cluster): Listing[] {
  const { core, storage } = cluster
  return [
    {
      kind: 'Namespace',
      list: async (q) => ({
        items: (await core.listNamespace(q)).items.filter((one) => !isEmptiedNamespace(one)),
      }),
    },
    { kind: 'StorageClass', list: (q) => storage.listStorageClass(q) },
  ]
}

/**
 * Lists attachments by volume and node, because their names are hashes. So a replaced node makes no
 * difference.
 */
async function volumeAttachments(
  { storage }: Cluster,
  query: { readonly labelSelector?: string },
): Promise<Record<string, string>> {
  const { items } = await storage.listVolumeAttachment(query)
  return Object.fromEntries(
    items.map((item) => {
      const { nodeName, source } = item.spec
      const volume = source.persistentVolumeName ?? item.metadata?.name ?? '?'
      return [`of ${volume} to ${nodeName}`, isLeaving(item) ? LEAVING : 'present']
    }),
  )
}

/** Objects that Kubernetes itself puts into namespaces, and an operator's pods, which it replaces. */
function isAutomatic(kind: string, item: KubernetesObject): boolean {
  const { name, namespace } = item.metadata ?? {}
  return (
    (kind === 'Pod' && isOperatorPod(item)) ||
    (kind === 'ConfigMap' && name === 'kube-root-ca.crt') ||
    (kind === 'Service' && name === 'kubernetes' && namespace === 'default')
  )
}

function names(items: readonly KubernetesObject[]): Record<string, string> {
  return Object.fromEntries(
    items.map((item) => [nameOf(item), isLeaving(item) ? LEAVING : 'present']),
  )
}

function isLeaving(item: KubernetesObject | V1PersistentVolume): boolean {
  if (item.metadata?.deletionTimestamp !== undefined) return true
  if (!('spec' in item) || !('status' in item)) return false
  return item.status?.phase === 'Released' && item.spec?.persistentVolumeReclaimPolicy === 'Delete'
}

function nameOf(object: KubernetesObject): string {
  const { name = '?', namespace } = object.metadata ?? {}
  return namespace === undefined ? name : `${namespace}/${name}`
}

/**
 * Taints that Kubernetes' controllers put on a node because of its condition, and remove with that
 * condition (https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/, "Taint
 * based evictions"). The taint of a cordon appears and disappears a moment after the cordon.
 */
const PASSING_TAINTS = new Set([
  'node.kubernetes.io/not-ready',
  'node.kubernetes.io/unreachable',
  'node.kubernetes.io/unschedulable',
  'node.kubernetes.io/memory-pressure',
  'node.kubernetes.io/disk-pressure',
  'node.kubernetes.io/pid-pressure',
  'node.kubernetes.io/network-unavailable',
  'node.cloudprovider.kubernetes.io/uninitialized',
  'node.cloudprovider.kubernetes.io/shutdown',
])

const WITH_TAINTS = ' with taints '

/** A node's state in a leak list: its cordon, its zone, its taints. */
function nodeState(node: V1Node): string {
  const taints = (node.spec?.taints ?? [])
    // Cluster Autoscaler marks idle nodes, and takes the mark away when a run uses them.
    .filter(({ key }) => key !== 'DeletionCandidateOfClusterAutoscaler')
    .map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`)
    .toSorted()
  const isClosed = node.spec?.unschedulable === true
  const zone = zoneOfNode(node)
  const cordon = `${isClosed ? 'cordoned' : 'schedulable'}${zone === undefined ? '' : ` in ${zone}`}`
  return withTaints(cordon, taints)
}

export function isCordoned(state: string): boolean {
  return state.startsWith('cordoned')
}

/** The taints in a node's state, each as `key=value:effect` or `key:effect`. */
export function taintsIn(state: string): string[] {
  return state.split(WITH_TAINTS)[1]?.split(', ') ?? []
}

/**
 * A node's state from before the run, without the temporary taints that are gone now. A run may
 * begin while a node still recovers. A taint that is new since then stays a difference.
 */
function withoutPassedTaints(was: string | undefined, is: string | undefined): string | undefined {
  if (was === undefined || is === undefined) return was
  const [cordon = '', taints = ''] = was.split(WITH_TAINTS)
  const now = new Set(taintsIn(is))
  const kept = taints
    .split(', ')
    .filter((taint) => taint !== '' && (now.has(taint) || !isPassing(taint)))
  return withTaints(cordon, kept)
}

function isPassing(taint: string): boolean {
  return PASSING_TAINTS.has(taint.split(/[=:]/)[0] ?? '')
}

function withTaints(cordon: string, taints: readonly string[]): string {
  return taints.length === 0 ? cordon : `${cordon}${WITH_TAINTS}${taints.join(', ')}`
}
