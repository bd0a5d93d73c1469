import { expect, test } from 'vitest'
import { confusedNodes, replicasAt } from './ring.ts'

const members = [
  { address: '10.1.1.2', hostId: 'a', rack: 'r' },
  { address: '10.1.1.3', hostId: 'b', rack: 'r' },
]
const hostIds = new Map([
  ['db-0', 'a'],
  ['db-1', 'b'],
])

test('an address that the ring names leads to its pod by the host id', () => {
  expect(replicasAt(['10.1.1.3', '10.1.9.9', '10.1.1.2'], members, hostIds)).toEqual([
    { address: '10.1.1.2', pod: 'db-0' },
    { address: '10.1.1.3', pod: 'db-1' },
    { address: '10.1.9.9', pod: undefined },
  ])
})

test('a node that has not heard of swapped addresses confuses the pods', () => {
  const views = [{ asked: 'db-2', members }]
  const at = (...ips: string[]) => ips.map((ip, index) => ({ pod: `db-${index}`, ip }))
  expect(confusedNodes(views, at('10.1.1.2', '10.1.1.3'), hostIds)).toEqual([])
  expect(confusedNodes(views, at('10.1.1.3', '10.1.1.2'), hostIds)).toEqual([
    'db-2 takes db-0 (10.1.1.3) for the host b, not a.',
    'db-2 takes db-1 (10.1.1.2) for the host a, not b.',
  ])
})
