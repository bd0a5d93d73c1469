import { expect, test } from 'vitest'
import { nodeCountOf } from '../../base/model/lab-shape.ts'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import { labShapeOf } from '../lab-shape/lab-shape.ts'
import { answersFor, maker, manifest, object } from './testing/manifests.ts'
import { assess, type TestObject } from './testing/objects.ts'

const ring = maker('CassandraDatacenter', 'cassandra.datastax.com')
const k8ssandra = maker('K8ssandraCluster', 'k8ssandra.io')
const kafka = maker('Kafka', 'kafka.strimzi.io')
const zalando = maker('postgresql', 'acid.zalan.do')
const crunchy = maker('PostgresCluster', 'postgres-operator.crunchydata.com')
const mariadb = maker('MariaDB', 'k8s.mariadb.com')
const xtradb = maker('PerconaXtraDBCluster', 'pxc.percona.com')
const mongodb = maker('MongoDBCommunity', 'mongodbcommunity.mongodb.com')
const percona = maker('PerconaServerMongoDB', 'psmdb.percona.com')

const racks = (zones: string, key: string = ZONE_LABEL): object[] =>
  zones
    .split('')
    .map((zone, at) => ({ name: `r${at}`, nodeAffinityLabels: { [key]: `zone-${zone}` } }))
const spread = (key: string, value: string): object => ({
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: ZONE_LABEL,
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: { matchLabels: { [key]: value } },
    },
  ],
})
const on = (key: string): object => ({
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values: ['a'] }] }],
    },
  },
})
const pool = (name: string, replicas: number): TestObject[] =>
  maker('KafkaNodePool', 'kafka.strimzi.io')(
    { replicas, roles: [name], template: { pod: spread('strimzi.io/pool-name', name) } },
    { name, labels: { 'strimzi.io/cluster': 'db' } },
  )
const storageClass = (provisioner: string, more: object = {}): TestObject[] =>
  object('StorageClass', 'disks', { apiVersion: 'storage.k8s.io/v1', provisioner, ...more })
const APART = { size: 3, affinity: { antiAffinityTopologyKey: ZONE_LABEL } }
const STRIMZI = [...kafka({ kafka: {} }), ...pool('broker', 3)]

const scylla = (...placements: object[]): TestObject[] =>
  maker(
    'ScyllaCluster',
    'scylla.scylladb.com',
  )({
    datacenter: {
      racks: placements.map((placement, at) => ({ name: `r${at}`, members: 3, placement })),
    },
  })
const SPREAD_MOCO = maker(
  'MySQLCluster',
  'moco.cybozu.com',
)({
  replicas: 3,
  podTemplate: { spec: spread('app.kubernetes.io/instance', 'db') },
})
const mocoOperator = (count: number): TestObject[] =>
  manifest('moco-controller', 'moco', count, { kind: 'Deployment' })

test('a class that does not wait leaves the racks of an operator Pending too', () => {
  const storageConfig = { cassandraDataVolumeClaimSpec: { storageClassName: 'disks' } }
  const [found] = assess(
    ring({ size: 3, racks: racks('abc'), storageConfig }),
    storageClass('ebs.csi.aws.com'),
  )
  expect(found?.risks.map(({ id }) => id)).toContain('unclear-placement')
})

test.for<[string, string, TestObject[]]>([
  ['a pinned rack of ScyllaDB', 'data-in-one-zone', scylla({ ...on(ZONE_LABEL), tolerations: [] })],
  ['a loose rack of ScyllaDB', 'no-zone-spread', scylla({})],
  [
    'one pod of an operator that promotes',
    'operator-in-one-zone',
    [...SPREAD_MOCO, ...mocoOperator(1)],
  ],
  ['two pods of that operator', 'cant-tell', [...SPREAD_MOCO, ...mocoOperator(2)]],
  ['one pinned rack', 'data-in-one-zone', ring({ size: 3, racks: racks('a') })],
  ['racks in two zones', 'copies-in-one-zone', ring({ size: 6, racks: racks('aab') })],
  ['a rack without a node', 'copies-in-one-zone', ring({ size: 2, racks: racks('abc') })],
  ['a rack in each zone', 'cant-tell', ring({ size: 9, racks: racks('abc') })],
  ['no racks', 'copies-in-one-zone no-zone-spread', ring({ size: 6, racks: null })],
  [
    'racks by zone id',
    'cant-tell',
    ring({ size: 6, racks: racks('abc', 'topology.k8s.aws/zone-id') }),
  ],
  [
    'an affinity that undoes the racks',
    'no-zone-spread',
    ring({ size: 3, racks: racks('abc'), podTemplateSpec: { spec: { affinity: on('pool') } } }),
  ],
  [
    'a class in one zone',
    'data-in-one-zone',
    [
      ...storageClass('ebs', { parameters: { zone: 'a' } }),
      ...zalando({ numberOfInstances: 2, volume: { storageClass: 'disks' } }),
    ],
  ],
  [
    "a cluster's racks",
    'data-in-one-zone',
    k8ssandra({
      cassandra: { racks: racks('a'), datacenters: [{ metadata: { name: 'a' }, size: 3 }] },
    }),
  ],
  ['one controller', 'majority-in-one-zone', [...STRIMZI, ...pool('controller', 1)]],
  ['three controllers', 'cant-tell', [...STRIMZI, ...pool('controller', 3)]],
  ['a missing pool', 'cant-tell', [...kafka({ kafka: {} }), ...pool('broker', 1)]],
  [
    'one ZooKeeper',
    'majority-in-one-zone',
    kafka({ kafka: { replicas: 3 }, zookeeper: { replicas: 1 } }),
  ],
  ['a pinned Spilo', 'data-in-one-zone', zalando({ numberOfInstances: 2, ...on(ZONE_LABEL) })],
  ['a Spilo that its operator may spread', 'cant-tell', zalando({ numberOfInstances: 2 })],
  ['one instance', 'single-pod', crunchy({ instances: [{}] })],
  ['two of Galera', 'majority-in-one-zone', mariadb({ replicas: 2, galera: { enabled: true } })],
  [
    'a spread pair',
    'cant-tell',
    mariadb({ replicas: 2, ...spread('app.kubernetes.io/instance', 'db') }),
  ],
  ['a host each', 'no-zone-spread', xtradb({ pxc: { size: 3 } })],
  ['a zone each', 'cant-tell', xtradb({ pxc: APART })],
  ['an arbiter', 'no-zone-spread', mongodb({ members: 2, arbiters: 1 })],
  [
    'a small shard',
    'single-pod',
    percona({
      replsets: [
        { name: 'a', ...APART },
        { name: 'b', size: 1 },
      ],
    }),
  ],
])("an operator's object with %s gives %s", ([, answer, objects]) => {
  expect(answersFor([objects])).toEqual([answer])
})

test('the risk names the object, whose annotation can accept it', () => {
  const annotations = { 'zonefall.io/accept-single-pod': 'a test' }
  expect(assess(ring({ size: 1 }, { annotations, namespace: 'shop' }))).toMatchObject([
    {
      system: 'Cassandra',
      replicas: 1,
      podsByZone: { 'zone-1': 1 },
      risks: [{ object: 'CassandraDatacenter/shop/db', accepted: 'a test' }],
    },
  ])
})

test('a datacenter is not judged without the others of its cluster', () => {
  const both = ['a', 'b'].map((name) => ring({ size: 3, racks: racks(name) }, { name }))
  expect(answersFor(both)).toEqual(['cant-tell', 'cant-tell'])
})

test('a field of the wrong type is named', () => {
  expect(assess(ring({ size: 'many' }))).toMatchObject([
    { result: 'cant-tell', reason: expect.stringContaining('spec.size') },
  ])
})

test('the lab gives nine servers a host each, in the zones of their racks', () => {
  const objects = ring({
    size: 9,
    racks: racks('abc'),
    nodeSelector: { pool: 'ring' },
    resources: { requests: { cpu: 2, memory: '8Gi' } },
  })
  const { shape, obstacles } = labShapeOf([objects.map((one) => ({ object: one, origin: '' }))])
  expect([nodeCountOf(shape), obstacles]).toEqual([9, []])
  expect(shape.zones.map(({ name }) => name)).toEqual(['zone-a', 'zone-b', 'zone-c'])
})

test("Galera's port shows the mode of an operator's pods", () => {
  const spec = { initContainers: [{ name: 'init', image: 'mariadb-operator' }] }
  const container = { ports: [{ containerPort: 4567 }] }
  expect(assess(manifest('db', 'mariadb', 3, { spec, container }))[0]?.system).toBe('Galera')
})

test.for<[string, boolean]>([
  ['kubernetes.io/no-provisioner', true],
  ['ebs.csi.aws.com', false],
])('servers on volumes of %s can return empty: %s', ([provisioner, isLocal]) => {
  const claim = { storageClassName: 'disks' }
  const found = assess(
    storageClass(provisioner),
    manifest('plain', 'cassandra', 3, { claim }),
    mariadb({ storage: claim }),
  )
  expect(found.map(({ risks }) => risks.some(({ id }) => id === 'local-disks'))).toEqual([
    isLocal,
    isLocal,
  ])
})

test.for([
  [{ emptyDir: {} }, 'no-volume'],
  [{ emptyDir: {}, persistentVolumeClaim: {} }, 'cant-tell'],
  [{}, 'cant-tell'],
] as const)('an object with the volumeSpec %j gets %s', ([volumeSpec, expected]) => {
  expect(answersFor([xtradb({ pxc: { ...APART, volumeSpec } })])).toEqual([expected])
  const [bitpoke] = assess(maker('MysqlCluster', 'mysql.presslabs.org')({ volumeSpec }))
  expect(bitpoke?.risks.some(({ id }) => id === 'no-volume')).toBe(expected === 'no-volume')
})
