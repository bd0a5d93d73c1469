import { expect, test } from 'vitest'
import type { OperationRecord, Schedule } from '../../lib/base/model/operation.ts'
import { listed } from '../../lib/traffic/workloads/testing/listed.ts'
import { checkDurability } from '../../lib/verdict/checkers/durability.ts'
import { checkStaleness } from '../../lib/verdict/checkers/staleness.ts'

/** The load must be light and even, and still find what a database does wrong. */

const clients = ['a', 'b', 'c'].map((zone) => ({ process: zone, zone }))
const LOAD = { workload: 'set', seed: '1', clients, durationMs: 60_000, ratePerSecond: 20 } as const
const SEEDS = ['1', '2', '3', '4', '5', '6', '7', '8']

/** How often a read returns an id. Both times are in seconds. */
type Copies = (written: number, read: number, isFirstId: boolean) => number

function historyOf(schedules: readonly Schedule[], copies: Copies = () => 1): OperationRecord[] {
  const all = schedules.flatMap(({ operations, process, zone }) =>
    operations.map((one) => ({
      ...one,
      process,
      zone,
      sentNs: one.dueNs,
      doneNs: one.dueNs + 5e6,
    })),
  )
  const inserts = all.filter(({ kind }) => kind === 'insert')
  const bySet = Map.groupBy(inserts, ({ key }) => key)
  const foundBy = ({ key, dueNs }: (typeof all)[number]) =>
    (bySet.get(key) ?? [])
      .filter((insert) => insert.dueNs < dueNs)
      .flatMap((insert) => {
        const length = copies(insert.dueNs / 1e9, dueNs / 1e9, insert === inserts[0])
        return Array.from({ length }, () => ({ value: insert.value! }))
      })
  return all.map((one) => ({
    ...one,
    outcome: 'ok',
    found: one.kind === 'insert' ? [] : foundBy(one),
  }))
}

const readsOf = ({ operations }: Schedule) =>
  operations.filter(({ kind, dueNs }) => kind === 'read-set' && dueNs < 60e9)

test.for([0.5, 20, 100])('at %d operations a second, no read returns many ids', (ratePerSecond) => {
  const history = historyOf(listed({ ...LOAD, ratePerSecond }))
  expect(Math.max(...history.map(({ found = [] }) => found.length))).toBeLessThanOrEqual(72)
  expect(checkDurability(history, { clockUncertaintyNs: 1e6 }).verdict).toBe('true')
})

test.for<[string, 'lost' | 'stale' | 'duplicated', Copies]>([
  ['one id goes at the very end', 'lost', (_, read, isFirst) => Number(!isFirst || read < 60)],
  [
    'one id doubles at the very end',
    'duplicated',
    (_, read, isFirst) => (isFirst && read > 60 ? 2 : 1),
  ],
  [
    'reads lag by 0.1 s for 5 s',
    'stale',
    (written, read) => Number(read < 30 || read > 35 || written < read - 0.1),
  ],
  [
    'a second of writes is away for 5 s',
    'stale',
    (written, read) => Number(read < 30 || read > 35 || Math.floor(written) !== 10),
  ],
])('if %s, each seed finds ids that are %s', ([, kind, copies]) => {
  for (const seed of SEEDS) {
    const history = historyOf(listed({ ...LOAD, seed }), copies)
    const { evidence } = checkDurability(history, { clockUncertaintyNs: 1e6 })
    expect(evidence.counts[kind]).toBeGreaterThan(0)
  }
})

test.for([2, 3, 6, 9])("a zone's reads reach all of %i servers that take turns", (servers) => {
  for (const schedule of listed({ ...LOAD, workload: 'sweep', sets: 96 })) {
    const reads = readsOf(schedule)
    for (let server = 0; server < servers; server += 1) {
      const { length } = reads.filter(({ index }) => Math.floor(index / 3) % servers === server)
      expect(length).toBeGreaterThan(reads.length / servers / 2)
    }
  }
})

test('by default, each zone reads once in each second', () => {
  for (const schedule of listed(LOAD)) {
    const seconds = readsOf(schedule).map(({ dueNs }) => Math.floor(dueNs / 1e9))
    expect(seconds).toEqual(Array.from({ length: 60 }, (_, at) => at))
  }
})

test.for([0, 0.4, 0.75, 1])('the share %d of reads is kept', (readShare) => {
  expect(readsOf(listed({ ...LOAD, readShare })[0]!)).toHaveLength(1200 * readShare)
})

test.for([100, 600, 3000])('the stalest read shows that replicas lag by about %i ms', (lagMs) => {
  const schedules = listed({ ...LOAD, readShare: 0.1, latestShare: 0.5 })
  const history = historyOf(schedules, (written, read) => Number(written < read - lagMs / 1000))
  const { servers } = checkStaleness(history, { clockUncertaintyNs: 0 }).evidence
  expect(Math.max(...servers.map(({ atMostMs }) => atMostMs.max))).toBeCloseTo(lagMs, -2)
})
