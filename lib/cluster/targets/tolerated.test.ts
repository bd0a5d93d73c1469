import { expect, test } from 'vitest'
import { manifestsInScope } from '../manifests/transform/in-scope.ts'
import { scopeOf } from './scope.ts'
import { notesOnTolerated, taintsOfGroups } from './tolerated.ts'

const GROUP = 'eks.amazonaws.com/nodegroup'
const qa = { key: 'team', value: 'qa', effect: 'NoSchedule' }
const node = (name: string, group: string, ...taints: (typeof qa)[]) => ({
  metadata: { name, labels: { [GROUP]: group } },
  spec: { taints },
})
const named = (key: string) => ({ ...qa, key })

test('only the lasting taints that a whole named group has are tolerated', () => {
  const passing = [
    'node.kubernetes.io/unschedulable',
    'karpenter.sh/disrupted',
    'eks-arc-zonal-shift/impaired-zone',
    'ebs.csi.aws.com/agent-not-ready',
  ].map(named)
  const nodes = [
    node('a', 'chaos', qa, named('broken'), ...passing),
    node('b', 'chaos', qa, ...passing),
    node('c', 'gpu', named('gpu')),
  ]
  expect(taintsOfGroups(['chaos', 'absent'], nodes)).toEqual([qa])
  expect(taintsOfGroups([], nodes)).toEqual([])
})

test('a tolerated taint no longer keeps the pods off nodes outside the scope, so a label must', () => {
  const nodes = [node('a', 'chaos', qa), node('b', 'other', qa)]
  const zones = [{ name: 'z', nodes: [{ name: 'a' }] }]
  const whole = { nodeGroups: ['*'], maxBlastRadius: 1 }
  expect(scopeOf(nodes, zones, whole).label).toBeUndefined()
  expect(scopeOf(nodes, zones, { ...whole, tolerated: [qa] }).label?.values).toEqual(['chaos'])
})

test('pods and the clusters of an operator get the tolerations, also without any label', () => {
  const objects = [
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec: { containers: [] } },
    { apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', metadata: { name: 'a' }, spec: {} },
  ].map((object) => ({ object, origin: 'test' }))
  expect(manifestsInScope(objects, { tolerated: [qa] })).toMatchObject([
    { object: { spec: { tolerations: [qa] } } },
    { object: { spec: { affinity: { tolerations: [qa] } } } },
  ])
})

test('a group without nodes, and a taint that only some nodes of a group have, are named', () => {
  const nodes = [node('a', 'chaos', qa), node('b', 'chaos'), node('c', 'whole', qa)]
  expect(notesOnTolerated(['chaoss', 'chaos', 'whole'], nodes, nodes)).toEqual([
    '"tolerateTaintsOf" in the consent names chaoss, but no node is in such a group.',
    'The taint team=qa:NoSchedule does not count as one of the group chaos, because it is missing on b.',
  ])
})

test('nodes outside the scope say nothing about the taints that a run tolerates', () => {
  const nodes = [node('a', 'chaos', qa), node('b', 'chaos'), node('c', 'other', qa)]
  const inScope = nodes.slice(0, 1)
  expect(taintsOfGroups(['chaos'], inScope)).toEqual([qa])
  expect(notesOnTolerated(['chaos', 'other'], inScope, nodes)).toEqual([
    '"tolerateTaintsOf" in the consent names other, but this run may use no node of that group.',
  ])
})
