import type { Pitfalls } from '../../discovery/topology/pitfalls.ts'
import { MYSQLD } from './settings.ts'
import { founderOf } from './founder.ts'
import { proxySqlRoutes } from './proxysql.ts'
import { arbitratorPeers } from './rejoining.ts'

export const MYSQL_PITFALLS: Pitfalls = {
  probes: {
    countsMembers:
      /wsrep_cluster_size|^(?![^]*member_(id|host)\s*=)[^]*count\(.*replication_group_members/i,
    countsOthers: /rpl_semi_sync_(master|source)_clients/i,
    defaultHost: {
      variables: ['MARIADB_HOST', 'MYSQL_HOST'],
      client: /(?<![^\s(`]|-\w\s)(\S*bin\/)?(mysql|mariadb)(?=\s+[-<]|$)/,
      namesHost: /\s-[a-zA-Z]?[hS]|--(host|socket)\b/,
    },
    // The image of MariaDB 11 has only the first name, and that of MySQL only the second.
    instead:
      "exec: { command: [sh, -c, 'mariadb-admin ping -h 127.0.0.1 || mysqladmin ping -h 127.0.0.1'] }",
  },
  memberLists: (workload) => [
    ...workload
      .settings(MYSQLD)
      .matching(/^(wsrep\.cluster\.address|group\.replication\.group\.seeds)$/),
    ...workload.variables(/_GALERA_CLUSTER_ADDRESS$/),
  ],
  followed: arbitratorPeers,
  founder: founderOf,
  proxyRoutes: proxySqlRoutes,
}
