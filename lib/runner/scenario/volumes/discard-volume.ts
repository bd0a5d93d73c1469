import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { until } from '../../../base/std/poll.ts'
import { proveBefore } from '../faults/fault-record.ts'
import type { PodHandle } from '../pods/pod-handle.ts'
import { VolumeSet } from './volume-set.ts'

/** Deletes the pod's claims and the pod, and waits until the volumes behind them are gone. */
export async function discardVolume(
  { context, deployment, name, placement }: PodHandle,
  grace: { readonly gracePeriodSeconds?: number } = {},
): Promise<void> {
  const { core } = context.run.cluster
  const { namespace } = deployment.workload
  const volumes = new VolumeSet(context, namespace, placement.volumes)
  const now = await orAbsent(core.readNamespacedPod({ namespace, name }))
  const uid = now?.metadata?.uid ?? placement.uid
  await proveBefore(context.faultState.caused, { touches: [`pod/${name}`] })
  await context.closeConnections(uid)
  const subject = `volume/${volumes.volumeIds.join(', ')}`
  await context.run.timeline.span('step', { subject, text: 'lose the volume' }, async () => {
    for (const claim of volumes.claims) {
      await context.change(deployment, `delete claim ${claim} and its volume`, (cluster) =>
        orAbsent(cluster.core.deleteNamespacedPersistentVolumeClaim({ namespace, name: claim })),
      )
    }
    await context.change(deployment, `delete pod ${name} (${uid})`, (cluster) =>
      orAbsent(
        cluster.core.deleteNamespacedPod({
          namespace,
          name,
          body: { ...grace, preconditions: { uid } },
        }),
      ),
    )
    await until({ what: `${subject} to be gone for good`, budget: 'volumeReclaimed' }, async () => {
      const left: string[] = []
      for (const volume of volumes.persistentVolumes) {
        if (await orAbsent(core.readPersistentVolume({ name: volume }))) left.push(volume)
      }
      for (const [id, state] of (await volumes.listedByEc2()) ?? []) left.push(`${id} ${state}`)
      return left.length === 0 || left
    })
  })
}
