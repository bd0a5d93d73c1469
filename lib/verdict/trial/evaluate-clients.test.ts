import { describe, expect, test } from 'vitest'
import { found } from '../checkers/testing/records.ts'
import { NO_RECORD } from '../../base/model/operation.ts'
import type { EarlierWrites } from './record.ts'
import {
  AFTER,
  DARK,
  during,
  type Given,
  judge,
  lacks,
  type Operation,
  S,
  type What,
} from './testing/small-trial.ts'

const NONE = { badMs: 0, recovered: true, unsteadyMs: 0, failed: 0, slow: 0, errorRate: 0 }
const FINAL = { id: 'x', reason: '', fix: '', isFinal: true } as const

const FAILS = { outcome: 'fail', found: [] } as const
const SILENT = { outcome: 'info', error: NO_RECORD, found: [] } as const
/** Makes these zones' clients late, and lets some operations fail for a minute. */
const starved =
  (zones: string, fails: (one: Operation) => boolean, from = 10): NonNullable<Given['change']> =>
  (one) => ({
    ...(zones.includes(one.zone) && {
      sentNs: (one.at + 0.6) * S,
      dueNs: one.at * S,
      doneNs: (one.at + 0.7) * S,
    }),
    ...(one.at >= from && one.at < from + 60 && fails(one) && FAILS),
  })
const inC = ({ zone }: Operation) => zone === 'c'
const oldRows = { coordinator: 'old', found: [] }

test.for<[Partial<EarlierWrites>, boolean | null, string[]]>([
  [{}, true, []],
  [{ lost: 1 }, false, ['lost-earlier-writes']],
  [{ unread: 1 }, null, ['unread-writes']],
])(
  'with %j of earlier writes, survived is %s whatever the goal',
  ([fate, survived, problemKinds]) => {
    const earlierWrites = { count: 9, lost: 0, unread: 0, ...fate }
    expect(judge({ earlierWrites, plan: { rpoMs: 1e9 } })).toMatchObject({ survived, problemKinds })
  },
)

describe('survives', () => {
  test.for<[string, Given]>([
    ['nothing goes wrong', {}],
    ['every read shows the latest state', { readsMayLag: false }],
    ['writes stop for less than the limit', { change: during('write', 10, 38, FAILS) }],
    ['the dark zone is not served', { change: during('write', 10, 100, FAILS, 'a') }],
    ['the dark zone leaves no records', { change: during('write', 10, 100, SILENT, 'a') }],
    ['reads of the primary wait for a failover', { change: during('latest', 10, 60, FAILS) }],
    [
      'a replica is 20 s behind',
      { shows: (write, read) => read.what !== 'replica' || write.at < read.at - 20 },
    ],
    ['a loss is within the goal', { shows: lacks(6, 10), plan: { rpoMs: 5000 } }],
    [
      'a zone without the primary',
      { change: () => ({ coordinator: 'old' }), plan: { hasPrimary: false } },
    ],
    [
      'the same leader among many writers',
      { change: () => ({ coordinator: 'old' }), plan: { hasOneWriter: false } },
    ],
    [
      'the old primary takes over again after the heal',
      { change: during('write', 110, 200, { coordinator: 'old' }) },
    ],
    [
      'the zone is not served until it is back',
      { change: during('write', 10, 120, FAILS, 'a'), plan: { limitMs: 5000 } },
    ],
    [
      'a pinned writer fails after the heal',
      {
        change: (one) =>
          one.at % 4 === 0 && during('write', 10, 200, { ...FAILS, pinned: true }, 'a')(one),
      },
    ],
    [
      'several writers show a write after 3 s',
      {
        shows: (write, read) => write.at < read.at - 4 || read.at > 200,
        plan: { hasOneWriter: false },
      },
    ],
    [
      'nothing is served in a sick zone without a limit',
      {
        change: ({ at }) => at >= 10 && at < 100 && FAILS,
        plan: { fault: 'zone-link-cut', hasNoLimit: true },
      },
    ],
    [
      'clients that only read need no writes',
      { change: during('write', 10, 60, FAILS), onlyReads: true },
    ],
    ['a cause was final, but writes came back', { course: { diagnoses: [FINAL] } }],
    [
      'all servers take writes',
      {
        change: during('write', 10, 60, { coordinator: 'old' }, 'a'),
        plan: { hasOneWriter: false },
      },
    ],
  ])('%s', ([, given]) => {
    expect(judge(given)).toMatchObject({ survived: true, problems: [] })
  })

  test('the row has what was measured', () => {
    const { verdict, ...row } = judge({ change: during('write', 10, 20, FAILS) })
    expect(row).toEqual({
      survived: true,
      problems: [],
      problemKinds: [],
      darkMs: 90_000,
      writes: {
        stoppedMs: 10_000,
        resumed: true,
        answered: 0,
        outage: { ...NONE, badMs: 10_000, failed: 1 },
        afterHeal: NONE,
      },
      reads: { stoppedMs: 0, resumed: true, answered: 1, outage: NONE, afterHeal: NONE },
      loss: { acknowledged: 285, lost: 0, lostMs: 0 },
    })
    expect(verdict.wasServedInDark).toBe(true)
    expect(verdict.data.data).toMatchObject({ counts: { acknowledged: 285 } })
    expect(verdict.service.summary).toMatch(/^Writes stopped for 10.*, and reads never stopped/)
  })

  test('a slow answer is not called a stop', () => {
    const { verdict } = judge({ change: during('write', 20, 22, { doneNs: 23 * S }) })
    expect(verdict.service.summary).toMatch(/^Writes took over a second each for 2/)
  })

  test('a replica is not behind by writes that are lost, or that only a cut-off zone has', () => {
    const lost = judge({ shows: lacks(20, 70), plan: { rpoMs: 100_000 } })
    const cutOff = judge({
      shows: (write, read) => write.zone !== 'a' || read.zone === 'a',
      change: during('latest', 0, 100, FAILS),
    })
    expect([lost.reads?.stoppedMs, cutOff.reads?.stoppedMs]).toEqual([0, 0])
  })

  test('the row says for how long the cut-off zone read stale data', () => {
    const shows: Given['shows'] = (write, read) =>
      read.zone !== 'a' || write.at < 10 || read.at > 60
    expect(judge({ shows })).toMatchObject({ survived: true, cutOffStaleMs: 48_000 })
  })

  const unsure = during('write', 20, 24, { outcome: 'info' }, 'a')
  const read =
    (what: What, from: number, until: number, zones: string) => (one: Operation, ids: string[]) =>
      during(what, from, until, { found: found(...ids) }, zones)(one)

  test.for<[string, ReturnType<typeof read>[], number | undefined]>([
    ['the cut-off primary showed them', [read('latest', 30, 32, 'a')], 2],
    ['only a replica showed them', [read('replica', 30, 32, 'a')], 2],
    ['no read showed them', [], undefined],
    ['a last read shows them', [read('latest', 202, 203, 'b')], undefined],
  ])('whether unacknowledged writes have vanished if %s', ([, reads, vanishedWrites]) => {
    const all = Array.from({ length: 100 }, (_, at) =>
      ['a', 'b', 'c'].map((zone) => `${zone}${2 * at}`),
    )
    const change: Given['change'] = (one) => {
      const ids = all.slice(0, Math.ceil(one.at / 2)).flat()
      return unsure(one) || (reads[0]?.(one, ids) ?? false)
    }
    const row = judge({ change })
    expect([row.survived, row.vanishedWrites]).toEqual([true, vanishedWrites])
  })

  test('the zone that came back counts from its first answer, and not while our client is down', () => {
    const afterHeal = (change: NonNullable<Given['change']>) => judge({ change }).writes?.afterHeal
    const down = during('write', 130, 140, SILENT, 'a')
    expect(afterHeal(during('write', 104, 110, FAILS, 'a'))?.badMs).toBe(6000)
    expect(afterHeal(during('write', 10, 130, FAILS, 'a'))?.badMs).toBe(10_000)
    expect(afterHeal((one) => down(one) || during('write', 10, 144, FAILS, 'a')(one))?.badMs).toBe(
      4000,
    )
  })

  test('a stale read is counted, if a later one shows the writes', () => {
    const notSteady = ['Reads were not seen to be steady without a.']
    for (const [at, problems] of [
      [90, notSteady],
      [200, []],
    ] as const) {
      const course = { after: { ...AFTER, untilNs: 199 * S }, stoppedNs: 199 * S }
      const change = during('latest', at - 1, at, oldRows, 'b')
      expect(judge({ change, course })).toMatchObject({
        problems,
        staleReads: 1,
        verdict: { data: { data: { counts: { lost: 0, stale: 0 } } } },
      })
    }
  })
})

describe('does not survive', () => {
  const alone = { hasOneWriter: false, rpoMs: 100_000 }
  test.for<[RegExp, Given]>([
    [/^Writes stopped for 40 s \(limit: 30 s/, { change: during('write', 10, 50, FAILS) }],
    [/^Reads stopped for 40 s/, { change: during('replica', 10, 50, FAILS) }],
    [/^Reads stopped for 40 s/, { change: during('replica', 10, 50, { outcome: 'fail' }) }],
    [
      /^Reads stopped/,
      { shows: (write, read) => read.what !== 'replica' || write.at < 18 || read.at > 90 },
    ],
    [
      /^Reads stopped/,
      { shows: (write, read) => write.at < 20 || read.at > 90, readsMayLag: false },
    ],
    [/^Writes were unreliable .* 51 % failed/, { change: during('write', 10, 50, FAILS, 'b') }],
    [/^When a came back, writes stopped for 40 s/, { change: during('write', 110, 150, FAILS) }],
    [
      /^Writes stopped, and could not resume without a/,
      { change: during('write', 90, 100, FAILS), course: { diagnoses: [FINAL] } },
    ],
    [
      /^When a came back, reads were unreliable/,
      { change: during('replica', 100, 200, FAILS, 'a') },
    ],
    [/^Reads were unreliable for 4/, { change: during('latest', 20, 60, { found: [] }) }],
    [/^Reads were unreliable/, { shows: (write, read) => write.at < read.at - 4 || read.at > 70 }],
    [
      /^Writes were unreliable for at least 8.*never became steady/,
      {
        change: (one) => one.at % 10 < 4 && during('write', 10, 100, FAILS)(one),
        plan: { limitMs: 60_000 },
      },
    ],
    [/^Reads stopped/, { change: during('replica', 10, 50, FAILS), onlyReads: true }],
    [/^1 of 9 .* was lost/, { earlierWrites: { count: 9, lost: 1, unread: 0 } }],
    [/^2 of 9 .* were lost/, { earlierWrites: { count: 9, lost: 2, unread: 0 } }],
    [/^Some of your data was not served without a/, { course: { unavailable: [FINAL] } }],
    [/^6 of 300 acknowledged writes were lost\.$/, { shows: lacks(6, 10) }],
    [/^3 of 300 acknowledged writes were lost\.$/, { shows: lacks(20, 22) }],
    [/^6 of 300 .* lost\.$/, { shows: lacks(6, 10), readsMayLag: false }],
    [/^3 of 300 .* lost\.$/, { shows: lacks(150, 152) }],
    [/^6 of 300 .* missing until a was back/, { shows: lacks(6, 10, 100) }],
    [/^6 of 300 .* lost\.$/, { shows: lacks(6, 10), change: during('latest', 200, 300, FAILS) }],
    [/lost, from a span of 4.* \(goal: 3/, { shows: lacks(6, 10), plan: { rpoMs: 3000 } }],
    [/^Two servers took writes/, { change: during('write', 10, 60, { coordinator: 'old' }, 'a') }],
    [
      /^1 writes showed up twice/,
      { change: during('replica', 51, 52, { found: found('a0', 'a0') }, 'b') },
    ],
    [
      /^1 writes showed up although they had been refused/,
      {
        change: (one) =>
          during('write', 50, 51, FAILS, 'a')(one) ||
          during('replica', 53, 54, { found: found('a50') }, 'a')(one),
      },
    ],
    [/^Writes were unreliable/, { change: starved('c', ({ zone }) => zone === 'b'), plan: alone }],
    [/^Writes stopped/, { change: starved('bc', ({ what }) => what === 'write'), plan: alone }],
    [
      /^The load was not carried\. \d+ % .* in the last 15 s/,
      { change: during('write', 80, 100, FAILS, 'b'), plan: { limitMs: 150_000 } },
    ],
  ])('%s', ([problem, given]) => {
    const { survived, problems } = judge(given)
    expect([survived, problems[0]]).toEqual([false, expect.stringMatching(problem)])
  })

  test('a failure hides the doubts, and the row says what could not be measured', () => {
    const row = judge({ course: { unavailable: [FINAL] }, doubts: ['A doubt.'] })
    expect([row.problems.length, row.writes, row.reads]).toEqual([1, undefined, undefined])
  })

  test('the service was back in the dark only if it had resumed within the limit', () => {
    const served = (from: number, until: number) =>
      judge({ change: during('write', from, until, FAILS) }).verdict.wasServedInDark
    expect([served(10, 50), served(90, 100), served(110, 150)]).toEqual([false, false, true])
  })
})

describe('is unknown', () => {
  const partition = { fault: 'zone-partition' } as const
  const onlyInA = (write: Operation, read: Operation) =>
    write.zone !== 'a' || write.at < 10 || write.at >= 100 || read.zone === 'a' || read.at >= 100
  test.for<[string[], Given]>([
    [['No failover was tried: old took'], { change: () => ({ coordinator: 'old' }) }],
    [
      ['The primary changed before the fault'],
      { change: during('write', 0, 2, { coordinator: 'older' }) },
    ],
    [['in a left no record'], { change: during('write', 10, 200, SILENT, 'a') }],
    [['A doubt.'], { doubts: ['A doubt.'] }],
    [['The clock of a client'], { clockUncertaintyNs: Infinity }],
    [['which server took the writes'], { hasNames: false }],
    [['in b left no record of 25'], { change: during('write', 10, 60, SILENT, 'b') }],
    [['in b left no record of 1'], { change: during('latest', 200, 300, SILENT, 'b') }],
    [['in c left no record of 1'], { change: during('write', 150, 152, SILENT, 'c') }],
    [
      ['in a left no record of 1'],
      { change: during('write', 20, 22, SILENT, 'a'), plan: partition },
    ],
    [['Writes were not seen to be steady without a'], { change: during('write', 90, 100, FAILS) }],
    [
      ['Reads were not seen to be steady without a'],
      { change: during('replica', 90, 100, FAILS), course: { diagnoses: [FINAL] } },
    ],
    [
      ['Writes were not seen to be steady after the heal'],
      { change: during('write', 196, 200, FAILS) },
    ],
    [['Writes were not', 'Reads were not', 'looked for after the heal'], { isCutShort: true }],
    [['looked for without a'], { change: during('latest', 70, 100, FAILS) }],
    [
      ['looked for without a'],
      {
        readsMayLag: false,
        course: { dark: { ...DARK, fromNs: 98 * S, untilNs: 98.5 * S, steadyNs: S } },
      },
    ],
    [
      ['still answered reads when a came back'],
      { change: during('latest', 90, 100, oldRows, 'b') },
    ],
    [['still answered reads at the end'], { change: during('latest', 200, 300, oldRows, 'b') }],
    [['may reach further back'], { shows: lacks(0, 10), plan: { rpoMs: 60_000 } }],
    [
      ['still growing'],
      { shows: onlyInA, plan: { ...partition, hasOneWriter: false, rpoMs: 100_000 } },
    ],
    [
      ['Our clients in c stood still'],
      { change: starved('c', inC), plan: { hasOneWriter: false } },
    ],
    [
      ['Our clients in a stood still'],
      { change: starved('a', ({ zone }) => zone === 'a', 124), plan: { hasOneWriter: false } },
    ],
  ])('%j', ([problems, given]) => {
    const row = judge({ ...given, plan: { acceptsErrors: true, ...given.plan } })
    expect(row.survived).toBeNull()
    expect(row.problems).toEqual(
      expect.arrayContaining(problems.map((text) => expect.stringContaining(text))),
    )
    expect(new Set(row.problems).size).toBe(row.problems.length)
  })

  test('no loss is reported if the last reads failed', () => {
    const { survived, loss } = judge({ change: during('latest', 200, 300, FAILS) })
    expect([survived, loss]).toEqual([null, undefined])
  })
})

test.for<[string, Given]>([
  ['not-rejoined', { problems: [{ kind: 'not-rejoined', text: '' }] }],
  ['two-primaries', { course: { rivalPrimaries: ['db-0', 'db-1'] } }],
])('a trial whose clients were served still fails for %s', ([kind, given]) => {
  expect(judge(given)).toMatchObject({ survived: false, problemKinds: [kind] })
})
