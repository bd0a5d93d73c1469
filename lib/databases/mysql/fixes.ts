import { ownFile } from '../../base/std/installation.ts'
import type { CommitWait } from './driver/semisync.ts'

/** A primary that waits this long for a replica is taken to wait for ever. */
export const ENDLESS_MS = 3_600_000

/** The fixes for a primary with replicas, which differ between the two products. */
export const FIXES = {
  MySQL: {
    failover: `Use Group Replication with 3 members in 3 zones, as ${ownFile('manifests/mysql-group')} does, or an operator that promotes a replica.`,
    group: 'Group Replication',
    semisync: ['rpl_semi_sync_source_enabled=ON', 'rpl_semi_sync_replica_enabled=ON'],
    keepWaiting: 'rpl_semi_sync_source_wait_no_replica=ON',
    timeout: 'rpl_semi_sync_source_timeout=4294967295',
    readOnly: 'super_read_only=ON',
  },
  MariaDB: {
    failover: `Use Galera with 3 members in 3 zones, as ${ownFile('manifests/galera')} does, or an operator that promotes a replica.`,
    group: 'Galera',
    semisync: [
      'rpl_semi_sync_master_enabled=ON',
      'rpl_semi_sync_slave_enabled=ON',
      'rpl_semi_sync_master_wait_point=AFTER_SYNC',
    ],
    keepWaiting: 'rpl_semi_sync_master_wait_no_slave=ON',
    timeout: 'rpl_semi_sync_master_timeout=4294967295',
    readOnly: 'read_only=ON',
  },
} as const
export type Product = keyof typeof FIXES

/** How to get a failover. `owner` names the operator's object, if the database has one. */
export function failoverFix(product: Product, owner?: string): string {
  const { failover, group } = FIXES[product]
  return owner === undefined
    ? failover
    : `Check that automatic failover is on in the ${owner}. The operator's log says what a failover waits for. Or use ${group}, which needs no operator to fail over.`
}

/** How to let each commit reach another zone. `wait` is undefined if commits wait for nobody. */
export function commitsFix(product: Product, wait: CommitWait | undefined, owner?: string): string {
  const { group, semisync, keepWaiting, timeout } = FIXES[product]
  const lines = [
    ...(wait ? [] : semisync),
    ...(wait?.timeoutMs ? [] : [keepWaiting]),
    ...((wait?.timeoutMs ?? 0) < ENDLESS_MS ? [timeout] : []),
  ]
  const plugins = product === 'MySQL' && !wait ? ' the semisync plugins and' : ''
  const fix = `Use ${group}. Or run one server in each of 3 zones`
  if (lines.length === 0) return `${fix}.`
  if (owner === undefined) return `${fix}, with${plugins}:\n${lines.join('\n')}`
  return `${fix}, and give the ${owner} these settings. Add them only once it runs, because its first start may wait for a replica for ever:\n${lines.join('\n')}`
}

/** How to keep enough replicas without any one zone. */
export function replicaCountFix(product: Product, wait?: CommitWait): string {
  const isHigher = product === 'MySQL' && wait?.replicas !== 1
  return `Run one server in each of 3 zones${isHigher ? ', with:\nrpl_semi_sync_source_wait_for_replica_count=1' : '.'}`
}
