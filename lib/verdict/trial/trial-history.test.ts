import { describe, expect, test } from 'vitest'
import { found, record } from '../checkers/testing/records.ts'
import { NO_RECORD, type OperationRecord } from '../../base/model/operation.ts'
import { TrialHistory } from './trial-history.ts'

const read = (dueNs: number, rest = {}) =>
  record({ kind: 'read-set', zone: 'a', dueNs, sentNs: dueNs, doneNs: dueNs + 1e6, ...rest })

test('a window stays steady when the next operation reports in with a corrected time', () => {
  const served = Array.from({ length: 60 }, (_, i) => read(i * 1e8))
  const waiting = new TrialHistory(
    [...served, read(6e9, { outcome: 'info', error: NO_RECORD })],
    false,
    true,
  )
  const window = { fromNs: 0, untilNs: waiting.settledNs(['a'], 0, 8e9), steadyNs: 5e9 }
  expect(waiting.service(['a'], window).reads.resumed).toBe(true)

  const ended = new TrialHistory([...served, read(6e9 - 2e6, { outcome: 'fail' })], false, true)

  expect(ended.service(['a'], window).reads).toEqual(waiting.service(['a'], window).reads)
})

test('pinned writes count for the data, but not for the service', () => {
  const writes = Array.from({ length: 100 }, (_, i) =>
    read(i * 1e8, {
      kind: 'insert',
      ...(i % 5 === 0 && { pinned: true, outcome: i ? 'fail' : 'ok' }),
    }),
  )
  const history = new TrialHistory(writes, false, true)
  const { outage, stoppedMs } = history.service(['a'], {
    fromNs: 0,
    untilNs: 10e9,
    steadyNs: 5e9,
  }).writes

  expect([history.acknowledged.length, outage.badMs, stoppedMs]).toEqual([81, 0, 0])
})

test('reads stop while they fail, and while a replica is over 30 s behind', () => {
  const write = read(0, { kind: 'insert', value: 'v' })
  const stoppedMs = (bad: object) => {
    const reads = Array.from({ length: 60 }, (_, at) =>
      read(at * 1e9, { found: found('v'), ...(at >= 20 && at < 40 && bad) }),
    )
    const window = { fromNs: 0, untilNs: 60e9, steadyNs: 5e9 }
    return new TrialHistory([write, ...reads], true, true).service(['a'], window).reads.stoppedMs
  }

  expect([{ outcome: 'fail' }, { found: [] }].map(stoppedMs)).toEqual([20_000, 9000])
})

test('the writers of some zones leave out the server that a cut-off zone writes to', () => {
  const writes = [
    read(0, { kind: 'insert', coordinator: 'old' }),
    read(0, { kind: 'insert', coordinator: 'new', zone: 'b' }),
  ]

  expect(new TrialHistory(writes, false, true).writers(['b'], 0, 1e9)).toEqual(['new'])
})

test('only a last read of the latest state shows that an unacknowledged write has vanished', () => {
  const insert = (value: string, outcome: 'ok' | 'info') =>
    record({ kind: 'insert', value, outcome, sentNs: 0, doneNs: 0 })
  const latest = { latest: true, found: [] }
  const vanished = (last: OperationRecord, stale: OperationRecord[] = []) => {
    const shown = read(1, { found: found('acknowledged', 'unsure', '') })
    const failed = read(2, { outcome: 'info' })
    const records = [insert('acknowledged', 'ok'), insert('unsure', 'info'), shown, failed, last]
    return new TrialHistory(records, true, true)
      .vanished(10, new Set(stale))
      .map(({ value }) => value)
  }
  const last = read(10, latest)

  expect(vanished(last)).toEqual(['unsure'])
  expect(vanished(last, [last])).toEqual([])
  expect(vanished(read(9, latest))).toEqual([])
  expect(vanished(read(10, { found: [] }))).toEqual([])
})

test('without last reads, an earlier one proves a loss after 5 s, and only once the load has ended', () => {
  const write = record({ kind: 'insert', zone: 'a', value: 'x', sentNs: 0, doneNs: 0 })
  const lostAfter = (readNs: number, stoppedNs: number) =>
    new TrialHistory([write, read(readNs, { found: [] })], false, false).missingAtEnd(
      ['a'],
      stoppedNs,
    ).missing.length

  expect([lostAfter(6e9, 60e9), lostAfter(4e9, 60e9), lostAfter(6e9, Infinity)]).toEqual([1, 0, 0])
})

describe('the background load', () => {
  const background = { background: true }
  const window = { fromNs: 0, untilNs: 60e9, steadyNs: 5e9 }

  test('says nothing about the service, even if it fails, is late or leaves no record', () => {
    const logged = Array.from({ length: 60 }, (_, at) => read(at * 1e9))
    const inDoubt = logged.flatMap(({ dueNs }) => [
      read(dueNs, { ...background, outcome: 'fail', sentNs: dueNs + 1e9, doneNs: dueNs + 2e9 }),
      read(dueNs, { ...background, outcome: 'info', error: NO_RECORD }),
    ])
    const history = new TrialHistory([...logged, ...inDoubt], false, true)

    const { reads } = new TrialHistory(logged, false, true).service(['a'], window)
    expect(history.service(['a'], window)).toMatchObject({ reads, unrecorded: [] })
    expect(history.unrecordedSince(0)).toEqual([])
  })

  test('need not read every set during the fault, but must at the end', () => {
    const [sampled, unread] = ['sampled', 'unread'].map((key) =>
      read(0, { ...background, kind: 'insert', key, value: key }),
    )
    const reads = [30e9, 70e9].map((ns) => read(ns, { ...background, key: 'sampled', found: [] }))
    const history = new TrialHistory([sampled!, unread!, ...reads], false, true)

    expect(history.missingInDark(['a'], { ...window, steadyNs: window.untilNs })).toMatchObject({
      missing: [sampled],
      unreadSets: 0,
    })
    expect(history.missingAtEnd(['a'], 60e9)).toMatchObject({ missing: [sampled], unreadSets: 1 })
  })
})

describe('stale reads', () => {
  const write = read(0, { kind: 'insert', value: 'v' })
  const [early, late] = [10e9, 30e9].map((ns) => read(ns, { found: [] }))
  const whole = read(40e9, { found: found('v'), stale: true })
  const history = new TrialHistory([write, early!, late!, whole], false, true)

  test('count only in the window that is judged, whatever the history says', () => {
    const { load } = history.service(['a'], { fromNs: 20e9, untilNs: 60e9, steadyNs: 5e9 })
    expect(load.logged.map(({ stale }) => stale)).toEqual([undefined, undefined, true, undefined])
  })

  test('are marked for the checks that see only some records', () => {
    expect(history.marked([write, early!]).map(({ stale }) => stale)).toEqual([undefined, true])
  })
})

test.for(['insert', 'read-set'])(
  'service is steady since the last bad second of each %s',
  (kind) => {
    const records = Array.from({ length: 120 }, (_, at) =>
      read(at * 25e7, { kind, ...(at >= 40 && at < 56 && { outcome: 'fail' }) }),
    )
    const window = { fromNs: 0, untilNs: 30e9, steadyNs: 5e9 }
    expect(new TrialHistory(records, false, true).service(['a'], window).steadySinceNs).toBe(14e9)
  },
)

test('nothing waits for the record of another zone, or of the background load', () => {
  const silent = { outcome: 'info', error: NO_RECORD }
  const records = [read(1e9, { ...silent, zone: 'b' }), read(1e9, { ...silent, background: true })]
  expect(new TrialHistory(records, false, true).settledNs(['a'], 0, 8e9)).toBe(8e9)
})

test("a replica's answer at the end proves no loss", () => {
  const records = [read(0, { kind: 'insert', value: 'v' }), read(70e9, { found: [] })]
  expect(new TrialHistory(records, true, true).missingAtEnd(['a'], 60e9).missing).toEqual([])
})

describe('a set that the last seconds of the dark have no read of', () => {
  const dark = { fromNs: 0, untilNs: 60e9, steadyNs: 5e9 }
  const insert = (key: string, ns = 0) => read(ns, { kind: 'insert', key, value: key })
  const readOf = (key: string, ns: number, more = {}) =>
    read(ns, { key, lane: 0, found: found(key), ...more })

  test.for<[string, OperationRecord[], number]>([
    ['counts as read if its lane still is', [insert('full'), readOf('full', 30e9)], 0],
    ['does not if its lane is no longer', [insert('full'), readOf('full', 30e9, { lane: 1 })], 1],
    ['need not be read if it is new', [insert('new', 57e9)], 0],
    [
      'brings back no earlier read of another set',
      [insert('full'), readOf('full', 30e9), readOf('open', 30e9, { zone: 'b', found: [] })],
      0,
    ],
  ])('%s', ([, records, unreadSets]) => {
    const history = new TrialHistory(
      [insert('open'), ...records, readOf('open', 58e9)],
      false,
      false,
    )
    expect(history.missingInDark(['a', 'b'], dark, 0)).toMatchObject({ missing: [], unreadSets })
  })
})
