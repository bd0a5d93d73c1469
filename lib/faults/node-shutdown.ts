import type { V1Node } from '@kubernetes/client-node'
import { InconclusiveError } from '../base/model/errors.ts'
import type { Shutdown } from '../base/model/fault-numbers.ts'
import { until } from '../base/std/poll.ts'
import { needAws } from '../cluster/aws/aws.ts'
import { readStates, TERMINATED_WITHIN_MS } from '../cluster/aws/instances.ts'
import { orAbsent } from '../cluster/kube/client/cluster.ts'
import { instanceIdOf } from '../cluster/kube/node-state.ts'
import type { FaultContext } from './fault.ts'
import { podsOn, type TargetInstance } from './instance-plan.ts'
import type { KeptPod } from './kept-pods.ts'

/**
 * Waits until EC2 describes an instance as terminated, and says what its kubelet did until then. A
 * kubelet with a graceful shutdown reports "node is shutting down", and then ends its pods.
 *
 * @param pods as they were before the termination
 * @throws WaitTimeoutError, or InconclusiveError if an end that should be abrupt was not
 */
export async function watchShutdown(
  context: FaultContext,
  { id, node }: TargetInstance,
  { pods, abrupt }: { readonly pods: readonly KeptPod[]; readonly abrupt: boolean },
): Promise<Shutdown> {
  const ec2 = await needAws(context, 'terminate-instance').ec2()
  let isAnnounced = false
  await until(
    {
      what: `instance ${id} to be terminated`,
      budget: 'instanceState',
      budgetMs: TERMINATED_WITHIN_MS,
      intervalMs: 1000,
    },
    async () => {
      const { [id]: state = 'absent' } = await readStates(ec2, [id])
      // The Node may be gone seconds after its instance.
      const found = await orAbsent(context.cluster.core.readNode({ name: node }))
      isAnnounced ||= found !== undefined && instanceIdOf(found) === id && isShuttingDown(found)
      return state === 'terminated' || state
    },
  )
  if (abrupt && isAnnounced) {
    throw new InconclusiveError(
      `The termination of ${id} was not abrupt: its kubelet had time to announce a shutdown.`,
    )
  }
  const before = pods.flatMap(({ containerIds }) => containerIds)
  const isLeftRunning = (await podsOn(context, [{ node }]))
    .flatMap(({ status }) => status?.containerStatuses ?? [])
    .some(({ containerID = '', state }) => before.includes(containerID) && state?.running)
  if (isAnnounced) return isLeftRunning || before.length === 0 ? 'unknown' : 'orderly'
  if (!isLeftRunning) return 'unknown'
  return abrupt ? 'abrupt' : 'unannounced'
}

function isShuttingDown({ status }: V1Node): boolean {
  return (status?.conditions ?? []).some(
    ({ type, message = '' }) => type === 'Ready' && message.includes('node is shutting down'),
  )
}
