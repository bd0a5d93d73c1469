import { poll, until } from '../base/std/poll.ts'
import {
  planProcess,
  type ProcessPlan,
  type ProcessParams,
  sameContainer,
} from './container-process.ts'
import type { Fault, FaultContext, Observation } from './fault.ts'
import { keptPodsBack } from './kept-pods.ts'
import { type ListedProcess, programsOf, survivorsOf } from './process-script.ts'
import { listProcesses, sendSignal, type SignalEffect, SIGNALLED } from './process-signal.ts'
import { orAbsent } from '../cluster/kube/client/cluster.ts'

/**
 * Sends SIGSTOP to all processes of the database's container. The server keeps its connections and
 * answers nobody. No timer ends the pause. A liveness probe may restart the container, which is the
 * deployment's own answer to the fault, and so no early end.
 */
export const pauseProcess: Fault<ProcessParams, ProcessPlan, SignalEffect> = {
  ...SIGNALLED,
  name: 'pause-process',
  does: 'pauses the database in a pod that the run made',
  plan: (view, params) => planProcess(view, 'Pause', params),
  inject: (context, plan) => {
    const { namespace, pod, uid, container, containerId } = plan
    const target = { namespace, pod, uid, container, containerId }
    return sendSignal(context, plan, 'STOP', { kind: 'continue-process', ...target })
  },
  observe: (context, plan, { processes = [] }) =>
    poll<Observation>(
      { what: `the processes of pod ${plan.pod} to stand still`, budget: 'stateVisible' },
      async () => {
        const now = await listProcesses(context, plan)
        if (!now) {
          const text = `The container of pod ${plan.pod} ended before it was seen to stand still.`
          return { done: true, value: { text, data: { state: 'killed' } } }
        }
        const paused = survivorsOf(processes, now)
        if (paused.length === 0 || paused.some(isAwake)) {
          return { done: false, seen: `still running: ${programsOf(now.filter(isAwake))}` }
        }
        const text = `The processes of pod ${plan.pod} stand still: ${programsOf(paused)}.`
        return { done: true, value: { text, data: { state: 'T' } } }
      },
    ),
  endsWithItsPod: true,
  endedEarly: async (context, plan, effect) => {
    const { namespace, pod: name, uid } = plan
    const pod = await orAbsent(context.cluster.core.readNamespacedPod({ namespace, name }))
    if (pod?.metadata?.uid !== uid || pod.metadata.deletionTimestamp)
      return `Pod ${name} was deleted.`
    return plan.canLookInside ? whatWasContinued(context, plan, effect) : undefined
  },
  // Each look from the node takes a new pod.
  proveAgain: async (context, plan, effect) =>
    plan.canLookInside ? undefined : whatWasContinued(context, plan, effect),
  recovered: async (context, plan) => {
    await until(
      { what: `the processes of pod ${plan.pod} to go on`, budget: 'stateVisible' },
      async () => {
        const now = (await listProcesses(context, plan)) ?? []
        const stopped = now.filter(({ state }) => state === 'stopped')
        return stopped.length === 0 || `still paused: ${programsOf(stopped)}`
      },
    )
    const containerIds = (await isBeingRestarted(context, plan)) ? [plan.containerId] : []
    await keptPodsBack(context, [{ name: plan.pod, containerIds }])
  },
}

function isAwake({ state }: ListedProcess): boolean {
  return state === 'awake'
}

async function whatWasContinued(
  context: FaultContext,
  plan: ProcessPlan,
  { processes = [] }: SignalEffect,
): Promise<string | undefined> {
  const first = survivorsOf(processes, (await listProcesses(context, plan)) ?? []).find(isAwake)
  return first && `${first.program} of pod ${plan.pod} was continued.`
}

/**
 * Whether the kubelet has begun to stop the container. A paused server obeys only after the heal,
 * and its pod may be Ready until then.
 */
async function isBeingRestarted({ cluster }: FaultContext, plan: ProcessPlan): Promise<boolean> {
  const startedAt = (await sameContainer(cluster, plan))?.state?.running?.startedAt
  if (!startedAt) return false
  const { items } = await cluster.core.listNamespacedEvent({
    namespace: plan.namespace,
    fieldSelector: `involvedObject.uid=${plan.uid},reason=Killing`,
  })
  return items.some(
    ({ involvedObject, lastTimestamp }) =>
      involvedObject.fieldPath === `spec.containers{${plan.container}}` &&
      new Date(lastTimestamp ?? 0) > new Date(startedAt),
  )
}
