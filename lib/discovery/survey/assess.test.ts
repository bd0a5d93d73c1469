import { expect, test } from 'vitest'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import type { Assessment } from './assess.ts'
import { CNPG_API } from '../../databases/postgresql/cloudnative-pg/cluster-spec.ts'
import {
  assess,
  nodes,
  stateless,
  type TestObject,
  type Workload,
  workload,
} from './testing/objects.ts'

const THREE = 'a1 b1 c1'
const SIX = 'a1 b1 c1 a2 b2 c2'
const namespace = 'shop'

const etcd = (on = THREE, options?: Workload) => workload('db', 'etcd', on, options)
const cnpg = (on = THREE) =>
  workload('db', 'postgresql', on, {
    kind: 'Cluster',
    labels: { 'cnpg.io/cluster': 'db', 'app.kubernetes.io/name': 'cloudnative-pg' },
    first: { 'cnpg.io/instanceRole': 'primary' },
  })
const cluster = (postgresql: object): TestObject[] => [
  {
    apiVersion: CNPG_API,
    kind: 'Cluster',
    metadata: { namespace, name: 'db' },
    spec: { postgresql },
  },
]
const synchronous = { number: 1 }
const operator = (on = 'b1 c1') =>
  stateless('manager', 'cloudnative-pg', on, { namespace: 'cnpg-system' })
const pooler = (of: string) =>
  stateless('pool', 'pgbouncer', 'b1 b2', {
    labels: { 'cnpg.io/cluster': of, 'cnpg.io/poolerName': 'pool' },
  })
const patroni = (level: string): TestObject[] =>
  workload('db', 'spilo-17', THREE, {
    env: {
      SPILO_CONFIGURATION: `bootstrap: { dcs: { synchronous_mode: true } }\npostgresql: { parameters: { synchronous_commit: '${level}' } }`,
    },
  })
const kafka = (name: string, on: string, votes: boolean) =>
  workload(name, 'kafka', on, {
    kind: 'StrimziPodSet',
    labels: {
      'strimzi.io/cluster': 'db',
      'strimzi.io/controller-role': `${votes}`,
      'strimzi.io/broker-role': `${!votes}`,
    },
  })
const mongo = (name: string, arbiter: string) => [
  ...workload(name, 'mongo', 'a1 b1'),
  ...workload(`${name}-arbiter`, 'mongo', arbiter, { disk: false }),
]
const shard = (name: string, on: string) =>
  workload(name, 'mongo', on, { serviceName: 'db', container: { args: ['--replSet', name] } })
const rack = (name: string, on: string) =>
  workload(name, 'cassandra', on, {
    serviceName: 'db',
    env: { CASSANDRA_RACK: name, CASSANDRA_ENDPOINT_SNITCH: 'GossipingPropertyFileSnitch' },
  })
const redis = (sentinels: string, on = 'a1 b1') => [
  ...workload('rfr-db', 'redis', on),
  ...stateless('rfs-db', 'redis', sentinels, { container: { name: 'sentinel' } }),
]
const service = (name: string, selector: object): TestObject[] => [
  { apiVersion: 'v1', kind: 'Service', metadata: { namespace, name }, spec: { selector } },
]
const toPod = (name: string, index: number) =>
  service(name, { 'statefulset.kubernetes.io/pod-name': `db-${index}` })
const galera = workload('db', 'mariadb-galera', THREE)
const router = (name: string, on: string) =>
  stateless(name, 'haproxy', on, {
    labels: { tier: 'router' },
    container: { ports: [{ containerPort: 3306 }] },
  })

/** The result, or the risks above low with their zones. */
function briefly({ result, risks }: Assessment): string {
  if (result !== 'at-risk') return result
  return risks
    .filter(({ severity }) => severity !== 'low')
    .map(({ id, zones = [] }) => [id, ...zones].join(' '))
    .join(', ')
}

const reasonOf = (database: Assessment | undefined, rule: string) =>
  database?.risks.find(({ id }) => id === rule)?.reason

test.for<[string, TestObject[][], ...string[]]>([
  ['Cassandra in one rack', [rack('r', SIX)], 'copies-in-one-zone a b c'],
  [
    'a rack in each zone',
    [rack('x', 'a1 a2'), rack('y', 'b1 b2'), rack('z', 'c1 c2')],
    'no-risk-found',
  ],
  [
    'racks across zones',
    [rack('x', 'a1 b2'), rack('y', 'b1 a2'), rack('z', 'c1 c2')],
    'copies-in-one-zone a b',
  ],
  ['unknown racks', [workload('db', 'cassandra', SIX)], 'cant-tell'],
  ['the operator beside the primary', [cnpg(), operator('a2')], 'operator-in-one-zone a'],
  ['the operator beside a standby', [cnpg(), operator('b1')], 'operator-in-one-zone'],
  ["a second operator that isn't ready", [cnpg(), operator('a1 b1?')], 'operator-in-one-zone a'],
  ['no operator', [cnpg()], 'cant-tell'],
  ['the pooler in one zone', [cnpg(), operator(), pooler('db')], 'proxy-in-one-zone b'],
  [
    "another database's pooler",
    [cnpg(), operator(), cluster({ synchronous }), pooler('other')],
    'no-risk-found',
  ],
  ['one router', [galera, router('x', 'c1')], 'proxy-in-one-zone c'],
  [
    'two routers behind one Service',
    [galera, router('x', 'c1'), router('y', 'a1'), service('in', { tier: 'router' })],
    'no-risk-found',
  ],
  [
    'a proxy for something else',
    [galera, stateless('login', 'oauth2-proxy', 'a1')],
    'no-risk-found',
  ],
  [
    'a Service for each pod, and one more',
    [galera, ...[0, 1, 2].map((i) => toPod(`db-${i}`, i)), toPod('write', 1)],
    'service-to-one-pod b',
  ],
  [
    'DNS in one zone',
    [etcd(), stateless('coredns', 'coredns', 'a1 a2', { namespace: 'kube-system' })],
    'dns-in-one-zone a',
  ],
  [
    "Kafka's controllers in one zone",
    [kafka('x', 'c1 c1 c1', true), kafka('y', 'a1 a1', false), kafka('z', 'b1 b1', false)],
    'majority-in-one-zone c, copies-in-one-zone a b',
  ],
  ['Kafka in three zones', [kafka('x', THREE, true), kafka('y', THREE, false)], 'no-risk-found'],
  ['Kafka without controllers', [kafka('y', THREE, false)], 'cant-tell'],
  ['EFS', [etcd(THREE, { disk: [] })], 'cant-tell'],
  [
    'pairs that Kubernetes leads, whose commits may wait for nobody',
    [cnpg('a1 b1'), operator(), workload('pg', 'spilo-17', 'a1 b1')],
    'cant-tell',
    'cant-tell',
  ],
  ['synchronous Patroni', [patroni('on')], 'no-risk-found'],
  ['Patroni with synchronous_commit=local', [patroni('local')], 'async-commits a b c'],
  ['Patroni with synchronous_commit=0', [patroni('0')], 'async-commits a b c'],
  ['a pair in one zone', [cnpg('a1 a2'), operator()], 'data-in-one-zone a'],
  ['asynchronous standbys', [cnpg(), operator(), cluster({})], 'async-commits a'],
  [
    'a synchronous pair',
    [cnpg('a1 b1'), operator(), cluster({ synchronous })],
    'commits-need-zone a b',
  ],
  [
    'a strict pair of Patroni',
    [
      workload('db', 'spilo-17', 'a1 b1', {
        env: { SPILO_CONFIGURATION: '{"synchronous_mode":true,"synchronous_mode_strict":true}' },
      }),
    ],
    'commits-need-zone a b',
  ],
  [
    'a synchronous standby beside the primary',
    [cnpg('a1 a2 b1 c1'), operator(), cluster({ synchronous })],
    'async-commits a',
  ],
  [
    'synchronous_commit=local',
    [cnpg(), operator(), cluster({ synchronous, parameters: { synchronous_commit: 'local' } })],
    'async-commits a',
  ],
  [
    'arbiters',
    [mongo('bad', 'a1'), mongo('good', 'c1')],
    'majority-in-one-zone a, async-commits',
    'async-commits',
  ],
  ['a replica set', [shard('x', THREE)], 'no-risk-found'],
  ['MongoDB that shows no replica set', [workload('db', 'mongo', THREE)], 'cant-tell'],
  [
    'shards behind one Service',
    [shard('x', 'a1 a2 b1'), shard('y', 'b1 c1 c2')],
    'majority-in-one-zone a',
    'majority-in-one-zone c',
  ],
  ['sentinels in three zones', [redis(THREE)], 'async-commits'],
  ['sentinels in two zones', [redis('a1 c1 c2')], 'majority-in-one-zone c, async-commits'],
  ['sentinels whose data is in one zone', [redis(THREE, 'a1 a2')], 'data-in-one-zone a'],
  [
    'Redis without sentinels',
    [
      workload('db-master', 'redis', 'b1', { env: { REDIS_REPLICATION_MODE: 'master' } }),
      workload('db-replicas', 'redis', THREE),
    ],
    'no-failover b',
  ],
  [
    'Redis whose workloads have plural names',
    [
      workload('db-masters', 'redis', 'b1', { env: { REDIS_REPLICATION_MODE: 'master' } }),
      workload('db-replicas', 'redis', THREE),
    ],
    'no-failover b',
  ],
  [
    "Elasticsearch's masters in two zones",
    [
      workload('db-master', 'elasticsearch', 'a1 a2 b1', { env: { 'node.roles': 'master' } }),
      workload('db-data', 'elasticsearch', 'b1 c1', { env: { 'node.roles': 'data' } }),
    ],
    'majority-in-one-zone a',
  ],
  ['an unknown system', [workload('db', 'own', THREE)], 'cant-tell'],
  ['an unknown system in one zone', [workload('db', 'own', 'a1 a2')], 'data-in-one-zone a'],
  ["a member that isn't ready", [etcd('a1 b1 c1?')], 'pods-not-ready a b'],
  ['fault domains for zones', [nodes('0x 1x 2x'), etcd('0x 1x 2x')], 'cant-tell'],
])('%s', ([, objects, ...expected]) => {
  expect(assess(nodes(), ...objects).map(briefly)).toEqual(expected)
})

test('a MySQL that shows no failover gets no promise', () => {
  expect(
    assess(nodes(), workload('db', 'mysql', THREE, { env: { PRIMARY_HOST: 'db-0.db' } })),
  ).toMatchObject([
    {
      result: 'cant-tell',
      reason: expect.stringMatching(/^A majority of pods is left.*failover is unknown/),
    },
  ])
})

test("the quorum is the system's own", () => {
  const all = assess(nodes(), mongo('bad', 'a1'), cnpg('a1 b1'), mongo('good', 'c1'))
  expect(all.map(({ quorumLostWith }) => quorumLostWith)).toEqual([['a'], [], []])
})

test('a Deployment with a claim stops with its zone, and waits for it', () => {
  expect(assess(nodes(), workload('db', 'postgres', 'a1', { kind: 'Deployment' }))).toMatchObject([
    {
      kind: 'Deployment',
      name: 'db',
      reason: expect.stringContaining('is down without a. It waits for that zone'),
    },
  ])
})

test('a pod with a regional disk moves only where there is room', () => {
  const container = { resources: { requests: { memory: '4Gi' } } }
  const [crowded, movable] = assess(
    nodes('a1 a2 b1 c1'),
    workload('crowded', 'postgres', 'a1', { container, disk: ['a', 'c'] }),
    workload('movable', 'postgres', 'a1', { container, disk: ['a', 'b'] }),
    stateless('web', 'web', 'c1', { container: { resources: { requests: { memory: '15Gi' } } } }),
  )
  expect(reasonOf(crowded, 'no-room-elsewhere')).toContain('the nodes in c have no room')
  expect(movable?.reason).toContain('It can start in b')
})

test('minDomains keeps a pod Pending whose disk could move', () => {
  const disk = ['a', 'b', 'c']
  const topologySpreadConstraints = [
    {
      maxSkew: 1,
      minDomains: 3,
      topologyKey: ZONE_LABEL,
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: { matchLabels: { app: 'db' } },
    },
  ]
  const all = assess(
    nodes(THREE),
    etcd(THREE, { disk, spec: { topologySpreadConstraints } }),
    workload('free', 'etcd', THREE, { disk }),
  )
  expect(all).toMatchObject([
    { result: 'no-risk-found', withoutOtherNode: [] },
    { result: 'no-risk-found' },
  ])
  expect(all.map((one) => reasonOf(one, 'spread-blocks-move'))).toEqual([
    expect.stringMatching(/stays Pending.*minDomains/),
    undefined,
  ])
})

test("the next failure is in the notes, with only the volumes' own CSI controller", () => {
  const [database] = assess(
    nodes(THREE),
    etcd(),
    stateless('ebs-csi-controller', 'x', 'b1'),
    stateless('efs-csi-controller', 'x', 'c1'),
  )
  expect(database?.risks).toMatchObject([
    { id: 'no-zone-spread' },
    { id: 'no-other-node' },
    { id: 'no-disruption-budget' },
    { id: 'csi-controller-in-one-zone', zones: ['b'] },
  ])
})
