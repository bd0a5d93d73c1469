import { expect, test } from 'vitest'
import { ZONE_LABEL } from '../cluster/kube/volume-affinity.ts'
import { CNPG_API } from './postgresql/cloudnative-pg/cluster-spec.ts'
import {
  answersFor,
  job,
  KAFKA_COPIES,
  manifest,
  object,
} from '../discovery/survey/testing/manifests.ts'
import {
  dataMounts,
  nodes,
  type TestObject,
  workload,
} from '../discovery/survey/testing/objects.ts'

type Case = [string, TestObject[][], ...string[]]
const CLEAR = 'no-risk-found'
const UNKNOWN = 'cant-tell'

const three = (image: string, file: string): TestObject[] => manifest('db', image, 3, { file })

test.for<Case>([
  ['RabbitMQ', [three('rabbitmq', 'listeners.tcp.default = 5672')], UNKNOWN],
  ['RabbitMQ on a cluster', [nodes(), workload('db', 'rabbitmq', 'a1 b1 c1')], UNKNOWN],
  ['joined RabbitMQ', [three('rabbitmq', 'cluster_formation.k8s.host = api')], CLEAR],
  ['Cassandra', [three('cassandra', '')], UNKNOWN],
  ['etcd', [three('etcd', 'listen-client-urls: http://0.0.0.0:2379')], UNKNOWN],
  ['joined etcd', [three('etcd', 'initial-cluster: a=x,b=y,c=z')], CLEAR],
  ['ZooKeeper', [three('zookeeper', 'tickTime=2000')], UNKNOWN],
  [
    'joined ZooKeeper',
    [three('zookeeper', [0, 1, 2].map((id) => `server.${id}=db-${id}:2888:3888`).join('\n'))],
    CLEAR,
  ],
  ['Consul', [three('consul', 'consul agent -dev')], UNKNOWN],
  ['CockroachDB', [three('cockroach', 'cockroach start-single-node')], UNKNOWN],
  ['Elasticsearch', [three('elasticsearch', 'discovery.type: single-node')], UNKNOWN],
  [
    'Galera switched off',
    [three('mariadb', '[galera]\nwsrep_on=OFF\nwsrep_cluster_address=gcomm://db')],
    UNKNOWN,
  ],
  ['Galera without peers', [three('mariadb', 'wsrep_cluster_address=gcomm://\n')], UNKNOWN],
])('servers need a setting that joins them: %s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})

const exporter = { name: 'metrics', args: ['--collect.perf_schema.replication_group_members'] }
const mysql = {
  name: 'mysql',
  image: 'bitnami/mysql',
  volumeMounts: dataMounts('bitnami/mysql'),
  env: [{ name: 'MYSQL_REPLICATION_MODE', value: 'slave' }],
}

test.for<Case>([
  [
    'MySQL whose exporter asks for a group',
    [manifest('db', 'mysql', 3, { spec: { containers: [mysql, exporter] } })],
    'no-failover',
  ],
  [
    'MySQL behind a Service',
    [
      manifest('db-source', 'mysql', 1),
      manifest('db-replica', 'mysql', 1, { file: "CHANGE MASTER TO MASTER_HOST='db-source'" }),
    ],
    'no-failover no-zone-spread',
  ],
  [
    'PostgreSQL with a standby',
    [
      manifest('db-primary', 'postgres', 1),
      manifest('db-standby', 'postgres', 1, { file: 'pg_basebackup -R -h db-primary' }),
    ],
    'no-failover no-zone-spread',
  ],
  [
    'Redis by a variable',
    [three('redis', 'MASTER="db-0.db"\necho "replicaof $MASTER 6379"')],
    'no-failover',
  ],
])('a fixed primary: %s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})

const mongo = (tag = '8.0'): TestObject[] =>
  three(`mongo:${tag}`, 'replication: { replSetName: rs }')
const initiate = (second: string, third = second): TestObject[] =>
  job(`rs.initiate({ _id: "rs", members: [{ _id: 0, host: "db-0.db:27017" },
    { _id: 1, host: "db-1.db:27017", ${second} }, { _id: 2, ${third}, host: "db-2.db:27017" }] })`)
const concern = (w: string): TestObject[] =>
  job(`db.adminCommand({ setDefaultRWConcern: 1, defaultWriteConcern: { w: ${w} } })`)
const hidden = {
  labels: { 'app.kubernetes.io/component': 'hidden', set: 'rs' },
  spread: { set: 'rs' },
}

test.for<Case>([
  ['equal members', [mongo(), initiate('priority: 0.5')], CLEAR],
  ['version 4.4', [mongo('4.4.29')], 'async-commits'],
  [
    'version 4.4 with a default by a script',
    [mongo('4.4'), concern('"majority"')],
    'async-commits',
  ],
  ['a default of w: 1', [mongo(), concern('1')], 'async-commits'],
  [
    'an arbiter by a script',
    [mongo(), initiate('priority: 1', 'arbiterOnly: true')],
    'async-commits',
  ],
  ['one member that may lead', [mongo(), initiate('priority: 0')], 'no-failover'],
  [
    'a member without a vote',
    [mongo(), initiate('priority: 1', 'priority: 0, votes: 0')],
    'majority-in-one-zone',
  ],
  [
    'hidden members',
    [
      manifest('db', 'mongo', 1, {
        file: 'replication: { replSetName: rs }',
        labels: { set: 'rs' },
        spread: { set: 'rs' },
      }),
      manifest('db-hidden', 'mongo', 2, hidden),
    ],
    'no-failover',
  ],
])('MongoDB: %s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})

const kafka = (env: Record<string, string>): TestObject[] =>
  manifest('db', 'cp-kafka', 3, {
    env: { ...KAFKA_COPIES, KAFKA_PROCESS_ROLES: 'broker,controller', ...env },
  })
const topic = (flags: string): TestObject[] => job(`kafka-topics.sh --create --topic a ${flags}`)
const elastic = (name: string, count: number, roles: string): TestObject[] =>
  manifest(name, 'elasticsearch', count, { file: `discovery.seed_hosts: db\n${roles}` })

test.for<Case>([
  [
    'one copy of the offsets',
    [kafka({ KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1' })],
    'too-few-copies',
  ],
  [
    'two copies, both needed',
    [kafka({ KAFKA_DEFAULT_REPLICATION_FACTOR: '2', KAFKA_MIN_INSYNC_REPLICAS: '2' })],
    'too-few-copies',
  ],
  ['three copies, all needed', [kafka({ KAFKA_MIN_INSYNC_REPLICAS: '3' })], 'commits-need-zone'],
  [
    'three copies, two needed',
    [kafka({ KAFKA_DEFAULT_REPLICATION_FACTOR: '3', KAFKA_MIN_INSYNC_REPLICAS: '2' })],
    CLEAR,
  ],
  ['one copy in sync', [kafka({ KAFKA_MIN_INSYNC_REPLICAS: '1' })], 'one-in-sync-replica'],
  [
    'the defaults',
    [manifest('db', 'kafka', 3, { file: 'process.roles=broker,controller' })],
    'too-few-copies one-in-sync-replica',
  ],
  [
    'unclean elections',
    [kafka({ KAFKA_UNCLEAN_LEADER_ELECTION_ENABLE: 'true' })],
    'unclean-election',
  ],
  [
    'two copies of the transaction log, whose writes need two by default',
    [
      kafka({
        KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: '2',
        KAFKA_MIN_INSYNC_REPLICAS: '1',
      }),
    ],
    'too-few-copies one-in-sync-replica',
  ],
  ['a topic with two copies', [kafka({}), topic('--replication-factor=2')], 'topic-replication'],
  ['a topic with three', [kafka({}), topic('--replication-factor 3')], CLEAR],
  [
    'a topic that needs all three',
    [kafka({}), topic('--replication-factor 3 \\\n --config min.insync.replicas=3')],
    'topic-replication',
  ],
  [
    'one controller, by a file',
    [
      manifest('db-controller', 'kafka', 1, { file: 'process.roles=controller' }),
      manifest('db-broker', 'kafka', 3, { file: 'process.roles=broker', env: KAFKA_COPIES }),
    ],
    'majority-in-one-zone',
  ],
  [
    'one master, by a file',
    [
      elastic('db-master', 1, 'node.roles: [master]'),
      elastic('db-data', 2, 'node.roles:\n  - data\n  - ingest'),
    ],
    'majority-in-one-zone',
  ],
  [
    'three masters, by a file',
    [
      elastic('db-master', 3, 'node.roles:\n  - master'),
      elastic('db-data', 3, 'node.master: false\ndiscovery.seed_hosts: db-master'),
    ],
    CLEAR,
  ],
  [
    'one coordinating node for the clients',
    [
      elastic('db', 3, ''),
      elastic('db-coordinating', 1, 'node.roles: []'),
      object('Service', 'in', { spec: { selector: { app: 'db-coordinating' } } }),
    ],
    'proxy-in-one-zone',
  ],
  [
    'two coordinating nodes',
    [
      elastic('db', 3, ''),
      elastic('db-coordinating', 2, 'node.roles: []'),
      object('Service', 'in', { spec: { selector: { app: 'db-coordinating' } } }),
    ],
    CLEAR,
  ],
])('Kafka and Elasticsearch: %s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})

const sentinels = (quorum: number): TestObject[] =>
  manifest('db-sentinel', 'redis', 3, { file: `sentinel monitor main db-0.db 6379 ${quorum}` })
const redis = (count: number, file = ''): TestObject[] => manifest('db', 'redis', count, { file })
const containers = ['redis', 'sentinel'].map((name) => ({
  name,
  image: 'redis',
  volumeMounts: [{ name: 'data', mountPath: '/data' }],
}))

test.for<Case>([
  ['a quorum of 2', [redis(3, 'min-replicas-to-write 1'), sentinels(2)], 'async-commits'],
  ['a quorum of 3', [redis(3), sentinels(3)], 'no-failover async-commits'],
  [
    'a pair that needs its replica',
    [redis(2, 'min-replicas-to-write 1'), sentinels(2)],
    'commits-need-zone async-commits',
  ],
  [
    'servers with the label of their sentinels',
    [manifest('db', 'redis', 3, { labels: { component: 'sentinel' }, spec: { containers } })],
    'async-commits',
  ],
])('Sentinel: %s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})

const byCommand = (
  name: string,
  image: string,
  program: string,
  count: number,
  file = '',
): TestObject[] =>
  manifest(name, image, count, { kind: 'Deployment', container: { command: [program] }, file })
const galera = (count: number): TestObject[] => manifest('db', 'mariadb-galera', count)
const follows = 'replicaof db-0.db 6379'
const observers =
  'server.1=db-0.db:2888:3888\nserver.2=db-1.db:2888:3888\nserver.3=db-2.db:2888:3888:observer'

test.for<Case>([
  [
    'two Galera servers and garbd',
    [galera(2), byCommand('third', 'mariadb', 'garbd', 1)],
    'no-zone-spread',
  ],
  [
    'three and garbd',
    [galera(3), byCommand('fourth', 'mariadb', 'garbd', 1)],
    'majority-in-one-zone',
  ],
  [
    'one sentinel',
    [redis(3, follows), byCommand('watch', 'redis', 'redis-sentinel', 1)],
    'majority-in-one-zone async-commits',
  ],
  [
    'sentinels beside two databases',
    [
      manifest('cache', 'redis', 1),
      redis(3, follows),
      byCommand('watch', 'redis', 'redis-sentinel', 3, 'sentinel monitor main db-0.db 6379 2'),
    ],
    'single-pod',
    'async-commits',
  ],
  ["ZooKeeper's observers", [three('zookeeper', observers)], 'majority-in-one-zone'],
  [
    'one of three in the list of Kafka',
    [kafka({ KAFKA_CONTROLLER_QUORUM_VOTERS: '0@db-0.db:9093' })],
    'majority-in-one-zone',
  ],
  [
    'all in the list of Kafka',
    [kafka({ KAFKA_CONTROLLER_QUORUM_VOTERS: '0@db-0.db:9093,1@db-1.db:9093,2@db-2.db:9093' })],
    CLEAR,
  ],
])('voters: %s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})

const patroni = (file: string): TestObject[] =>
  three('patroni', `bootstrap: { dcs: { synchronous_mode: true } }\n${file}`)
const cnpg = (spec: object, annotations = {}): TestObject[] =>
  object('Cluster', 'db', {
    apiVersion: CNPG_API,
    metadata: { name: 'db', annotations },
    spec: {
      instances: 3,
      affinity: { topologyKey: ZONE_LABEL, podAntiAffinityType: 'required' },
      postgresql: { synchronous: { number: 1 } },
      ...spec,
    },
  })

test.for<Case>([
  ['paused Patroni', [patroni('pause: true')], 'no-failover'],
  ['Patroni with nofailover', [patroni('tags:\n  nofailover: true')], 'no-failover'],
  ['Patroni without nofailover', [patroni('tags:\n  nofailover: false')], CLEAR],
  ['Patroni with Raft', [patroni('raft:\n  data_dir: /raft')], UNKNOWN],
  ['Patroni with etcd in JSON', [patroni('{"etcd3":{"hosts":"etcd"}}')], UNKNOWN],
  [
    'Patroni with an empty ETCD_HOST',
    [
      manifest('db', 'patroni', 3, {
        file: 'bootstrap: { dcs: { synchronous_mode: true } }',
        env: { ETCD_HOST: '' },
      }),
    ],
    CLEAR,
  ],
  ['a short failoverDelay', [cnpg({ failoverDelay: 30 })], CLEAR],
  ['a long failoverDelay', [cnpg({ failoverDelay: 3600 })], 'no-failover'],
  [
    'a Cluster that the operator skips',
    [cnpg({}, { 'cnpg.io/reconciliationLoop': 'disabled' })],
    'no-failover',
  ],
  ['a replica of another Cluster', [cnpg({ replica: { enabled: true } })], UNKNOWN],
  [
    'a group that is switched off',
    [three('mysql', "[mysqld]\nloose-group-replication=OFF\nSOURCE_HOST='db-0'")],
    'no-failover',
  ],
])('failover: %s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})

const cassandra = three('cassandra', 'seeds: db-0.db\nauthenticator: PasswordAuthenticator')

test.for<Case>([
  [
    'Patroni with synchronous_mode: no',
    [three('patroni', 'synchronous_mode: no')],
    'async-commits',
  ],
  [
    "Patroni with synchronous_mode: 'off'",
    [three('patroni', "synchronous_mode: 'off'")],
    'async-commits',
  ],
  ['Cassandra with one copy of its logins', [cassandra], 'login-copies'],
  [
    'Cassandra with three by a script',
    [
      cassandra,
      manifest('init', 'tools', 1, {
        kind: 'Job',
        container: {
          command: [
            'sh',
            '-c',
            `cqlsh -e "ALTER KEYSPACE system_auth WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}"`,
          ],
        },
      }),
    ],
    UNKNOWN,
  ],
])('%s', ([, objects, ...expected]) => {
  expect(answersFor(objects)).toEqual(expected)
})
