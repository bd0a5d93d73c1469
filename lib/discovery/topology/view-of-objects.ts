import type { KubernetesObject, V1CronJob, V1DaemonSet } from '@kubernetes/client-node'
import { z } from 'zod'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { isKubernetesOwn } from '../../cluster/manifests/without-nulls.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { valueAt } from '../../base/std/fields.ts'
import { autoscalerOf, withAutoscaledReplicas } from './autoscalers.ts'
import { knownPools, tieToPools } from './known-pools.ts'
import type { KnownPool } from './pool.ts'
import { objectOf } from './parts.ts'
import { isDatabaseKind, resourceOf } from './catalog.ts'
import { BINDING_SCHEMA, CRON_JOB_SCHEMA, OBJECT_SCHEMAS, ROLE_SCHEMA } from './object-schemas.ts'
import { placeAsOriginal, placePods } from './place-pods.ts'
import { hasKnownServer, type Kinds, plannedPods } from './planned-pods.ts'
import type { ClusterView } from './read-cluster.ts'
import { Surroundings } from './surroundings.ts'
import { WEBHOOK_KINDS, webhooksSchema } from './webhooks.ts'
import { copyIn } from '../../cluster/manifests/copy-record.ts'

interface Assumptions extends Pick<ClusterView, 'database'> {
  /** Of objects without one. Default: the only one that the others name, or else `default`. */
  readonly namespace?: string | undefined
  /** Default: three. */
  readonly zones?: readonly string[] | undefined
  /** Those that are deployed apart from the objects. */
  readonly pools?: readonly KnownPool[]
  /** Set to plan the pods of other controllers' workloads too. A run can't, because it asks the controller. */
  readonly plansAnyKind?: boolean
}

/**
 * The cluster that the objects of files describe. With Nodes, they are a snapshot of one. Without,
 * they are manifests, whose pods are planned. `origins` has the place of each `Kind/namespace/name`.
 *
 * @throws PreflightError for a field of the wrong type, with its file and line
 */
export function viewOfObjects(
  objects: readonly ManifestObject[],
  assumptions: Assumptions = {},
): { view: ClusterView; origins: Map<string, string> } {
  const named = new Set(objects.flatMap(({ object }) => object.metadata.namespace || []))
  const home = assumptions.namespace ?? (named.size === 1 ? [...named].join() : 'default')
  const origins = new Map<string, string>()
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- `all` checks the type
  const copyOf = <T extends KubernetesObject>({ object, origin }: ManifestObject): T => {
    const metadata = Object.assign({}, object.metadata, {
      namespace: object.metadata.namespace || home,
    })
    origins.set(`${object.kind}/${metadata.namespace}/${metadata.name}`, origin)
    // The API server drops the nulls of operators' objects, too.
    return JSON.parse(
      JSON.stringify({ ...object, metadata }),
      (_key, value: unknown) => value ?? undefined,
    )
  }
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the schema checks the type
  const checked = <T extends KubernetesObject>(one: ManifestObject, schema: z.ZodType): T => {
    const copy = copyOf<T>(one)
    const issue = schema.safeParse(copy).error?.issues[0]
    if (issue === undefined) return copy
    throw new PreflightError(
      `${one.origin}: ${one.object.kind} ${one.object.metadata.name}: ${z.core.toDotPath(issue.path)}: ${issue.message}.`,
    )
  }
  const plannedAs = ({ object }: ManifestObject): string | undefined =>
    isKubernetesOwn(object.apiVersion)
      ? object.kind
      : assumptions.plansAnyKind
        ? likeKindOf(object)
        : undefined
  const others = objects.filter((one) => plannedAs(one) === undefined)
  const byKind = Map.groupBy(objects, plannedAs)
  const autoscalers = objects.flatMap(({ object }) => {
    const found = autoscalerOf(object)
    return found ? { ...found, namespace: found.namespace || home } : []
  })
  const all = <K extends keyof Kinds>(kind: K): Kinds[K][] =>
    (byKind.get(kind) ?? []).map((one) =>
      withAutoscaledReplicas(checked<Kinds[K]>(one, OBJECT_SCHEMAS[kind]), autoscalers),
    )
  const custom = others.flatMap((one) => {
    const schema = resourceOf(one.object)?.schema
    return schema
      ? [{ object: checked<ManifestObject['object']>(one, schema), origin: one.origin }]
      : []
  })
  // A role or a CronJob that the API server would refuse does nothing, and is no reason to doubt a database.
  const valid = <T extends KubernetesObject>(kinds: readonly string[], schema: z.ZodType): T[] =>
    kinds
      .flatMap((one) => byKind.get(one) ?? [])
      .map((one) => copyOf<T>(one))
      .filter((copy) => schema.safeParse(copy).success)
  const given = {
    sets: all('StatefulSet'),
    nodes: all('Node'),
    budgets: all('PodDisruptionBudget'),
    services: all('Service'),
    details: [
      ...all('ConfigMap'),
      ...all('Deployment'),
      ...valid(['Role', 'ClusterRole'], ROLE_SCHEMA),
      ...valid(['RoleBinding', 'ClusterRoleBinding'], BINDING_SCHEMA),
      ...custom.map(({ object }) => object),
    ],
    cronJobs: valid<V1CronJob>(['CronJob'], CRON_JOB_SCHEMA),
    webhooks: WEBHOOK_KINDS.flatMap((kind) => byKind.get(kind) ?? []).map((one) =>
      checked(one, webhooksSchema),
    ),
    autoscalers,
    forbidden: [],
  }
  if (given.nodes.length > 0) {
    const view = { ...given, pods: all('Pod'), volumes: all('PersistentVolume') }
    // Where a snapshot lacks a workload, its first pod stands for it.
    for (const part of new Surroundings(view).workloads) {
      const origin =
        origins.get(objectOf(part)) ??
        origins.get(`Pod/${part.shared.namespace}/${part.members[0]?.name}`)
      if (origin !== undefined) origins.set(objectOf(part), origin)
    }
    return { view, origins }
  }
  const runsServer = (one: ManifestObject): boolean => {
    if (valueAt(one.object, 'spec.template.spec') === undefined) return false
    const copy = copyOf<V1DaemonSet>(one)
    return OBJECT_SCHEMAS.Deployment.safeParse(copy).success && hasKnownServer(copy)
  }
  const opaque = [...others, ...(byKind.get('DaemonSet') ?? [])]
    .filter((one) => {
      const { kind = '' } = one.object
      if (resourceOf(one.object)) return false
      return isDatabaseKind(kind) || kind === 'StatefulSet' || runsServer(one)
    })
    .map(copyOf)
  const { database } = assumptions
  const copy = copyIn(objects)
  const zones = copy?.zones ?? assumptions.zones
  const beside = opaque.length === 0 ? [] : [...others, ...(byKind.get('StorageClass') ?? [])]
  const written = {
    zones,
    objects: beside.map((one) => ({ ...one, object: copyOf<ManifestObject['object']>(one) })),
  }
  const view = { ...given, ...plannedPods(all, custom), opaque, written, database, isPlanned: true }
  const pools = [...knownPools(objects), ...(assumptions.pools ?? [])]
  for (const pod of pools.length > 0 ? view.pods : []) tieToPools(pod, pools)
  placePods(view, all('PersistentVolumeClaim'), zones)
  if (copy) placeAsOriginal(view, copy.workloads)
  return { view, origins }
}

/** The kind of Kubernetes that another controller's workload imitates, if it has such a number of such pods. */
function likeKindOf(object: ManifestObject['object']): 'StatefulSet' | 'Deployment' | undefined {
  const { kind = '' } = object
  if (resourceOf(object) || isDatabaseKind(kind) || /DaemonSet|Job/.test(kind)) return undefined
  const isWorkload =
    valueAt(object, 'spec.selector') !== undefined &&
    OBJECT_SCHEMAS.Deployment.safeParse(object).success
  if (!isWorkload) return undefined
  return kind === 'StatefulSet' ? kind : 'Deployment'
}
