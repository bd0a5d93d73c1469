import type { V1Pod, V1PodSpec } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import type { PlacedWorkload } from '../../../base/model/copy.ts'
import { Seats } from './seats.ts'

const NODES = ['a1', 'a2', 'b1'].map((name) => ({
  metadata: { name, labels: { 'topology.kubernetes.io/zone': name.charAt(0) } },
}))

function pod(name: string, owner: string, spec: Partial<V1PodSpec> = {}): V1Pod {
  const [kind = '', ownerName = ''] = owner.split('/')
  const ownerReferences = [{ apiVersion: '', uid: '', kind, name: ownerName }]
  return {
    metadata: { name, ownerReferences, labels: { 'pod-template-hash': 'h' } },
    spec: { containers: [], ...spec },
  }
}

const seatsOf = (kind: string, pods: PlacedWorkload['pods']) =>
  new Seats([{ kind, name: 'db', pods }], NODES)
const ofSet = () =>
  seatsOf(
    'StatefulSet',
    ['a', 'b', 'a'].map((zone, index) => ({ name: `db-${index}`, zone })),
  )

test("a StatefulSet's pods get their zones by name, in any order", () => {
  const seats = ofSet()
  const nodes = [3, 1, 2, 0, 2].map((index) =>
    seats.nodeFor(pod(`db-${index}`, 'StatefulSet/db'), [], []),
  )
  expect(nodes).toEqual([undefined, 'b1', 'a1', 'a2', 'a1'])
})

test('a pod of a Deployment takes the seat of one that is gone', () => {
  const seats = seatsOf('Deployment', [{ zone: 'a' }, { zone: 'b' }])
  const pods = ['x', 'y', 'z'].map((name) => pod(name, 'ReplicaSet/db-h'))
  expect(pods.map((one) => seats.nodeFor(one, [], pods))).toEqual(['a1', 'b1', undefined])
  expect(seats.nodeFor(pod('z', 'ReplicaSet/db-h'), [], pods.slice(1))).toBe('a1')
})

test("an operator's pod follows the Job that filled its volume, even with other numbers", () => {
  const seats = seatsOf('Cluster', [
    { name: 'db-2', zone: 'b', claims: ['db-2'] },
    { name: 'db-7', zone: 'a', claims: ['db-7'] },
  ])
  const nodes = ['db-1', 'db-2'].flatMap((claimName) => {
    const spec = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] }
    const server = pod(claimName, 'Cluster/db', spec)
    return [pod(`${claimName}-join`, 'Job/join', spec), server].map((one) =>
      seats.nodeFor(one, [{ metadata: server.metadata ?? {} }], []),
    )
  })
  expect(nodes).toEqual(['b1', 'b1', 'a1', 'a1'])
})

test('a pod in another zone, or without a node, leaves its seat empty', () => {
  const on = (...nodes: string[]) =>
    ofSet().empty(
      nodes.map((nodeName, index) => pod(`db-${index}`, 'StatefulSet/db', { nodeName })),
    )
  expect(on('a1', 'b1', 'a1')).toEqual([])
  expect(on('a1', 'b1', '')).toEqual(['StatefulSet db lacks db-2 in a.'])
  expect(on('b1', 'a1', 'a1')).toHaveLength(2)
  const twice = seatsOf('Deployment', [{ zone: 'a' }, { zone: 'a' }])
  expect(
    twice.empty(['a1', 'b1'].map((nodeName) => pod(nodeName, 'ReplicaSet/db-h', { nodeName }))),
  ).toHaveLength(1)
})

test('a pod that selects no node of its zone is an error', () => {
  expect(() =>
    ofSet().nodeFor(pod('db-0', 'StatefulSet/db', { nodeSelector: { pool: 'db' } }), [], []),
  ).toThrow("can't start in a")
})
