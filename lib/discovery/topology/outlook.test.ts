import type {
  V1Node,
  V1OwnerReference,
  V1PersistentVolume,
  V1Pod,
  V1PodSpec,
  V1StatefulSet,
} from '@kubernetes/client-node'
import { describe, expect, test } from 'vitest'
import { assessCluster as judgeCluster } from '../survey/assess.ts'
import type { Outlook } from './outlook.ts'
import type { ClusterView } from './read-cluster.ts'

const ZONE = 'topology.kubernetes.io/zone'

/** `a1` is a node in zone a. */
const node = (name: string, more: Partial<V1Node> = {}): V1Node => ({
  metadata: { name, labels: { [ZONE]: name.slice(0, 1), 'kubernetes.io/hostname': name } },
  status: { allocatable: { cpu: '2', memory: '4Gi', pods: '10' } },
  ...more,
})
const six = ['a1', 'a2', 'b1', 'b2', 'c1', 'c2'].map((name) => node(name))

interface Given {
  /** The node of each pod; undefined if it has none. */
  readonly on: readonly (string | undefined)[]
  /** The zone of each claim's volume; undefined if it has none. */
  readonly volumes?: readonly (string | undefined)[]
  readonly notReady?: readonly number[]
  readonly set?: Partial<V1StatefulSet['spec'] & object>
  readonly pod?: Partial<V1PodSpec>
  readonly replicas?: number
  readonly view?: Partial<ClusterView>
}

/** The outlook of the StatefulSet `db/ring`. */
function judge({ on, volumes, notReady = [], set, pod, replicas, view }: Given): Outlook {
  const containers = [{ name: 'c', resources: { requests: { memory: '1Gi' } } }]
  const labels = { app: 'ring' }
  const templates = volumes === undefined ? [] : [{ metadata: { name: 'data' }, spec: {} }]
  const ring: V1StatefulSet = {
    metadata: { namespace: 'db', name: 'ring' },
    spec: {
      replicas: replicas ?? on.length,
      selector: { matchLabels: labels },
      serviceName: 'ring',
      template: { metadata: { labels }, spec: { containers, ...pod } },
      volumeClaimTemplates: templates,
      ...set,
    },
  }
  const pods = on.map((nodeName, i): V1Pod => {
    const claimName = `data-ring-${i}`
    const isReady = nodeName !== undefined && !notReady.includes(i)
    return {
      metadata: { namespace: 'db', name: `ring-${i}`, uid: String(i), labels },
      spec: {
        containers,
        ...pod,
        ...(nodeName === undefined ? {} : { nodeName }),
        volumes: templates.map(() => ({ name: 'data', persistentVolumeClaim: { claimName } })),
      },
      status: { conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] },
    }
  })
  const there = (volumes ?? []).flatMap((zone, i): V1PersistentVolume[] =>
    zone === undefined ? [] : [volume(`data-ring-${i}`, ZONE, zone)],
  )
  const [outlook] = judgeCluster({
    sets: [ring],
    pods,
    nodes: six,
    volumes: there,
    budgets: [],
    forbidden: [],
    ...view,
  })
  if (!outlook) throw new Error('nothing was judged')
  return outlook
}

function volume(claim: string, key: string, value: string, phase = 'Bound'): V1PersistentVolume {
  const matchExpressions = [{ key, operator: 'In', values: [value] }]
  return {
    metadata: { name: `pv-${claim}` },
    spec: {
      claimRef: { namespace: 'db', name: claim },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
    status: { phase },
  }
}

describe('a quorum', () => {
  test.for<[string[], string[]]>([
    [['a1', 'b1', 'c1'], []],
    [['a1', 'a2', 'b1'], ['a']],
    [['a1', 'a2', 'a1'], ['a']],
    [
      ['a1', 'b1'],
      ['a', 'b'],
    ],
    [
      ['a1', 'a2', 'b1', 'b2'],
      ['a', 'b'],
    ],
    [['a1', 'a2', 'b1', 'b2', 'c1'], []],
    [['a1'], ['a']],
  ])('of pods on %j is lost with the zones %j', ([on, zones]) => {
    expect(judge({ on }).quorumLostWith).toEqual(zones)
  })

  test('counts the pods that are missing now apart', () => {
    const outlook = judge({ on: ['a1', 'b1', 'c1'], notReady: [2] })
    expect(outlook).toMatchObject({ quorumLostWith: [], quorumLostWithNow: ['a', 'b'] })
    expect(outlook.notReady).toEqual([{ pod: 'ring-2', why: 'not ready' }])
  })

  test('counts a pod without a node where its volume is', () => {
    const outlook = judge({ on: ['a1', undefined], replicas: 3, volumes: ['a', 'a', 'b'] })
    expect(outlook).toMatchObject({ podsByZone: { a: 2, b: 1 }, quorumLostWith: ['a'] })
    expect(outlook.notReady.map(({ why }) => why)).toEqual([
      'not ready',
      "it isn't created while ring-1 waits",
    ])
  })
})

describe('volumes', () => {
  test('tie pods to their zone, and those that any node can have do not', () => {
    const on = ['a1', 'b1', 'c1']
    expect(judge({ on, volumes: ['a', 'b', 'c'] }).waitForZone).toHaveLength(3)
    const anywhere = { spec: { claimRef: { namespace: 'db', name: 'data-ring-0' } } }
    const view = { volumes: [{ ...anywhere, status: { phase: 'Bound' } }] }
    expect(judge({ on: ['a1'], volumes: ['a'], view })).toMatchObject({
      waitForZone: [],
      unboundClaims: [],
    })
  })

  test('on the disk of a node tie the pod to that node and its zone', () => {
    const volumes = [volume('data-ring-0', 'kubernetes.io/hostname', 'a1')]
    expect(judge({ on: ['a1'], volumes: ['a'], view: { volumes } })).toMatchObject({
      waitForZone: ['ring-0'],
      withoutOtherNode: [
        { pod: 'ring-0', why: 'its volumes or its node selector allow no other node' },
      ],
    })
  })

  test('that are missing are told, unless the user may not list them', () => {
    const given = { on: ['a1', 'b1'], volumes: ['a', undefined] }
    expect(judge(given).unboundClaims).toEqual(['data-ring-1'])
    const view = { forbidden: ['persistentvolumes'] }
    expect(judge({ ...given, view }).unboundClaims).toEqual([])
    // An earlier claim with the same name left this volume.
    const released = volume('data-ring-0', ZONE, 'b', 'Released')
    const volumes = [volume('data-ring-0', ZONE, 'a'), released]
    expect(judge({ on: ['a1'], volumes: ['a'], view: { volumes } }).waitForZone).toEqual(['ring-0'])
    expect(judge({ on: ['a1'], volumes: ['a'], view: { volumes: [released] } })).toMatchObject({
      unboundClaims: ['data-ring-0'],
      waitForZone: [],
    })
  })

  test('in another zone than the node selector wants keep a pod from starting', () => {
    const pod = { nodeSelector: { [ZONE]: 'a' } }
    expect(judge({ on: ['a1', undefined], volumes: ['a', 'b'], pod })).toMatchObject({
      tiedTo: 'a',
      volumesApart: [
        {
          pod: 'ring-1',
          why: 'its volumes are in b, but its node selector or affinity wants a',
        },
      ],
    })
  })
})

describe('another node', () => {
  test('is judged without the rule to be near pods that may be elsewhere', () => {
    const near = { topologyKey: ZONE, labelSelector: { matchLabels: { app: 'cache' } } }
    const podAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [near] }
    expect(judge({ on: ['a1'], pod: { affinity: { podAffinity } } }).withoutOtherNode).toEqual([])
  })

  const given = { on: ['a1', 'b1', 'c1'], volumes: ['a', 'b', 'c'] }
  const why = (nodes: readonly V1Node[], pods?: readonly V1Pod[]): (string | undefined)[] =>
    judge({ ...given, view: { nodes, ...(pods ? { pods } : {}) } }).withoutOtherNode.map(
      (one) => `${one.pod}: ${one.why}`,
    )

  test('can take a pod if there is one in its zone', () => {
    expect(why(six)).toEqual([])
  })

  test('is missing in a zone with one, or where the others are closed or full', () => {
    const nodes = [
      ...['a1', 'b1', 'c1'].map((name) => node(name)),
      node('b2', { spec: { unschedulable: true } }),
      node('c2', { status: { allocatable: { cpu: '2', memory: '512Mi', pods: '10' } } }),
    ]
    const closed = 'the other nodes that its volumes allow have'
    expect(why(nodes)).toEqual([
      'ring-0: a has no other node',
      `ring-1: ${closed} a cordon (1)`,
      `ring-2: ${closed} no room (1)`,
    ])
  })
})

/** Pods as they are on these nodes, with their claims; the owner made them. */
const podsOf = (name: string, on: readonly string[], owner: V1OwnerReference, spec = {}): V1Pod[] =>
  on.map((nodeName, i) => ({
    metadata: { namespace: 'db', name: `${name}-${i}`, ownerReferences: [owner] },
    spec: {
      nodeName,
      restartPolicy: 'Always',
      containers: [{ name: 'c' }],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: `${name}-${i}` } }],
      ...spec,
    },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  }))
const ownerOf = (kind: string, name: string, apiVersion = 'apps/v1'): V1OwnerReference => ({
  apiVersion,
  kind,
  name,
  uid: name,
  controller: true,
})
const view = (sets: readonly V1StatefulSet[], pods: readonly V1Pod[]): ClusterView => ({
  sets,
  pods,
  nodes: six,
  volumes: [],
  budgets: [],
  forbidden: [],
})

describe('StatefulSets', () => {
  /** Judges sets with these pods; by default, all have one Service. */
  const judgeSets = (
    placed: Readonly<Record<string, readonly string[]>>,
    { serviceName = () => 'ring', madeFor }: SetFacts = {},
  ) => {
    const sets = Object.entries(placed).map(([name, on]): V1StatefulSet => ({
      metadata: {
        namespace: 'db',
        name,
        ...(madeFor ? { ownerReferences: [ownerOf('Made', madeFor(name), 'x.io/v1')] } : {}),
      },
      spec: {
        replicas: on.length,
        serviceName: serviceName(name),
        selector: {},
        template: { spec: { containers: [{ name: 'c' }] } },
      },
    }))
    const pods = Object.entries(placed).flatMap(([name, on]) =>
      podsOf(name, on, ownerOf('StatefulSet', name)),
    )
    return judgeCluster(view(sets, pods))
  }
  interface SetFacts {
    readonly serviceName?: (set: string) => string
    readonly madeFor?: (set: string) => string
  }

  test('with one Service are the racks of one database', () => {
    const racks = { r1: ['a1', 'a2'], r2: ['b1', 'b2'], r3: ['c1', 'c2'] }
    expect(judgeSets(racks)).toMatchObject([
      { name: 'ring', parts: ['r1', 'r2', 'r3'], replicas: 6, quorumLostWith: [] },
    ])
    expect(judgeSets(racks, { madeFor: () => 'dc1' })).toHaveLength(1)
  })

  test.for<[string[][], string[]]>([
    // Racks that share zones: data with copies in r1 and r3 loses two of three with zone a.
    [
      [
        ['a1', 'b1'],
        ['b1', 'c1'],
        ['c1', 'a1'],
      ],
      ['a', 'b', 'c'],
    ],
    // Shards: each has its own quorum.
    [
      [
        ['a1', 'b1', 'c1'],
        ['a1', 'b1', 'c1'],
      ],
      [],
    ],
    [
      [
        ['a1', 'a2', 'b1'],
        ['a1', 'b1', 'c1'],
        ['a1', 'b1', 'c1'],
      ],
      ['a'],
    ],
  ])('with pods on %j lose their quorum with the zones %j', ([[r1, r2, r3], zones]) => {
    const placed = { r1: r1 ?? [], r2: r2 ?? [], r3: r3 ?? [] }
    expect(judgeSets(placed)).toMatchObject([{ quorumLostWith: zones }])
  })

  test('are databases of their own with other Services, without one, or made for others', () => {
    const three = { x: ['a1'], y: ['b1'], z: ['c1'] }
    const alone = [{ quorumLostWith: ['a'] }, { quorumLostWith: ['b'] }, { quorumLostWith: ['c'] }]
    expect(judgeSets(three, { serviceName: (set) => set })).toMatchObject(alone)
    expect(judgeSets(three, { serviceName: () => '' })).toMatchObject(alone)
    expect(judgeSets(three, { madeFor: (set) => set })).toMatchObject(alone)
  })
})

test("pods with claims that an operator made without a StatefulSet are its object's", () => {
  const postgres = ownerOf('Cluster', 'pg', 'postgresql.cnpg.io/v1')
  const pods = [
    ...podsOf('pg', ['a1', 'a2', 'b1'], postgres),
    // None of these is a database.
    ...podsOf('build', ['a1'], ownerOf('TaskRun', 'build', 'tekton.dev/v1'), {
      restartPolicy: 'Never',
    }),
    ...podsOf('web', ['a1'], ownerOf('ReplicaSet', 'web'), { volumes: [] }),
    ...podsOf('proxy', ['a1'], ownerOf('Proxy', 'proxy', 'example.com/v1'), { volumes: [] }),
  ]
  expect(judgeCluster(view([], pods))).toMatchObject([
    { namespace: 'db', kind: 'Cluster', name: 'pg', replicas: 3, quorumLostWith: ['a'] },
  ])
})

test('only the policy Parallel makes missing pods while another waits', () => {
  const on = ['a1', 'b1', 'c1']
  expect(judge({ on }).isOrdered).toBe(true)
  expect(judge({ on, set: { podManagementPolicy: 'Parallel' } }).isOrdered).toBe(false)
})

test('a budget blocks a drain when it is used up, and two of them always do', () => {
  const budget = (name: string, disruptionsAllowed: number, app = 'ring') => ({
    metadata: { namespace: 'db', name },
    spec: { selector: { matchLabels: { app } } },
    status: { disruptionsAllowed, currentHealthy: 3, desiredHealthy: 3, expectedPods: 3 },
  })
  const blockers = (...budgets: ClusterView['budgets']) =>
    judge({ on: ['a1', 'b1', 'c1'], view: { budgets } }).drainBlockedBy
  expect(blockers(budget('one', 1), budget('other', 0, 'other'))).toEqual([])
  expect(blockers(budget('none', 0))).toEqual(['none'])
  expect(blockers(budget('x', 1), budget('y', 1))).toEqual(['x', 'y'])
})
