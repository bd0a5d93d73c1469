import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { awaitVolumesGone, discardClaims, readVolumesOf } from '../../../faults/discard-claims.ts'
import { proveBefore } from '../faults/fault-record.ts'
import type { PodHandle } from '../pods/pod-handle.ts'

/** An operator's step: deletes the pod's claims and the pod, and waits until the volumes behind them are gone. */
export async function discardVolume({
  context,
  deployment,
  name,
  placement,
}: PodHandle): Promise<void> {
  deployment.requireOwned()
  const { cluster, timeline } = context.run
  const { namespace } = deployment.workload
  const now = await orAbsent(cluster.core.readNamespacedPod({ namespace, name }))
  const uid = now?.metadata?.uid ?? placement.uid
  const volumes = now ? await readVolumesOf({ cluster, namespace }, now) : placement.volumes
  const pod = { namespace, pod: name, uid, volumes }
  await proveBefore(context.faultState.caused, { touches: [`pod/${name}`] })
  await context.closeConnections(uid)
  await timeline.span('step', { subject: `pod/${name}`, text: 'give up its volume' }, async () => {
    await discardClaims(context.faultContext, pod)
    await awaitVolumesGone(context.faultContext, pod)
  })
}
