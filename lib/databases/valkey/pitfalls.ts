import type { Pitfalls } from '../../discovery/topology/pitfalls.ts'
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
  primaries: (workload) => [
    ...workload.settings(VALKEY).matching(/^(replica|slave)of$/),
    ...workload.variables(/^(REDIS_MASTER|VALKEY_PRIMARY)_HOST$/),
  ],
}
