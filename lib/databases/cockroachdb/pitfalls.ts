import type { Pitfalls } from '../../discovery/topology/pitfalls.ts'
import { COCKROACH } from './settings.ts'

export const COCKROACHDB_PITFALLS: Pitfalls = {
  probes: {
    needsAll: [/\bnode status\b[^]*grep.*\bfalse\b/, /ranges_underreplicated/],
    countsMembers: /\bnode (status|ls)\b[^]*(wc -l|grep -\w*c)/,
    defaultHost: {
      variables: ['COCKROACH_URL', 'COCKROACH_HOST'],
      client: /\bcockroach (sql|node)\b/,
      namesHost: /--(host|url)\b/,
    },
    instead: 'httpGet: { path: /health, port: 8080 }',
  },
  memberLists: (workload) => workload.settings(COCKROACH).matching(/^join$/),
  zoneName: {
    setting: '--locality',
    valuesOf: (workload) => workload.settings(COCKROACH).matching(/^locality$/),
    fromVariable: '--locality=zone=$(ZONE)',
  },
}
