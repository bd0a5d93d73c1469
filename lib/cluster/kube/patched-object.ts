import { type KubernetesObject, PatchStrategy, setHeaderOptions } from '@kubernetes/client-node'
import pRetry from 'p-retry'
import type { PatchedKind } from '../../base/model/custom-fault.ts'
import { type Cluster, orAbsent, statusOf } from './client/cluster.ts'
import { FIELD_MANAGER } from './node-state.ts'
import { isPodOf } from './owned-pods.ts'
import { isPodReady } from './pod-state.ts'

/**
 * The mark on an object that a custom fault has patched. It is a label, because a Deployment's
 * annotations are copied to its ReplicaSet and would stay there.
 */
export const PATCH_LABEL = 'zonefall.io/patched-by'

export interface ObjectRef {
  readonly kind: PatchedKind
  readonly namespace: string
  readonly name: string
}

/** The new value of a field; null removes it. */
export interface FieldValue {
  readonly path: readonly string[]
  readonly value: string | number | null
}

export function readObject(
  { objects }: Cluster,
  { kind, namespace, name }: ObjectRef,
): Promise<KubernetesObject | undefined> {
  const apiVersion = kind === 'Service' ? 'v1' : 'apps/v1'
  return orAbsent(objects.read({ apiVersion, kind, metadata: { namespace, name } }))
}

export function valueAt(object: unknown, [key, ...rest]: readonly string[]): unknown {
  if (key === undefined) return object
  if (typeof object !== 'object' || object === null || !Object.hasOwn(object, key)) return undefined
  return valueAt(Reflect.get(object, key), rest)
}

export function markOf({ metadata }: KubernetesObject): string | undefined {
  return metadata?.labels?.[PATCH_LABEL]
}

/** The field that sets or removes the mark. */
export function markField(value: string | null): FieldValue {
  return { path: ['metadata', 'labels', PATCH_LABEL], value }
}

/**
 * Sets the fields that `change` returns, in one call. If somebody else changed the object at the
 * same time, `change` is called again with the new state.
 */
export async function changeFields(
  cluster: Cluster,
  ref: ObjectRef,
  change: (found: KubernetesObject | undefined) => readonly FieldValue[],
  signal?: AbortSignal,
): Promise<void> {
  await pRetry(
    async () => {
      const found = await readObject(cluster, ref)
      const fields = change(found)
      if (fields.length === 0) return
      const value = found?.metadata?.resourceVersion ?? null
      await patch(cluster, ref, [...fields, { path: ['metadata', 'resourceVersion'], value }])
    },
    {
      minTimeout: 100,
      maxTimeout: 2000,
      shouldRetry: ({ error }) => [404, 409].includes(statusOf(error) ?? 0),
      ...(signal ? { signal } : {}),
    },
  )
}

function patch(
  { core, apps }: Cluster,
  { kind, namespace, name }: ObjectRef,
  fields: readonly FieldValue[],
): Promise<unknown> {
  const request = { namespace, name, body: nested(fields), fieldManager: FIELD_MANAGER }
  const options = setHeaderOptions('Content-Type', PatchStrategy.MergePatch)
  return {
    Deployment: () => apps.patchNamespacedDeployment(request, options),
    StatefulSet: () => apps.patchNamespacedStatefulSet(request, options),
    DaemonSet: () => apps.patchNamespacedDaemonSet(request, options),
    Service: () => core.patchNamespacedService(request, options),
  }[kind]()
}

function nested(fields: readonly FieldValue[], depth = 0): unknown {
  const leaf = fields.find(({ path }) => path.length === depth)
  if (leaf) return leaf.value
  const byKey = Map.groupBy(fields, ({ path }) => path[depth])
  return Object.fromEntries([...byKey].map(([key, below]) => [key, nested(below, depth + 1)]))
}

export interface ReadyCount {
  readonly ready: number
  /** Also those that are shutting down, because they may still answer. */
  readonly serving: number
}

/** Counts a workload's pods, or a Service's endpoints. */
export async function countReady(
  { core, discovery }: Cluster,
  { kind, namespace, name }: ObjectRef,
  uid: string,
): Promise<ReadyCount> {
  if (kind === 'Service') {
    const labelSelector = `kubernetes.io/service-name=${name}`
    const { items } = await discovery.listNamespacedEndpointSlice({ namespace, labelSelector })
    const endpoints = items.flatMap((slice) => slice.endpoints ?? [])
    // A pod is in one slice for each version of IP.
    const count = (some: typeof endpoints): number =>
      new Set(some.map(({ targetRef, addresses }) => targetRef?.uid ?? addresses[0])).size
    return {
      ready: count(endpoints.filter(({ conditions }) => conditions?.ready !== false)),
      serving: count(
        endpoints.filter(({ conditions }) => conditions?.ready !== false || conditions.serving),
      ),
    }
  }
  const { items } = await core.listNamespacedPod({ namespace })
  const pods = items.filter((pod) => isPodOf(pod, { kind, metadata: { name, uid } }))
  const ready = pods.filter((pod) => isPodReady(pod)).length
  const ending = pods.filter(({ metadata }) => metadata?.deletionTimestamp !== undefined).length
  return { ready, serving: ready + ending }
}
