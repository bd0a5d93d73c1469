import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findClaimsOfSet } from './claim-selector.ts'
import { loadManifests, parseManifests } from '../manifests.ts'
import { findWorkload, podsOf } from './workload.ts'

interface Parts {
  readonly spec?: string
  readonly selector?: string
  readonly containers?: string
  readonly service?: string
  readonly claim?: string
}

function manifests({
  spec = 'replicas: 3',
  selector = 'matchLabels: { part: ring }',
  containers = '[{ name: db, ports: [{ name: cql, containerPort: 9042 }] }]',
  service = 'clusterIP: None',
  claim = 'storageClassName: fast',
}: Parts) {
  return parseManifests(
    `
apiVersion: v1
kind: Service
metadata: { name: ring }
spec: { selector: { part: ring }, ${service} }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ring }
spec:
  serviceName: ring
  ${spec}
  selector: { ${selector} }
  template:
    metadata: { labels: { part: ring, tier: data } }
    spec: { containers: ${containers} }
  volumeClaimTemplates:
    - metadata: { name: disk }
      spec: { ${claim} }
    - metadata: { name: log, annotations: { volume.beta.kubernetes.io/storage-class: old } }
      spec: {}
`,
    'ring.yaml',
  )
}
const find = (parts: Parts = {}) => findWorkload(manifests(parts), 9042)

test('names pods and claims from the first ordinal on', () => {
  const names = (spec?: string) => {
    const [first, second, third] = podsOf(find(spec === undefined ? {} : { spec }), 3)
    return [first?.name, third?.name, second?.claims[0]?.name]
  }
  expect(names()).toEqual(['ring-0', 'ring-2', 'disk-ring-1'])
  expect(names('ordinals: { start: 1 }')).toEqual(['ring-1', 'ring-3', 'disk-ring-2'])
  expect(names('ordinals: {}')).toEqual(['ring-0', 'ring-2', 'disk-ring-1'])
})

test('knows the class of each claim template, by whichever way it is named', () => {
  const old = { template: 'log', storageClass: 'old' }
  expect(find().sets[0].claims).toEqual([{ template: 'disk', storageClass: 'fast' }, old])
  expect(find({ claim: 'storageClassName: ""' }).sets[0].claims[0]).toEqual({
    template: 'disk',
    storageClass: '',
  })
  expect(find({ claim: 'accessModes: []' }).sets[0].claims[0]).toEqual({ template: 'disk' })
})

test('knows pods by their labels where the selector has expressions alone', () => {
  const selector = 'matchExpressions: [{ key: part, operator: In, values: [ring] }]'
  expect(find().selector).toEqual({ part: 'ring' })
  expect(find({ selector }).selector).toEqual({ part: 'ring', tier: 'data' })
  const [, set] = manifests({ selector })
  expect(set && findClaimsOfSet(set.object)).toEqual({
    selector: '',
    anybodys: '',
    prefixes: ['disk-ring', 'log-ring'],
  })
})

test('takes the one container that there is, and of several the one that declares the port', () => {
  const db = '{ name: db, ports: [{ containerPort: 9042 }] }'
  expect(find({ containers: '[{ name: only }]' }).container).toBe('only')
  expect(find({ containers: `[{ name: proxy }, ${db}]` }).container).toBe('db')
  expect(() => find({ containers: '[{ name: proxy }, { name: db }]' })).toThrow(
    'ring.yaml:7: no container of the pod template declares containerPort 9042.',
  )
})

test('a Service with an address has to lead to the port, a headless one leads to the pods', () => {
  const port = (text: string) => `ports: [${text}]`
  expect(find({ service: 'clusterIP: None, publishNotReadyAddresses: true' }).port).toBe(9042)
  expect(find({ service: port('{ port: 80, targetPort: cql }') }).port).toBe(9042)
  expect(() => find({ service: port('{ port: 80 }') })).toThrow(
    'No Service leads to port 9042 of the pods of StatefulSet ring.',
  )
})

const RACKS = await loadManifests(
  join(import.meta.dirname, '../../../databases/cassandra/testing/cassandra-racks.yaml'),
)

/** The same manifests with other numbers of replicas. */
function racks(...replicas: readonly number[]) {
  let at = 0
  return RACKS.map((item) => {
    if (item.object.kind !== 'StatefulSet') return item
    const text = JSON.stringify(item.object)
    const changed = text.replace('"replicas":1', `"replicas":${replicas[at++]}`)
    return parseManifests(changed, item.origin)[0] ?? item
  })
}

test('takes a StatefulSet for each zone as one database', () => {
  const workload = findWorkload(RACKS, 9042)
  expect(workload).toMatchObject({
    sets: [{ statefulSet: 'ring-r1' }, { statefulSet: 'ring-r2' }, { statefulSet: 'ring-r3' }],
    replicas: 3,
  })
  // The selector must find all pods, so it doesn't have the racks' own labels.
  expect(workload.selector).toEqual({ app: 'cassandra' })
})

test('fills the racks in turn, and adds pods beyond the manifests’ last', () => {
  const names = (replicas: readonly number[], count: number) =>
    podsOf(findWorkload(racks(...replicas), 9042), count).map(({ name }) => name.slice(5))
  expect(names([1, 1, 1], 5)).toEqual(['r1-0', 'r2-0', 'r3-0', 'r1-1', 'r2-1'])
  expect(names([2, 2, 2], 4)).toEqual(['r1-0', 'r2-0', 'r3-0', 'r1-1'])
  expect(names([3, 1, 1], 7)).toEqual(['r1-0', 'r2-0', 'r3-0', 'r1-1', 'r1-2', 'r2-1', 'r3-1'])
  expect(names([0, 1, 1], 3)).toEqual(['r2-0', 'r3-0', 'r1-0'])
})

test('refuses StatefulSets of two databases', () => {
  const other = RACKS.map((item) =>
    item.object.metadata.name === 'ring-r3'
      ? (parseManifests(
          JSON.stringify(item.object).replace('"serviceName":"ring"', '"serviceName":"cache"'),
          'other.yaml',
        )[0] ?? item)
      : item,
  )
  expect(() => findWorkload(other, 9042)).toThrow(
    'The StatefulSets ring-r1 and ring-r3 are not of one database: their serviceName is ring and cache.',
  )
})

test.for([
  ['a variable', (text: string) => text],
  [
    'a script in a ConfigMap',
    (text: string) =>
      text
        .replace('"value":"shop-db-primary"', '"value":"x"')
        .replace('$SOURCE_HOST', 'shop-db-primary'),
  ],
] as const)(
  'takes a primary and replicas that know it by %s as one database, beside a cache',
  async ([, changed]) => {
    const path = '../../../databases/mysql/testing/primary-secondary.yaml'
    const manifests = await loadManifests(join(import.meta.dirname, path))
    const workload = findWorkload(
      manifests.map((item) => ({
        ...item,
        object: JSON.parse(changed(JSON.stringify(item.object))),
      })),
      3306,
    )
    expect(workload).toMatchObject({ isLed: true, replicas: 3, selector: { app: 'shop-db' } })
    // A second pod of the primary's StatefulSet would be a second primary.
    expect(podsOf(workload, 4).map(({ name }) => name.slice('shop-db-'.length))).toEqual([
      'primary-0',
      'secondary-0',
      'secondary-1',
      'secondary-2',
    ])
  },
)

test('the StatefulSet of a proxy with the same port is not the database', () => {
  const proxy = parseManifests(
    `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: proxy }
spec:
  serviceName: proxy
  selector: { matchLabels: { part: proxy } }
  template:
    metadata: { labels: { part: proxy } }
    spec: { containers: [{ name: proxy, image: haproxy, ports: [{ containerPort: 9042 }] }] }
`,
    'proxy.yaml',
  )
  expect(findWorkload([...proxy, ...manifests({})], 9042).sets).toMatchObject([
    { statefulSet: 'ring' },
  ])
})
