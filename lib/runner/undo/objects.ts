import type { KubernetesObject, V1Pod, V1Taint } from '@kubernetes/client-node'
import { orAbsent } from '../../cluster/kube/client/cluster.ts'
import { endPod } from '../../cluster/kube/end-pod.ts'
import { changeTaints } from '../../cluster/kube/node-state.ts'
import { isPodOf, POD_OWNERS } from '../../cluster/kube/owned-pods.ts'
import { setReplicas } from '../../cluster/kube/set-replicas.ts'
import type { UndoOf } from '../../base/model/journal.ts'
import { deleteOneClaim } from './claims.ts'
import { deleteByUid, describeRemains, isOurs, untilGone, type UndoTools } from './tools.ts'
import { isEmptiedNamespace } from '../../cluster/kube/emptied-namespace.ts'

/** A pod's own grace period may be longer than an undo waits, and a hung preStop hook uses all of it. */
const MAX_GRACE_SECONDS = 60

/** Deletes an object that a run made, by its UID. Waits until it and its pods are gone, if the undo says so. */
export async function deleteObject(undo: UndoOf<'delete-object'>, tools: UndoTools): Promise<void> {
  if (undo.objectKind === 'PersistentVolumeClaim' && undo.namespace !== undefined) {
    return deleteOneClaim(undo, undo.namespace, tools)
  }
  const { objects, core } = tools.cluster
  const header = {
    apiVersion: undo.apiVersion,
    kind: undo.objectKind,
    metadata: {
      name: undo.name,
      ...(undo.namespace === undefined ? {} : { namespace: undo.namespace }),
    },
  }
  const read = (): Promise<KubernetesObject | undefined> => orAbsent(objects.read(header))
  const found = await read()
  if (!found || !isOurs(found, tools)) return
  const uid = found.metadata?.uid
  const pods = undo.awaitGone ? await podsOf(found, tools) : []
  // This comes first, because the garbage collector would give each pod its own grace period.
  for (const pod of pods) {
    const { terminationGracePeriodSeconds: seconds = 0 } = pod.spec ?? {}
    if (seconds > MAX_GRACE_SECONDS) await endPod(tools.cluster, pod, MAX_GRACE_SECONDS)
  }
  // Not in the foreground: an operator may make again what is deleted while its object still exists.
  if (!(await deleteByUid(tools.cluster, header, uid, 'Background'))) return
  if (!undo.awaitGone) return
  await untilGone(`${undo.objectKind} ${undo.name}`, 'undoOne', tools.signal, async () => {
    const left = await read()
    if (left && isEmptiedNamespace(left)) {
      tools.tell(
        `The namespace ${undo.name} is empty, but stays Terminating while an API of the cluster is down. kubectl get apiservices shows which one.`,
      )
      return undefined
    }
    if (left) return left.metadata?.uid === uid ? describeRemains(left) : undefined
    const [pod] = await podsOf(found, tools)
    return pod && `its pod ${pod.metadata?.name ?? '?'} is ${describeRemains(pod)}`
  })
  // Kubernetes deletes the claim of an ephemeral volume after its pod, but not a retained volume.
  for (const { metadata, spec } of pods) {
    for (const volume of spec?.volumes?.filter(({ ephemeral }) => ephemeral) ?? []) {
      const { name: pod = '', namespace = '' } = metadata ?? {}
      const name = `${pod}-${volume.name}`
      await untilGone(`claim ${name}`, 'claimsGone', tools.signal, async () => {
        const left = await orAbsent(core.readNamespacedPersistentVolumeClaim({ namespace, name }))
        const isOfPod = left?.metadata?.ownerReferences?.[0]?.uid === metadata?.uid
        return left && isOfPod ? describeRemains(left) : undefined
      })
      await deleteOneClaim({ ...undo, name }, namespace, { ...tools, uid })
    }
  }
}

async function podsOf(owner: KubernetesObject, { cluster }: UndoTools): Promise<V1Pod[]> {
  const namespace = owner.metadata?.namespace
  if (namespace === undefined || !POD_OWNERS.has(owner.kind ?? '')) return []
  const { items } = await cluster.core.listNamespacedPod({ namespace })
  return items.filter((pod) => isPodOf(pod, owner))
}

/**
 * Restores the number of replicas of a run's StatefulSet, and waits until the surplus pods are
 * gone. Ignores another StatefulSet that has the name now.
 */
export async function scaleStatefulSet(
  undo: UndoOf<'scale-statefulset'>,
  tools: UndoTools,
): Promise<void> {
  const { cluster, signal } = tools
  const { name, namespace, replicas } = undo
  const read = () => orAbsent(cluster.apps.readNamespacedStatefulSet({ name, namespace }))
  const found = await read()
  if (!found || !isOurs(found, tools)) return
  if (found.spec?.replicas !== replicas) {
    const scaled = await orAbsent(setReplicas(cluster, { name, namespace, replicas }))
    if (!scaled) return
  }
  // Surplus pods drain before they end. It doesn't wait for missing pods.
  await untilGone(
    `pods of StatefulSet ${name} beyond ${replicas}`,
    'statefulSetScaled',
    signal,
    async () => {
      const now = await read()
      if (!now) return undefined
      const { observedGeneration = 0, replicas: count = 0 } = now.status ?? {}
      // Until the controller has seen the new number, its count belongs to the old one.
      if (observedGeneration < (now.metadata?.generation ?? 0)) return 'not seen by the controller'
      return count > replicas ? `${count} replicas` : undefined
    },
  )
}

/** Removes the run's taint. Leaves one that somebody else has put in its place. */
export async function removeTaint(
  { node, key, effect, value }: UndoOf<'remove-taint'>,
  { cluster, signal }: UndoTools,
): Promise<void> {
  const isIt = (taint: V1Taint): boolean =>
    taint.key === key && taint.effect === effect && (value === undefined || taint.value === value)
  await changeTaints(
    cluster,
    node,
    (taints) => (taints.some(isIt) ? taints.filter((taint) => !isIt(taint)) : taints),
    signal,
  )
}
