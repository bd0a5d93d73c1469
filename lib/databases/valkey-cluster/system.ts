import { parsed } from '../../model/fact.ts'
import { inWholeSeconds, longestDelay } from '../../topology/failover-delay.ts'
import type { Layout } from '../../topology/layout.ts'
import type { Reading } from '../../topology/reading.ts'
import type { System } from '../../topology/system.ts'
import { VALKEY_PITFALLS } from '../valkey/pitfalls.ts'
import { clusterModeIn, VALKEY, VALKEY_TLS } from '../valkey/settings.ts'
import { valkeyClusterFacts } from './facts.ts'
import { NO_FAILBACK, PRIMARIES_IN_ONE_ZONE, SHARD_IN_ONE_ZONE } from './rules.ts'

const TIMEOUT = 'cluster-node-timeout'

export const valkeyClusterSystem: System = {
  name: 'valkey-cluster',
  title: 'Redis Cluster',
  definition: valkeyClusterFacts,
  pitfalls: VALKEY_PITFALLS,
  serverProgram: /\b(redis|valkey)-server\b/,
  tls: VALKEY_TLS,
  products: [
    { title: 'Redis Cluster', image: /^redis-cluster$/, isAuxiliary: true },
    { title: 'Valkey Cluster', image: /^valkey-cluster$/, isAuxiliary: true },
  ],
  operators: [
    {
      repository: 'OT-CONTAINER-KIT/redis-operator',
      kinds: { 'RedisCluster.redis.redis.opstreelabs.in': 'redis-cluster' },
    },
  ],
  isMarked: (workload) =>
    workload.hasImage(/^(redis|valkey)(-stack(-server)?)?$/) &&
    clusterModeIn(workload) !== undefined,
  rules: [PRIMARIES_IN_ONE_ZONE, SHARD_IN_ONE_ZONE, NO_FAILBACK],
  ports: [6379],
  proxy: /twemproxy|predixy/,
  modes: [{ decides: 'unknown', read }],
}

function read({ name, config }: Layout): Reading {
  const timeouts = config.settings(VALKEY).numbers(TIMEOUT).map(inWholeSeconds)
  const clientsChoice = {
    reason: `${name} acknowledges a write before a replica has it. Unless clients send WAIT 1, a failover loses the last writes.`,
    fix: 'Give each shard a server in each of 3 zones, and send WAIT 1 after each write that matters. Then, or if it is only a cache, annotate its workload:\nzonefall.io/accept-async-commits: Clients wait for the writes that matter.',
  }
  const { fix } = clientsChoice
  return {
    doubt: 'Only its servers know which pods form a shard, and where the primaries are.',
    failover: { delay: longestDelay(timeouts, TIMEOUT, `Set ${TIMEOUT} to 15000 or less.`) },
    commits: parsed({ confirmations: 0, replica: 'replica', fix, clientsChoice }),
  }
}
