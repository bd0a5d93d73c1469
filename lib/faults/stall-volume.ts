import type { Fault } from './fault.ts'
import { planVolume, type VolumeParams } from './mounted-volume.ts'
import {
  type BrokenVolumePlan,
  type ExperimentEffect,
  startExperiment,
  VOLUME_FAULT,
} from './volume-experiment.ts'

/** A write that takes longer than this hangs. */
export const HANGS_MS = 3000

export const PAUSE_IO = { actionId: 'aws:ebs:pause-volume-io', parameters: {} } as const

/**
 * Stops all reads and writes of a volume until the heal. They wait and don't fail, and the node and
 * the pod look healthy.
 */
export const stallVolume: Fault<VolumeParams, BrokenVolumePlan, ExperimentEffect> = {
  ...VOLUME_FAULT,
  name: 'stall-volume',
  does: 'stops the reads and writes of a volume for a while',
  plan: async (view, params) => {
    const volume = await planVolume(view, params)
    const { volumeId, pod, node } = volume
    const text = `Stop the reads and writes of ${volumeId}, the volume of pod ${pod} on ${node}.`
    return { ...volume, text, slowMs: HANGS_MS }
  },
  inject: (context, plan) => startExperiment(context, [plan], PAUSE_IO),
}
