import {
  bestSource,
  derived,
  type Fact,
  isCertain,
  parsed,
  riskiest,
  type Source,
} from '../../base/model/fact.ts'
import type { Advice } from '../../base/model/topology.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import type { Layout } from '../../discovery/topology/layout.ts'
import type { Reading } from '../../discovery/topology/reading.ts'
import type { Surroundings } from '../../discovery/topology/surroundings.ts'
import type { Mode, System } from '../../discovery/topology/system.ts'
import { valkeyFacts } from './facts.ts'
import { quorumsOf } from './in-scripts.ts'
import { WAIT_IS_NO_GUARANTEE } from './rules.ts'
import { deniedCommand, doubtAboutPasswords, missingCommand } from './sentinel-access.ts'
import { sentinelDelay } from './sentinel-delay.ts'
import { clusterModeIn, TO_WRITE, VALKEY, VALKEY_TLS } from './settings.ts'
import { VALKEY_PITFALLS } from './pitfalls.ts'
import { SENTINEL_RULES } from './sentinel-rules.ts'
import { VALKEY_CLIENTS } from './clients.ts'
import { VALKEY_STORAGE } from './storage.ts'

const SENTINEL = /sentinel$/
const PRIORITY = ['replica-priority', 'slave-priority']

const WITH_SENTINEL: Mode = {
  title: 'Redis Sentinel',
  decides: 'majority',
  assumes: "a sentinels' quorum of at most a majority",
  shownBy: (config) => bestSource(runsSentinel(config), config.mentions(/--sentinel\b/)),
  roleOf(workload) {
    const source = runsSentinel(workload)
    return { value: { votes: source !== undefined }, source: source ?? 'field' }
  },
  read,
}

const FIXED_PRIMARY: Mode = {
  title: 'Redis with a fixed primary',
  decides: 'fixed',
  shownBy: (config) =>
    bestSource(
      config.variables(/REPLICATION_MODE$/, /^(master|primary|slave|replica)/),
      ['replicaof', 'slaveof']
        .flatMap((name) => config.settings(VALKEY).values(name))
        .filter(({ value }) => /^[\w-]+-(0|master|primary|leader)\b/.test(value)),
      config.mentions(/(MASTER|PRIMARY)\w*="?[\w-]+-0\b[^]{0,500}\b(replicaof|slaveof)\s+"?\$/),
    ),
  read: () => ({
    failover: { fix: 'Run 3 sentinels in 3 zones, and let the clients ask them for the primary.' },
  }),
}

export const valkeySystem: System = {
  name: 'valkey',
  title: 'Redis or Valkey',
  definition: valkeyFacts,
  pitfalls: {
    ...VALKEY_PITFALLS,
    primaryCheck:
      'option tcp-check\ntcp-check send info\\ replication\\r\\n\ntcp-check expect string role:master',
  },
  serverProgram: /\b(redis|valkey)-server\b/,
  portNames: ['redis', 'valkey'],
  tls: VALKEY_TLS,
  storage: VALKEY_STORAGE,
  clients: VALKEY_CLIENTS,
  mayBeCache: true,
  products: [
    { title: 'Valkey', image: /^valkey$/, word: 'valkey', isAuxiliary: true },
    { title: 'Redis', image: /^redis(-stack(-server)?)?$/, word: 'redis', isAuxiliary: true },
  ],
  operators: [
    {
      repository: 'spotahome/redis-operator',
      kinds: { 'RedisFailover.databases.spotahome.com': 'redis' },
    },
    {
      repository: 'OT-CONTAINER-KIT/redis-operator',
      kinds: { 'RedisReplication.redis.redis.opstreelabs.in': 'redis' },
    },
  ],
  rules: [WAIT_IS_NO_GUARANTEE, ...SENTINEL_RULES],
  witnessImage: /^(redis|valkey)-sentinel$/,
  isWitness,
  clusterLabels: ['redisfailovers.databases.spotahome.com/name'],
  variantOf: ({ title }, config) =>
    clusterModeIn(config) ? `${title.toLowerCase()}-cluster` : undefined,
  stockImage: {
    name: /^(library\/redis|valkey\/valkey)$/,
    starts: /replicaof|slaveof|cluster(?!IP)|sentinel/i,
    prepares: /(master|primary)(auth|user)|(replica|slave)-|min-replicas/i,
  },
  namesPeer: /--(replicaof|slaveof)\s+[a-z\d]/i,
  ports: [6379],
  proxy: /twemproxy|predixy/,
  modes: [WITH_SENTINEL, FIXED_PRIMARY],
}

function runsSentinel(config: Configuration): Source | undefined {
  return bestSource(
    config.hasContainer(SENTINEL) || config.hasImage(SENTINEL) || config.hasWorkload(SENTINEL),
    startsSentinel(config),
  )
}

function startsSentinel(config: Configuration): Source | undefined {
  return bestSource(config.runs(/^(redis|valkey)-sentinel$/), config.runs(/^/, /^--sentinel$/))
}

function isWitness(workload: Configuration): boolean {
  if (workload.hasContainer(SENTINEL) && workload.hasContainer(/^(redis|valkey)$/)) return false
  const isAlone = workload.pods.every(({ containers }) => containers.length === 1)
  return (
    workload.hasLabel(/(component|role)$/, /^sentinel$/) ||
    workload.hasWorkload(SENTINEL) ||
    (isAlone && (workload.hasContainer(SENTINEL) || startsSentinel(workload) === 'field'))
  )
}

function read(database: Layout, around: Surroundings): Reading {
  const { name, config, voters } = database
  const settings = config.settings(VALKEY)
  const toWrite = riskiest(
    TO_WRITE.flatMap((one) => settings.numbers(one)),
    (count) => count,
  )
  const replicas = toWrite?.value ?? 0
  const quorum = riskiest(quorumsOf(config), (count) => count)
  const priorities = PRIORITY.flatMap((one) => settings.numbers(one))
  const majority = Math.floor(voters.length / 2) + 1
  const clientsChoice = {
    reason: `${name} acknowledges a write before a replica has it. Unless clients send WAIT 1, a failover loses the last writes.`,
    fix: 'Send WAIT 1 after each write that matters. Then, or if it is only a cache, annotate its workload:\nzonefall.io/accept-async-commits: Clients wait for the writes that matter.',
  }
  return {
    doubt:
      settings.doubtAbout(...TO_WRITE, ...PRIORITY) ??
      doubtAboutPasswords(database, around) ??
      (priorities.some(({ value }) => value === 0)
        ? 'Sentinel never promotes a server with replica-priority 0, and some of its servers may have it.'
        : undefined),
    commits: parsed({
      confirmations: 0,
      replica: 'replica',
      fix: clientsChoice.fix,
      clientsChoice,
    }),
    writeQuorum: derived(
      {
        servers: replicas + 1,
        reason: `With min-replicas-to-write ${replicas}, a write to ${name} needs ${replicas + 1} servers.`,
        fix: `Run 3 servers in 3 zones${replicas > 1 ? ', with:\nmin-replicas-to-write 1' : '.'}`,
      },
      toWrite,
    ),
    failover: {
      obstacle:
        obstacleOf(database, priorities) ?? missingCommand(database) ?? deniedCommand(database),
      delay: sentinelDelay(config),
      quorum:
        quorum &&
        derived(
          {
            count: quorum.value,
            voters: 'sentinels',
            fix: `Set the quorum, the last number of "sentinel monitor", to ${majority}.`,
          },
          quorum,
        ),
    },
  }
}

/** Only if all servers are alike does a priority of 0 hold for each of them. */
function obstacleOf(
  { name, parts, servers }: Layout,
  priorities: readonly Fact<number>[],
): Fact<Advice> | undefined {
  const withData = parts.filter(({ members }) => members.some((one) => servers.includes(one)))
  const isNever = priorities.some(isCertain) && priorities.every(({ value }) => value === 0)
  if (withData.length > 1 || !isNever) return undefined
  return parsed({
    reason: `With replica-priority 0, no replica of ${name} is promoted. Without the primary's zone, writes stop.`,
    fix: 'Remove replica-priority 0 from the settings of the servers.',
  })
}
