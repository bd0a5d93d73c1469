import { orAbsent } from '../cluster/kube/client/cluster.ts'
import { poll } from '../base/std/poll.ts'
import {
  planProcess,
  type ProcessPlan,
  type ProcessParams,
  statusOfContainer,
} from './container-process.ts'
import type { Fault, FaultContext } from './fault.ts'
import { keptPodsBack } from './kept-pods.ts'
import { programsOf, survivorsOf } from './process-script.ts'
import { listProcesses, sendSignal, type SignalEffect, SIGNALLED } from './process-signal.ts'
import { cannotEndEarly } from './ended-early.ts'

/**
 * Sends SIGKILL to all processes of the database's container. No shutdown hook runs, and the
 * kubelet starts the container again.
 */
export const killProcess: Fault<ProcessParams, ProcessPlan, SignalEffect> = {
  ...SIGNALLED,
  name: 'kill-process',
  does: 'kills the database in a pod that the run made',
  plan: (view, params) => planProcess(view, 'Kill', params),
  inject: (context, plan) => sendSignal(context, plan, 'KILL', { kind: 'none' }),
  observe: async (context, plan, effect) => {
    const seen = await poll(
      { what: `the end of the processes of pod ${plan.pod}`, budget: 'containerRestarted' },
      async () => {
        const found = await lookFor(context, plan, effect)
        return 'still' in found
          ? { done: false, seen: found.still }
          : { done: true, value: found.gone }
      },
    )
    return { text: `The processes of pod ${plan.pod} were killed: ${seen}.`, data: { seen } }
  },
  endedEarly: cannotEndEarly,
  recovered: (context, { pod }) => keptPodsBack(context, [{ name: pod, containerIds: [] }]),
}

/** Uses the kubelet's report of the container or, if PID 1 may live on, the list of its processes. */
async function lookFor(
  context: FaultContext,
  plan: ProcessPlan,
  { processes = [], isFromInside }: SignalEffect,
): Promise<{ gone: string } | { still: string }> {
  const { namespace, pod, uid, container, containerId, restartCount } = plan
  const found = await orAbsent(context.cluster.core.readNamespacedPod({ namespace, name: pod }))
  if (found?.metadata?.uid !== uid) return { gone: 'the pod was replaced' }
  const status = statusOfContainer(found, container)
  if (!status) return { still: 'no status of the container' }
  if (status.restartCount > restartCount) return { gone: `restart ${status.restartCount}` }
  if (status.containerID !== containerId || !status.state?.running) {
    return { gone: 'its container ended' }
  }
  if (!isFromInside || processes.length === 0) return { still: 'the container runs on' }
  const now = await listProcesses(context, plan)
  if (!now) return { gone: 'its container ended' }
  const left = survivorsOf(processes, now)
  if (left.length > 0) return { still: `still running: ${programsOf(left)}` }
  // A first process that is ending takes the container with it, and the heal must see that.
  return now[0]?.pid === 1 && now[0].state !== 'ending'
    ? { gone: 'none but PID 1 lives on' }
    : { still: 'the container is ending' }
}
