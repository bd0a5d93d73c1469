import type { Pitfalls } from '../../discovery/topology/pitfalls.ts'

export const RABBITMQ_PITFALLS: Pitfalls = {
  probes: {
    // Without one of three members, both of the others are critical.
    needsAll: [/node.is.quorum.critical/],
    countsMembers: /await_online_nodes|running_nodes.*length/,
    instead: 'tcpSocket: { port: 5672 }',
  },
}
