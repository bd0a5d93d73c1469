import { expect, test } from 'vitest'
import { evidentFailure } from '../../discovery/recognition/evident-failure.ts'
import { servers } from '../../discovery/recognition/testing/objects.ts'
import {
  answersFor,
  job,
  KAFKA_COPIES,
  manifest,
} from '../../discovery/survey/testing/manifests.ts'
import { assess, type TestObject } from '../../discovery/survey/testing/objects.ts'
import { inventoryOf } from '../../discovery/recognition/inventory.ts'
import { kafkaFacts } from './facts.ts'

type Case = [name: string, objects: TestObject[][], answer: string]
type Variables = Record<string, string>

const CLEAR = 'no-risk-found'
const TOO_FEW = 'too-few-copies'
const COMBINED = { ...KAFKA_COPIES, KAFKA_PROCESS_ROLES: 'broker,controller' }

function combined(env: Variables = {}, script?: string): TestObject[] {
  const container = script === undefined ? {} : { command: ['sh', '-c', script] }
  return manifest('db', 'kafka', 3, { env: { ...COMBINED, ...env }, container })
}

/** Three controllers, and two brokers in each of three racks. */
function sixBrokers(env: Variables = {}): TestObject[] {
  const own = {
    KAFKA_PROCESS_ROLES: 'broker',
    KAFKA_BROKER_RACK: '$(ZONE)',
    KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'db-controller:9093',
  }
  return [
    ...manifest('db-controller', 'kafka', 3, { env: { KAFKA_PROCESS_ROLES: 'controller' } }),
    ...manifest('db-broker', 'kafka', 6, { env: { ...KAFKA_COPIES, ...own, ...env } }),
  ]
}

const create = (flags: string): string => `kafka-topics.sh --create --topic a ${flags}`
const copiesOfAll = (count: string): Variables => ({
  KAFKA_DEFAULT_REPLICATION_FACTOR: count,
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: count,
  KAFKA_MIN_INSYNC_REPLICAS: '3',
})

test.for<Case>([
  ['two of three copies', [sixBrokers()], CLEAR],
  ['three of three', [sixBrokers(copiesOfAll('3'))], TOO_FEW],
  ['three of four, of which two share a zone', [sixBrokers(copiesOfAll('4'))], TOO_FEW],
  ['three of five', [sixBrokers(copiesOfAll('5'))], CLEAR],
  [
    'three of five, but the offsets have their default of three',
    [sixBrokers({ KAFKA_DEFAULT_REPLICATION_FACTOR: '5', KAFKA_MIN_INSYNC_REPLICAS: '3' })],
    TOO_FEW,
  ],
  ['three for a transaction', [sixBrokers({ KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: '3' })], TOO_FEW],
  [
    'three of four in one topic',
    [sixBrokers(), job(create('--replication-factor 4 --config min.insync.replicas=3'))],
    'topic-replication',
  ],
])('with six brokers, a write needs %s', ([, objects, answer]) => {
  expect(answersFor(objects)).toEqual([answer])
})

const BITNAMI = {
  KAFKA_CFG_PROCESS_ROLES: 'broker,controller',
  KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: '3',
  KAFKA_CFG_MIN_INSYNC_REPLICAS: '2',
}
const INTERNAL = {
  KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR: '3',
  KAFKA_CFG_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: '3',
}
const SAFE = [
  'process.roles=broker,controller',
  'default.replication.factor=3',
  'min.insync.replicas=2',
]
const bitnami = (more: object): TestObject[] => manifest('db', 'bitnami/kafka', 3, more)
const started = (file: string, before = ''): TestObject[] => {
  const start = `${before}exec bin/kafka-server-start.sh ${[file, ...SAFE].join(' --override ')}`
  return manifest('db', 'kafka', 3, { container: { command: ['sh', '-c', start] } })
}

test.for<Case>([
  ["Bitnami's variables", [bitnami({ env: BITNAMI })], TOO_FEW],
  ['those for the internal topics too', [bitnami({ env: { ...BITNAMI, ...INTERNAL } })], CLEAR],
  ['a mounted file', [bitnami({ env: BITNAMI, file: SAFE.join('\n') })], CLEAR],
  ['flags on top of the sample', [started('config/kraft/server.properties')], TOO_FEW],
  ['flags on top of another file', [started('/tmp/own.properties')], CLEAR],
  [
    'a script that replaces the sample',
    [started('config/server.properties', 'echo node.id=1 > config/server.properties; ')],
    CLEAR,
  ],
])("Kafka's sample file gives the internal topics one copy: %s", ([, objects, answer]) => {
  expect(answersFor(objects)).toEqual([answer])
})

test.for<[string, string]>([
  [`all=(\n  "/opt/bin/${create('\\\n  --replication-factor 1')}"\n)`, 'topic-replication'],
  [`all=(\n  "/opt/bin/${create('\\\n  --replication-factor 3')}"\n)`, CLEAR],
  [`retry '${create('--replication-factor 2')}'`, 'topic-replication'],
  [create('--replication-factor 3 --config min.insync.replicas=1'), 'one-in-sync-replica'],
  [create('--config min.insync.replicas=1'), 'one-in-sync-replica'],
  [create('--config min.insync.replicas=3'), 'topic-replication'],
  [create('--config unclean.leader.election.enable=true'), 'unclean-election'],
  [create('--config unclean.leader.election.enable=false'), CLEAR],
])('a Job runs %s', ([script, answer]) => {
  expect(answersFor([combined(), job(script)])).toEqual([answer])
})

const voters = (...hosts: string[]): Variables => ({
  KAFKA_CONTROLLER_QUORUM_VOTERS: hosts.map((host, id) => `${id}@${host}:9093`).join(),
})
const FORMAT =
  '[ $ID = 0 ] && HOW=--standalone || HOW=--no-initial-controllers; kafka-storage.sh format $HOW; exec run'

test.for<Case>([
  ['one, by its Service', [combined(voters('controller'))], 'cant-tell'],
  ['three, by their Services', [combined(voters('one', 'two', 'three'))], CLEAR],
  [
    'one, in the namespace of the pod',
    [combined(voters('db-0.db.$(metadata.namespace).svc'))],
    'majority-in-one-zone',
  ],
  ['one that founds a dynamic quorum', [combined({}, FORMAT)], 'cant-tell'],
  [
    'the same, and the others join it',
    [combined({ KAFKA_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE: 'true' }, FORMAT)],
    CLEAR,
  ],
])('of three controllers, the voters are %s', ([, objects, answer]) => {
  expect(answersFor(objects)).toEqual([answer])
})

test('a single server is told what Kafka needs to copy its data', () => {
  const [database] = assess(manifest('db', 'kafka', 1, { env: COMBINED }))
  const fix = database?.risks.find(({ id }) => id === 'single-pod')?.fix
  expect(fix).toContain('default.replication.factor=3')
  expect(fix).toContain('zonefall.io/accept-single-pod')
})

test('a run gives a single server the same advice', () => {
  const failure = evidentFailure(
    inventoryOf(servers('apache/kafka:4.1.0', 9092, { replicas: 1 })),
    kafkaFacts,
  )
  expect(failure?.cause.fix).toContain('default.replication.factor=3')
})
