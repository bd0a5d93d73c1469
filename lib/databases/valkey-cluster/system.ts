import { derived, type Fact, isCertain, parsed, riskiest } from '../../base/model/fact.ts'
import type { Advice, WriteQuorum } from '../../base/model/topology.ts'
import { inWholeSeconds, longestDelay } from '../../discovery/topology/failover-delay.ts'
import type { Layout } from '../../discovery/topology/layout.ts'
import type { Reading } from '../../discovery/topology/reading.ts'
import type { Surroundings } from '../../discovery/topology/surroundings.ts'
import type { System } from '../../discovery/topology/system.ts'
import { VALKEY_PITFALLS } from '../valkey/pitfalls.ts'
import { clusterModeIn, TO_WRITE, VALKEY, VALKEY_TLS } from '../valkey/settings.ts'
import { valkeyClusterFacts } from './facts.ts'
import { FEWEST_SERVERS, NO_FAILBACK, PRIMARIES_IN_ONE_ZONE, SHARD_IN_ONE_ZONE } from './rules.ts'
import { VALKEY_CLIENTS } from '../valkey/clients.ts'
import { VALKEY_STORAGE } from '../valkey/storage.ts'

const TIMEOUT = 'cluster-node-timeout'
const NEVER_PROMOTED = ['cluster-replica-no-failover', 'cluster-slave-no-failover']
/** With fewer, no majority of the primaries outlives a zone. */
const FEWEST_SHARDS = 3

export const valkeyClusterSystem: System = {
  name: 'valkey-cluster',
  title: 'Redis Cluster',
  definition: valkeyClusterFacts,
  pitfalls: VALKEY_PITFALLS,
  serverProgram: /\b(redis|valkey)-server\b/,
  tls: VALKEY_TLS,
  storage: VALKEY_STORAGE,
  clients: VALKEY_CLIENTS,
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
  fewestServers: FEWEST_SERVERS,
  rules: [PRIMARIES_IN_ONE_ZONE, SHARD_IN_ONE_ZONE, NO_FAILBACK],
  ports: [6379],
  proxy: /twemproxy|predixy/,
  modes: [
    {
      decides: 'unknown',
      read,
      inCopy: () => ({
        assumes: "the original's shards have their primaries and replicas on the same pods",
      }),
    },
  ],
}

function read(database: Layout, around: Surroundings): Reading {
  const { name, config } = database
  const timeouts = config.settings(VALKEY).numbers(TIMEOUT).map(inWholeSeconds)
  const clientsChoice = {
    reason: `${name} acknowledges a write before a replica has it. Unless clients send WAIT 1, a failover loses the last writes.`,
    fix: 'Give each shard a server in each of 3 zones, and send WAIT 1 after each write that matters. Then, or if it is only a cache, annotate its workload:\nzonefall.io/accept-async-commits: Clients wait for the writes that matter.',
  }
  const { fix } = clientsChoice
  return {
    doubt: 'Only its servers know which pods form a shard, and where the primaries are.',
    failover: {
      obstacle: obstacleOf(database, around),
      delay: longestDelay(timeouts, TIMEOUT, `Set ${TIMEOUT} to 15000 or less.`),
    },
    writeQuorum: writeQuorumOf(database),
    commits: parsed({ confirmations: 0, replica: 'replica', fix, clientsChoice }),
  }
}

/** The setting may also be meant for the replicas of one workload, and then others can take over. */
function obstacleOf({ name, parts }: Layout, around: Surroundings): Fact<Advice> | undefined {
  const isNever = parts.every((part) => {
    const settings = around.configOf(part).settings(VALKEY)
    const all = NEVER_PROMOTED.flatMap((one) => settings.booleans(one))
    return all.some(isCertain) && all.every(({ value }) => value)
  })
  if (!isNever) return undefined
  return parsed({
    reason: `With ${NEVER_PROMOTED[0]} yes, no replica of ${name} is promoted. Without the zone of a primary, its slots have no service.`,
    fix: `Set ${NEVER_PROMOTED[0]} no.`,
  })
}

/** The shards are unknown, so this is the least that any cluster needs. */
function writeQuorumOf({ name, config }: Layout): Fact<WriteQuorum> | undefined {
  const replicas = riskiest(
    TO_WRITE.flatMap((one) => config.settings(VALKEY).numbers(one)),
    (count) => count,
  )
  if (!replicas?.value) return undefined
  const inShard = replicas.value + 1
  const reason = `With min-replicas-to-write ${replicas.value}, each of at least ${FEWEST_SHARDS} shards of ${name} needs ${inShard} servers.`
  const fix = `Keep ${inShard} servers of each shard outside each zone.`
  return derived({ servers: FEWEST_SHARDS * inShard, reason, fix }, replicas)
}
