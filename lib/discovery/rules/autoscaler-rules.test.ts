import { expect, test } from 'vitest'
import { answersFor, maker, manifest, object } from '../survey/testing/manifests.ts'
import { assess, type TestObject } from '../survey/testing/objects.ts'

const [CLEAR, UNKNOWN, RISK] = ['no-risk-found', 'cant-tell', 'autoscaled']
const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' }
const hpa = (spec: object, metadata?: object) =>
  maker('HorizontalPodAutoscaler', 'autoscaling')(
    { scaleTargetRef, maxReplicas: 3, ...spec },
    metadata,
  )
const keda = (spec: object, metadata?: object) =>
  maker('ScaledObject', 'keda.sh')({ scaleTargetRef, maxReplicaCount: 3, ...spec }, metadata)
const galera = manifest('db', 'mariadb-galera', 3)
const ring = (count: number, snitch: string) =>
  manifest('db', 'cassandra', count, {
    env: { CASSANDRA_SEEDS: 'db-0.db', CASSANDRA_ENDPOINT_SNITCH: snitch },
  })
const behavior = { scaleDown: { selectPolicy: 'Disabled' } }

test.for<[string, TestObject[], string]>([
  ['one pod', hpa({ minReplicas: 1 }), RISK],
  ['two pods', hpa({ minReplicas: 2 }), RISK],
  ['its default', hpa({}), RISK],
  ['a fixed number', hpa({ minReplicas: 3 }), CLEAR],
  ['up to four voters', hpa({ minReplicas: 3, maxReplicas: 4 }), UNKNOWN],
  ['a variable', hpa({ minReplicas: '${MIN}' }), UNKNOWN],
  ['no way down', hpa({ behavior }), CLEAR],
  ['no way down but to its maximum', hpa({ behavior, maxReplicas: 2 }), RISK],
  ['another name', hpa({ scaleTargetRef: { ...scaleTargetRef, name: 'web' } }), CLEAR],
  ['another kind', hpa({ scaleTargetRef: { ...scaleTargetRef, kind: 'Deployment' } }), CLEAR],
  [
    'another namespace',
    [...hpa({}, { namespace: 'web' }), ...hpa({ minReplicas: 3 }, { namespace: 'default' })],
    CLEAR,
  ],
  ["KEDA's default", keda({}), RISK],
  ["KEDA's fixed number", keda({ minReplicaCount: 3 }), CLEAR],
  ["KEDA's idle number", keda({ minReplicaCount: 3, idleReplicaCount: 0 }), RISK],
  ["KEDA's default kind", keda({ scaleTargetRef: { name: 'db' } }), CLEAR],
])('three voters under an autoscaler with %s', ([, autoscaler, answer]) => {
  expect(answersFor([galera, autoscaler])).toEqual([answer])
})

test.for([
  [6, 'Ec2Snitch', 3, CLEAR],
  [6, 'Ec2Snitch', 2, RISK],
  [3, 'SimpleSnitch', 3, UNKNOWN],
] as const)(
  '%i nodes with %s, and %i to 9 by an autoscaler: %s',
  ([count, snitch, minReplicas, answer]) => {
    expect(answersFor([ring(count, snitch), hpa({ minReplicas, maxReplicas: 9 })])).toEqual([
      answer,
    ])
  },
)

const withReplicas = (objects: TestObject[], replicas?: number | null): TestObject[] =>
  JSON.parse(JSON.stringify(objects, (key, value) => (key === 'replicas' ? replicas : value)))

test.for([
  [3, 1, RISK],
  [3, 2, CLEAR],
  [undefined, 1, 'proxy-in-one-zone'],
  [undefined, 2, CLEAR],
  [null, 2, CLEAR],
] as const)(
  'a proxy with replicas %s and at least %i pods: %s',
  ([replicas, minReplicas, answer]) => {
    const proxy = [
      ...manifest('front', 'proxysql', 3, { kind: 'Deployment', container: { volumeMounts: [] } }),
      ...object('Service', 'front', {
        spec: { selector: { app: 'front' }, ports: [{ port: 6033 }] },
      }),
    ]
    const target = { ...scaleTargetRef, kind: 'Deployment', name: 'front' }
    const autoscaler = hpa({ scaleTargetRef: target, minReplicas, maxReplicas: 9 })
    expect(answersFor([galera, withReplicas(proxy, replicas), autoscaler])).toEqual([answer])
  },
)

const three = (target: object) =>
  hpa({ minReplicas: 3, scaleTargetRef: { ...scaleTargetRef, ...target } })
const paused = (key: string, value: string) =>
  keda({ minReplicaCount: 3 }, { annotations: { [`autoscaling.keda.sh/${key}`]: value } })

test.for<[string, TestObject[], number]>([
  ['a fixed number', hpa({ minReplicas: 3 }), 3],
  ['a range', hpa({ minReplicas: 3, maxReplicas: 4 }), 3],
  ['two pods', hpa({ minReplicas: 2 }), 2],
  ['its default', hpa({}), 1],
  ['a variable', hpa({ minReplicas: '${MIN}' }), 1],
  ['a fraction', hpa({ minReplicas: 2.5 }), 1],
  ['a billion pods', hpa({ minReplicas: 1e9, maxReplicas: 1e9 }), 1],
  ['a minimum above its maximum', hpa({ minReplicas: 5 }), 1],
  ['another name', three({ name: 'web' }), 1],
  ['another kind', three({ kind: 'Deployment' }), 1],
  ['another group', three({ apiVersion: 'apps.kruise.io/v1beta1' }), 1],
  ['no group', three({ apiVersion: undefined }), 1],
  ['a rival', [...three({}), ...hpa({ minReplicas: 3 }, { name: 'other' })], 1],
  ["KEDA's default", keda({}), 1],
  [
    "KEDA's default group",
    keda({ minReplicaCount: 3, scaleTargetRef: { kind: 'StatefulSet', name: 'db' } }),
    3,
  ],
  ["KEDA's idle number", keda({ minReplicaCount: 3, idleReplicaCount: 0 }), 3],
  ["KEDA's pause", paused('paused', 'true'), 1],
  ["KEDA's pause at a number", paused('paused-replicas', '1'), 1],
  ["KEDA's ended pause", paused('paused', 'false'), 3],
])('without replicas, the minimum counts if it is sure: %s', ([, autoscaler, count]) => {
  expect(assess(withReplicas(galera), autoscaler)).toEqual(
    assess(withReplicas(galera, count), autoscaler),
  )
})

test('replicas that are written count, whatever the minimum is', () => {
  expect(answersFor([withReplicas(galera, 1), three({})])).toEqual(
    answersFor([withReplicas(galera, 1)]),
  )
})

test('the fix names the field that decides', () => {
  const fixOf = (autoscaler: TestObject[]) => assess(galera, autoscaler)[0]?.risks[0]?.fix
  expect(fixOf(hpa({}))).toContain('minReplicas to at least 3')
  expect(fixOf(keda({}))).toContain('minReplicaCount to at least 3')
  expect(fixOf(keda({ minReplicaCount: 3, idleReplicaCount: 0 }))).toContain('no idleReplicaCount')
})
