import { UnmetNeedError } from '../base/model/errors.ts'
import { listOf } from '../base/std/list-of.ts'
import { PROVISIONED_BY } from '../cluster/kube/volume-source.ts'
import { planProcess, type ProcessParams, type ProcessPlan } from './container-process.ts'
import {
  awaitVolumesGone,
  discardClaims,
  type PodWithVolumes,
  readOwnVolumes,
  whyNotEmptied,
} from './discard-claims.ts'
import { cannotEndEarly } from './ended-early.ts'
import type { Fault, FaultEffect, FaultView } from './fault.ts'
import { type KeptPod, keptPods, keptPodsBack } from './kept-pods.ts'
import { pauseProcess } from './pause-process.ts'

/** A paused server doesn't react to the end of its pod anyway. */
const GRACE_SECONDS = 1

export interface VolumeLossPlan extends ProcessPlan, Pick<PodWithVolumes, 'volumes'> {
  readonly kept: readonly KeptPod[]
}

/** A volume that is gone for good. */
export interface VolumeLoss extends FaultEffect {
  /** The time when its server was seen to be paused, by `performance.now()`. */
  readonly stoodStillAtMs: number
}

/**
 * Destroys the volumes of a pod, and with them the server. The server is paused first, so it has no orderly end, and
 * what it was about to send is lost too. The owner of the pod then makes empty claims and a new pod.
 */
export const loseVolume: Fault<ProcessParams, VolumeLossPlan, VolumeLoss> = {
  name: 'lose-volume',
  does: 'destroys the volumes of a pod that the run made, and its server with them',
  hits: 'pods',
  reach: 'pods',
  needs: pauseProcess.needs,
  calls: [
    ...pauseProcess.calls,
    ['kubernetes', 'delete persistentvolumeclaims', 'made'],
    ['kubernetes', 'delete pods', 'pods'],
  ],
  closesNodesBy: 'nothing',
  plan: async (view, params) => {
    const plan = await planProcess(view, 'Pause', params)
    const { namespace, pod: name } = plan
    const pod = await view.cluster.core.readNamespacedPod({ namespace, name })
    const volumes = await readOwnVolumes(view, pod)
    const why =
      volumes.length === 0
        ? `${name} has no claim`
        : (whyNotEmptied(pod) ?? (await whyNoNewVolume(view, volumes)))
    if (why !== undefined) throw new UnmetNeedError(`needs disks that it can replace, but ${why}`)
    const ids = listOf(volumes.map(({ claim, volumeId = claim }) => volumeId))
    const text = `Destroy ${ids} of pod ${name}, and the server with it.`
    return { ...plan, text, volumes, kept: keptPods([pod]) }
  },
  inject: async (context, plan) => {
    const pause = await pauseProcess.inject(context, plan)
    await pauseProcess.observe(context, plan, pause)
    const stoodStillAtMs = performance.now()
    await discardClaims(context, plan, { gracePeriodSeconds: GRACE_SECONDS })
    return { changes: pause.changes, stoodStillAtMs }
  },
  observe: async (context, plan) => {
    await awaitVolumesGone(context, plan)
    const volumes = plan.volumes.map(({ claim, volumeId = claim }) => volumeId)
    return { text: `Pod ${plan.pod} has lost ${listOf(volumes)} for good.`, data: { volumes } }
  },
  endedEarly: cannotEndEarly,
  recovered: (context, { kept }) => keptPodsBack(context, kept),
}

async function whyNoNewVolume(
  { cluster }: FaultView,
  volumes: PodWithVolumes['volumes'],
): Promise<string | undefined> {
  for (const { volume: name = '' } of volumes) {
    const { metadata } = await cluster.core.readPersistentVolume({ name })
    if (!metadata?.annotations?.[PROVISIONED_BY])
      return `no provisioner has made the volume ${name}`
  }
  return undefined
}
