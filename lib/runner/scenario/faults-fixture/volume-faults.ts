import type { ActiveFault } from '../../../faults/active-fault.ts'
import { type Backup, backUp } from '../../../faults/backup.ts'
import type { Fault, FaultEffect, FaultPlan } from '../../../faults/fault.ts'
import { loseVolume, type VolumeLoss, type VolumeLossPlan } from '../../../faults/lose-volume.ts'
import { type Restored, type RestorePlan, restoreVolume } from '../../../faults/restore-volume.ts'
import { fileStem } from '../../project/collect.ts'
import { causeFault } from '../faults/cause-fault.ts'
import { refuseUndeclared } from '../faults/declared-faults.ts'
import type { PodHandle } from '../pods/pod-handle.ts'
import { resolveZone, type ZoneLike } from '../zones.ts'

/** Destroys a pod's volumes, and its server with them. */
export function destroyVolume(pod: PodHandle): Promise<ActiveFault<VolumeLossPlan, VolumeLoss>> {
  const { container } = pod.deployment.workload
  return causeForGood(pod, loseVolume, { pod: pod.name, container })
}

/** Makes the snapshot that a restore needs. */
export async function backUpVolume({ context, deployment, name }: PodHandle): Promise<Backup> {
  refuseUndeclared(context, 'restore-volume', 'A backup is the first step of a restore. ')
  deployment.requireOwned()
  const lifetime = { scope: 'file', scenario: fileStem(deployment.madeBy) } as const
  const step = { subject: `pod/${name}`, text: 'back up its volume' }
  return context.run.timeline.span('step', step, () => backUp(context.faultContext, name, lifetime))
}

/** Starts a pod on a copy of a backup. */
export async function restoreFrom(
  pod: PodHandle,
  backup: Backup,
  given: ZoneLike,
): Promise<ActiveFault<RestorePlan, Restored>> {
  const zone = resolveZone(given, pod.context.run.target)
  return causeForGood(pod, restoreVolume, { pod: pod.name, backup, zone })
}

/** No heal brings a volume back. So only the run's own may go, and later scenarios get another deployment. */
function causeForGood<Params, Plan extends FaultPlan, Effect extends FaultEffect>(
  pod: PodHandle,
  fault: Fault<Params, Plan, Effect>,
  params: Params,
): Promise<ActiveFault<Plan, Effect>> {
  const { context, deployment, name } = pod
  return causeFault(context, fault, `pod/${name}`, async () => {
    deployment.requireOwned()
    await pod.watch()
    context.state.markDeployment('stale')
    return params
  })
}
