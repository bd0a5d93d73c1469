import type { Pitfalls } from '../../discovery/topology/pitfalls.ts'
import { KAFKA } from './settings.ts'

export const KAFKA_PITFALLS: Pitfalls = {
  probes: {
    needsAll: [
      /under-?replicated-?partitions|--at-min-isr-partitions/i,
      // Redpanda
      /^(?=[^]*\b(rpk cluster health|health_overview)\b)[^]*(healthy\b.*true|--exit-when-healthy|\.is_healthy)/i,
    ],
    countsMembers: /(kafka-broker-api-versions|\/brokers\/ids)[^]*(wc -l|grep -\w*c)/,
    instead: 'tcpSocket: { port: 9092 }',
  },
  memberLists: (workload) =>
    workload.settings(KAFKA).matching(/^controller\.quorum\.(voters|bootstrap\.servers)$/),
  listsAllVoters: (config) =>
    config.settings(KAFKA).matching(/^controller\.quorum\.voters$/).length > 0,
  zoneName: {
    setting: 'broker.rack',
    valuesOf: (workload) => workload.settings(KAFKA).values('broker.rack'),
    fromVariable: 'broker.rack to $(ZONE)',
  },
}
