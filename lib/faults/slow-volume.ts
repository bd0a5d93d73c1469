import type { Fault } from './fault.ts'
import { planVolume, type VolumeParams } from './mounted-volume.ts'
import {
  type BrokenVolumePlan,
  type ExperimentEffect,
  startExperiment,
  VOLUME_FAULT,
} from './volume-experiment.ts'

export interface SlowParams extends VolumeParams {
  /** Delay of each read and write; default 500, as in AWS's own template for constant latency. */
  readonly latencyMs?: number
}

/** Delays each read and write of a volume until the heal. */
export const slowVolume: Fault<SlowParams, BrokenVolumePlan, ExperimentEffect> = {
  ...VOLUME_FAULT,
  name: 'slow-volume',
  does: 'delays the reads and writes of a volume for a while',
  plan: async (view, { latencyMs = 500, ...params }) => {
    const volume = await planVolume(view, params)
    const { volumeId, pod, node } = volume
    const text = `Delay each read and write of ${volumeId}, the volume of pod ${pod} on ${node}, by ${latencyMs} ms.`
    return { ...volume, text, slowMs: latencyMs }
  },
  inject: (context, plan) => {
    const latency = String(plan.slowMs)
    return startExperiment(context, [plan], {
      actionId: 'aws:ebs:volume-io-latency',
      parameters: { readIOLatencyMilliseconds: latency, writeIOLatencyMilliseconds: latency },
    })
  },
}
