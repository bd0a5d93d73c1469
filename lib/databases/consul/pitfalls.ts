import type { Pitfalls } from '../../discovery/topology/pitfalls.ts'

export const CONSUL_PITFALLS: Pitfalls = {
  probes: {
    needsAll: [/\/operator\/autopilot\/health/, /\bconsul members\b[^]*\bfailed\b/],
    countsMembers: /\bconsul members\b[^]*(wc -l|grep -\w*c)/,
    defaultHost: {
      variables: ['CONSUL_HTTP_ADDR'],
      client: /\bconsul (info|members|operator|catalog|kv)\b/,
      namesHost: /-http-addr\b/,
    },
    instead: 'tcpSocket: { port: 8500 }',
  },
}
