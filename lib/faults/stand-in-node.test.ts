import type { V1Node, V1NodeSpec, V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { takesOver } from './stand-in-node.ts'

const nodeOf = (name: string, spec: V1NodeSpec = {}, ready = 'True'): V1Node => ({
  metadata: { name },
  spec,
  status: { allocatable: { cpu: '2', pods: '10' }, conditions: [{ type: 'Ready', status: ready }] },
})

function podOn(nodeName: string, cpu: string, claimName?: string): V1Pod {
  const containers = [{ name: 'main', resources: { requests: { cpu } } }]
  const volumes = claimName ? [{ name: 'data', persistentVolumeClaim: { claimName } }] : []
  return { spec: { nodeName, containers, volumes } }
}

const DEDICATED = { key: 'dedicated', effect: 'NoSchedule' }
const LEAVING = { key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }
const lost = nodeOf('lost', { taints: [DEDICATED] })
const moving = [podOn('lost', '1', 'a'), podOn('lost', '500m', 'b')]

test.for<[what: string, takes: boolean, node: V1Node, pods: V1Pod[]]>([
  ['an empty node', true, nodeOf('spare'), []],
  ['a node with just enough room', true, nodeOf('spare'), [podOn('spare', '500m')]],
  ['a node with the taint of the group', true, nodeOf('spare', { taints: [DEDICATED] }), []],
  ['a node with room for only one pod', false, nodeOf('spare'), [podOn('spare', '600m')]],
  ['a node with a volume', false, nodeOf('spare'), [podOn('spare', '1m', 'c')]],
  ['a node that is about to be removed', false, nodeOf('spare', { taints: [LEAVING] }), []],
  ['a cordoned node', false, nodeOf('spare', { unschedulable: true }), []],
  ['a node that is not Ready', false, nodeOf('spare', {}, 'False'), []],
])('%s takes over: %s', ([, takes, node, pods]) => {
  expect(takesOver(node, pods, lost, moving)).toBe(takes)
})
