import { expect, test } from 'vitest'
import { type Arrival, compareRing } from './compare.ts'
import type { NodeReport } from './read-node.ts'
import { teamNode, volumeOf } from './testing/nodes.ts'

const node = teamNode(0)
const { identity, report, ...unasked } = node
const orders = (sstables: number, partitions: number, compactedAt = 5) => ({
  'shop.orders': { sstables, partitions, compactedAt },
})
const says = (change: NodeReport) => ({
  report: { ...report, ...change, tables: change.tables ?? orders(4, 1000) },
})
const arrival: Arrival = {
  ...says({}),
  node,
  identity,
  pod: 'db-0',
  moves: ['f', 'g'].map((name) => ({
    volume: volumeOf(`vol-${name}0`),
    claim: '',
    template: { name, requestGiB: 1, accessModes: [] },
  })),
  mounts: ['f', 'g'].map((template, at) => ({ template, path: `/mnt/data${at + 1}`, subPath: '' })),
  up: ['host-0'],
  schemas: 1,
}
const UNKNOWN = 'host ID?, tokens?, rack?, directories?, tables?, login?, TLS and rights?'

test.for<[string, string, Partial<Arrival>]>([
  ['no change', '', {}],
  ['a new identity', 'host ID, tokens, rack', { identity: teamNode(1).identity, up: ['host-1'] }],
  ['a stranger in its ring', 'ring', { identity: { ...identity, members: ['a', 'b'] } }],
  ['a node that is down', 'ring', { up: [] }],
  ['two schemas', 'schema', { schemas: 2 }],
  ['no claim', 'directories', { mounts: [] }],
  ['no table', 'tables', says({ tables: {} })],
  ['a missing SSTable of overwrites', 'tables', says({ tables: orders(3, 1000) })],
  ['one partition less', 'tables', says({ tables: orders(4, 999) })],
  ['a flush that hides a loss', 'tables', says({ tables: orders(5, 700) })],
  ['new writes', '', says({ tables: orders(5, 1200) })],
  ['a compaction', '', says({ tables: orders(1, 995, 6) })],
  ['a compaction of expired rows', 'tables?', says({ tables: orders(0, 0, 6) })],
  [
    'a compaction that hides a missing volume',
    'directories',
    says({ tables: orders(1, 1000, 6), directories: report.directories?.slice(1) }),
  ],
  ['an open port, whatever its file says', 'login', says({ demandsLogin: false })],
  [
    'no authorizer',
    'TLS and rights',
    { node: teamNode(0, { protections: { authorizer: 'CassandraAuthorizer' } }) },
  ],
  [
    'a node that still serves',
    'tables?',
    { node: { ...node, identity: { ...identity, mode: 'NORMAL' } } },
  ],
  ['an unasked node', UNKNOWN, { node: unasked }],
  [
    'an unasked node and no data',
    UNKNOWN.replace('tables?', 'tables'),
    { node: unasked, ...says({ tables: orders(0, 0) }) },
  ],
])('a pod with %s gives "%s"', ([, expected, change]) => {
  const found = compareRing([{ ...arrival, ...change }]).filter(({ result }) => result !== 'ok')
  expect(
    found.map(({ check, result }) => check + (result === 'unproven' ? '?' : '')).join(', '),
  ).toBe(expected)
})
