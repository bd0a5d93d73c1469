import type {
  V1Node,
  V1ObjectMeta,
  V1PodSpec,
  V1PodTemplateSpec,
  V1StatefulSet,
  V1StorageClass,
} from '@kubernetes/client-node'
import { z } from 'zod'
import { type Cluster, orAbsent, statusOf } from '../../../cluster/kube/client/cluster.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { type NoRoom, whyNoRoom } from '../../../cluster/scheduling/why-no-room.ts'
import { withOperatorsWork } from '../../../discovery/recognition/operators-work.ts'
import type { Scope, TargetDescription } from '../../../base/model/target.ts'
import { autoscalersOf } from './autoscalers.ts'
import { refuseAll } from '../../../cluster/manifests/obstacles.ts'
import type { Obstacle } from '../../../cluster/manifests/stand-ins/stand-in.ts'
import type { PreparedSetup } from '../prepare-setup.ts'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import { EDIT_CONSENT } from '../../../base/model/safety-rules.ts'
import { findStorageClass, isClass, storageClassOf } from '../../../cluster/kube/storage-class.ts'
import { volumesAmong } from '../../../cluster/manifests/reserved-volume.ts'
import { predictZone } from '../../../cluster/probes/volume-zone.ts'
import type { RunOptions } from '../../../base/model/run-options.ts'
import { podsFor, rateWithRoom } from '../../../base/model/rate-limits.ts'
import { setupOfId } from '../../../base/model/run-time.ts'
import { readNodePools } from '../../../cluster/kube/node-pools.ts'
import { inScope } from '../../../cluster/manifests/transform/in-scope.ts'
import { lastingTaints } from '../../../cluster/scheduling/taints.ts'
import { groupsOf } from '../../../cluster/targets/scope.ts'
import { agentSpec } from '../../../traffic/agent/remote/agent-pod.ts'
import { AUTOSCALER_STATUS } from '../rights/needed-rights.ts'
import { maySuit } from './may-grow.ts'

const setSchema = z.custom<V1StatefulSet>((value) => typeof value === 'object' && value !== null)

const GROWTH_UNSEEN =
  ' Not checked: whether an autoscaler would add such a node. The roles that init writes today allow that check.'

/**
 * Checks that the pods of the scenarios fit on the nodes in scope.
 *
 * @param clientPeak see `clientPeakOf`
 * @returns the obstacles that may still go away, one sentence for each setup
 * @throws PreflightError if a pod has no node, and would not get one
 */
export async function judgeRoom(
  cluster: Cluster,
  setups: readonly Pick<PreparedSetup, 'name' | 'objects'>[],
  { scope, zones: tested }: Partial<Pick<TargetDescription, 'scope' | 'zones'>> = {},
  clientPeak?: number,
): Promise<string[]> {
  const [{ items: nodes }, { items: pods }] = await Promise.all([
    cluster.core.listNode(),
    cluster.core.listPodForAllNamespaces(),
  ])
  const growing = scope?.growing ?? []
  const pools = growing.length > 0 ? await readNodePools(cluster) : []
  const notices: string[] = []
  const obstacles: Obstacle[] = []
  for (const { name: setup, objects } of setups) {
    const [missing, stuck]: [NoRoom[], NoRoom[]] = [[], []]
    for (const set of [
      ...setsOf(objects),
      ...companionsOf(objects),
      ...clientsOf(scope, clientPeak, tested?.length),
    ]) {
      const suited = growing.filter((group) =>
        maySuit(group, set.spec?.template ?? {}, nodes, pools),
      )
      const isUnserved = ({ zones }: NoRoom): boolean =>
        !suited.some(
          (group) => zones.length === 0 || zones.some((zone) => group.zones.includes(zone)),
        )
      const zoneOf = scope && (await volumeZonesOf(cluster, set, objects))
      const found = whyNoRoom(set, nodes, pods, zoneOf).filter(isUnserved)
      missing.push(...found)
      stuck.push(...found.filter(({ isForGood }) => isForGood))
      if (found.length === 0) continue
      const lasting = whyStillStuck(set, nodes, pods, zoneOf).filter(isUnserved)
      // On the lab, other pods are those of the run.
      stuck.push(...lasting.filter(({ lacksOnlyRoom }) => scope ?? !lacksOnlyRoom))
    }
    const [worst] = [...stuck, ...missing]
    if (!worst) continue
    // The new nodes of a group have its taints too.
    const isFinal = scope?.autoscalers !== undefined || (scope && worst.tainted.length > 0)
    const mayGrow = stuck.length === 0 || (!isFinal && (await hasAutoscaler(cluster)))
    if (mayGrow === false)
      obstacles.push({ text: `${setup}: ${worst.text}`, todo: remedyFor(worst, scope) })
    const others = missing.length > 1 ? ` This affects ${missing.length} pods in total.` : ''
    notices.push(`${setup}: ${worst.text}${others}${mayGrow === undefined ? GROWTH_UNSEEN : ''}`)
  }
  refuseAll(obstacles)
  return notices
}

/** The most that one zone has to send, if a database has a rate. That is when another one is lost. */
export function clientPeakOf(
  { rates = {}, searches = [] }: Pick<RunOptions, 'rates' | 'searches'>,
  { zones }: Pick<TargetDescription, 'zones'>,
): number | undefined {
  const searched = new Set(searches.map(setupOfId))
  const most = Math.max(
    ...Object.entries(rates).map(([setup, rate]) =>
      searched.has(setup) ? rateWithRoom(rate) : rate,
    ),
  )
  return most > 0 ? most / Math.max(1, zones.length - 1) : undefined
}

function podsOf(
  kind: string,
  metadata: V1ObjectMeta,
  template: V1PodTemplateSpec,
  replicas = 1,
): V1StatefulSet {
  return { kind, metadata, spec: { replicas, selector: {}, serviceName: '', template } }
}

/** One pod of each Deployment and Job, in the form of a StatefulSet. */
function companionsOf(objects: readonly ManifestObject[]): V1StatefulSet[] {
  return objects.flatMap(({ object }) => {
    const { kind = '', metadata = {}, spec } = setSchema.parse(object)
    const isOff = spec?.replicas === 0 || Reflect.get(spec ?? {}, 'suspend') === true
    const isCompanion = ['Deployment', 'Job'].includes(kind) && spec?.template?.spec && !isOff
    return isCompanion ? podsOf(kind, metadata, spec.template) : []
  })
}

function clientsOf(scope: Scope | undefined, peak: number | undefined, zones = 1): V1StatefulSet[] {
  if (!scope || peak === undefined) return []
  const spec = inScope<V1PodSpec>(
    { ...agentSpec(peak), tolerations: [{ operator: 'Exists' }] },
    scope,
  )
  return [podsOf('A client at', { name: 'this rate' }, { spec }, zones * podsFor(peak))]
}

/** The pods that will lack a node even when cordons, outages and other runs are over. */
function whyStillStuck(...[set, nodes, pods, zoneOf]: Parameters<typeof whyNoRoom>): NoRoom[] {
  const { priorityClassName, affinity } = set.spec?.template.spec ?? {}
  const settled = nodes.map((node: Readonly<V1Node>) => ({
    ...node,
    spec: { taints: lastingTaints(node) },
  }))
  const staying = pods.filter(
    ({ metadata, spec }) =>
      !metadata?.deletionTimestamp &&
      metadata?.labels?.[RUN_LABEL] === undefined &&
      !metadata?.ownerReferences?.some(({ kind }) => kind === 'Job') &&
      (spec?.priority ?? 0) >= 0,
  )
  // A pod with a priority may push others out. The pods that one wants beside it may be yet to come.
  return whyNoRoom(set, settled, priorityClassName === undefined ? staying : [], zoneOf).filter(
    ({ lacksOnlyRoom, tainted }) => lacksOnlyRoom || tainted.length > 0 || !affinity?.podAffinity,
  )
}

/** A class with `Immediate` binding chooses a volume's zone before the scheduler looks for room. */
async function volumeZonesOf(
  { core, storage }: Cluster,
  { spec }: V1StatefulSet,
  objects: readonly ManifestObject[],
): Promise<((pod: string) => string | undefined) | undefined> {
  const [claim] = spec?.volumeClaimTemplates ?? []
  if (!claim || claim.spec?.dataSource || volumesAmong(objects).length > 0) return undefined
  const [classes, csiNodes, nodes] = await Promise.all([
    storage.listStorageClass(),
    storage.listCSINode(),
    core.listNode(),
  ])
  const brought = objects.map(({ object }) => object).filter((object) => isClass(object))
  const storageClass = findStorageClass<V1StorageClass>(storageClassOf(claim), [
    ...brought,
    ...classes.items,
  ])
  if (!storageClass) return undefined
  const view = { storageClass, csiNodes: csiNodes.items, nodes: nodes.items }
  return (pod) => predictZone(`${claim.metadata?.name}-${pod}`, view).zone
}

function remedyFor({ zones, tainted, lacksOnlyRoom }: NoRoom, scope: Scope | undefined): string {
  if (scope && tainted.length > 0) {
    const groups = new Set(tainted.flatMap((node) => groupsOf(node).slice(0, 1)))
    return `If these nodes are meant for the run, name ${[...groups].join(', ') || 'a label of theirs as KEY=VALUE'} under "tolerateTaintsOf": ${EDIT_CONSENT}. All nodes of such a group must have the taint.`
  }
  if (!scope) {
    return 'Add such a node, or change the pods in the manifests. A lab that the run boots gets the nodes that they need.'
  }
  if (!lacksOnlyRoom && scope.growing) {
    const groups = scope.growing.map(({ name }) => name).join(' or ')
    return `A new node of ${groups} would not take it either. Change the pods in the manifests, or the labels and the instance types of the group.`
  }
  const where = zones.length === 0 ? '' : ` in ${zones.join(' or ')}`
  return scope.autoscalers
    ? `The run keeps ${scope.autoscalers.join(' and ')} from adding a node${where}. To allow one, name its group under "addNodesTo": ${EDIT_CONSENT}. A NodePool also needs the RBAC that init writes now. Or change the pods in the manifests.`
    : `Add such a node${where} to the groups in scope, or change the pods in the manifests.`
}

/** Whether the cluster may get new nodes for waiting pods. True if that can't be found out. */
export async function mayGetNodes(cluster: Cluster, scope?: Scope): Promise<boolean> {
  return scope?.autoscalers ? scope.growing !== undefined : ((await hasAutoscaler(cluster)) ?? true)
}

/** Undefined if the user may not look. */
async function hasAutoscaler(cluster: Cluster): Promise<boolean | undefined> {
  try {
    const [deployments, drivers, status] = await Promise.all([
      cluster.apps.listDeploymentForAllNamespaces(),
      cluster.storage.listCSIDriver(),
      orAbsent(cluster.core.readNamespacedConfigMap(AUTOSCALER_STATUS)),
    ])
    const csiDrivers = drivers.items.flatMap(({ metadata }) => metadata?.name ?? [])
    return (
      status !== undefined ||
      autoscalersOf({ deployments: deployments.items, csiDrivers, nodes: [] }).length > 0
    )
  } catch (error) {
    if (statusOf(error) === 403) return undefined
    throw error
  }
}

/** The StatefulSets of these manifests, with those that stand for the pods of a known operator. */
export function setsOf(objects: readonly ManifestObject[]): V1StatefulSet[] {
  return withOperatorsWork(objects)
    .filter(({ object }) => object.kind === 'StatefulSet')
    .map(({ object }) => setSchema.parse(object))
}
