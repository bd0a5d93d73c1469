/** What scripts may say to Kafka. */
import type { Client } from '../../discovery/server-config/requests.ts'

export const KAFKA_CLIENTS: readonly Client[] = [
  // The rules read the topics that are created. The others only ask, or move data and rights.
  {
    program: /^kafka-(topics|acls|storage|server-st\w+|broker-api-versions|cons[\w-]+)(\.sh)?$/,
    understands: () => true,
  },
  {
    program: /^kafka-(configs|reassign-partitions|metadata-quorum|cluster)(\.sh)?$/,
    options: /^--(bootstrap-\w+|command-config)$/,
    understands: ({ text }) => /^(describe|cluster-id|add-controller)\b|\bSCRAM-SHA-/.test(text),
    leaves: /^(remove-controller|unregister)\b/,
  },
]
