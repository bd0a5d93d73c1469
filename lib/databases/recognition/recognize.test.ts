import { join } from 'node:path'
import { expect, test } from 'vitest'
import { PROJECT_ROOT } from '../../engine/collect.ts'
import { loadManifests, parseManifests } from '../../kube/manifests.ts'
import { findWorkload, podsOf } from '../../kube/workload.ts'
import { cassandraFacts } from '../cassandra/facts.ts'
import { mysqlFacts } from '../mysql/facts.ts'
import { postgresqlFacts } from '../postgresql/facts.ts'
import { neededOnLab, recognize, refuseUnfit, workloadOf } from './recognize.ts'

test.for([
  ['cassandra', 'cassandra'],
  ['cassandra-zone-aware', 'cassandra'],
  ['mysql', 'mysql'],
  ['mysql-semisync', 'mysql'],
  ['mysql-group', 'mysql'],
  ['postgresql', 'postgresql'],
  ['postgresql-sync', 'postgresql'],
] as const)('the manifests of %s are for %s', async ([folder, name]) => {
  const objects = await loadManifests(join(PROJECT_ROOT, 'manifests', folder))
  expect(recognize(objects).name).toBe(name)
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
  expect(recognize(setWith(byPort)).name).toBe('cassandra')
  expect(recognize(setWith('{ name: db, image: bitnami/mysql:8.0 }')).name).toBe('mysql')
})

test('an unknown database is refused, with its images and ports', () => {
  const graph = '{ name: db, image: "neo4j:5", ports: [{ containerPort: 7687 }] }'
  expect(() => recognize(setWith(graph))).toThrow(/Images: neo4j:5\. Ports: 7687\./)
  expect(() => recognize(setWith(graph))).toThrow(
    expect.objectContaining({ hint: expect.stringContaining('Cassandra (port 9042)') }),
  )
})

test('several StatefulSets count together, but MySQL takes one alone', async () => {
  const path = join(PROJECT_ROOT, 'lib/databases/cassandra/testing/cassandra-racks.yaml')
  const workload = findWorkload(await loadManifests(path), 9042)
  expect(() => refuseUnfit(workload, cassandraFacts)).not.toThrow()
  expect(() => refuseUnfit({ ...workload, replicas: 2 }, cassandraFacts)).toThrow(
    'Cassandra has 2 replicas, but each row is to be on 3 nodes.',
  )
  expect(() => refuseUnfit(workload, mysqlFacts)).toThrow(
    'MySQL needs a single StatefulSet, but the manifests have 3: ring-r1, ring-r2, ring-r3.',
  )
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
  const workload = workloadOf(clusterWith(spec), postgresqlFacts)
  expect(workload).toMatchObject({ owner: 'Cluster', container: 'postgres', replicas: 3 })
  expect(podsOf(workload, 2)).toMatchObject([
    { name: 'pg-1', claims: [{ name: 'pg-1', storageClass: 'fast' }, { name: 'pg-1-wal' }] },
    { name: 'pg-2' },
  ])
})

test('the lab gets CloudNativePG for every Cluster, whatever its image is', () => {
  expect(neededOnLab(clusterWith('{}'))).toEqual(['postgresql'])
  const image = 'ghcr.io/cloudnative-pg/postgresql:16.4'
  expect(neededOnLab(clusterWith(`{ imageName: "${image}" }`))).toEqual([image, 'postgresql'])
  expect(neededOnLab(setWith('{ name: db, image: redis }'))).toEqual(['docker.io/library/redis'])
})
