import { globSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { loadManifests } from '../../cluster/manifests/manifests.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { evidentFailure } from './evident-failure.ts'
import { recognize } from './recognize.ts'
import { inventoryOf } from './inventory.ts'
import { cluster, object, servers } from './testing/objects.ts'

const causeOf = (objects: readonly ManifestObject[]): string | undefined =>
  evidentFailure(inventoryOf(objects), recognize(inventoryOf(objects)))?.cause.id
const mysql = (options?: Parameters<typeof servers>[2]): ManifestObject[] =>
  servers('mysql:8.4', 3306, options)
const CLIENT = 'spec: { containers: [{ name: c, image: mysql, command: [sleep, "9"] }] }'

test.for(
  Object.entries({
    'a StatefulSet': mysql({ replicas: 1 }),
    'a Deployment': mysql({ replicas: 1, kind: 'Deployment' }),
    'a Cluster': cluster(''),
    'a replica set of its own': servers('mongo', 27_017, {
      replicas: 1,
      container: 'args: [--replSet, rs0]',
    }),
    'a StatefulSet beside a client': [
      ...mysql({ replicas: 1 }),
      ...object('v1', 'Pod', 'c', CLIENT),
    ],
    'a StatefulSet behind proxies': [
      ...mysql({ replicas: 1 }),
      ...servers('haproxy', 3306, { name: 'p' }),
    ],
  }),
)('one server in %s does not survive', ([, objects]) => {
  expect(causeOf(objects)).toBe('single-pod')
})

test.for(
  Object.entries({
    MySQL: mysql(),
    'MySQL with other settings': mysql({ container: 'args: [--max-connections=500]' }),
    'MongoDB without a replica set': servers('mongo:8', 27_017),
    'a Deployment of PostgreSQL': servers('postgres:17', 5432, { kind: 'Deployment' }),
    'Cassandra without seeds': servers('cassandra:5.0', 9042),
    'Redis with a headless Service': servers('redis:7', 6379),
  }),
)('stock servers don’t replicate: %s', ([, objects]) => {
  expect(causeOf(objects)).toBe('no-replication')
})

test.for(
  Object.entries({
    'a group that is started by hand': mysql({
      container: 'args: [--plugin-load=group_replication.so]',
    }),
    'servers that are prepared to replicate': mysql({ container: 'args: [--gtid-mode=ON]' }),
    'a replica set that is initiated by hand': servers('mongo:8', 27_017, {
      container: 'args: [--replSet, rs0]',
    }),
    'a login for replicas': servers('redis', 6379, { container: 'args: [--masterauth, x]' }),
    'WAL for subscribers': servers('postgres', 5432, { container: 'args: [--wal_level=logical]' }),
    'names of roles': [
      ...mysql({ name: 'db-primary', replicas: 1 }),
      ...mysql({ name: 'db-replica', replicas: 2 }),
    ],
  }),
)('with %s, nothing starts the replication', ([, objects]) => {
  expect(causeOf(objects)).toBe('replication-not-started')
})

test.for(
  Object.entries({
    'a claim that exists already': mysql({
      pod: 'volumes: [{ name: v, persistentVolumeClaim: { claimName: old } }]',
    }),
    'one member of a group with members elsewhere': servers('mariadb', 3306, {
      replicas: 1,
      container: 'args: ["--wsrep-cluster-address=gcomm://a.example.com,b.example.com"]',
    }),
    'one replica of a primary elsewhere': servers('redis', 6379, {
      replicas: 1,
      container: 'args: [--replicaof, redis.example.com, "6379"]',
    }),
    'an image of the user': servers('example.com/mysql:8', 3306),
    'a tool beside them': [
      ...mysql(),
      ...servers('example.com/tool', 80, { name: 't', kind: 'Deployment' }),
    ],
    'a script in a Secret': [
      ...mysql(),
      ...object('v1', 'Secret', 's', `data: { a: ${btoa('START\nREPLICA')} }`),
    ],
    'a ConfigMap that is not given': mysql({
      pod: 'volumes: [{ name: v, configMap: { name: init } }]',
    }),
    'a download': mysql({ container: 'command: [sh, -c, "curl example.com | sh"]' }),
    'replicas on another port': [
      ...mysql({ replicas: 1 }),
      ...servers('mysql', 3307, { name: 'r' }),
    ],
    'replicas that declare no port': [
      ...servers('redis', 6379, { replicas: 1 }),
      ...object(
        'v1',
        'Pod',
        'r',
        'spec: { containers: [{ name: r, image: redis, command: [redis-server, /replica.conf] }] }',
      ),
    ],
    'a client beside the object of an operator': [
      ...object('mysql.oracle.com/v2', 'InnoDBCluster', 'db', 'spec: { instances: 3 }'),
      ...object('v1', 'Pod', 'c', CLIENT.replace('command', 'args')),
    ],
    'an autoscaler': [
      ...mysql({ replicas: 1 }),
      ...object(
        'autoscaling/v2',
        'HorizontalPodAutoscaler',
        'h',
        'spec: { scaleTargetRef: { name: db } }',
      ),
    ],
    'an operator': cluster('instances: 2, imageName: "postgres:17"'),
  }),
)('with %s, only a run can tell', ([, objects]) => {
  expect(causeOf(objects)).toBeUndefined()
})

test('zonefall’s own StatefulSets get a run', async () => {
  const files = globSync(join(INSTALL_ROOT, 'manifests/**/*statefulset*.yaml'))
  expect(files.length).toBeGreaterThan(5)
  for (const path of new Set(files.map((file) => dirname(file)))) {
    expect([path, causeOf(await loadManifests(path))]).toEqual([path, undefined])
  }
})

test.for([
  ['one:3306', 'single-pod'],
  ['one,two', undefined],
])('two single servers, beside an application that names %s', ([hosts, cause]) => {
  const objects = [
    ...['one', 'two'].flatMap((name) => mysql({ name, replicas: 1 })),
    ...servers('shop', 80, { name: 'shop', kind: 'Deployment', container: `args: ['${hosts}']` }),
  ]
  expect(causeOf(objects)).toBe(cause)
})
