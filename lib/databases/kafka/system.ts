import { derived, type Fact, parsed, riskiest, shown } from '../../base/model/fact.ts'
import { ACCEPT_SINGLE_POD } from '../../discovery/rules/recovery-rules.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { inWholeSeconds, longestDelay } from '../../discovery/topology/failover-delay.ts'
import type { Layout } from '../../discovery/topology/layout.ts'
import type { Reading } from '../../discovery/topology/reading.ts'
import type { Role, System } from '../../discovery/topology/system.ts'
import { kafkaFacts } from './facts.ts'
import { listenersIn } from './listeners.ts'
import { strimziOutlines } from './outlines.ts'
import {
  COPIES,
  IN_SYNC,
  ONE_IN_SYNC_REPLICA,
  TOO_FEW_COPIES,
  TOPIC_REPLICATION,
  UNCLEAN,
  UNCLEAN_ELECTION,
} from './rules.ts'
import { doubtAboutVariables, KAFKA } from './settings.ts'
import { KAFKA_PITFALLS } from './pitfalls.ts'
import { doubtAboutVoters, listedRoles } from './voters.ts'
import { KAFKA_CLIENTS } from './clients.ts'
import { KAFKA_STORAGE } from './storage.ts'

const REPLICATION_FIX =
  'Run 3 brokers and 3 controllers in 3 zones; a pod can be both. Set default.replication.factor=3 and min.insync.replicas=2, and give existing and internal topics 3 replicas.'

/** The controller moves a broker's partitions only after this long without a heartbeat. */
const SESSION_TIMEOUT = 'broker.session.timeout.ms'

/** The clients' listener has the setting, or the broker has it. A listener with SASL ignores the broker's (KIP-684). */
const NEEDS_CERTIFICATE =
  /(listener.name.(client|ssl|sasl_ssl).|^(?![^]*(CLIENT:SASL_SSL|SASL_SSL:\/\/[^,\s]*:9092))[^]*(?<!listener.name.[\w-]+.))ssl.client.auth\W+required/

export const kafkaSystem: System = {
  name: 'kafka',
  title: 'Kafka',
  definition: kafkaFacts,
  pitfalls: KAFKA_PITFALLS,
  serverProgram: /\bkafka-server-start\b|\/etc\/kafka\/docker\/run\b/,
  portNames: ['kafka', 'broker'],
  listeners: listenersIn,
  tls: {
    required: /SSL:\/\/[^,\s]*:9092\b|\bCLIENT:(SASL_)?SSL\b/,
    needsCertificate: NEEDS_CERTIFICATE,
  },
  storage: KAFKA_STORAGE,
  clients: KAFKA_CLIENTS,
  products: [{ title: 'Kafka', image: kafkaFacts.image, word: 'kafka' }],
  operators: [
    {
      repository: 'strimzi/strimzi-kafka-operator',
      outlines: strimziOutlines,
      kinds: { 'Kafka.kafka.strimzi.io': 'kafka' },
      workload: {
        name: /^strimzi-cluster-operator$/,
        manages: (workload) => workload.hasLabel(/^strimzi\.io\/cluster$/),
      },
    },
    {
      repository: 'redpanda-data/redpanda-operator',
      kinds: { 'Redpanda.cluster.redpanda.com': 'redpanda' },
    },
  ],
  replicationFix: REPLICATION_FIX,
  clusterLabels: ['strimzi.io/cluster'],
  isWitness: (workload) =>
    workload.hasLabel(/^strimzi\.io\/broker-role$/, /^false$/) ||
    workload.settings(KAFKA).only('process.roles')?.value === 'controller',
  rules: [TOO_FEW_COPIES, TOPIC_REPLICATION, ONE_IN_SYNC_REPLICA, UNCLEAN_ELECTION],
  modes: [
    {
      decides: 'majority',
      assumes: 'topics with 3 replicas and min.insync.replicas=2',
      roleOf,
      listedRoles,
      read,
    },
  ],
}

function roleOf(workload: Configuration): Fact<Role> {
  const isLabelled =
    workload.hasLabel(/^strimzi\.io\/controller-role$/, /^true$/) ||
    workload.hasLabel(/(^|\/)component$/, /^controller-eligible$/)
  const roles = isLabelled ? parsed('controller') : workload.settings(KAFKA).only('process.roles')
  return derived({ votes: roles?.value.includes('controller') ?? false }, roles)
}

function read(database: Layout): Reading {
  const { name, config } = database
  const settings = config.settings(KAFKA)
  const [ofTopics, ofTransactions] = IN_SYNC.map((setting) =>
    riskiest(settings.numbers(setting), (count) => count),
  )
  // Transactions need 2 by default, and many clusters have none.
  const [setting, inSync, write] =
    (ofTransactions?.value ?? 0) > Math.max(ofTopics?.value ?? 1, 2)
      ? [IN_SYNC[1], ofTransactions, 'a transaction in']
      : [IN_SYNC[0], ofTopics, 'a write to']
  const servers = inSync?.value ?? 1
  const reason = `With ${setting}=${servers}, ${write} ${name} needs ${servers} servers.`
  const fix = `Run at least 3 brokers in 3 zones${servers === 2 ? '.' : `, with:\n${setting}=2`}`
  const isZoneAware = shown(
    settings.values('broker.rack').filter(({ value }) => /zone/i.test(value)),
    config.variables(/RACK_TOPOLOGY_KEY$/, /zone/i),
    config.mentions(/broker.rack=.*zone/i),
  )
  const timeouts = settings.numbers(SESSION_TIMEOUT).map(inWholeSeconds)
  return {
    failover: {
      delay: longestDelay(
        timeouts,
        SESSION_TIMEOUT,
        `Set ${SESSION_TIMEOUT}=9000, which is the default.`,
      ),
    },
    writeQuorum: derived({ servers, reason, fix }, inSync),
    sharding: { isZoneAware },
    fixes: { replicate: `${REPLICATION_FIX} ${ACCEPT_SINGLE_POD}` },
    doubt:
      settings.doubtAbout(...IN_SYNC, ...COPIES, UNCLEAN) ??
      doubtAboutVoters(database) ??
      doubtAboutVariables(database.config, [...IN_SYNC, ...COPIES]),
  }
}
