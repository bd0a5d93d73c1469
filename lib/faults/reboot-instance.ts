import { needAws } from '../cluster/aws/aws.ts'
import { awaitNodesUsable, readNodes } from '../cluster/kube/node-state.ts'
import { poll } from '../base/std/poll.ts'
import type { Fault } from './fault.ts'
import { type InstancePlan, type InstanceParams, planInstances } from './instance-plan.ts'
import { keptPodsBack } from './kept-pods.ts'
import { cannotEndEarly } from './ended-early.ts'

/** A reboot ends by itself, so there is nothing to undo. */
export const rebootInstance: Fault<InstanceParams, InstancePlan> = {
  name: 'reboot-instance',
  does: 'reboots an instance',
  hits: 'nodes',
  evicts: 'all',
  reach: 'zone',
  needs: ['ec2'],
  calls: [['ec2', 'RebootInstances', 'instances']],
  closesNodesBy: 'taint',
  trial: ({ zones: [zone], nodesOf }) => nodesOf(zone),
  plan: (view, params) => planInstances(view, 'reboot-instance', 'Reboot', params),
  inject: async (context, { instances }) => {
    const { client, sdk } = await needAws(context, 'reboot-instance').ec2()
    const ids = instances.map(({ id }) => id)
    await context.log.change({ action: `reboot ${ids.join(', ')}`, undo: { kind: 'none' } }, () =>
      client.send(new sdk.RebootInstancesCommand({ InstanceIds: ids })),
    )
    return { changes: [] }
  },
  observe: async ({ cluster }, { instances }) => {
    const names = instances.map(({ node }) => node)
    const bootIds = await poll(
      { what: `nodes ${names.join(', ')} to report another boot`, budget: 'nodeRebooted' },
      async () => {
        const now = new Map(
          (await readNodes(cluster, names)).map((node) => [
            node.metadata?.name,
            node.status?.nodeInfo?.bootID ?? '',
          ]),
        )
        const same = instances.filter(({ node, bootId }) => (now.get(node) ?? bootId) === bootId)
        return same.length === 0
          ? { done: true, value: Object.fromEntries(now) }
          : { done: false, seen: same.map(({ node, bootId }) => `${node}: boot ${bootId}`) }
      },
    )
    return { text: `${names.join(', ')} booted anew.`, data: { bootIds } }
  },
  endedEarly: cannotEndEarly,
  recovered: async (context, { instances, pods }) => {
    await awaitNodesUsable(
      context.cluster,
      instances.map(({ node }) => node),
    )
    await keptPodsBack(context, pods)
  },
}
