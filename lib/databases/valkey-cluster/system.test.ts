import { expect, test } from 'vitest'
import { byName, candidatesOf } from '../../existing/candidates.ts'
import { findProtocol } from '../../existing/protocol.ts'
import { answersFor, job, manifest } from '../../survey/testing/manifests.ts'
import { assess, nodes, type TestObject, workload } from '../../survey/testing/objects.ts'
import { Surroundings } from '../../topology/surroundings.ts'
import { viewOfObjects } from '../../topology/view-of-objects.ts'

const file = 'cluster-enabled yes'
const container = { args: ['--cluster-enabled', 'yes'] }

test.for<[string, TestObject[][], string]>([
  ['six servers', [manifest('db', 'redis', 6, { file })], 'no-failback'],
  ['three servers', [manifest('db', 'redis', 3, { file })], 'shard-in-one-zone no-failback'],
  [
    "Bitnami's image without replicas",
    [manifest('db', 'bitnami/redis-cluster', 6, { env: { REDIS_CLUSTER_REPLICAS: '0' } })],
    'shard-in-one-zone no-failback',
  ],
  [
    'a script that moves primaries',
    [manifest('db', 'redis', 6, { file }), job('redis-cli -h db-0 cluster failover')],
    '',
  ],
  [
    'a long timeout',
    [manifest('db', 'redis', 6, { file: `${file}\ncluster-node-timeout 180000` })],
    'no-failover no-failback',
  ],
  [
    'two zones',
    [nodes(), workload('db', 'valkey', 'a1 a2 a1 b1 b2 b1', { container })],
    'primaries-in-one-zone',
  ],
])('a survey of %s', ([, objects, risks]) => {
  // Every cluster has that risk, unless its clients wait.
  expect(answersFor(objects).map((ids) => ids.replace(/ ?async-commits/, '').trim())).toEqual([
    risks,
  ])
})

test('a survey always says that only the servers know the shards', () => {
  expect(assess(manifest('db', 'redis', 6, { file }))).toMatchObject([
    { system: 'Redis Cluster', doubt: expect.stringContaining('which pods form a shard') },
  ])
})

test('--existing takes the driver that the settings show, and no cache in place of a database', () => {
  const labels = { 'app.kubernetes.io/instance': 'store' }
  const objects = [
    ...nodes(),
    ...workload('shards', 'valkey', 'a1 b1 c1', { container, labels }),
    ...workload('single', 'valkey', 'a1 b1 c1'),
    ...workload('orders', 'mongo', 'a1 b1 c1', { labels }),
  ]
  const { view } = viewOfObjects(objects.map((object) => ({ object, origin: 'db.yaml:1' })))
  const all = candidatesOf(new Surroundings(view))
  const drivers = ['shards', 'single', 'store'].map(
    (name) => findProtocol(byName(all, 'shop', name), 'existing').facts.name,
  )
  expect(drivers).toEqual(['valkey-cluster', 'valkey', 'mongodb'])
})
