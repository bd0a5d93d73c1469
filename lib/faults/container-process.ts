import type { V1ContainerStatus, V1Pod } from '@kubernetes/client-node'
import { type Cluster, orAbsent } from '../cluster/kube/client/cluster.ts'
import { probeInPod } from '../cluster/kube/streams/exec.ts'
import { InconclusiveError } from '../base/model/errors.ts'
import type { ContainerProcess } from '../base/model/journal.ts'
import type { FaultPlan, FaultView } from './fault.ts'

/** The container whose process is meant; by default the pod's first. */
export interface ProcessParams {
  readonly pod: string
  readonly container?: string
}

export interface ProcessPlan extends FaultPlan, ContainerProcess {
  readonly node: string
  readonly image: string
  /** Name of the program, as `/proc` has it. */
  readonly program: string
  /**
   * Start time in clock ticks since boot. It tells apart two processes that had the same number.
   */
  readonly startTicks: string
  readonly restartCount: number
}

/** A process as `/proc/PID/stat` shows it. */
export interface ProcessState {
  readonly program: string
  /** `R`, `S`, `D`, `T`, `Z`, … */
  readonly state: string
  readonly startTicks: string
}

/**
 * Prints the number and the resident pages of each process except this shell, whose number is $$.
 */
const LIST_PROCESSES =
  'for d in /proc/[0-9]*; do p=${d#/proc/}; [ "$p" = $$ ] && continue; ' +
  'read -r size rss rest < $d/statm && echo "$p $rss"; done 2>/dev/null'

/**
 * Finds the database's process: the one that uses the most memory in its container.
 *
 * @param verb beginning of the sentence that describes the fault: `Kill`
 * @throws InconclusiveError if there is none, or if the container can't be examined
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
  const where = { namespace, pod: params.pod, container: spec.name }
  const listed = await probeInPod(cluster, { ...where, command: ['sh', '-c', LIST_PROCESSES] })
  const pid = largestProcess(listed.stdout)
  const found = pid === undefined ? undefined : await readProcess(cluster, { ...where, pid })
  if (pid === undefined || !found) {
    throw new InconclusiveError(`No process of pod ${params.pod} was found: ${listed.stderr}`, {
      hint: 'The container needs a shell to be looked into.',
    })
  }
  return {
    ...where,
    subject: `pod/${params.pod}`,
    text: `${verb} ${found.program} (process ${pid}) of pod ${params.pod}.`,
    touches: [`pod/${params.pod}`],
    uid,
    containerId: status.containerID,
    pid,
    node,
    image: spec.image ?? '',
    program: found.program,
    startTicks: found.startTicks,
    restartCount: status.restartCount,
  }
}

/** The number of the process that uses the most memory, in the output of `LIST_PROCESSES`. */
export function largestProcess(text: string): number | undefined {
  const processes = text.split('\n').flatMap((line) => {
    const [pid = 0, pages = 0] = line.split(' ').map(Number)
    return pid > 0 ? [{ pid, pages }] : []
  })
  return processes.toSorted((a, b) => b.pages - a.pages)[0]?.pid
}

/** A process of a container; undefined if no process has that number. */
export async function readProcess(
  cluster: Cluster,
  {
    namespace,
    pod,
    container,
    pid,
  }: Pick<ContainerProcess, 'namespace' | 'pod' | 'container' | 'pid'>,
): Promise<ProcessState | undefined> {
  const { exitCode, stdout } = await probeInPod(cluster, {
    namespace,
    pod,
    container,
    command: ['cat', `/proc/${pid}/stat`],
  })
  return exitCode === 0 ? parseStat(stdout) : undefined
}

/**
 * Parses /proc/PID/stat. The program's name is in parentheses and may contain anything; the other
 * fields contain no spaces (proc(5)).
 */
export function parseStat(text: string): ProcessState | undefined {
  const program = /\((.*)\)/s.exec(text)?.[1]
  const rest = text.slice(text.lastIndexOf(')') + 2).split(' ')
  const [state, startTicks] = [rest[0], rest[19]]
  return program === undefined || state === undefined || startTicks === undefined
    ? undefined
    : { program, state, startTicks }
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
