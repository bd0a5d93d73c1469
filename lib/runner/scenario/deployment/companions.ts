import type { KubernetesObject } from '@kubernetes/client-node'
import { z } from 'zod'
import { type Cluster, orAbsent } from '../../../cluster/kube/client/cluster.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { POD_OWNERS } from '../../../cluster/kube/owned-pods.ts'
import type { Workload } from '../../../cluster/manifests/workload/workload.ts'

/** An object of the manifests that runs pods beside the database's: a schema Job, a router. */
export interface Companion {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string; readonly namespace: string }
}

export interface UnreadyCompanion {
  readonly problem: string
  readonly hasFailed: boolean
  /** As it is in the cluster; undefined if it doesn't exist. */
  readonly object: KubernetesObject | undefined
}

export function companionsOf(
  objects: readonly ManifestObject[],
  { namespace, owner, sets }: Pick<Workload, 'namespace' | 'owner' | 'sets'>,
): Companion[] {
  return objects.flatMap(
    ({
      object: {
        apiVersion = '',
        kind = '',
        metadata: { name },
      },
    }) => {
      const isDatabase = kind === owner && sets.some(({ statefulSet }) => statefulSet === name)
      const canBeReady = POD_OWNERS.has(kind) && kind !== 'CronJob' && kind !== 'Cluster'
      return canBeReady && !isDatabase ? [{ apiVersion, kind, metadata: { name, namespace } }] : []
    },
  )
}

/** Whether a controller brings its pods back after a fault. */
export function isLasting({ kind }: Companion): boolean {
  return kind !== 'Job' && kind !== 'Pod'
}

/** The Jobs that are not complete, and the other companions that are not ready. */
export async function findUnready(
  cluster: Cluster,
  companions: readonly Companion[],
): Promise<UnreadyCompanion[]> {
  const found = companions.map(async (companion) => {
    const { kind, metadata } = companion
    const object = await readCompanion(cluster, companion)
    const state = object ? stateOf(kind, object) : { text: 'has no pods', hasFailed: false }
    if (!state) return []
    return [
      { object, problem: `${kind} ${metadata.name} ${state.text}.`, hasFailed: state.hasFailed },
    ]
  })
  return (await Promise.all(found)).flat()
}

async function readCompanion(
  cluster: Cluster,
  companion: Companion,
): Promise<KubernetesObject | undefined> {
  if (companion.kind !== 'Pooler') return orAbsent(cluster.objects.read(companion))
  // Only its Deployment counts the ready pods. A run may list Deployments, but not get one.
  const { name, namespace } = companion.metadata
  const fieldSelector = `metadata.name=${name}`
  const { items } = await cluster.apps.listNamespacedDeployment({ namespace, fieldSelector })
  return items[0] && Object.assign(items[0], { kind: 'Deployment' })
}

const count = z.int().optional()
const stateSchema = z.object({
  spec: z.object({ replicas: count, suspend: z.boolean().optional() }),
  status: z
    .object({
      phase: z.string().optional(),
      observedGeneration: count,
      readyReplicas: count,
      desiredNumberScheduled: count,
      numberReady: count,
      conditions: z
        .array(z.object({ type: z.string(), status: z.string(), message: z.string().optional() }))
        .optional(),
    })
    .default({}),
})

/** Undefined if it is ready. */
function stateOf(
  kind: string,
  object: KubernetesObject,
): { text: string; hasFailed: boolean } | undefined {
  const { spec, status } = stateSchema.parse(object)
  const holding = (status.conditions ?? []).filter((condition) => condition.status === 'True')
  const messages = new Map(holding.map(({ type, message }) => [type, message]))
  const why = messages.get('Failed') ?? messages.get('ReplicaFailure')
  const detail = why === undefined ? '' : `: ${why}`
  if (messages.has('Failed') || status.phase === 'Failed')
    return { text: `failed${detail}`, hasFailed: true }
  if (kind === 'Job') {
    const isDone = messages.has('Complete') || spec.suspend === true
    return isDone ? undefined : { text: 'has not finished', hasFailed: false }
  }
  if (kind === 'Pod') {
    const isReady = messages.has('Ready') || status.phase === 'Succeeded'
    return isReady ? undefined : { text: 'is not ready', hasFailed: false }
  }
  const wanted = status.desiredNumberScheduled ?? spec.replicas ?? 1
  const ready = status.numberReady ?? status.readyReplicas ?? 0
  // A DaemonSet wants no pod until its controller has seen it.
  if (status.observedGeneration !== undefined && ready >= wanted) return undefined
  return { text: `has ${ready} of ${wanted} pods ready${detail}`, hasFailed: false }
}
