import type { PodHandle } from '../../../scenario/pods/pod-handle.ts'
import { until } from '../../../std/poll.ts'
import { readRoles, replicationProblem } from '../database.ts'

/**
 * Makes a standby the primary, as `kubectl cnpg promote` does, and waits until all other servers
 * follow it.
 */
export async function switchOver({ context, deployment, name }: PodHandle): Promise<void> {
  const { run } = context
  const { namespace, sets } = deployment.workload
  const cluster = {
    apiVersion: 'postgresql.cnpg.io/v1',
    kind: 'Cluster',
    metadata: { name: sets[0].statefulSet, namespace },
  }
  await run.timeline.span(
    'step',
    { subject: `pod/${name}`, text: 'switch over to it' },
    async () => {
      await context.change(deployment, `make ${name} the primary`, ({ objects }) =>
        objects.changeStatus(cluster, {
          targetPrimary: name,
          targetPrimaryTimestamp: new Date().toISOString(),
          phase: 'Switchover in progress',
          phaseReason: `Switching over to ${name}`,
        }),
      )
      await until({ what: `${name} to be the primary`, budget: 'replicaCatchesUp' }, async () => {
        const problem = await replicationProblem(context, deployment)
        if (problem) return problem
        const { primary } = await readRoles(context, deployment)
        return primary === name || (primary ?? 'no primary')
      })
    },
  )
}
