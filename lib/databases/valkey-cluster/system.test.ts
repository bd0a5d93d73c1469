import { expect, test } from 'vitest'
import { byName, candidatesOf } from '../../discovery/existing/candidates.ts'
import { findProtocol } from '../../discovery/existing/protocol.ts'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import { answersFor, manifest } from '../../discovery/survey/testing/manifests.ts'
import { assess, nodes, type TestObject, workload } from '../../discovery/survey/testing/objects.ts'
import { Surroundings } from '../../discovery/topology/surroundings.ts'
import { viewOfObjects } from '../../discovery/topology/view-of-objects.ts'

const file = 'cluster-enabled yes'
const container = { args: ['--cluster-enabled', 'yes'] }

const numbered = (servers: number, names = ['db-0', 'db-1', 'db-2']): TestObject[][] =>
  names.map((name) => manifest(name, 'redis', servers, { file }))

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
    [
      manifest('db', 'redis', 6, { file }),
      manifest('failback', 'tools', 1, {
        kind: 'Deployment',
        container: { command: ['sh', '-c', 'redis-cli -h db-0 cluster failover'] },
      }),
    ],
    '',
  ],
  [
    'a long timeout',
    [manifest('db', 'redis', 6, { file: `${file}\ncluster-node-timeout 180000` })],
    'no-failover no-failback',
  ],
  ['a workload of two servers for each shard', numbered(2), 'no-failback'],
  ['one of three servers for each shard', numbered(3), 'no-failback'],
  [
    'a workload for each zone',
    ['us-east-1a', 'us-east-1b', 'us-east-1c'].map((zone) =>
      manifest(`db-${zone}`, 'redis', 2, { file, spec: { nodeSelector: { [ZONE_LABEL]: zone } } }),
    ),
    'no-failback',
  ],
  [
    'replicas that never take over',
    [manifest('db', 'redis', 6, { file: `${file}\ncluster-replica-no-failover yes` })],
    'no-failover no-failback',
  ],
  [
    'six servers whose writes need a replica',
    [manifest('db', 'redis', 6, { file: `${file}\nmin-replicas-to-write 1` })],
    'commits-need-zone no-failback',
  ],
  [
    'nine such servers',
    [manifest('db', 'redis', 9, { file: `${file}\nmin-replicas-to-write 1` })],
    'no-failback',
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

test('numbered workloads stay apart if each can be a cluster, or if they are too few for shards', () => {
  expect(assess(...numbered(6))).toHaveLength(3)
  expect(assess(...numbered(3, ['db-1', 'db-2']))).toHaveLength(2)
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
