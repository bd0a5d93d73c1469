import { expect, test } from 'vitest'
import type { NumberedSet } from '../../base/model/numbered-set.ts'
import type { OperationRecord } from '../../base/model/operation.ts'
import { type Random, seededRandom } from '../../base/std/random.ts'
import { plainlyKeptIn } from './plainly-kept.ts'
import { siftSets } from './sift-sets.ts'
import { unansweredReads } from './unanswered-reads.ts'

const LAST_READS_NS = 100

/** A small set of a database that now and then does any wrong thing. */
function randomSet(random: Random): OperationRecord[] {
  const rarely = (): boolean => random.next() < 0.04
  const sent = (index: number, sentNs: number): Omit<OperationRecord, 'kind'> => {
    const zone = `zone-${index % 3}`
    const outcome = rarely() ? 'fail' : random.next() < 0.1 ? 'info' : 'ok'
    const doneNs = sentNs + random.int(30)
    return { index, key: 'set', process: zone, zone, outcome, dueNs: sentNs, sentNs, doneNs }
  }
  const inserts = [0, 1, 2].map((index): OperationRecord =>
    Object.assign(sent(index, random.int(60)), {
      kind: 'insert' as const,
      value: String(rarely() ? 0 : index),
    }),
  )
  const timesNs = [random.int(60), random.int(60), ...[100, 101].filter(() => random.next() < 0.9)]
  const reads = timesNs.map((sentNs, index): OperationRecord => {
    const read = sent(index, sentNs)
    const shows = (one: OperationRecord): boolean =>
      (one.outcome === 'ok' || (one.outcome === 'info' && one.index > 0)) &&
      one.sentNs <= read.doneNs &&
      (one.doneNs < sentNs || random.next() < 0.5)
    const found = inserts
      .filter((one) => shows(one) !== rarely())
      .map(({ value = '' }) => ({ value }))
    if (rarely()) found.splice(0, random.int(2), { value: String(random.int(4)) })
    return Object.assign(
      read,
      { kind: 'read-set' as const, found },
      random.next() < 0.8 && { latest: true as const },
    )
  })
  return [...inserts, ...reads]
}

/** All ids share one slot of the table. */
const numberOf = ({ value }: { readonly value?: string }): number => Number(value) * 2 ** 32

function numbered(records: readonly OperationRecord[]): NumberedSet {
  const inserts = records.filter(({ kind }) => kind === 'insert')
  const lists = new Map<string, number[]>()
  return {
    ids: Float64Array.from(inserts, numberOf),
    possibleNs: Float64Array.from(inserts, ({ outcome, sentNs }) =>
      outcome === 'fail' ? Infinity : sentNs,
    ),
    acknowledgedNs: Float64Array.from(inserts, ({ outcome, doneNs }) =>
      outcome === 'ok' ? doneNs : Infinity,
    ),
    reads: records
      .filter(({ kind }) => kind !== 'insert')
      .map(({ outcome, latest = false, found = [], dueNs, sentNs, doneNs }) => ({
        isOk: outcome === 'ok',
        found: lists.getOrInsert(JSON.stringify(found), found.map(numberOf)),
        latest,
        dueNs,
        sentNs,
        doneNs,
      })),
  }
}

test('the quick test passes only sets that the full one passes, and most of those', () => {
  const random = seededRandom('plainly kept')
  const counts = { plain: 0, sound: 0 }
  const wronglyPassed: OperationRecord[][] = []
  for (let turn = 0; turn < 3000; turn += 1) {
    const records = randomSet(random)
    const options = {
      clockUncertaintyNs: turn % 10 === 0 ? Infinity : turn % 2,
      readsMayLag: turn % 3 === 0,
      lastReadsNs: LAST_READS_NS,
    }
    const kept = plainlyKeptIn(numbered(records), options)
    const isSound =
      siftSets(records, options).size === 0 &&
      unansweredReads([{ kind: 'read-set', key: 'set' }], records, LAST_READS_NS).length === 0
    const acknowledged = records.filter(
      ({ kind, outcome }) => kind === 'insert' && outcome === 'ok',
    )
    if (kept !== undefined && (!isSound || kept !== acknowledged.length))
      wronglyPassed.push(records)
    counts.plain += Number(kept !== undefined)
    counts.sound += Number(isSound)
  }
  expect(wronglyPassed.slice(0, 1)).toEqual([])
  expect(counts.plain).toBeGreaterThan(0.6 * counts.sound)
})

/** Judges a set in which all inserts but the last were acknowledged, and were found by the last read. */
function keptOf(ids: readonly number[]): number | undefined {
  const last = { dueNs: LAST_READS_NS, sentNs: LAST_READS_NS, doneNs: LAST_READS_NS + 1 }
  const set = {
    ids: Float64Array.from(ids),
    possibleNs: new Float64Array(ids.length),
    acknowledgedNs: new Float64Array(ids.length).fill(Infinity, -1),
    reads: [{ isOk: true, latest: true, found: ids.slice(0, -1), ...last }],
  }
  return plainlyKeptIn(set, { clockUncertaintyNs: 0, lastReadsNs: LAST_READS_NS })
}

test('a set that is too large for the table needs a closer look', () => {
  const kept = [255, 600].map((length) => keptOf(Array.from({ length }, (_, at) => at)))
  expect(kept).toEqual([254, undefined])
})

test('a set with an id twice is not judged by what the table still has of another set', () => {
  expect([keptOf([1, 2]), keptOf([1, 1])]).toEqual([1, undefined])
})

/** Each read is at its own moment. The one insert has no answer, and the last read has it. */
function isPlain(...reads: [kind: 'primary' | 'replica' | 'failed', found: number[]][]): boolean {
  const set = {
    ids: Float64Array.of(1),
    possibleNs: Float64Array.of(0),
    acknowledgedNs: Float64Array.of(Infinity),
    reads: [...reads, ['primary', [1]] as const].map(([kind, found], at) => {
      const atNs = at === reads.length ? LAST_READS_NS : 10 * (at + 1)
      return {
        isOk: kind !== 'failed',
        latest: kind !== 'replica',
        found,
        dueNs: atNs,
        sentNs: atNs,
        doneNs: atNs,
      }
    }),
  }
  const options = { clockUncertaintyNs: 0, readsMayLag: true, lastReadsNs: LAST_READS_NS }
  return plainlyKeptIn(set, options) !== undefined
}

test('only an answer of the primary makes a write known, or misses it', () => {
  const shown = [1]
  expect(isPlain(['primary', shown], ['failed', []])).toBe(true)
  expect(isPlain(['primary', shown], ['replica', []])).toBe(true)
  expect(isPlain(['replica', shown], ['primary', []])).toBe(true)
  expect(isPlain(['replica', shown], ['primary', shown], ['primary', []])).toBe(false)
})
