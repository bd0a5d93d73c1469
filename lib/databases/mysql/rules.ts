import { zonesOf } from '../../base/model/topology.ts'
import { listOf } from '../../base/std/list-of.ts'
import type { Rule, TopologyRule } from '../../discovery/topology/rule.ts'

export const SPLIT_BRAIN: TopologyRule = {
  id: 'split-brain',
  severity: 'high',
  summary: "Galera's settings let a member take writes without a majority.",
  find({ topology: { members, failover } }) {
    const names = failover?.writersWithoutMajority?.value ?? []
    if (names.length === 0 || members.length < 2) return []
    return [
      {
        zones: zonesOf(members.filter(({ name }) => names.includes(name))),
        effect: 'data-loss',
        reason: `The settings let ${listOf(names)} take writes without a majority. After a partition, the writes of one side are lost.`,
        fix: 'Remove pc.ignore_sb and pc.ignore_quorum from wsrep_provider_options.',
      },
    ]
  },
}

export const WRITABLE_REPLICA: Rule = {
  id: 'writable-replica',
  severity: 'medium',
  isRunOnly: true,
  summary: 'A replica of MySQL or MariaDB takes writes, which it passes to no other server.',
}
