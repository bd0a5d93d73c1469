import type { V1Pod } from '@kubernetes/client-node'
import { deletionOf } from '../cluster/kube/changes.ts'
import { type Cluster, explainApiError, orAbsent } from '../cluster/kube/client/cluster.ts'
import { execInPod } from '../cluster/kube/streams/exec.ts'
import { InconclusiveError } from '../base/model/errors.ts'
import type { ContainerProcess } from '../base/model/journal.ts'
import { ROLE_LABEL } from '../base/model/run-label.ts'
import { randomLetters } from '../base/std/ids.ts'
import { poll } from '../base/std/poll.ts'
import {
  type ProcessPlan,
  type ProcessParams,
  readProcess,
  sameContainer,
} from './container-process.ts'
import type { Fault, FaultContext } from './fault.ts'
import { ownPod } from '../cluster/manifests/own-pod.ts'
import { exitCodeOf } from '../cluster/kube/pod-state.ts'

/** The common part of all faults that signal a pod's process. */
export const SIGNALLED = {
  hits: 'pods',
  reach: 'pods',
  needs: ['exec'],
  calls: [
    ['kubernetes', 'create pods/exec', 'pods'],
    ['kubernetes', 'create pods', 'zonefall-signal-*'],
    ['kubernetes', 'delete pods', 'zonefall-signal-*'],
  ],
  closesNodesBy: 'nothing',
  trial: async ({ zones: [zone], podIn, container }) => ({ pod: await podIn(zone), container }),
} satisfies Partial<Fault<ProcessParams, ProcessPlan>>

/** A shell's exit code for SIGKILL: 128 + 9. */
const KILLED_EXIT = 137

/**
 * Sends a signal to the plan's process. PID 1 ignores KILL and STOP from inside its own PID
 * namespace (pid_namespaces(7)). In that case a pod that sees the node's processes sends the
 * signal.
 *
 * @throws InconclusiveError if it could not be sent
 */
export async function sendSignal(
  context: FaultContext,
  plan: ProcessPlan,
  signal: 'KILL' | 'STOP',
): Promise<void> {
  if (plan.pid === 1) await signalFromNode(context, plan, signal)
  else await signalFromInside(context.cluster, plan, signal)
}

/**
 * Lets a stopped process continue. CONT works on PID 1 from inside too, because it takes effect
 * even if the process ignores it. If the container is gone, there is nothing to do.
 */
export async function continueProcess(cluster: Cluster, process: ContainerProcess): Promise<void> {
  if (!(await sameContainer(cluster, process))) return
  const now = await readProcess(cluster, process)
  if (now?.state === 'T') await signalFromInside(cluster, process, 'CONT')
}

async function signalFromInside(
  cluster: Cluster,
  { namespace, pod, container, pid }: ContainerProcess,
  signal: string,
): Promise<void> {
  // The shell's built-in `kill`, because most images have no other.
  const command = ['sh', '-c', `kill -${signal} ${pid}`]
  const { exitCode, stderr } = await execInPod(cluster, { namespace, pod, container, command })
  // The shell may end with its container before it can report success.
  if (exitCode !== 0 && !(signal === 'KILL' && exitCode === KILLED_EXIT)) {
    throw new InconclusiveError(
      `${signal} could not be sent to process ${pid} of ${pod}: ${stderr}`,
    )
  }
}

/**
 * Finds the process that is PID 1 of a container, by its cgroup and its innermost number, and
 * signals it.
 */
const SIGNAL_PID_1 = `
for d in /proc/[0-9]*; do
  case "$(cat $d/cgroup 2>/dev/null)" in *"$CONTAINER"*) ;; *) continue ;; esac
  inner=
  while read -r key numbers; do
    [ "$key" = NSpid: ] && for inner in $numbers; do :; done
  done < $d/status
  [ "$inner" = 1 ] || continue
  kill -$SIGNAL \${d#/proc/} && exit 0
done
echo "no PID 1 of container $CONTAINER on this node" >&2
exit 1
`

async function signalFromNode(
  context: FaultContext,
  plan: ProcessPlan,
  signal: string,
): Promise<void> {
  const { cluster, namespace } = context
  const name = `zonefall-signal-${randomLetters(6)}`
  const { id } = await context.log.change(
    {
      action: `create pod ${name} to send ${signal} to PID 1 of pod ${plan.pod}`,
      undo: deletionOf('Pod', namespace, name),
    },
    async () => {
      try {
        return await cluster.core.createNamespacedPod({
          namespace,
          body: signalPod(name, plan, signal, context),
        })
      } catch (error) {
        throw new InconclusiveError(
          `The pod that sends ${signal} to PID 1 of ${plan.pod} was refused: ${explainApiError(error)}`,
          {
            cause: error,
            hint: 'It sees the processes of its node, which not every namespace allows.',
          },
        )
      }
    },
  )
  try {
    const exitCode = await poll(
      { what: `pod ${name} to send ${signal}`, budget: 'podRecreated', intervalMs: 250 },
      async () => {
        const now = await orAbsent(cluster.core.readNamespacedPod({ namespace, name }))
        const code = now && exitCodeOf(now, 'signal')
        return code === undefined
          ? { done: false, seen: now?.status?.phase ?? 'no such pod' }
          : { done: true, value: code }
      },
    )
    if (exitCode !== 0) {
      const said = await cluster.core
        .readNamespacedPodLog({ namespace, name, container: 'signal' })
        .catch(() => '')
      throw new InconclusiveError(`${signal} could not be sent to PID 1 of ${plan.pod}: ${said}`)
    }
  } finally {
    await context.takeBack([id])
  }
}

/** A pod with the database's own image: the node already has it, and it contains a shell. */
function signalPod(
  name: string,
  plan: ProcessPlan,
  signal: string,
  { labels, ...rules }: FaultContext,
): V1Pod {
  return ownPod(
    { name, labels: { ...labels, [ROLE_LABEL]: 'signal' } },
    {
      nodeName: plan.node,
      hostPID: true,
      terminationGracePeriodSeconds: 0,
      automountServiceAccountToken: false,
      restartPolicy: 'Never',
      tolerations: [{ operator: 'Exists' }],
      containers: [
        {
          name: 'signal',
          image: plan.image,
          imagePullPolicy: 'IfNotPresent',
          command: ['sh', '-c', SIGNAL_PID_1],
          env: [
            { name: 'CONTAINER', value: plan.containerId.replace(/^.*:\/\//, '') },
            { name: 'SIGNAL', value: signal },
          ],
          securityContext: { runAsUser: 0 },
        },
      ],
    },
    rules,
  )
}
