import type { V1ContainerStatus, V1Pod } from '@kubernetes/client-node'
import { type Cluster, orAbsent } from '../cluster/kube/client/cluster.ts'
import { execInPod, probeInPod } from '../cluster/kube/streams/exec.ts'
import { InconclusiveError } from '../base/model/errors.ts'
import type { ContainerProcess } from '../base/model/journal.ts'
import type { FaultPlan, FaultView } from './fault.ts'
import { messageOf } from '../base/std/message-of.ts'
import { poll } from '../base/std/poll.ts'
import {
  type ListedProcess,
  parseProcesses,
  PROCESS_SCRIPT,
  type ProcessAction,
  processCommand,
} from './process-script.ts'

/** The container whose processes are meant; by default the pod's first. */
export interface ProcessParams {
  readonly pod: string
  readonly container?: string
}

export interface ProcessPlan extends FaultPlan, ContainerProcess {
  readonly node: string
  readonly image: string
  /** The number and the name of the container's first process. Without a look inside, 1 and the container's name. */
  readonly pid: number
  readonly program: string
  readonly startTicks: string
  readonly restartCount: number
  /** False if the image has no shell, or if the pod sees the processes of its node. */
  readonly canLookInside: boolean
}

/**
 * Finds the running container whose processes get the signal.
 *
 * @param verb beginning of the sentence that describes the fault: `Kill`
 * @throws InconclusiveError if there is none
 */
export async function planProcess(
  { cluster, namespace }: FaultView,
  verb: string,
  params: ProcessParams,
): Promise<ProcessPlan> {
  const pod = await orAbsent(cluster.core.readNamespacedPod({ namespace, name: params.pod }))
  const spec = pod?.spec?.containers.find(({ name }) => name === (params.container ?? name))
  const status = pod && spec && statusOfContainer(pod, spec.name)
  const { uid } = pod?.metadata ?? {}
  const node = pod?.spec?.nodeName
  if (!status?.containerID || !status.state?.running || !spec || uid === undefined || !node) {
    throw new InconclusiveError(
      `Pod ${params.pod} has no running container ${params.container ?? ''}.`,
    )
  }
  const target = {
    namespace,
    pod: params.pod,
    uid,
    container: spec.name,
    containerId: status.containerID,
  }
  const [first] = pod?.spec?.hostPID
    ? []
    : await actOnProcesses(cluster, target, 'list').catch(() => [])
  return {
    ...target,
    subject: `pod/${params.pod}`,
    text: `${verb} the processes of container ${spec.name} in pod ${params.pod}.`,
    touches: [`pod/${params.pod}`],
    node,
    image: spec.image ?? '',
    pid: first?.pid ?? 1,
    program: first?.program ?? spec.name,
    startTicks: first?.startTicks ?? '',
    restartCount: status.restartCount,
    canLookInside: first !== undefined,
  }
}

/**
 * Lists or signals the processes of a container, and returns them.
 *
 * @param signalPod the pod that does it from the node; by default the container does it itself
 * @throws InconclusiveError if that failed
 */
export async function actOnProcesses(
  cluster: Cluster,
  { namespace, pod, container, containerId }: ContainerProcess,
  action: ProcessAction,
  signalPod?: string,
): Promise<ListedProcess[]> {
  const where = signalPod ? { pod: signalPod, container: 'signal' } : { pod, container }
  const command = processCommand(action, containerId, signalPod ? 'node' : 'inside')
  const failure = (why: string): Error =>
    new InconclusiveError(
      `The processes of pod ${pod} could not be ${action === 'list' ? 'listed' : `sent ${action}`}: ${why}`,
    )
  const run = action === 'KILL' ? execInPod : probeInPod
  const { exitCode, stdout, stderr } = await run(cluster, { namespace, ...where, command }).catch(
    (error: unknown) => {
      const said = messageOf(error)
      throw said.includes(PROCESS_SCRIPT) ? failure(said.replace(PROCESS_SCRIPT, '…')) : error
    },
  )
  // The shell may end with its container before it can report success.
  if (exitCode === 0 || (action === 'KILL' && exitCode === KILLED_EXIT))
    return parseProcesses(stdout)
  throw failure(stderr.trim() || `The exit code was ${exitCode}.`)
}

/** A shell's exit code for SIGKILL: 128 + 9. */
const KILLED_EXIT = 137

/**
 * Makes a call that needs the container, or returns undefined if the container has ended. A failed
 * call is repeated, because the kubelet reports that end some seconds late.
 */
export function unlessEnded<T>(
  cluster: Cluster,
  target: ContainerProcess,
  call: () => Promise<T>,
): Promise<T | undefined> {
  return poll<T | undefined>(
    { what: `an answer about the processes of pod ${target.pod}`, budget: 'containerRestarted' },
    async () => {
      if (!(await sameContainer(cluster, target))) return { done: true, value: undefined }
      try {
        return { done: true, value: await call() }
      } catch (error) {
        if (!(error instanceof InconclusiveError)) throw error
        return { done: false, seen: error.message }
      }
    },
  )
}

/** The status of the plan's container, if it is still the same container. */
export async function sameContainer(
  cluster: Cluster,
  { namespace, pod, uid, container, containerId }: ContainerProcess,
): Promise<V1ContainerStatus | undefined> {
  const found = await orAbsent(cluster.core.readNamespacedPod({ namespace, name: pod }))
  if (!found || found.metadata?.uid !== uid) return undefined
  const status = statusOfContainer(found, container)
  return status?.containerID === containerId && status.state?.running ? status : undefined
}

export function statusOfContainer(pod: V1Pod, name: string): V1ContainerStatus | undefined {
  return (pod.status?.containerStatuses ?? []).find((status) => status.name === name)
}
