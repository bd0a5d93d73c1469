import { expect, test } from 'vitest'
import { recordAt } from '../../base/std/fields.ts'
import { answersFor, KAFKA_COPIES, manifest, object } from '../survey/testing/manifests.ts'
import type { TestObject } from '../survey/testing/objects.ts'

const [CLEAR, UNKNOWN] = ['no-risk-found', 'cant-tell']
const service = (name: string, app = 'db') =>
  object('Service', name, { spec: { clusterIP: 'None', selector: { app } } })
const galera = (members: string) =>
  manifest('db', 'mariadb-galera', 3, {
    file: `[galera]\nwsrep_cluster_address=gcomm://${members}`,
  })
const ring = (seeds: string) => manifest('db', 'cassandra', 3, { env: { CASSANDRA_SEEDS: seeds } })
const etcd = (hosts: string) =>
  manifest('db', 'etcd', 3, {
    env: { ETCD_INITIAL_CLUSTER: hosts.replaceAll(/[^,]+/g, 'n=http://$&:2380') },
  })
const kafka = (hosts: string) =>
  manifest('db', 'kafka', 3, {
    env: {
      ...KAFKA_COPIES,
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_CONTROLLER_QUORUM_VOTERS: hosts.replaceAll(/[^,]+/g, '1@$&:9093'),
    },
  })
const zookeeper = (hosts: string) => {
  const lines = hosts.split(',').map((host, id) => `server.${id}=${host}:2888:3888;localhost:2181`)
  return manifest('db', 'zookeeper', 3, { env: { ZOO_SERVERS: lines.join(' ') } })
}
const search = (seeds: string) =>
  manifest('db', 'elasticsearch', 3, {
    env: { 'discovery.seed_hosts': seeds, 'cluster.initial_master_nodes': 'db-0,db-1,db-2' },
  })
const startingAt = (start: number, [set, ...others]: TestObject[]) => [
  { ...set!, spec: { ...recordAt(set, 'spec'), ordinals: { start } } },
  ...others,
]
const inShop = (objects: TestObject[]) =>
  objects.map((one) => ({ ...one, metadata: { name: one.metadata.name, namespace: 'shop' } }))
const ALL = 'db-0.db,db-1.db,db-2.db'

test.for<[string, TestObject[], string]>([
  ['the pods', galera(ALL), CLEAR],
  ['other ordinals', startingAt(5, galera(ALL)), UNKNOWN],
  ['some of the ordinals', startingAt(1, galera(ALL)), CLEAR],
  ['the pods, with an option', galera('db-0.db,db-1.db?pc.wait_prim=no'), CLEAR],
  ['another Service than the serviceName', galera(ALL.replaceAll('.db', '.peers')), UNKNOWN],
  ['a domain in a variable', galera('db-0.${DOMAIN},db-1.db-${SUFFIX}'), CLEAR],
  ['a serviceName without its Service', [...galera(ALL), ...service('peers')], UNKNOWN],
  ['a Service of the pods', [...galera('peers:4567'), ...service('peers')], CLEAR],
  ['a Service for each pod', [...galera('db-0.default.svc'), ...service('db-0')], CLEAR],
  ['a Service of other pods', [...galera('peers'), ...service('peers', 'web')], UNKNOWN],
  ['a Service, in files without any', galera('db'), CLEAR],
  ['hosts in a variable', [...galera('$PEERS'), ...service('db')], UNKNOWN],
  ['a seed', ring('db-0.db.default.svc.cluster.local'), CLEAR],
  ['the seed of another ring', ring('cassandra-0.cassandra.default.svc.cluster.local'), UNKNOWN],
  ['a seed and that of another ring', ring('db-0.db:7000,other-0.other'), CLEAR],
  ['its namespace', inShop(ring('db-0.db.shop.svc')), CLEAR],
  ['another namespace', inShop(ring('db-0.db.default.svc')), UNKNOWN],
  ['a namespace, in files without any', ring('db-0.db.shop.svc'), CLEAR],
  ['all voters of etcd', etcd(ALL), CLEAR],
  ['two voters of etcd', startingAt(1, etcd(ALL)), UNKNOWN],
  ['voters in variables', [...etcd('$(A),$(B),$(C)'), ...service('db')], CLEAR],
  ['all voters of ZooKeeper', [...zookeeper(ALL), ...service('db')], CLEAR],
  ['two voters of ZooKeeper', startingAt(1, zookeeper(ALL)), UNKNOWN],
  ['all voters of Kafka', kafka(ALL), CLEAR],
  ['two voters of Kafka', kafka('db-0.db,db-1.db,db-2.peers'), UNKNOWN],
  ["Elasticsearch's Service", [...search('db'), ...service('db')], CLEAR],
  ["a Service that Elasticsearch doesn't have", [...search('peers'), ...service('db')], UNKNOWN],
])('a list of peers that names %s', ([, objects, answer]) => {
  expect(answersFor([objects])).toEqual([answer])
})
