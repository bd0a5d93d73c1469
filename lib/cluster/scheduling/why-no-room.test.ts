import type { V1Node, V1Pod, V1PodSpec } from '@kubernetes/client-node'
import { describe, expect, test } from 'vitest'
import { whyNever, whyNoRoom } from './why-no-room.ts'

const node = (name: string, memory = '4Gi', spec: V1Node['spec'] = {}): V1Node => ({
  metadata: { name, labels: { 'kubernetes.io/hostname': name } },
  spec,
  status: { allocatable: { cpu: '2', memory, pods: '17' } },
})
const taking = (nodeName: string, requests: Record<string, string>): V1Pod => ({
  metadata: { name: `on-${nodeName}`, namespace: 'other' },
  spec: { nodeName, containers: [{ name: 'c', resources: { requests } }] },
})
const ring = (requests: Record<string, string>, replicas = 3, more: Partial<V1PodSpec> = {}) => ({
  metadata: { name: 'ring', namespace: 'db' },
  spec: {
    replicas,
    selector: { matchLabels: { app: 'ring' } },
    template: {
      metadata: { labels: { app: 'ring' } },
      spec: { containers: [{ name: 'c', resources: { requests } }], ...more },
    },
  },
})
const three = ['a', 'b', 'c'].map((name) => node(name))

describe('whyNoRoom', () => {
  test('says nothing where all pods find a node', () => {
    expect(whyNoRoom(ring({ memory: '3Gi' }), three, [])).toEqual([])
    // Two pods fit on each node if no room is wasted.
    expect(whyNoRoom(ring({ memory: '2Gi' }, 6), three, [])).toEqual([])
  })

  test('tells a pod that is larger than every node from one that waits for room', () => {
    expect(whyNoRoom(ring({ memory: '5Gi' }, 1), [...three, node('d', '4500Mi')], [])).toEqual([
      {
        pod: 'ring-0',
        text: 'ring-0 asks for 5 GiB of memory, and the roomiest node that may take it has 4.3 GiB.',
        zones: [],
        lacksOnlyRoom: true,
        isForGood: true,
        tainted: [],
      },
    ])
    const others = three.map(({ metadata }) => taking(metadata?.name ?? '', { memory: '820Mi' }))
    expect(whyNoRoom(ring({ memory: '4Gi' }, 1), three, others)).toEqual([
      {
        pod: 'ring-0',
        text: 'ring-0 asks for 4 GiB of memory, and the roomiest node that may take it has 3.1 GiB free.',
        zones: [],
        lacksOnlyRoom: true,
        isForGood: false,
        tainted: [],
      },
    ])
  })

  test('names the pods that come too late, by their ordinals', () => {
    const set = ring({ cpu: '1500m' }, 5)
    const found = whyNoRoom({ ...set, spec: { ...set.spec, ordinals: { start: 2 } } }, three, [])
    expect(found.map(({ pod }) => pod)).toEqual(['ring-5', 'ring-6'])
    expect(found[0]?.text).toBe(
      'ring-5 asks for 1.5 processors, and the roomiest node that may take it has 0.5 processors free.',
    )
  })

  test('names all resources where no node has them together', () => {
    const others = [taking('a', { cpu: '1500m' }), taking('b', { memory: '3Gi' })]
    const [found] = whyNoRoom(ring({ cpu: '1', memory: '2Gi' }, 1), three.slice(0, 2), others)
    expect(found?.text).toBe(
      'ring-0 asks for 1 processor and 2 GiB of memory, and no node has all of that free.',
    )
  })

  test('says what else keeps a pod off', () => {
    const apart = {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          {
            topologyKey: 'kubernetes.io/hostname',
            labelSelector: { matchLabels: { app: 'ring' } },
          },
        ],
      },
    }
    const nodes = [...three, node('d', '4Gi', { unschedulable: true })]
    expect(whyNoRoom(ring({}, 4, { affinity: apart }), nodes, [])).toEqual([
      {
        pod: 'ring-3',
        tainted: [],
        text: 'ring-3 has no node. The nodes are ruled out by pod affinity or anti-affinity (3), a cordon (1).',
        zones: [],
        lacksOnlyRoom: false,
        isForGood: false,
      },
    ])
  })
})

test('a selector that matches no node is for good, a taint and a cordon are not', () => {
  const { template } = ring({}, 1, { nodeSelector: { disk: 'ssd' } }).spec
  const pod = { ...template, metadata: { name: 'ring-0' } }
  expect(whyNever(pod, three)).toBe(
    'ring-0 has no node: its node selector and affinity match none of the 3. None has the label disk=ssd.',
  )
  const closed = node('a', '4Gi', {
    taints: [{ key: 'x', effect: 'NoSchedule' }],
    unschedulable: true,
  })
  expect(whyNever({ metadata: {}, spec: { containers: [] } }, [closed])).toBeUndefined()
})

test('a pod is looked at equally often in a small and in a large cluster', () => {
  const looks = (count: number): number => {
    const containers = [{ name: 'c', resources: { requests: { cpu: '100m' } } }]
    const term = { topologyKey: 'host', labelSelector: { matchLabels: { app: 'db' } } }
    const spec = {
      containers,
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
      topologySpreadConstraints: [{ ...term, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' }],
    }
    const template = { metadata: { labels: { app: 'db' } }, spec }
    const many = Array.from({ length: count }, (_, at) => ({
      metadata: { name: `n${at}`, labels: { host: `n${at}` } },
      status: { allocatable: { cpu: '16', pods: '110' } },
    }))
    let seen = 0
    const watched = {
      get spec() {
        seen += 1
        return { nodeName: 'n0', containers }
      },
    }
    const database = { metadata: { name: 'db' }, spec: { replicas: 3, selector: {}, template } }
    expect(whyNoRoom(database, many, [watched])).toEqual([])
    return seen
  }
  expect(looks(100)).toBe(looks(10))
})
