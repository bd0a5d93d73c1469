import { needAws } from '../cluster/aws/aws.ts'
import { hasEnded, type VolumeAction } from '../cluster/aws/fis.ts'
import { isRefused } from '../cluster/aws/refused.ts'
import { InconclusiveError, PreflightError } from '../base/model/errors.ts'
import { randomLetters } from '../base/std/ids.ts'
import { until } from '../base/std/poll.ts'
import type { Fault, FaultContext, FaultEffect } from './fault.ts'
import { isWriteLate } from './io-probe.ts'
import { keptPodsBack } from './kept-pods.ts'
import type { VolumePlan, VolumeParams } from './mounted-volume.ts'
import { messageOf } from '../base/std/message-of.ts'
import { ownFile } from '../base/std/installation.ts'

/** AWS ends an experiment after this time, so these faults need no schedule that ends them. */
function experimentMinutes({
  holdMs = 0,
  limitMinutes,
}: Pick<FaultContext, 'holdMs' | 'limitMinutes'>): number {
  return limitMinutes ?? Math.max(15, Math.ceil(holdMs / 60_000) + 5)
}

/** A write that is faster than this shows that the volume works. */
export const WORKS_MS = 2000

/** Advice if AWS FIS has no role. */
export const HOW_TO_MAKE_FIS_ROLE = `Create the role zonefall-fis. The commands are in ${ownFile('docs/start/eks.md')}, "Access".`

export interface BrokenVolumePlan extends VolumePlan {
  /** During the fault, a write takes longer than this. */
  readonly slowMs: number
}

export interface ExperimentEffect extends FaultEffect {
  /** The tag of the experiment. */
  readonly token: string
}

/** The common part of the faults that AWS FIS causes on a pod's volume. */
export const VOLUME_FAULT = {
  hits: 'pods',
  reach: 'pods',
  needs: ['ec2', 'exec'],
  calls: [
    ['fis', 'CreateExperimentTemplate', 'made'],
    ['fis', 'StartExperiment', 'volumes'],
    ['fis', 'DeleteExperimentTemplate', 'made'],
    ['fis', 'StopExperiment', 'made'],
    ['kubernetes', 'create pods/exec', 'pods'],
  ],
  closesNodesBy: 'nothing',
  trial: async ({ zones: [zone], podIn }) => ({ pod: await podIn(zone) }),
  hint: `Does the role zonefall-fis have the policy of ${ownFile('manifests/access/fis-policy.json')}?`,
  observe: async (context, plan, { token }) => {
    const { pod, volumeId, slowMs } = plan
    const fis = await needAws(context, 'observe').fis()
    await until({ what: `writes to ${volumeId} to wait`, budget: 'experimentSeen' }, async () => {
      if (await isWriteLate(context.cluster, plan, slowMs)) return true
      const state = await fis.stateOf(token)
      if (hasEnded(state)) {
        throw new InconclusiveError(`AWS FIS has ended the experiment: ${state?.reason}`)
      }
      return `pod ${pod} writes; the experiment is ${state?.status}`
    })
    const text = `A write of pod ${pod} to ${volumeId} takes longer than ${slowMs} ms.`
    return { text, data: { slowMs } }
  },
  endedEarly: async (context, _plan: unknown, { token }) => {
    const state = await (await needAws(context, 'heal').fis()).stateOf(token)
    if (!hasEnded(state) && state?.status !== 'stopping') return undefined
    return `The experiment was ${state?.status} before the fault was healed. AWS ends it after ${experimentMinutes(context)} minutes.`
  },
  recovered: async (context, plan) => {
    const { pod, volumeId } = plan
    // The kubelet may or may not have restarted the database.
    await keptPodsBack(context, [{ name: pod, containerIds: [] }])
    await until(
      { what: `pod ${pod} to write to ${volumeId}`, budget: 'experimentSeen' },
      async () =>
        !(await isWriteLate(context.cluster, plan, WORKS_MS)) ||
        `a write takes longer than ${WORKS_MS} ms`,
    )
  },
} satisfies Partial<Fault<VolumeParams, BrokenVolumePlan, ExperimentEffect>>

/** @throws PreflightError if AWS refuses the experiment */
export async function startExperiment(
  context: FaultContext,
  volumes: readonly Pick<VolumePlan, 'volumeId' | 'pod'>[],
  action: Omit<VolumeAction, 'minutes'>,
): Promise<ExperimentEffect> {
  const fis = await needAws(context, action.actionId).fis()
  const token = `zonefall-${randomLetters(16)}`
  const ids = volumes.map(({ volumeId }) => volumeId)
  const named = volumes.map(({ volumeId, pod }) => `${volumeId} of pod ${pod}`)
  const minutes = experimentMinutes(context)
  const what = {
    action: `start ${action.actionId} on ${named.join(', ')}`,
    undo: { kind: 'stop-experiment', token },
  } as const
  try {
    const { id } = await context.log.change(what, () =>
      fis.breakVolumes(ids, { ...action, minutes }, token, context.labels),
    )
    return { changes: [id], token }
  } catch (error) {
    if (!isRefused(error)) throw error
    const said = messageOf(error)
    throw new PreflightError(`AWS FIS refused the experiment: ${said}`, {
      cause: error,
      hint: HOW_TO_MAKE_FIS_ROLE,
    })
  }
}
