import { needAws } from '../cluster/aws/aws.ts'
import { hasEnded } from '../cluster/aws/fis.ts'
import { orAbsent } from '../cluster/kube/client/cluster.ts'
import { InconclusiveError, UnmetNeedError } from '../base/model/errors.ts'
import type { Zone } from '../base/model/target.ts'
import { ownFile } from '../base/std/installation.ts'
import { until } from '../base/std/poll.ts'
import type { Fault, FaultContext, FaultPlan, FaultView } from './fault.ts'
import { isWriteLate, writeFailure } from './io-probe.ts'
import { keptPodsBack } from './kept-pods.ts'
import { NoEbsVolumeError, planVolume, type VolumePlan } from './mounted-volume.ts'
import { podSetOf } from './pod-set-of.ts'
import { HANGS_MS, PAUSE_IO } from './stall-volume.ts'
import {
  type ExperimentEffect,
  startExperiment,
  VOLUME_FAULT,
  WORKS_MS,
} from './volume-experiment.ts'

type Volume = Omit<VolumePlan, 'text'>

export interface ZoneVolumesPlan extends FaultPlan {
  readonly zone: string
  readonly volumes: readonly Volume[]
}

/**
 * Does to all of the deployment's volumes in a zone what `stall-volume` does to one, in a single
 * experiment of AWS FIS. The nodes' own disks and other people's volumes keep working.
 */
export const zoneVolumeStall: Fault<Zone, ZoneVolumesPlan, ExperimentEffect> = {
  ...VOLUME_FAULT,
  name: 'zone-volume-stall',
  does: "stops the reads and writes of all of the database's volumes in a zone for a while",
  trial: ({ zones: [zone] }) => zone,
  plan: async (view, zone) => {
    const volumes = await volumesIn(view, zone)
    if (volumes.length === 0) {
      throw new UnmetNeedError(`needs a running pod with a volume in ${zone.name}`)
    }
    const subject = `zone/${zone.name}`
    const named = volumes.map(({ volumeId, pod }) => `${volumeId} of pod ${pod}`)
    return {
      subject,
      text: `Stop the reads and writes of the volumes in zone ${zone.name}: ${named.join(', ')}.`,
      touches: [subject, ...new Set(volumes.flatMap(({ touches }) => touches))],
      zone: zone.name,
      volumes,
    }
  },
  inject: async (context, { volumes }) => {
    for (const volume of volumes) {
      const failure = await writeFailure(context.cluster, volume)
      if (failure === undefined) continue
      throw new UnmetNeedError(
        `A stall could not be proven, because pod ${volume.pod} lacks sh or dd, or can't write to ${volume.path}. ${failure}`,
        { kind: 'ineffective-fault' },
      )
    }
    return startExperiment(context, volumes, PAUSE_IO)
  },
  observe: async (context, { zone, volumes }, { token }) => {
    const fis = await needAws(context, 'observe').fis()
    let writing = volumes
    const what = `writes to the volumes in zone ${zone} to wait`
    await until({ what, budget: 'experimentSeen' }, async () => {
      const late = await Promise.all(
        writing.map((volume) => isWriteLate(context.cluster, volume, HANGS_MS)),
      )
      writing = writing.filter((_volume, index) => !late[index])
      const state = await fis.stateOf(token)
      if (hasEnded(state)) {
        throw new UnmetNeedError(
          `AWS FIS can't stall the volumes in zone ${zone}: ${state?.reason} See ${ownFile('docs/guides/your-eks-cluster.md')}, "Volumes that hang".`,
          { kind: 'ineffective-fault' },
        )
      }
      return writing.length === 0 || `${podsOf(writing)} write; the experiment is ${state?.status}`
    })
    return {
      text: `A write to each of the volumes of ${podsOf(volumes)} takes longer than ${HANGS_MS} ms.`,
      data: { slowMs: HANGS_MS, volumes: volumes.map(({ volumeId }) => volumeId) },
    }
  },
  recovered: async (context, { zone, volumes }) => {
    // The kubelet may or may not have restarted the containers.
    const names = new Set(volumes.flatMap(({ kept }) => kept.map(({ name }) => name)))
    await keptPodsBack(
      context,
      [...names].map((name) => ({ name, containerIds: [] })),
    )
    const what = `the volumes in zone ${zone} to take writes`
    await until({ what, budget: 'experimentSeen' }, async () => {
      const problems = await Promise.all(volumes.map((volume) => whyNoWrite(context, volume)))
      return problems.find((problem) => problem !== undefined) ?? true
    })
  },
}

function podsOf(volumes: readonly Volume[]): string {
  return [...new Set(volumes.map(({ pod }) => pod))].join(', ')
}

/**
 * The volumes of all claims that the deployment's running pods in a zone have.
 *
 * @throws UnmetNeedError if one of them is no EBS volume
 */
async function volumesIn(view: FaultView, zone: Zone): Promise<Volume[]> {
  const { namespace, selector: labelSelector } = podSetOf(view)
  const { items } = await view.cluster.core.listNamespacedPod({ namespace, labelSelector })
  const volumes = new Map<string, Volume>()
  for (const { metadata, spec, status } of items) {
    const isThere = zone.nodes.some(({ name }) => name === spec?.nodeName)
    if (!isThere || status?.phase !== 'Running') continue
    for (const { persistentVolumeClaim } of spec?.volumes ?? []) {
      const claim = persistentVolumeClaim?.claimName
      if (claim === undefined || volumes.has(claim)) continue
      try {
        const pod = metadata?.name ?? ''
        volumes.set(claim, await planVolume({ ...view, namespace }, { pod, claim }))
      } catch (error) {
        if (!(error instanceof NoEbsVolumeError)) throw error
        throw new UnmetNeedError(`needs EBS volumes. ${error.message}`, { cause: error })
      }
    }
  }
  return [...volumes.values()]
}

/** A pod that a controller has replaced under another name can't be asked, and has no problem. */
async function whyNoWrite({ cluster }: FaultContext, volume: Volume): Promise<string | undefined> {
  const { namespace, pod: name } = volume
  if (!(await orAbsent(cluster.core.readNamespacedPod({ namespace, name })))) return undefined
  try {
    const isLate = await isWriteLate(cluster, volume, WORKS_MS)
    return isLate ? `a write of pod ${name} takes longer than ${WORKS_MS} ms` : undefined
  } catch (error) {
    // Its container may be restarting.
    if (error instanceof InconclusiveError) return error.message
    throw error
  }
}
