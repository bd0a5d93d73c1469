import { InconclusiveError } from '../base/model/errors.ts'
import { poll, until } from '../base/std/poll.ts'
import {
  planProcess,
  type ProcessPlan,
  type ProcessParams,
  readProcess,
  sameContainer,
} from './container-process.ts'
import type { Fault, FaultContext } from './fault.ts'
import { keptPodsBack } from './kept-pods.ts'
import { sendSignal, SIGNALLED } from './process-signal.ts'
import { orAbsent } from '../cluster/kube/client/cluster.ts'

/**
 * Sends SIGSTOP to the database's process. It keeps its connections and answers nobody. A liveness
 * probe may kill the container because of this; the observation says which came first.
 */
export const pauseProcess: Fault<ProcessParams, ProcessPlan> = {
  ...SIGNALLED,
  name: 'pause-process',
  does: 'pauses the database in a pod that the run made',
  plan: (view, params) => planProcess(view, 'Pause', params),
  inject: async (context, plan) => {
    const { namespace, pod, uid, container, containerId, pid, program } = plan
    const { id } = await context.log.change(
      {
        action: `pause ${program} (process ${pid}) of pod ${pod}`,
        undo: { kind: 'continue-process', namespace, pod, uid, container, containerId, pid },
      },
      () => sendSignal(context, plan, 'STOP'),
    )
    return { changes: [id] }
  },
  observe: async (context, plan) => {
    const came = await poll(
      { what: `process ${plan.pid} of pod ${plan.pod} to stand still`, budget: 'stateVisible' },
      async () => {
        const state = await stateOf(context, plan)
        return state === 'T' || state === 'killed'
          ? { done: true, value: state }
          : { done: false, seen: `state ${state}` }
      },
    )
    return came === 'T'
      ? { text: `${plan.program} of pod ${plan.pod} stands still.`, data: { state: 'T' } }
      : {
          text: `${plan.program} of pod ${plan.pod} was killed before it was seen to stand still.`,
          data: { state: 'killed' },
        }
  },
  endsWithItsPod: true,
  endedEarly: async ({ cluster }, plan) => {
    const { namespace, pod: name, uid, program } = plan
    const pod = await orAbsent(cluster.core.readNamespacedPod({ namespace, name }))
    if (pod?.metadata?.uid !== uid) return `Pod ${name} was deleted.`
    // A restart by the liveness probe is the deployment's own answer to the fault.
    const isSame = async (): Promise<boolean> => (await sameContainer(cluster, plan)) !== undefined
    if (!(await isSame())) return undefined
    const now = await readProcess(cluster, plan).catch(async (error: unknown) => {
      if (await isSame()) throw error
    })
    const isAwake = now?.startTicks === plan.startTicks && ['R', 'S'].includes(now.state)
    return isAwake ? `${program} of pod ${name} was continued.` : undefined
  },
  recovered: async (context, plan) => {
    await until(
      { what: `process ${plan.pid} of pod ${plan.pod} to go on`, budget: 'stateVisible' },
      async () => {
        const state = await stateOf(context, plan)
        return state !== 'T' || 'state T'
      },
    )
    await keptPodsBack(context, [{ name: plan.pod, containerIds: [] }])
  },
}

async function stateOf({ cluster }: FaultContext, plan: ProcessPlan): Promise<string> {
  if (!(await sameContainer(cluster, plan))) return 'killed'
  try {
    return (await readProcess(cluster, plan))?.state ?? 'gone'
  } catch (error) {
    if (!(error instanceof InconclusiveError)) throw error
    return error.message
  }
}
