import type { V1PodSpec } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { isRecord } from '../../base/std/fields.ts'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import { CNPG_API } from '../../databases/postgresql/cloudnative-pg/cluster-spec.ts'
import { assess, type TestObject, workload } from '../survey/testing/objects.ts'

const set = (spec: Partial<V1PodSpec> = {}) => workload('db', 'etcd', 'a b c', { spec }).slice(0, 1)
const object = (kind: string, spec: object, apiVersion = CNPG_API): TestObject[] => [
  { apiVersion, kind, metadata: { name: 'db' }, spec },
]
const risksIn = (objects: TestObject[]) => assess(objects).flatMap(({ risks }) => risks)
const idsIn = (objects: TestObject[]) => risksIn(objects).map(({ id }) => id)
const spread = {
  maxSkew: 1,
  topologyKey: ZONE_LABEL,
  whenUnsatisfiable: 'DoNotSchedule',
  labelSelector: {},
}

/** As a merge patch does it. */
function merged(present: object, pasted: object = {}): object {
  const changed = Object.entries(pasted).map(([key, value]) => {
    const old: unknown = Reflect.get(present, key)
    return [key, isRecord(old) ? merged(old, value) : value]
  })
  return { ...present, ...Object.fromEntries(changed) }
}

test.for<[string, (pasted?: TestObject) => TestObject[]]>([
  ['no-zone-spread', (pasted) => set(Object.assign({ hostNetwork: false }, pasted))],
  ['no-zone-spread', (pasted) => object('Cluster', Object.assign({ instances: 3 }, pasted))],
  ['async-commits', (pasted) => object('Cluster', merged({ instances: 3 }, pasted))],
  [
    'commits-need-zone',
    (pasted) =>
      object(
        'Cluster',
        merged({ instances: 2, postgresql: { synchronous: { number: 1 } } }, pasted),
      ),
  ],
  [
    'proxy-in-one-zone',
    (pasted) => [
      ...object('Cluster', { instances: 3 }),
      ...object('Pooler', Object.assign({ cluster: { name: 'db' } }, pasted)),
    ],
  ],
  ['no-disruption-budget', (pasted) => [...set(), ...(pasted ? [pasted] : [])]],
])('the pasted fix of %s removes the risk, and adds none', ([rule, make]) => {
  expect(idsIn(make())).toContain(rule)
  const { fix = '' } = risksIn(make()).find(({ id }) => id === rule) ?? {}
  const left = idsIn(make(parse(fix.slice(fix.indexOf('\n')))))
  expect(left).not.toContain(rule)
  expect(idsIn(make())).toEqual(expect.arrayContaining(left))
})

test.for([
  { maxSkew: 2 },
  { topologyKey: 'kubernetes.io/hostname' },
  { whenUnsatisfiable: 'ScheduleAnyway' },
  { labelSelector: { matchLabels: { app: 'other' } } },
])('a constraint with %j guarantees no spread', (change) => {
  expect(idsIn(set({ topologySpreadConstraints: [{ ...spread, ...change }] }))).toContain(
    'no-zone-spread',
  )
})

test('a node selector or a StorageClass confines the planned pods', () => {
  expect(
    idsIn(set({ nodeSelector: { [ZONE_LABEL]: 'a' }, topologySpreadConstraints: [spread] })),
  ).toContain('majority-in-one-zone')
  const allowedTopologies = [{ matchLabelExpressions: [{ key: ZONE_LABEL, values: ['a'] }] }]
  const storageClass = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'a' },
    allowedTopologies,
  }
  expect(
    idsIn([storageClass, ...object('Cluster', { instances: 3, storage: { storageClass: 'a' } })]),
  ).toContain('data-in-one-zone')
})

test("another operator's object is listed, without a promise", () => {
  expect(assess(object('Kafka', {}, 'kafka.strimzi.io/v1'))).toMatchObject([
    { kind: 'Kafka', result: 'cant-tell' },
  ])
})

test.for<[TestObject[], string]>([
  [object('Cluster', { instances: 'three' }), 'Cluster db: spec.instances'],
  [object('Cluster', { instances: 1e9 }), 'Cluster db: spec.instances'],
  [
    object('StatefulSet', { template: { spec: { containers: {} } } }, 'apps/v1'),
    'StatefulSet db: spec.template.spec.containers',
  ],
  [
    object(
      'StatefulSet',
      { template: { spec: { containers: [] } }, volumeClaimTemplates: [{ metadata: { name: 5 } }] },
      'apps/v1',
    ),
    'StatefulSet db: spec.volumeClaimTemplates[0].metadata.name',
  ],
])('a wrong field is named with its place', ([objects, message]) => {
  expect(() => assess(objects)).toThrow(`db.yaml:1: ${message}`)
})

test('an export with running pods but no Nodes has each database once, and clears none', () => {
  const [statefulSet, ...running] = workload('db', 'mariadb-galera', 'a1 a2 b1', {
    spec: {
      topologySpreadConstraints: [{ ...spread, labelSelector: { matchLabels: { app: 'db' } } }],
    },
  })
  const manifests = statefulSet ? [statefulSet] : []
  expect(assess(manifests)).toMatchObject([{ name: 'db', result: 'no-risk-found' }])
  expect(assess(manifests, running)).toMatchObject([
    { name: 'db', result: 'cant-tell', reason: expect.stringContaining('but no Nodes') },
  ])
})

test("the nodes of an operator's running pods don't tie them to one zone", () => {
  const pods = workload('db', 'mariadb-galera', 'a1 b1 c1', {
    kind: 'InstanceSet',
    spec: { subdomain: 'db' },
  })
  const [found, ...others] = assess(pods)
  expect(others).toEqual([])
  expect(found?.risks.map(({ id }) => id)).not.toContain('majority-in-one-zone')
  expect(found?.doubt).toContain('but no Nodes')
})
