import { expect, test } from 'vitest'
import { maySuit } from './may-grow.ts'

const TYPE = 'node.kubernetes.io/instance-type'
const group = (name: string) => ({
  name,
  label: { key: 'group', value: name },
  zones: ['a'],
  taints: [],
  mayEraseDisks: false,
})
const pod = (nodeSelector: Record<string, string>, memory = '1Gi') => ({
  spec: { nodeSelector, containers: [{ name: 'c', resources: { requests: { memory } } }] },
})

test.for<[Record<string, string>, boolean]>([
  [{}, true],
  [{ team: 'db' }, true],
  [{ team: 'web' }, false],
  [{ disk: 'ssd' }, false],
  [{ [TYPE]: 'm5.large' }, true],
  [{ [TYPE]: 'r5.large' }, false],
  [{ 'kubernetes.io/arch': 'arm64' }, true],
])('a NodePool and the selector %j', ([selector, suits]) => {
  const requirements = [{ key: TYPE, operator: 'In', values: ['m5.large'] }]
  const pool = { name: 'db', labels: { team: 'db' }, taints: [], requirements }
  expect(maySuit(group('karpenter/db'), pod(selector), [], [pool])).toBe(suits)
})

test('a node group grows only nodes like those that it has', () => {
  const status = { allocatable: { memory: '4Gi', pods: '17' } }
  const node = { metadata: { labels: { group: 'db' } }, status }
  const tainted = { ...node, spec: { taints: [{ key: 'team', effect: 'NoSchedule' }] } }
  expect([
    maySuit(group('db'), pod({}), [node], []),
    maySuit(group('db'), pod({}, '5Gi'), [node], []),
    maySuit(group('db'), pod({ disk: 'ssd' }), [node], []),
    maySuit(group('db'), pod({}), [tainted], []),
  ]).toEqual([true, false, false, false])
})
