import { derived } from '../../base/model/fact.ts'
import type { Pitfalls } from '../../discovery/topology/pitfalls.ts'
import { sentinelDirectives } from './in-scripts.ts'
import { VALKEY } from './settings.ts'

export const VALKEY_PITFALLS: Pitfalls = {
  probes: {
    needsAll: [
      /\bsentinel (sentinels|replicas|slaves)\b[^]*\bs_down\b/i,
      /\bcluster nodes\b[^]*grep.*\bfail\b/i,
    ],
    countsMembers: /\bsentinel ckquorum\b[^]*\d usable/i,
    countsOthers: /connected_(slaves|replicas)/,
    instead: 'tcpSocket: { port: 6379 }',
  },
  followed: (workload) => [
    ...workload.settings(VALKEY).matching(/^(replica|slave)of$/),
    ...workload.variables(/^(REDIS_MASTER|VALKEY_PRIMARY)_HOST$/, /^/, {
      ignoresVariables: ({ isBitnami, variables }) =>
        !isBitnami || !variables.some(({ name }) => /_(REPLICATION_MODE|SENTINEL_\w+)$/.test(name)),
    }),
    // The first word is the name under which Sentinel knows the servers.
    ...sentinelDirectives(workload, 'monitor').map((one) =>
      derived(one.value.replace(/^\S+/, ''), one),
    ),
  ],
}
