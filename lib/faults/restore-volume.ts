import type { V1PersistentVolume } from '@kubernetes/client-node'
import { InconclusiveError, UnmetNeedError } from '../base/model/errors.ts'
import { randomLetters } from '../base/std/ids.ts'
import { until } from '../base/std/poll.ts'
import { needAws } from '../cluster/aws/aws.ts'
import { volumeFrom } from '../cluster/aws/copies.ts'
import { orAbsent } from '../cluster/kube/client/cluster.ts'
import { isNodeReady, readNodes } from '../cluster/kube/node-state.ts'
import { ZONE_LABEL } from '../cluster/kube/volume-affinity.ts'
import { EBS_DRIVER, PROVISIONED_BY } from '../cluster/kube/volume-source.ts'
import { readVolume } from '../cluster/kube/claimed-volume.ts'
import type { Backup } from './backup.ts'
import { deletePod } from './delete-pod.ts'
import {
  discardClaims,
  type PodWithVolumes,
  readOwnVolumes,
  readVolumesOf,
} from './discard-claims.ts'
import { cannotEndEarly } from './ended-early.ts'
import type { Fault, FaultContext, FaultEffect, FaultPlan } from './fault.ts'
import { type KeptPod, keptPodsBack } from './kept-pods.ts'

export interface RestoreWish {
  readonly pod: string
  readonly backup: Backup
  readonly zone: string
}

export interface RestorePlan extends FaultPlan, RestoreWish {
  readonly claim: string
  readonly kept: readonly KeptPod[]
  readonly gracePeriodSeconds: number
}

export interface Restored extends FaultEffect {
  /** The new EBS volume. */
  readonly volumeId: string
}

/**
 * Gives a pod a volume that is made from a snapshot, in any zone. The new PersistentVolume is reserved for the name
 * of the pod's claim, so Kubernetes binds it to the claim that the StatefulSet makes next.
 */
export const restoreVolume: Fault<RestoreWish, RestorePlan, Restored> = {
  name: 'restore-volume',
  does: 'takes a snapshot of the volume of a pod that the run made, and starts that pod on a copy',
  hits: 'pods',
  reach: 'pods',
  needs: ['ec2'],
  calls: [
    ['ec2', 'CreateSnapshot', 'volumes'],
    ['ec2', 'CreateVolume', 'made'],
    ['ec2', 'DeleteSnapshot', 'made'],
    ['ec2', 'DeleteVolume', 'made'],
    ['kubernetes', 'create persistentvolumes', 'made'],
    ['kubernetes', 'delete persistentvolumes', 'made'],
    ['kubernetes', 'delete persistentvolumeclaims', 'made'],
    ['kubernetes', 'delete pods', 'pods'],
  ],
  closesNodesBy: 'nothing',
  hint: 'Does its StatefulSet wait for an earlier pod that is not Ready?',
  plan: async (view, wish) => {
    const { pod: name, backup, zone } = wish
    const { subject, touches, kept, gracePeriodSeconds } = await deletePod.plan(view, { pod: name })
    const pod = await view.cluster.core.readNamespacedPod({ namespace: view.namespace, name })
    if (!pod.metadata?.ownerReferences?.some(({ kind }) => kind === 'StatefulSet'))
      throw new UnmetNeedError(`needs a pod of a StatefulSet, and ${name} is none`)
    const [{ claim } = {}, ...others] = await readOwnVolumes(view, pod)
    if (claim === undefined || others.length > 0)
      throw new UnmetNeedError(`needs a pod with one volume, which ${name} is not`)
    const text = `Replace the volume of pod ${name} by a copy of ${backup.snapshot.SnapshotId} in ${zone}.`
    return { ...wish, subject, text, touches, claim, kept, gracePeriodSeconds }
  },
  inject: async (context, plan) => {
    const volumeId = await reserveCopy(context, plan)
    const { isOnLostNode, ...present } = await presentPod(context, plan)
    // No kubelet would confirm a graceful deletion.
    const gracePeriodSeconds = isOnLostNode ? 0 : plan.gracePeriodSeconds
    await discardClaims(context, present, { gracePeriodSeconds })
    return { changes: [], volumeId }
  },
  observe: async ({ cluster, namespace }, { pod, claim, zone }, { volumeId }) => {
    await until({ what: `claim ${claim} to get ${volumeId}`, budget: 'podGone' }, async () => {
      const now = await readVolume(cluster, namespace, claim)
      return (now.phase === 'Bound' && now.volumeId === volumeId) || (now.volumeId ?? 'none')
    })
    return { text: `Pod ${pod} now has ${volumeId} in ${zone}.`, data: { volumeId, zone } }
  },
  endedEarly: cannotEndEarly,
  recovered: (context, { kept }) => keptPodsBack(context, kept),
}

/** Makes the volume and its PersistentVolume. Both go with the deployment, as the snapshot does. */
async function reserveCopy(context: FaultContext, plan: RestorePlan): Promise<string> {
  const { cluster, namespace, labels, preparations = context.log } = context
  const { token, snapshot, shape, persistentVolume: original, lifetime } = plan.backup
  const { claim, zone } = plan
  const ec2 = await needAws(context, 'restore-volume').ec2()
  // One snapshot may be restored several times, and each copy needs a token of its own.
  const own = `${token}-${randomLetters(4)}`
  const { value: volumeHandle } = await preparations.change(
    {
      ...lifetime,
      action: `make a volume of ${snapshot.SnapshotId} in ${zone}`,
      undo: { kind: 'delete-copies', token: own },
    },
    () => volumeFrom(ec2, snapshot, own, { ...shape, zone }),
  )
  const { csi, awsElasticBlockStore, ...spec } = original.spec ?? {}
  const { fsType = 'ext4' } = csi ?? awsElasticBlockStore ?? {}
  const provisioner = original.metadata?.annotations?.[PROVISIONED_BY]
  const matchExpressions = [{ key: ZONE_LABEL, operator: 'In', values: [zone] }]
  const body: V1PersistentVolume = {
    // The copy can be lost as the original can, if a provisioner would replace that.
    metadata: {
      name: own,
      labels,
      annotations: provisioner ? { [PROVISIONED_BY]: provisioner } : {},
    },
    spec: {
      ...spec,
      csi: { driver: EBS_DRIVER, volumeHandle, fsType },
      claimRef: { namespace, name: claim },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      persistentVolumeReclaimPolicy: 'Retain',
    },
  }
  // The undo of the deployment's claims deletes each new volume that is reserved for one of them.
  await preparations.change(
    { action: `create persistent volume ${own}`, undo: { kind: 'none' } },
    () => cluster.core.createPersistentVolume({ body }),
  )
  return volumeHandle
}

/** The copy takes a while, in which a lost pod may have been replaced by one that waits for its zone. */
async function presentPod(
  context: FaultContext,
  { pod: name }: RestorePlan,
): Promise<PodWithVolumes & { readonly isOnLostNode: boolean }> {
  const { cluster, namespace } = context
  const pod = await orAbsent(cluster.core.readNamespacedPod({ namespace, name }))
  if (!pod) throw new InconclusiveError(`There is no pod ${name} to restore.`)
  const { nodeName } = pod.spec ?? {}
  const nodes = await readNodes(cluster, nodeName ? [nodeName] : [])
  return {
    namespace,
    pod: name,
    uid: pod.metadata?.uid ?? '',
    volumes: await readVolumesOf(context, pod),
    isOnLostNode: !nodes.some((node) => isNodeReady(node)),
  }
}
