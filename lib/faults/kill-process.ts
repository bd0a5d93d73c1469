import { orAbsent } from '../cluster/kube/client/cluster.ts'
import { InconclusiveError } from '../base/model/errors.ts'
import { poll } from '../base/std/poll.ts'
import {
  planProcess,
  type ProcessPlan,
  type ProcessParams,
  readProcess,
  statusOfContainer,
} from './container-process.ts'
import type { Fault, FaultContext } from './fault.ts'
import { keptPodsBack } from './kept-pods.ts'
import { sendSignal, SIGNALLED } from './process-signal.ts'
import { cannotEndEarly } from './ended-early.ts'

/**
 * Sends SIGKILL to the database's process. No shutdown hook runs, and the kubelet starts the
 * process again.
 */
export const killProcess: Fault<ProcessParams, ProcessPlan> = {
  ...SIGNALLED,
  name: 'kill-process',
  does: 'kills the database in a pod that the run made',
  plan: (view, params) => planProcess(view, 'Kill', params),
  inject: async (context, plan) => {
    const { pod, pid, program } = plan
    await context.log.change(
      { action: `kill ${program} (process ${pid}) of pod ${pod}`, undo: { kind: 'none' } },
      () => sendSignal(context, plan, 'KILL'),
    )
    return { changes: [] }
  },
  observe: async (context, plan) => {
    const seen = await poll(
      { what: `the end of process ${plan.pid} of pod ${plan.pod}`, budget: 'containerRestarted' },
      async () => {
        const found = await lookFor(context, plan)
        return 'still' in found
          ? { done: false, seen: found.still }
          : { done: true, value: found.gone }
      },
    )
    return { text: `${plan.program} of pod ${plan.pod} was killed: ${seen}.`, data: { seen } }
  },
  endedEarly: cannotEndEarly,
  recovered: (context, { pod }) => keptPodsBack(context, [{ name: pod, containerIds: [] }]),
}

/**
 * Uses the kubelet's report of the container or, if that doesn't change, the process's start time.
 */
async function lookFor(
  { cluster }: FaultContext,
  plan: ProcessPlan,
): Promise<{ gone: string } | { still: string }> {
  const { namespace, pod, uid, container, containerId, restartCount, startTicks } = plan
  const found = await orAbsent(cluster.core.readNamespacedPod({ namespace, name: pod }))
  if (found?.metadata?.uid !== uid) return { gone: 'the pod was replaced' }
  const status = statusOfContainer(found, container)
  if (!status) return { still: 'no status of the container' }
  if (status.restartCount > restartCount) return { gone: `restart ${status.restartCount}` }
  if (status.containerID !== containerId || !status.state?.running) {
    return { gone: 'its container ended' }
  }
  if (plan.pid === 1) return { still: 'the container runs on' }
  try {
    const now = await readProcess(cluster, plan)
    return now?.startTicks === startTicks
      ? { still: `it runs on, state ${now.state}` }
      : { gone: now ? 'another one has its number' : 'there is none of its number' }
  } catch (error) {
    // The container may end during the request.
    if (!(error instanceof InconclusiveError)) throw error
    return { still: error.message }
  }
}
