import { expect, test } from 'vitest'
import { answersFor, KAFKA_COPIES, manifest } from '../survey/testing/manifests.ts'
import { assess, type TestObject } from '../survey/testing/objects.ts'
import { resolved } from './variables.ts'

const job = (script: string, env: Record<string, string> = {}, name = 'init') =>
  manifest(name, 'tools', 1, { kind: 'Job', env, container: { command: ['sh', '-c', script] } })
const found = (id: string, ...objects: TestObject[][]) =>
  assess(...objects)[0]!
    .risks.filter((risk) => risk.id === id)
    .map(({ reason }) => /(?:keyspace|topic) (\S+ \d+)/.exec(reason)?.[1])

const seeds = { CASSANDRA_SEEDS: 'db-0.db' }
const cql = (name: string, copies: string, verb = 'CREATE KEYSPACE IF NOT EXISTS') =>
  `cqlsh -e "${verb} ${name} WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': ${copies}};"\n`

test.for<[string, TestObject[][], string[]]>([
  ['a known name', [job(cql('${KS}_log', '1'), { KS: 'shop' })], ['shop_log 1']],
  ['an unknown name', [job(cql('$KS', '2'))], ['$KS 2']],
  ['an unknown name twice', [job(cql('$1', '1') + cql('$1', '3'))], ['$1 1']],
  ['a number in braces', [job(cql('shop', '${RF}'), { RF: '1' })], ['shop 1']],
  ['a number from Kubernetes', [job(cql('shop', "'$(RF)'"), { RF: '2' })], ['shop 2']],
  ['a default', [job(cql('shop', '${RF:-1}'))], ['shop 1']],
  ['a default that is replaced', [job(`RF=\${RF:-1}\n${cql('shop', '$RF')}`, { RF: '3' })], []],
  [
    'its map in a variable',
    [
      job('cqlsh -e "CREATE KEYSPACE shop WITH replication = ${MAP};"', {
        MAP: "{'class': 'SimpleStrategy', 'replication_factor': 1}",
      }),
    ],
    ['shop 1'],
  ],
  [
    'its class in a variable',
    [job(cql('shop', '1').replace('NetworkTopologyStrategy', '${STRATEGY}'))],
    ['shop 1'],
  ],
  ['an unknown number', [job(cql('shop', '$RF'))], []],
  [
    'two Jobs with the same variables',
    [
      job(cql('$KS', '$RF'), { KS: 'cache', RF: '1' }),
      job(cql('$KS', '$RF'), { KS: 'shop', RF: '3' }, 'other'),
    ],
    ['cache 1'],
  ],
  [
    'a later change',
    [job(`${cql('$KS', '1')}\n${cql('shop', '3', 'ALTER KEYSPACE')}`, { KS: 'shop' })],
    [],
  ],
])('a keyspace with %s', ([, jobs, expected]) => {
  const cassandra = manifest('db', 'cassandra', 3, { env: seeds })
  expect(found('keyspace-replication', cassandra, ...jobs)).toEqual(expected)
})

const kafkaEnv = { ...KAFKA_COPIES, KAFKA_PROCESS_ROLES: 'broker,controller' }

test.for<[Record<string, string>, string[]]>([
  [{ RF: '1' }, ['orders 1']],
  [{ RF: '3', ISR: '3' }, ['orders 3']],
  [{ RF: '3' }, []],
  [{}, []],
])('a topic with the variables %j', ([env, expected]) => {
  const script =
    'kafka-topics.sh --create --topic $T --replication-factor "$RF" --config min.insync.replicas=${ISR:-2}'
  const kafka = manifest('db', 'kafka', 3, { env: kafkaEnv })
  expect(found('topic-replication', kafka, job(script, { T: 'orders', ...env }))).toEqual(expected)
})

test.for<[string, string[]]>([
  [
    'KT="kafka-topics.sh --bootstrap-server db"\n$KT --create --topic a --replication-factor 1',
    ['a 1'],
  ],
  ['f() {\nkafka-topics.sh --create --topic a --replication-factor ${1:-1}\n}\nf 3', []],
  [
    'f() {\nlocal rf=${1:-1}\nkafka-topics.sh --create --topic a --replication-factor $rf\n}\nf 3',
    [],
  ],
])('a topic of the script %j', ([script, expected]) => {
  const kafka = manifest('db', 'kafka', 3, { env: kafkaEnv })
  expect(found('topic-replication', kafka, job(script))).toEqual(expected)
})

test.for<[object, boolean]>([
  [{}, true],
  [{ args: ['cassandra', '-f'] }, true],
  [{ args: ['-f'] }, true],
  [{ command: ['docker-entrypoint.sh', 'cassandra', '-f'] }, true],
  [{ command: ['sh', '-c', 'exec /usr/local/bin/docker-entrypoint.sh -f'] }, true],
  [{ command: ['cassandra', '-f'] }, false],
  [{ command: ['sh', '-c', 'exec cassandra -f -R'] }, false],
  [{ args: ['sh', '-c', 'exec cassandra -f -R'] }, false],
])("only the entry point reads Cassandra's rack: %j", ([start, isRead]) => {
  const fieldRef = { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" }
  const container = { ...start, env: [{ name: 'CASSANDRA_RACK', valueFrom: { fieldRef } }] }
  const file = 'endpoint_snitch: GossipingPropertyFileSnitch\nseed_provider: { seeds: db-0.db }'
  expect(answersFor([manifest('db', 'cassandra', 6, { container, file })])).toEqual([
    isRead ? 'no-risk-found' : 'cant-tell',
  ])
})

test("only the entry point reads Kafka's variables", () => {
  const file = 'process.roles=broker,controller\ncontroller.quorum.bootstrap.servers=db:9093'
  const answerWith = (container: object) =>
    answersFor([manifest('db', 'kafka', 3, { env: KAFKA_COPIES, file, container })])[0]
  expect(answerWith({})).toBe('no-risk-found')
  expect(answerWith({ command: ['kafka-server-start.sh', '/server.properties'] })).toBe('cant-tell')
})

test('a variable that adds to itself many times is followed only for a while', () => {
  let reads = 0
  const variables = Array.from({ length: 400 }, (_, at) => ({
    name: 'ARGS',
    source: 'guess' as const,
    get value() {
      reads += 1
      return `$ARGS --flag-${at}`
    },
  }))
  expect(resolved({ value: '$ARGS', source: 'field' }, variables)[0]?.value).toContain('--flag-0')
  expect(reads).toBeLessThan(2 * 400)
})
