import type { Pitfalls } from '../../discovery/topology/pitfalls.ts'
import { seedLists } from './settings.ts'

export const CASSANDRA_PITFALLS: Pitfalls = {
  probes: {
    needsAll: [
      // With its own address, the probe looks at one line of the ring.
      /^(?![^]*(podIP|POD_IP|hostname -[iI]))(?=[^]*\bnodetool\b.*\bstatus\b)[^]*(\bDN\b|grep -\w*v\w* ["'^]*UN)/,
      /\bdescribecluster\b[^]*UNREACHABLE/,
      /\bCONSISTENCY ALL\b/i,
    ],
    countsMembers:
      /^(?![^]*(podIP|POD_IP|hostname -[iI]))[^]*\bnodetool\b.*\bstatus\b[^]*(wc -l|grep -\w*c)/,
    defaultHost: {
      variables: ['CQLSH_HOST'],
      client: /\bcqlsh(?=\s+-)/,
      namesHost: /\s(localhost|127\.0\.0\.1)\b|podIP|hostname/i,
    },
    instead: "exec: { command: [sh, -c, 'nodetool statusbinary | grep -qx running'] }",
  },
  seedLists,
}
