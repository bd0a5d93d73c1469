import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadManifests, parseManifests } from '../../cluster/manifests/manifests.ts'
import { findWorkload, hostOf, podsOf } from '../../cluster/manifests/workload/workload.ts'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { cassandraFacts } from '../../databases/cassandra/facts.ts'
import { mongodbFacts } from '../../databases/mongodb/facts.ts'
import { mysqlFacts } from '../../databases/mysql/facts.ts'
import { postgresqlFacts } from '../../databases/postgresql/facts.ts'
import { valkeyClusterFacts } from '../../databases/valkey-cluster/facts.ts'
import { productTitle } from './products.ts'
import { neededOnLab, recognize, refuseUnfit, setupFor, workloadOf } from './recognize.ts'
import { inventoryOf } from './inventory.ts'
import { cluster, object, servers } from './testing/objects.ts'

test.for([
  ['cassandra', 'cassandra'],
  ['cassandra-zone-aware', 'cassandra'],
  ['mysql', 'mysql'],
  ['mysql-semisync', 'mysql'],
  ['mysql-group', 'mysql'],
  ['postgresql', 'postgresql'],
  ['postgresql-sync', 'postgresql'],
] as const)('the manifests of %s are for %s', async ([folder, name]) => {
  const objects = await loadManifests(join(INSTALL_ROOT, 'manifests', folder))
  expect(recognize(inventoryOf(objects)).name).toBe(name)
})

const setWith = (container: string) =>
  parseManifests(
    `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  selector: {}
  template: { spec: { containers: [${container}] } }
`,
    'db.yaml',
  )

test('a database is recognized by its port, or by the name of its image', () => {
  const byPort =
    '{ name: db, image: registry.example.com/ring:1, ports: [{ containerPort: 9042 }] }'
  expect(recognize(inventoryOf(setWith(byPort))).name).toBe('cassandra')
  expect(recognize(inventoryOf(setWith('{ name: db, image: bitnami/mysql:8.0 }'))).name).toBe(
    'mysql',
  )
})

test('an unknown database is refused, with its images and ports', () => {
  const graph = '{ name: db, image: "neo4j:5", ports: [{ containerPort: 7687 }] }'
  expect(() => recognize(inventoryOf(setWith(graph)))).toThrow(/Images: neo4j:5\. Ports: 7687\./)
  expect(() => recognize(inventoryOf(setWith(graph)))).toThrow(
    expect.objectContaining({ hint: expect.stringContaining('Cassandra (port 9042)') }),
  )
})

test('several StatefulSets count together', async () => {
  const path = join(INSTALL_ROOT, 'lib/databases/cassandra/testing/cassandra-racks.yaml')
  const workload = findWorkload(await loadManifests(path), 9042)
  expect(() => refuseUnfit(workload, cassandraFacts)).not.toThrow()
  expect(() => refuseUnfit({ ...workload, replicas: 2 }, cassandraFacts)).toThrow(
    'Cassandra has 2 replicas, but each row is to be on 3 nodes.',
  )
  expect(() => refuseUnfit(workload, mysqlFacts)).not.toThrow()
})

const clusterWith = (spec: string) =>
  parseManifests(
    `
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: { name: pg }
spec: ${spec}
`,
    'pg.yaml',
  )

test('a Cluster of CloudNativePG is read as what the operator makes of it', () => {
  const spec = '{ instances: 3, storage: { storageClass: fast }, walStorage: { size: 2Gi } }'
  const workload = workloadOf(inventoryOf(clusterWith(spec)), postgresqlFacts)
  expect(workload).toMatchObject({ owner: 'Cluster', container: 'postgres', replicas: 3 })
  expect(podsOf(workload, 2)).toMatchObject([
    { name: 'pg-1', claims: [{ name: 'pg-1', storageClass: 'fast' }, { name: 'pg-1-wal' }] },
    { name: 'pg-2' },
  ])
})

test('the lab gets CloudNativePG for every Cluster, whatever its image is', () => {
  expect(neededOnLab(clusterWith('{}'))).toEqual(['postgresql'])
  const pooler = object('postgresql.cnpg.io/v1', 'Pooler', 'pool')
  expect(neededOnLab([...clusterWith('{}'), ...pooler])).toEqual(['postgresql', 'pgbouncer'])
  const image = 'ghcr.io/cloudnative-pg/postgresql:16.4'
  expect(neededOnLab(clusterWith(`{ imageName: "${image}" }`))).toEqual([image, 'postgresql'])
  expect(neededOnLab(setWith('{ name: db, image: redis }'))).toEqual(['docker.io/library/redis'])
})

test('a null in a Cluster is a field without a value', () => {
  const objects = cluster('instances: 3, postgresql: null, bootstrap: { initdb: null }')
  expect(workloadOf(inventoryOf(objects), postgresqlFacts).replicas).toBe(3)
})

test.for([
  ['mariadb:11', 3306, 'mysql', 'MariaDB'],
  ['ghcr.io/zalando/spilo-17:4', 5432, 'postgresql', 'PostgreSQL'],
  ['example.com/ours:1', 5432, 'postgresql', 'PostgreSQL'],
] as const)('%s in a StatefulSet is accepted, under its own name', ([image, port, name, title]) => {
  const objects = servers(image, port)
  const facts = recognize(inventoryOf(objects))
  expect([facts.name, productTitle(facts, [image])]).toEqual([name, title])
  expect(workloadOf(inventoryOf(objects), facts)).toMatchObject({
    owner: 'StatefulSet',
    replicas: 3,
  })
})

test.for([
  ['a pooler', servers('bitnami/pgbouncer:1', 5432, { name: 'pool' })],
  ['a witness', servers('postgres:17', 5432, { name: 'db-witness' })],
  ['a cache', servers('redis:7', 6379, { name: 'cache' })],
  ['MongoDB beside it', servers('mongo:8', 27_017, { name: 'documents' })],
  ['a store for elections', servers('quay.io/coreos/etcd:v3', 2379, { name: 'store' })],
] as const)('%s is not a server of the database', ([, other]) => {
  const objects = [...other, ...servers('postgres:17', 5432)]
  expect(workloadOf(inventoryOf(objects), recognize(inventoryOf(objects))).sets).toMatchObject([
    { statefulSet: 'db' },
  ])
})

test('of two databases, the user must choose', () => {
  const objects = [...servers('postgres:17', 5432), ...servers('mysql:8', 3306, { name: 'b' })]
  expect(() => recognize(inventoryOf(objects))).toThrow('several databases: PostgreSQL, MySQL.')
})

test.for([
  ['bitnami/scylladb:6', cassandraFacts, 'ScyllaDB, not Cassandra'],
  ['vitess/lite:v21', mysqlFacts, 'Vitess, not MySQL'],
  ['cockroachdb/cockroach:v24', postgresqlFacts, 'CockroachDB, not PostgreSQL'],
] as const)(
  '%s is named as what it is, even if the user says otherwise',
  ([image, facts, text]) => {
    expect(() => recognize(inventoryOf(servers(image, facts.port)))).toThrow(text)
    expect(() => workloadOf(inventoryOf(servers(image, facts.port)), facts)).toThrow(text)
  },
)

test.for([
  ['mysql.oracle.com/v2', 'InnoDBCluster', 'mysql', 'https://github.com/mysql/mysql-operator'],
  ['example.com/v1', 'PostgresGroup', 'postgresql', '--existing NAMESPACE/shop'],
] as const)('%s %s shows its protocol and needs its operator', ([api, kind, name, hint]) => {
  const objects = [
    ...object('cert-manager.io/v1', 'Certificate', 'tls'),
    ...servers('example.com/app', 80, { kind: 'Deployment' }),
    ...object(api, kind, 'shop'),
  ]
  expect(recognize(inventoryOf(objects)).name).toBe(name)
  expect(() => workloadOf(inventoryOf(objects), recognize(inventoryOf(objects)))).toThrow(
    expect.objectContaining({ hint: expect.stringContaining(hint) }),
  )
})

test('nobody is told to install an operator for a product without a driver', () => {
  expect(() => recognize(inventoryOf(object('pingcap.com/v1alpha1', 'TidbCluster', 'db')))).toThrow(
    'TidbCluster db is TiDB, not MySQL. zonefall has no built-in driver for it.',
  )
})

test.for(['', 'selector: { app: db, role: primary }'])(
  'Patroni leads clients through a Service with { %s }',
  (selector) => {
    const service = object('v1', 'Service', 'db', `spec: { ports: [{ port: 5432 }], ${selector} }`)
    const objects = [...servers('patroni', 5432).slice(0, 1), ...service]
    expect(workloadOf(inventoryOf(objects), postgresqlFacts).services).toMatchObject([
      { name: 'db' },
    ])
    expect(setupFor(objects, postgresqlFacts)).toBe('patroni')
  },
)

test('a Cluster of CloudNativePG does not run as patroni because of an image beside it', () => {
  const objects = [...cluster('instances: 3'), ...servers('spilo', 8008)]
  expect(setupFor(objects, postgresqlFacts)).toBe('postgresql')
})

test('Redis in cluster mode is not taken for a primary with replicas', () => {
  const objects = servers('redis:7', 6379, { container: 'args: [--cluster-enabled, "yes"]' })
  expect(recognize(inventoryOf(objects)).name).toBe('valkey-cluster')
  expect(recognize(inventoryOf(servers('redis:7', 6379))).name).toBe('valkey')
  const both = [...objects, ...servers('redis:7', 6379, { name: 'cache' })]
  expect(workloadOf(inventoryOf(both), recognize(inventoryOf(objects))).sets).toMatchObject([
    { statefulSet: 'db' },
  ])
})

test.for([
  ['mysql', '[galera]\\n#wsrep_on=ON\\n#wsrep_cluster_address=gcomm://'],
  ['galera', '[galera]\\nwsrep_on=ON\\nwsrep_cluster_address=gcomm://db'],
])('the setup is %s with the settings %s', ([setup, text]) => {
  const objects = [
    ...servers('mariadb', 3306),
    ...object('v1', 'ConfigMap', 'db', `data: { my.cnf: "${text}" }`),
  ]
  expect(setupFor(objects, recognize(inventoryOf(objects)))).toBe(setup)
})

/** A StatefulSet of MongoDB behind the Service `db`. */
const mongo = (name: string, container: string) =>
  servers('mongo:8', 27_017, { name, container }).map((one) => ({
    ...one,
    object: JSON.parse(
      JSON.stringify(one.object).replace(`"serviceName":"${name}"`, '"serviceName":"db"'),
    ),
  }))

test('two replica sets that share a Service are two databases, as for survey', () => {
  const objects = (other: string) => [
    ...mongo('db', 'args: [--replSet, a]'),
    ...mongo('more', `args: [--replSet, ${other}]`),
  ]
  expect(workloadOf(inventoryOf(objects('a')), mongodbFacts).replicas).toBe(6)
  expect(() => workloadOf(inventoryOf(objects('b')), mongodbFacts)).toThrow(
    'have 2 databases of MongoDB: db, more.',
  )
})

test('an arbitrator that only its command shows is no server, as for survey', () => {
  const third = servers('mariadb:11', 3306, { name: 'third', container: 'command: [garbd]' })
  const objects = [...servers('mariadb:11', 3306), ...third]
  expect(workloadOf(inventoryOf(objects), mysqlFacts).sets).toMatchObject([{ statefulSet: 'db' }])
})

const clustered = (...names: string[]) =>
  names.flatMap((name) =>
    servers('redis:7.4', 6379, { name, container: "args: [--cluster-enabled, 'yes']" }),
  )

test.for([[['db-0', 'db-1', 'db-2']], [['db-leader', 'db-follower']]] as const)(
  'the StatefulSets %j of one cluster may each have their own Service',
  ([names]) => {
    const workload = workloadOf(inventoryOf(clustered(...names)), valkeyClusterFacts)
    expect(workload.replicas).toBe(names.length * 3)
    expect(names.map((name) => hostOf(workload, `${name}-1`))).toEqual(
      names.map((name) => `${name}-1.${name}`),
    )
  },
)

test.for([[['carts', 'sessions']], [['db-0', 'db-1', 'db-2', 'sessions']]] as const)(
  'the unrelated clusters %j are refused',
  ([names]) => {
    expect(() => workloadOf(inventoryOf(clustered(...names)), valkeyClusterFacts)).toThrow(
      'not of one database',
    )
  },
)

test('the StatefulSets of a ring must share their Service', () => {
  const objects = ['db', 'db-data'].flatMap((name) => servers('cassandra:5.0', 9042, { name }))
  expect(() => workloadOf(inventoryOf(objects), cassandraFacts)).toThrow(
    'their serviceName is db and db-data',
  )
})
