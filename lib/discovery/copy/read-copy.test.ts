import { readFileSync } from 'node:fs'
import type { V1ClusterRole } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import type { Listed } from '../../cluster/kube/client/listing-client.ts'
import { configMapOfCopy } from '../../cluster/manifests/copy-record.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { recordAt, valueAt } from '../../base/std/fields.ts'
import { labShapeOf } from '../lab-shape/lab-shape.ts'
import { discover } from '../topology/discover.ts'
import { viewOfObjects } from '../topology/view-of-objects.ts'
import { type Copy, readCopy } from './read-copy.ts'
import { SOURCE_TYPES } from './read-source.ts'
import { recordedObjects, serveObjects } from './testing/recorded-cluster.ts'

const [A, B, C] = ['us-east-1a', 'us-east-1b', 'us-east-1c']
const ZONE = 'topology.kubernetes.io/zone'
const idOf = ({ kind, metadata }: Listed): string => `${kind}/${metadata.name}`
const find = (objects: readonly Listed[], id: string) => objects.find((one) => idOf(one) === id)

/** The recording, with fields added at a path of the objects whose `Kind/name` matches. */
function edited(...edits: (readonly [RegExp, string, object])[]): Listed[] {
  const objects = recordedObjects()
  for (const [id, path, fields] of edits) {
    for (const one of objects)
      if (id.test(idOf(one))) Object.assign(path === '' ? one : recordAt(one, path), fields)
  }
  return objects
}

function objectOf(apiVersion: string, kind: string, name: string, rest: object): Listed {
  return { apiVersion, kind, metadata: { name, namespace: 'shop', uid: name }, ...rest }
}

async function copyOf(
  name: string,
  objects = recordedObjects(),
  forbidden: string[] = [],
): Promise<Copy> {
  await using cluster = await serveObjects(objects, forbidden)
  return await readCopy(cluster.client, `shop/${name}`)
}

function manifestsOf({ objects, record }: Copy): ManifestObject[] {
  return [configMapOfCopy(record, 'shop'), ...objects].map((object) => ({ object, origin: '' }))
}

test('a copy has the objects of its database, and none of a neighbour', async () => {
  const { objects, record } = await copyOf('patroni')
  expect(objects.map(idOf)).toEqual([
    'StorageClass/patroni-gp3',
    ...['ServiceAccount', 'Role', 'RoleBinding', 'ConfigMap'].map((kind) => `${kind}/patroni`),
    'ConfigMap/patroni-pgbouncer',
    ...['', '-config', '-failover', '-pgbouncer', '-pods', '-sync'].map(
      (end) => `Service/patroni${end}`,
    ),
    'StatefulSet/patroni',
    'Deployment/patroni-pgbouncer',
    'Endpoints/patroni-config',
  ])
  expect(JSON.stringify(objects)).not.toMatch(/"(uid|status|resourceVersion)"|10\.1(00)?\.\d/)
  expect(record).toMatchObject({ dns: [B, C], assumes: [], doubts: [] })
})

test("it takes Patroni's dynamic configuration, or else says what it assumes", async () => {
  const config = '{"synchronous_mode":false}'
  const { objects } = await copyOf(
    'patroni',
    edited([/Endpoints.patroni-config/, 'metadata.annotations', { config }]),
  )
  expect(find(objects, 'Endpoints/patroni-config')?.metadata.annotations).toEqual({ config })
  const { record } = await copyOf('patroni', edited([/Endpoints/, 'metadata', { annotations: {} }]))
  expect(record.assumes).toHaveLength(1)
})

test('the manifests show the real zones, and the template stays as it is', async () => {
  const live = edited([/StatefulSet.etcd/, 'spec.template.spec', { fieldOfTomorrow: 1 }])
  const copy = await copyOf('app=etcd', live)
  const [etcd] = discover(viewOfObjects(manifestsOf(copy)).view)
  expect(etcd?.members.map(({ zone }) => zone)).toEqual([B, A, B])
  const [copied, original] = [copy.objects, live].map((all) =>
    valueAt(find(all, 'StatefulSet/etcd'), 'spec.template'),
  )
  expect(copied).toEqual(original)
  expect(copy.objects.map(idOf)).toContain('PodDisruptionBudget/etcd')
})

test("of an operator's database it takes only what the operator doesn't make", async () => {
  const of = (kind: string, name: string, cluster: string) =>
    objectOf('postgresql.cnpg.io/v1', kind, name, { spec: { cluster: { name: cluster } } })
  const more = [
    of('Database', 'orders', 'pg'),
    of('Backup', 'monday', 'pg'),
    of('Cluster', 'other', 'pg'),
    of('Database', 'app', 'other'),
  ]
  const { objects } = await copyOf('pg', [...recordedObjects(), ...more])
  expect(objects.map(idOf)).toEqual([
    'StorageClass/postgresql-gp2',
    'Cluster/pg',
    'Pooler/pg-pooler',
    'Database/orders',
  ])
})

test("it notes whether the original's operator outlives a zone", async () => {
  expect((await copyOf('pg')).record).toMatchObject({ hasLoneOperator: true, assumes: [] })
  const isOperator = ({ metadata }: Listed) => metadata.namespace === 'cnpg-system'
  const standby = edited([/Pod/, 'spec', { nodeName: 'ip-10-0-2-10.ec2.internal' }]).filter(
    isOperator,
  )
  expect((await copyOf('pg', [...recordedObjects(), ...standby])).record).not.toHaveProperty(
    'hasLoneOperator',
  )
  const unseen = recordedObjects().filter((one) => !isOperator(one))
  expect((await copyOf('pg', unseen)).record.assumes).toHaveLength(1)
})

test('it finds an operator that sets no owner references', async () => {
  const labels = { application: 'spilo', 'cluster-name': 'patroni' }
  const live = edited(
    [/(Set|Service|Deployment).patroni/, 'metadata', { labels }],
    [/Set.patroni/, 'spec.template.metadata.labels', labels],
  )
  const { objects } = await copyOf('patroni', [
    ...live,
    objectOf('acid.zalan.do/v1', 'postgresql', 'patroni', { spec: {} }),
  ])
  expect(objects.map(idOf)).toEqual(['StorageClass/patroni-gp3', 'postgresql/patroni'])
})

test('it takes the store that the servers name, and the Jobs that set them up', async () => {
  const job = (name: string, image: string) =>
    objectOf('batch/v1', 'Job', name, {
      spec: { template: { spec: { containers: [{ image, args: ['-h', 'patroni'] }] } } },
      status: { succeeded: 1 },
    })
  const live = edited([
    /ConfigMap.patroni$/,
    'data',
    { 'patroni.yaml': 'etcd3:\n  host: etcd:2379' },
  ])
  const { objects } = await copyOf('patroni', [
    ...live,
    job('schema', 'spilo-17'),
    job('backup', 'spilo-17'),
    job('invoices', 'shop'),
  ])
  expect(objects.map(idOf).filter((id) => /^(Job|StatefulSet)/.test(id))).toEqual([
    'StatefulSet/patroni',
    'StatefulSet/etcd',
    'Job/schema',
  ])
  const labelled = objects.filter(({ metadata }) => metadata.labels?.['zonefall.io/old-job'])
  expect(labelled.map(idOf)).toEqual(['Job/schema'])
})

test('its volumes start empty, and follow their pods', async () => {
  const claim = {
    metadata: { name: 'data' },
    spec: { dataSource: { name: 'live' }, volumeName: 'live' },
  }
  const { objects } = await copyOf(
    'etcd',
    edited(
      [/StatefulSet/, 'spec', { volumeClaimTemplates: [claim] }],
      [/StorageClass/, '', { volumeBindingMode: 'Immediate' }],
    ),
  )
  expect(JSON.stringify(objects)).not.toContain('"live"')
  expect(find(objects, 'StorageClass/etcd-gp2')).toMatchObject({
    volumeBindingMode: 'WaitForFirstConsumer',
  })
})

test("the lab has a pool only in the real pool's zones, and a node for each pod that needs one", async () => {
  const apart = [
    { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'etcd' } } },
  ]
  const rules = {
    nodeSelector: { pool: 'db' },
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } },
  }
  const live = edited(
    [/Node.ip-10-0-[12]/, 'metadata.labels', { pool: 'db' }],
    [/Set.etcd/, 'spec.template.spec', rules],
    [/Pod.etcd/, 'spec', rules],
  )
  const spare = ['x', 'y'].map((name) => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels: { [ZONE]: B, pool: 'db' } },
  }))
  const { shape, obstacles } = labShapeOf([manifestsOf(await copyOf('etcd', [...live, ...spare]))])
  expect(obstacles).toEqual([])
  expect(shape.pools).toEqual([
    { labels: { pool: 'db' }, zones: [A], nodesPerZone: 1 },
    { labels: { pool: 'db' }, zones: [B], nodesPerZone: 2 },
    { labels: {}, zones: [C], nodesPerZone: 1 },
  ])
})

test('a cluster with two zones gets a lab with two, which no other database shares', async () => {
  const two = manifestsOf(
    await copyOf('etcd', edited([/Node.ip-10-0-3/, 'metadata.labels', { [ZONE]: A }])),
  )
  expect(labShapeOf([two]).shape.zones.map(({ name }) => name)).toEqual([A, B])
  expect(labShapeOf([manifestsOf(await copyOf('pg')), two]).obstacles).not.toEqual([])
  await expect(copyOf('etcd', edited([/Node/, 'metadata.labels', { [ZONE]: A }]))).rejects.toThrow(
    `are in ${A}`,
  )
})

test('a pod stays out of a zone with taints, or else the copy has a doubt', async () => {
  const live = edited(
    [/Node.ip-10-0-2/, 'spec', { taints: [{ key: 'batch', effect: 'NoSchedule' }] }],
    [/Pod.patroni-pgbouncer/, 'spec', { nodeName: 'ip-10-0-1-10.ec2.internal' }],
    [/Deployment/, 'spec.template.spec', { topologySpreadConstraints: [] }],
  )
  const { objects, record } = await copyOf('patroni', live)
  expect(record.doubts).toEqual([])
  expect(JSON.stringify(find(objects, 'Deployment/patroni-pgbouncer'))).toContain(
    JSON.stringify({ key: ZONE, operator: 'NotIn', values: [B] }),
  )
  expect((await copyOf('pg', live)).record.doubts).toEqual([expect.stringContaining('pg-pooler')])
})

test.for([
  [/Pod.etcd-1/, { conditions: [] }, 'etcd-1 was not ready'],
  [/StatefulSet.etcd/, { updatedReplicas: 1 }, 'not fully rolled out'],
] as const)(
  'an original in a worse state than its copy is a doubt: %s',
  async ([id, status, text]) => {
    const { record } = await copyOf('etcd', edited([id, 'status', status]))
    expect(record.doubts).toEqual([expect.stringContaining(text)])
  },
)

test('it names all missing rights', async () => {
  await expect(copyOf('etcd', undefined, ['nodes', 'roles'])).rejects.toThrow(
    'may not list nodes, roles.',
  )
  await expect(copyOf('pg', undefined, ['clusters'])).rejects.toThrow('clusters.postgresql.cnpg.io')
})

test("it only lists, and needs exactly the manual's role", async () => {
  const page = readFileSync(new URL('../../../docs/guides/copy.md', import.meta.url), 'utf8')
  const role: V1ClusterRole = parse(/```yaml\n(.*?)```/s.exec(page)?.[1] ?? '')
  const granted = role.rules
    ?.flatMap(({ resources = [] }) => resources)
    .filter((one) => one !== '*')
  await using cluster = await serveObjects(recordedObjects())
  await readCopy(cluster.client, 'shop/patroni')
  expect(new Set(cluster.requests.map((one) => one.replace(/\/.*\//, '')))).toEqual(
    new Set(granted?.map((one) => `GET ${one}`)),
  )
  expect(granted).toHaveLength(SOURCE_TYPES.length)
})

test.for([
  ['v1', 'secrets', 'shop'],
  ['v1', 'pods/etcd-0/exec', 'shop'],
  ['v1', 'log', 'shop/pods/etcd-0'],
  ['../api/v1/secrets?', 'pods', 'shop'],
] as const)('the client sends nothing for %s %s in %s', async ([apiVersion, plural, namespace]) => {
  await using cluster = await serveObjects([])
  await expect(
    cluster.client.list({ apiVersion, plural, kind: 'Pod', isNamespaced: true }, namespace),
  ).rejects.toThrow('This client')
  expect(cluster.requests).toEqual([])
})

test("the answer about a copy assumes that the original's scheduler acts like the lab's", async () => {
  const objects = edited([/StatefulSet.etcd/, 'spec.template.spec', { schedulerName: 'packing' }])
  const { record } = await copyOf('etcd', objects)
  expect(record.assumes).toEqual([expect.stringMatching(/^the scheduler packing places pods/)])
})
