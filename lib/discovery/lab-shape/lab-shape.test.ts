import { describe, expect, test } from 'vitest'
import { nodeCountOf, plainShape } from '../../base/model/lab-shape.ts'
import { loadManifests } from '../../cluster/manifests/manifests.ts'
import { withLabClass } from '../../cluster/manifests/transform/lab-class.ts'
import { shippedSetups } from '../recognition/known-databases.ts'
import { shapeStandIns } from './describe.ts'
import { labShapeOf } from './lab-shape.ts'

const ZONE = 'topology.kubernetes.io/zone'
const HOST = 'kubernetes.io/hostname'
const PLAIN = { shape: plainShape(), obstacles: [] }
const EUROPE = ['eu-west-1a', 'eu-west-1b', 'eu-west-1c']
const labelSelector = { matchLabels: { app: 'db' } }

const object = (apiVersion: string, kind: string, name: string, more: object) => ({
  object: { apiVersion, kind, metadata: { name }, ...more },
  origin: 'db.yaml:1',
})
const set = (spec = {}, replicas = 3, name = 'db', storageClassName = 'disks') =>
  object('apps/v1', 'StatefulSet', name, {
    spec: {
      replicas,
      template: {
        metadata: { labels: { app: 'db' } },
        spec: { containers: [{ name: 'db' }], ...spec },
      },
      volumeClaimTemplates: [{ spec: { storageClassName } }],
    },
  })
const disks = (provisioner: string, values?: string[]) =>
  object('storage.k8s.io/v1', 'StorageClass', 'disks', {
    provisioner,
    ...(values && { allowedTopologies: [{ matchLabelExpressions: [{ key: ZONE, values }] }] }),
  })
const apart = (topologyKey: string) => ({
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector }],
    },
  },
})
const on = (key: string, operator: string, ...values: string[]) => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [{ matchExpressions: [{ key, operator, values }] }],
      },
    },
  },
})
const asking = (requests: object) => ({ containers: [{ name: 'db', resources: { requests } }] })

function shapeOf(...objects: ReturnType<typeof object>[]) {
  const { shape, obstacles } = labShapeOf([objects])
  expect(obstacles).toEqual([])
  return shape
}
const zonesOf = (...objects: ReturnType<typeof object>[]) =>
  shapeOf(...objects).zones.map(({ name }) => name)

test.each(shippedSetups())('the sample %s keeps the plain lab', async (name) => {
  expect(labShapeOf([await loadManifests(`manifests/${name}`)])).toEqual(PLAIN)
})

test('large requests get nodes that could hold all servers, so that room spreads none', () => {
  const shape = shapeOf(set(asking({ cpu: 48, memory: '64Gi' })))
  expect(shape.nodeSize).toEqual({ cpus: 146, memoryMiB: 196 * 1024, pods: 20 })
  expect(shapeStandIns(shape)).toEqual([expect.stringContaining('capacity')])
})

test.each([4, 6, 9])('%i servers get a host each', (count) => {
  expect(nodeCountOf(shapeOf(set(apart(HOST), count)))).toBe(count)
})

test.each([
  [{ matchLabelKeys: ['shard'] }, [3, 3], true],
  [{ matchLabelKeys: ['controller-revision-hash'] }, [3, 3], true],
  [{ matchLabelKeys: ['shard'] }, [4], false],
  [{ matchLabelKeys: ['absent'] }, [3, 3], false],
  [{ mismatchLabelKeys: ['shard'] }, [4], true],
  [{ mismatchLabelKeys: ['shard'] }, [1, 1, 1, 1], false],
])('shards that avoid a zone by %j, with %j pods, fit: %s', (keys, sizes, fits) => {
  const terms = [{ topologyKey: ZONE, labelSelector, ...keys }]
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } }
  const shards = sizes.map((replicas, index) =>
    object('apps/v1', 'StatefulSet', `db-${index}`, {
      spec: {
        replicas,
        template: {
          metadata: { labels: { app: 'db', shard: `s${index}` } },
          spec: { containers: [{ name: 'db' }], affinity },
        },
      },
    }),
  )
  expect(labShapeOf([shards]).obstacles.length === 0).toBe(fits)
})

describe('a pod that must be near another', () => {
  const near = (matchLabels: object, more = {}) => ({
    affinity: {
      podAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: ZONE, labelSelector: { matchLabels } },
        ],
      },
    },
    ...more,
  })
  const helper = (spec: object) =>
    object('apps/v1', 'Deployment', 'helper', {
      spec: { template: { spec: { containers: [{ name: 'helper' }], ...spec } } },
    })

  test.each([
    { 'statefulset.kubernetes.io/pod-name': 'db-2' },
    { app: 'db', role: 'primary' },
    { 'cnpg.io/cluster': 'orders' },
  ])('is not refused for labels that only running pods have: %j', (labels) => {
    expect(labShapeOf([[set(), helper(near(labels))]])).toEqual(PLAIN)
  })

  test("is refused if it can't be in that pod's zone", () => {
    const { obstacles } = labShapeOf([
      [
        set(on(ZONE, 'In', 'eu-west-1a')),
        helper(near({ app: 'db' }, { nodeSelector: { [ZONE]: 'eu-west-1b' } })),
      ],
    ])
    expect(obstacles).toEqual([expect.stringContaining('Deployment helper')])
  })
})

test('pools share their nodes unless their labels contradict each other', () => {
  const { pools } = shapeOf(
    set({ nodeSelector: { pool: 'db' } }),
    set(on('node-role.kubernetes.io/data', 'Exists'), 1, 'backup'),
    set(on('pool', 'NotIn', 'db'), 2, 'proxy'),
  )
  expect(pools.map(({ labels, zones }) => [labels, zones.length])).toEqual([
    [{ pool: 'db', 'node-role.kubernetes.io/data': 'true' }, 3],
    [{}, 3],
  ])
})

test('an unknown operator gets the labels and the room that its object names', () => {
  const spec = { pods: { nodeSelector: { pool: 'db' }, resources: { limits: { memory: '58Gi' } } } }
  expect(shapeOf(object('example.com/v1', 'Store', 'db', { spec }))).toMatchObject({
    pools: [{ labels: { pool: 'db' } }],
    nodeSize: { memoryMiB: 178 * 1024 },
  })
})

test('zones get their names from selectors and classes, and are filled up to three', () => {
  expect(zonesOf(set({ nodeSelector: { [ZONE]: 'eu-west-1b' } }))).toEqual(EUROPE)
  expect(zonesOf(set(), disks('ebs.csi.aws.com', EUROPE))).toEqual(EUROPE)
  expect(zonesOf(set(on(ZONE, 'In', 'westeurope-2')))).toEqual([
    'westeurope-1',
    'westeurope-2',
    'westeurope-3',
  ])
})

describe('the shape is never kinder than the manifests', () => {
  test('a zone that pods avoid is one of the three', () => {
    expect(zonesOf(set(on(ZONE, 'NotIn', 'eu-west-1c')))).toEqual(EUROPE)
  })

  const nodePool = object('karpenter.sh/v1', 'NodePool', 'data', {
    spec: {
      template: {
        metadata: { labels: { pool: 'db' } },
        spec: { requirements: [{ key: ZONE, operator: 'In', values: ['eu-west-1b'] }] },
      },
    },
  })
  test.each([
    ['its pods', [set({ nodeSelector: { pool: 'db', [ZONE]: 'eu-west-1b' } })]],
    [
      'its class',
      [set({ nodeSelector: { pool: 'db' } }), disks('ebs.csi.aws.com', ['eu-west-1b'])],
    ],
    ['its name', [set({ nodeSelector: { pool: 'db-eu-west-1b' } })]],
    ['its NodePool', [set({ nodeSelector: { pool: 'db' } }), nodePool]],
    ['its NodePool, whatever the value', [set(on('pool', 'Exists')), nodePool]],
  ])('a pool that is pinned by %s stays in its zone', (_, objects) => {
    const { pools } = shapeOf(...objects)
    expect(pools.flatMap(({ labels, zones }) => ('pool' in labels ? zones : []))).toEqual([
      'eu-west-1b',
    ])
  })

  test.each(['topology.k8s.aws/zone-id', 'az'])('only one zone has a value of %s', (key) => {
    const { zones, pools } = shapeOf(set({ nodeSelector: { [key]: 'euw1-az2' } }))
    expect(zones.filter(({ labels }) => labels[key] === 'euw1-az2')).toHaveLength(1)
    expect(pools).toEqual(PLAIN.shape.pools)
  })

  test('an anti-affinity by a label that EKS lacks still has no effect', () => {
    expect(labShapeOf([[set(apart('zone'))]])).toEqual(PLAIN)
  })

  test('the hosts of pinned servers are all in their zone', () => {
    const { pools } = shapeOf(set(apart(HOST)), disks('ebs.csi.aws.com', ['eu-west-1a']))
    expect(pools[0]).toMatchObject({ zones: ['eu-west-1a'], nodesPerZone: 3 })
  })

  test("a database doesn't get the zones of another one too", () => {
    const { obstacles } = labShapeOf([
      [set(on(ZONE, 'In', ...EUROPE))],
      [set(on(ZONE, 'In', 'us-west-2a'))],
    ])
    expect(obstacles).toEqual([expect.stringContaining('a run of its own')])
  })
})

test('all obstacles are named at once, each with its cause', () => {
  const byRack = [{ topologyKey: 'rack', maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' }]
  const { obstacles } = labShapeOf([
    [
      set({ nodeSelector: { [HOST]: 'db-1' } }, 1, 'a'),
      set({ topologySpreadConstraints: byRack }, 1, 'b'),
      set(asking({ 'hugepages-2Mi': '1Gi' }), 1, 'c'),
      set(apart(ZONE), 4, 'd'),
    ],
  ])
  expect(obstacles).toEqual([
    expect.stringMatching(/StatefulSet a .*hostname=db-1.*which zone/),
    expect.stringMatching(/StatefulSet b .*label rack/),
    expect.stringMatching(/StatefulSet c .*hugepages/),
    expect.stringMatching(/StatefulSet d .*anti-affinity/),
  ])
})

test("more hosts than the machine's memory holds are refused", () => {
  expect(labShapeOf([[set(apart(HOST), 9)]], 8).obstacles).toEqual([
    expect.stringContaining('more than 8 nodes'),
  ])
})

test.each([
  [[set(), disks('kubernetes.io/no-provisioner')], 'an outage empties'],
  [[set(), disks('localdisk.csi.acstor.io')], 'an outage empties'],
  [
    [
      set(),
      object('storage.k8s.io/v1', 'StorageClass', 'disks', {
        metadata: { name: 'disks', annotations: { 'zonefall.io/local-disks': 'true' } },
        provisioner: 'example.com',
      }),
    ],
    'an outage empties',
  ],
  [[set(), disks('topolvm.io')], 'an outage empties'],
  [[set({}, 3, 'db', 'local-nvme')], 'an outage empties'],
  [[set(), disks('rancher.io/local-path')], 'keep their data'],
])('local class %# gets disks that are tied to their node', async (objects, words) => {
  expect(shapeOf(...objects).hasLocalDisks).toBe(true)
  expect((await withLabClass(objects, { kind: 'lab' }, undefined)).changes).toEqual([
    expect.stringContaining(words),
  ])
})

test('pods for the other architecture get the plain lab, and the change is named', async () => {
  const other = process.arch === 'arm64' ? 'amd64' : 'arm64'
  const objects = [
    set(
      {
        nodeSelector: { 'kubernetes.io/arch': other },
        ...on('kubernetes.io/arch', 'In', other),
      },
      3,
      'db',
      'gp3',
    ),
  ]
  expect(labShapeOf([objects])).toEqual(PLAIN)
  expect((await withLabClass(objects, { kind: 'lab' }, undefined)).changes).toEqual([
    expect.stringContaining(`ask for ${other}`),
  ])
})

describe('pods that the real scheduler places get a lab', () => {
  const term = (more: object) => ({
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: ZONE, labelSelector, ...more },
        ],
      },
    },
  })
  const inShop = ({ object, origin }: ReturnType<typeof set>) => ({
    object: { ...object, metadata: { ...object.metadata, namespace: 'shop' } },
    origin,
  })
  const spread = (more: object) => ({
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        minDomains: 4,
        topologyKey: ZONE,
        whenUnsatisfiable: 'DoNotSchedule',
        labelSelector,
        ...more,
      },
    ],
  })

  test.for<[string, ReturnType<typeof set>[]]>([
    ['a rule for each index', [set(term({ matchLabelKeys: ['apps.kubernetes.io/pod-index'] }), 5)]],
    ['a rule about another namespace', [inShop(set(term({ namespaces: ['tools'] }), 5))]],
    ['an empty selector', [set(spread({ labelSelector: {} }), 5)]],
    ['a workload that must start first', [set({}, 1, 'other'), set(spread({}))]],
  ])('%s', ([, objects]) => {
    expect(labShapeOf([objects])).toEqual(PLAIN)
  })

  test('pods that fit only outside a pool get nodes there', () => {
    const pooled = set({ ...spread({}), nodeSelector: { pool: 'db' } }, 3, 'pooled')
    const { shape, obstacles } = labShapeOf([[pooled, set(spread({}))]])
    expect(obstacles).toEqual([])
    expect(shape.pools.map(({ labels }) => labels)).toEqual([{ pool: 'db' }, {}])
  })

  test('a pod has a node even if others have started before it', () => {
    const pinned = set({ nodeSelector: { [ZONE]: 'us-east-1a' } }, 1, 'pinned')
    expect(labShapeOf([[pinned, set(apart(HOST), 2)]]).shape.pools).toEqual([
      { labels: {}, zones: ['us-east-1a'], nodesPerZone: 3 },
      { labels: {}, zones: ['us-east-1b', 'us-east-1c'], nodesPerZone: 1 },
    ])
  })

  test.for([labelSelector, { matchLabels: { 'statefulset.kubernetes.io/pod-name': 'db-0' } }])(
    'pods that follow %j have nodes in each zone',
    (first) => {
      const podAffinity = term({ labelSelector: first }).affinity.podAntiAffinity
      const affinity = { ...apart(HOST).affinity, podAffinity }
      expect(labShapeOf([[set({ affinity }, 2)]]).shape).toEqual(plainShape(3, 2))
    },
  )

  test('each pod that a Job runs at once has a node', () => {
    const template = {
      metadata: { labels: { app: 'db' } },
      spec: { containers: [{ name: 'load' }], ...apart(HOST) },
    }
    const job = object('batch/v1', 'Job', 'load', { spec: { parallelism: 5, template } })
    expect(nodeCountOf(labShapeOf([[job]]).shape)).toBe(5)
  })
})
