import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { findMissingWrites, isUpToDate, type LossScope } from './missing-writes.ts'
import { found, record } from './testing/records.ts'

const S = 1e9
const write = (value: string, coordinator: string, at: number, zone = 'a') =>
  record({ kind: 'insert', value, coordinator, zone, sentNs: at * S, doneNs: at * S + 1 })
const read = (zone: string, coordinator: string | undefined, ids: string[], at = 200) =>
  record({
    kind: 'read-set',
    zone,
    found: found(...ids),
    sentNs: at * S,
    doneNs: at * S + 1,
    ...(coordinator && { coordinator }),
  })
const failover = [write('before', 'old', 10), write('after', 'new', 90)]
const ALL = ['before', 'after']

function search(writes: OperationRecord[], reads: OperationRecord[], more?: Partial<LossScope>) {
  const scope = { fromNs: 0, graceNs: S, ignoresOldPrimary: true, ...more }
  const { missing, stale, missedIn: _reads, ...rest } = findMissingWrites(writes, reads, scope)
  return { missing: missing.map(({ value }) => value), stale: stale.length, ...rest }
}
const clean = { missing: [], unsought: [], stale: 0, endsStale: false, unreadSets: 0 }
const stale = { ...clean, stale: 1, endsStale: true }

test('a write that the current primary has is not lost, whatever the old one answers', () => {
  expect(search(failover, [read('a', 'new', ALL), read('b', 'old', ['before'])])).toEqual(stale)
  expect(search(failover.slice(1), [read('a', 'new', ['after']), read('b', 'old', [])])).toEqual(
    stale,
  )
})

test('a write that only the old primary has is lost', () => {
  expect(search(failover, [read('a', 'new', ['after']), read('b', 'old', ['before'])])).toEqual({
    ...stale,
    missing: ['before'],
  })
})

test('a set that only the old primary has shown was not read', () => {
  expect(search(failover, [read('a', 'old', ['before'])])).toEqual({ ...stale, unreadSets: 1 })
})

test('a repeated read ends the staleness, and a stale one does not undo an earlier answer', () => {
  const [old, current] = [read('a', 'old', ['before']), read('a', 'new', ALL, 210)]
  expect(search(failover, [current, old])).toEqual({ ...stale, endsStale: false })
  expect(search(failover, [current, read('a', 'old', ['before'], 220)])).toEqual(stale)
})

test('an old primary that has caught up is not stale', () => {
  expect(search(failover, [read('a', 'old', ALL)])).toEqual(clean)
  expect(search(failover, [read('a', 'old', ['after'])])).toEqual({ ...clean, missing: ['before'] })
})

test('a primary that restarts empty under another name has lost the writes', () => {
  expect(search(failover, [read('a', 'restarted', [])])).toEqual({ ...clean, missing: ALL })
})

test('an old primary that takes over again has lost the writes of its successor', () => {
  const writes = [...failover, write('again', 'old', 150)]
  expect(search(writes, [read('a', 'old', ['before', 'again'])])).toEqual({
    ...clean,
    missing: ['after'],
  })
})

test('of two servers that both take writes, the successor is the current primary', () => {
  const writes = [...failover, write('split', 'old', 91)]
  const reads = [read('a', 'old', ['before', 'split']), read('b', 'new', ALL)]
  expect(search(writes, reads)).toEqual({ ...stale, missing: ['split'] })
})

test('writes of a zone that is cut off, and later ones, do not tell who is the primary', () => {
  const reads = [read('a', 'new', ALL)]
  expect(search([...failover, write('cut off', 'old', 150, 'c')], reads)).toEqual({
    ...clean,
    missing: ['cut off'],
  })
  const later = [...failover, write('also', 'old', 20), write('later', 'old', 250)]
  expect(search(later, reads)).toEqual({ ...clean, missing: ['also'] })
})

test('no read is stale if the servers have no names, or if all of them take writes', () => {
  const lost = { ...clean, missing: ['after'] }
  const current = read('a', 'new', ALL)
  expect(search(failover, [current, read('b', undefined, ['before'])])).toEqual(lost)
  expect(
    search(failover, [current, read('b', 'old', ['before'])], { ignoresOldPrimary: false }),
  ).toEqual(lost)
  const unnamed = failover.map(({ coordinator: _server, ...rest }) => rest)
  expect(search(unnamed, [read('a', undefined, ALL), read('b', 'old', ['before'])])).toEqual(lost)
})

test('a write without the name of its server does not change who the primary is', () => {
  const { coordinator: _server, ...unnamed } = write('unnamed', '', 170)
  const writes = [...failover, write('again', 'old', 150), unnamed]
  const reads = [read('a', 'old', ['before', 'again', 'unnamed'])]
  expect(search(writes, reads)).toEqual({ ...clean, missing: ['after'] })
})

test('a write that was acknowledged just before the read need not show', () => {
  expect(search([write('fresh', 'new', 199.5)], [read('a', 'new', [])])).toEqual(clean)
})

test('a write that the current primary took and does not show is lost', () => {
  expect(search(failover, [read('a', 'new', ['before'])])).toEqual({ ...clean, missing: ['after'] })
})

test("a write that one zone's last read lacks is lost, but not one that it lacked earlier", () => {
  const [lacking, whole] = [read('a', 'new', ['after']), read('b', 'new', ALL, 210)]
  expect(search(failover, [lacking, whole])).toEqual({ ...clean, missing: ['before'] })
  expect(search(failover, [lacking, { ...whole, zone: 'a' }])).toEqual(clean)
  expect(search(failover, [lacking, whole], { fromNs: 205 * S, earlierGraceNs: S })).toEqual(clean)
})

test('a read that did not look for a receipt does not undo an earlier miss', () => {
  const missedIt = { ...read('a', 'new', ['after']), missed: ['before'] }
  const later = { ...read('a', 'new', ['after'], 210), missed: [] }
  expect(search(failover, [missedIt, later]).missing).toEqual(['before'])
  expect(search(failover, [missedIt, { ...later, found: found(...ALL) }])).toEqual(clean)
})

test('if the search gets no answer, the last earlier read decides, with its own grace', () => {
  const early = [read('b', 'new', ALL, 91), read('a', 'new', [], 93)]
  const [fromNs, unread] = [200 * S, { ...clean, unreadSets: 1 }]
  expect(search(failover, early, { fromNs })).toEqual(unread)
  const scope = { fromNs, earlierGraceNs: 5 * S }
  expect(search(failover, early, scope)).toEqual({ ...unread, missing: ['before'] })
  expect(search(failover, [read('a', 'old', ['before'], 150)], scope)).toEqual(unread)
})

test('reads from before the search do not tell who is the primary', () => {
  const writes = [...failover, write('cut off', 'old', 150, 'c')]
  const reads = [read('c', 'old', ['before', 'cut off'], 160), read('a', 'new', ALL)]
  expect(search(writes, reads, { fromNs: 200 * S })).toEqual({ ...clean, missing: ['cut off'] })
})

test('a replica is up to date if it lacks only recent writes', () => {
  const reads = [read('a', 'r', ALL), read('a', 'r', ['before'], 100), read('a', 'r', ['before'])]
  expect(reads.map(isUpToDate(failover, 30 * S))).toEqual([true, true, false])
})

test('a replica is behind only by the receipts that it has missed', () => {
  const reads = [[], ['before']].map((missed) => Object.assign(read('a', 'r', []), { missed }))
  expect(reads.map(isUpToDate(failover, 30 * S))).toEqual([true, false])
})

test('without receipts, only the number of ids tells how far a replica is', () => {
  expect(isUpToDate(failover, 30 * S)(read('a', 'r', ['after'], 100))).toBe(true)
})

test('a write whose receipt no reader knew is unsought, once it is old enough', () => {
  const [old, young] = [write('old', 'new', 90), write('young', 'new', 199.5)]
  expect(search([old, young], [{ ...read('a', 'new', []), missed: [] }]).unsought).toEqual([old])
})
