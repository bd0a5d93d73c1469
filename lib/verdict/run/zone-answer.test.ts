import { describe, expect, test } from 'vitest'
import { FREEZE_EVIDENCE } from '../../base/model/freeze.ts'
import type { ScenarioInfo, ScenarioResult } from '../../base/model/scenario.ts'
import { summarySchema } from '../../base/model/summary.ts'
import { FAILED } from '../../base/model/timeline.ts'
import { toHtml } from '../../report/html.ts'
import { toMarkdown } from '../../report/markdown.ts'
import { missingResult } from '../../report/missing-result.ts'
import { summaryLines } from '../../report/terminal-lines.ts'
import { combine } from '../../runner/results/parts/combine.ts'
import type { Part } from '../../runner/results/parts/read-parts.ts'
import { leftToRun } from '../../runner/results/parts/resume.ts'
import { selectShard } from '../../runner/project/shard.ts'
import { ASYNC, ended, summaryOf, tried, turn, TURNS } from '../../../test/benches/zone-trials.ts'
import { decideExit } from './exit-code.ts'

const [a, b, cut] = [tried('outage-1', 'a'), tried('outage-2', 'b'), tried('partition', 'a')]
const impossible = ended('partition', 'skipped', 'needs the capability ec2')
const down = tried('outage-1', 'a', { survived: false, problems: ['Writes stopped.'] })
const lossy = tried('partition', 'a', {
  survived: false,
  problems: ['651 writes were lost.'],
  loss: { acknowledged: 10_410, lost: 651, lostMs: 9 },
  causes: [ASYNC],
  lostServices: ['pooler'],
})
const NO_SICK_ZONE = expect.stringContaining('--sick-zone adds them')
const NO_SHIFT = expect.stringContaining('--zonal-shift adds it')
const NO_SECOND = expect.stringContaining('--second-failure adds them')
const NEEDS_A = { ...ASYNC, effect: 'outage', zones: ['a'] } as const
const unfinished = (name: string): ScenarioResult => missingResult(turn(name), [], 'interrupted.')

test.for<[string, boolean | null, number, ScenarioResult[]]>([
  [
    'None of 3,000 acknowledged writes was lost. Writes stopped for up to 85 s.',
    true,
    0,
    [a, b, cut],
  ],
  ['None of 2,000', true, 0, [a, b, impossible]],
  ['was a freeze', true, 0, [{ ...a, evidence: [FREEZE_EVIDENCE] }, b, cut]],
  [
    'raised the risk does-not-rejoin',
    null,
    2,
    [a, b, tried('partition', 'a', { notRejoined: 'x' })],
  ],
  ['Commits wait for no standby.', null, 2, [a, tried('outage-2', 'b', {}, [ASYNC]), impossible]],
  [
    'No trial cleared the risk async-commits',
    null,
    2,
    [a, tried('outage-2', 'b', {}, [NEEDS_A]), tried('partition', 'b', {}, [NEEDS_A])],
  ],
  ['was not cut off', null, 2, [a, b, ended('partition', 'skipped')]],
  ['b had no outage.', null, 2, [a, tried('outage-2', 'a'), tried('partition', 'b')]],
  ['b had no outage.', null, 2, [tried('outage-1', 'a', {}, [ASYNC]), tried('outage-2', 'a'), cut]],
  ['b had no outage.', null, 2, [a, ended('outage-2', 'skipped'), cut]],
  ['partition has no result', null, 2, [a, b]],
  ['interrupted', null, 2, [a, b, unfinished('partition')]],
  ['partition: It broke.', null, 2, [a, b, ended('partition', 'pass')]],
  ['Outage of b', null, 2, [a, tried('outage-2', 'b', { survived: null }), cut]],
  ['Outage of b: It broke.', null, 2, [a, { ...b, outcome: 'unknown' }, cut]],
  ['it needs 2 zones', null, 2, TURNS.map(({ title }) => ended(title, 'skipped', 'needs 2 zones'))],
  ['Outage of a: Writes stopped.', false, 1, [down, unfinished('outage-2')]],
  ['Partition of a: 651 writes were lost.', false, 1, [down, b, lossy]],
])('"%s": survives is %s, exit code %i', ([text, survives, exitCode, results]) => {
  expect(summaryOf(results)).toMatchObject({
    exitCode,
    zoneLoss: [{ survives, text: expect.stringContaining(text) }],
  })
})

test('outages alone do not answer for a database that can lose writes, as Cassandra at ONE', () => {
  const atOne = { ...ASYNC, zones: ['a', 'b'] }
  const results = [tried('outage-1', 'a', {}, [atOne]), tried('outage-2', 'b', {}, [atOne])]
  const outages = ['outage-1', 'outage-2'].map(turn)
  expect(summaryOf(results, {}, outages)).toMatchObject({
    exitCode: 2,
    zoneLoss: [{ survives: null, text: expect.stringContaining(ASYNC.reason) }],
  })
  expect(summaryOf([a, b], {}, outages).exitCode).toBe(0)
})

test('--zone passes without "survives", and only if that zone was lost', () => {
  const asked = ['outage-1', 'partition'].map(turn)
  expect(summaryOf([a, cut], { zone: 'a' }, asked)).toMatchObject({
    exitCode: 0,
    verdictText: expect.stringContaining('survived the loss of a. Only this zone was tried.'),
    zoneLoss: [{ survives: null }],
  })
  expect(summaryOf([a, cut], { zone: 'b' }, asked).exitCode).toBe(2)
  expect(summaryOf([down, cut], { zone: 'a' }, asked).zoneLoss).toMatchObject([{ survives: false }])
})

const equals = [a, b].map((result) => {
  const { primary: _primary, ...trial } = result.zoneTest!.trial
  return { ...result, zoneTest: { ...result.zoneTest!, trial } }
})

test('without a primary, an answer offers --partition, and needs that trial once it is asked for', () => {
  const outages = ['outage-1', 'outage-2'].map(turn)
  const offer = expect.stringContaining('--partition adds it')
  expect(summaryOf(equals, {}, outages).zoneLoss?.[0]?.notTried).toContainEqual(offer)
  expect(summaryOf([a, b], {}, outages).zoneLoss?.[0]?.notTried).not.toContainEqual(offer)
  const results = [...equals, ended('partition', 'skipped')]
  expect(summaryOf(results, { partition: true }).zoneLoss).toMatchObject([{ survives: null }])
})

test('a skipped partition is excused only by an unmet need, or if there is no primary', () => {
  const skipped = ended('partition', 'skipped', 'It was not possible.')
  expect(summaryOf([...equals, skipped]).zoneLoss).toMatchObject([
    {
      survives: true,
      notTried: [
        expect.stringContaining('It was not possible.'),
        NO_SICK_ZONE,
        NO_SHIFT,
        NO_SECOND,
      ],
    },
  ])
  const lesser = tried('outage-2', 'b', {}, [{ ...ASYNC, severity: 'medium' }])
  expect(summaryOf([a, lesser, impossible]).zoneLoss).toMatchObject([
    { survives: null, text: expect.stringContaining('The test for lost writes did not run.') },
  ])
})

test('only the partition of the zone test counts as a partition that was not tried', () => {
  const own: ScenarioInfo = { ...turn('own'), options: { tags: [], faults: ['zone-partition'] } }
  const results = [a, b, cut, ended('own', 'pass'), ended('outage-3', 'skipped')]
  expect(summaryOf(results, {}, [...TURNS, own, turn('outage-3')]).zoneLoss).toMatchObject([
    { survives: true, notTried: [NO_SICK_ZONE, NO_SHIFT, NO_SECOND] },
  ])
  expect(summaryOf([a, cut]).zoneLoss).toMatchObject([
    { notTried: ['b had no outage.', NO_SICK_ZONE, NO_SHIFT, NO_SECOND] },
  ])
})

test('servers without replication fail at once, unless a trial has seen them replicate', () => {
  const apart = { ...ended('outage-2', 'fail', 'Each is alone.'), errorClass: 'NotReplicatedError' }
  expect(summaryOf([apart]).zoneLoss).toMatchObject([
    { survives: false, causes: [{ id: 'no-replication', reason: 'Each is alone.' }] },
  ])
  expect(summaryOf([a, apart]).zoneLoss).toMatchObject([{ rows: [{ zone: 'a' }] }])
})

test('a trial counts by its own verdict, whatever became of its scenario', () => {
  const unsure = tried('outage-2', 'b', { survived: null, problems: ['A client died.'] })
  for (const outcome of ['pass', 'fail'] as const) {
    expect(summaryOf([a, { ...unsure, outcome }, cut]).zoneLoss).toMatchObject([
      { survives: null, text: expect.stringContaining('A client died.') },
    ])
  }
})

test("a user's own scenario counts in the one answer, and stays in its shard", () => {
  const own: ScenarioInfo = { ...turn('own'), file: 'own', options: { tags: [], zoneLoss: true } }
  const answers = (['pass', 'fail', 'skipped'] as const).flatMap(
    (outcome) => summaryOf([a, b, cut, ended('own', outcome)], {}, [...TURNS, own]).zoneLoss ?? [],
  )
  expect(answers.map(({ survives }) => survives)).toEqual([true, false, null])
  expect(() => selectShard([...TURNS, own], { index: 1, count: 2 })).toThrow('more shards')
})

test('trials of different runs never add up, and a resumed test starts over', () => {
  const survives = (...runs: ScenarioResult[][]): unknown => {
    const parts = runs.map((results, at): Part => ({
      selected: [...TURNS],
      options: { tier: 'full', keep: false, manifests: {}, require: [], asksZoneLoss: true },
      summary: { ...summaryOf(results), runId: String(at) },
    }))
    return combine(parts, summaryOf([])).zoneLoss?.[0]?.survives
  }
  const rest = ['outage-2', 'partition'].map(unfinished)
  expect(survives([a, ...rest], [b, cut])).toBeNull()
  expect(survives([a, ...rest], [a, b, cut])).toBe(true)
  expect(survives([down, ...rest], [a, b, cut])).toBe(false)
  expect(leftToRun([a, ...rest], TURNS)).toEqual(TURNS.map(({ id }) => id))
  expect(leftToRun([down, ...rest], TURNS)).toEqual([])
})

test('the hint after an interruption says that finished trials are run again', () => {
  const screen = (...results: ScenarioResult[]) =>
    summaryLines({ ...summaryOf(results), interruptedBy: 'SIGINT' }, '.', {
      color: false,
      columns: undefined,
    }).join('\n')
  expect(screen(a, unfinished('outage-2'))).toMatch(/each zone starts over.*--resume/)
  expect(screen(unfinished('outage-1'))).toMatch(/→ To run the rest.*--resume/)
})

test('all reports have the verdict, lost data, cause, fix, risks and address, in this order', () => {
  const risk = { id: 'no-zone-spread', severity: 'low', reason: 'As deployed.', fix: 'x' } as const
  const results = [
    tried('outage-1', 'a', {}, [ASYNC, risk]),
    tried('outage-2', 'b', {}, [{ ...risk, reason: 'Later.' }]),
    lossy,
  ]
  const summary = summarySchema.parse(summaryOf(results))
  expect(summary.zoneLoss?.[0]?.risks).toEqual([risk])
  const screen = summaryLines(summary, '.', { color: false, columns: 80 }).join('\n')
  const pages = [toMarkdown(summary), toHtml(summary, [])]
  for (const text of [screen, ...pages]) {
    expect(text).toMatch(
      /does not survive the loss of a zone[^.].*651 of 12,410.*no standby.*\n +synchronous: \{.*651 of 10,410.* ?0 of 1,000.*Service pooler.*As deployed.*pg-rw.*two pods/s,
    )
  }
  expect(pages.join('')).not.toContain('<pg>')
})

describe('the trials of a sick zone', () => {
  const asked = [...TURNS, turn('link-cut')]
  const answer = (...results: ScenarioResult[]) => summaryOf(results, {}, asked).zoneLoss![0]!
  const stopped = { stoppedMs: 91_000, resumed: false, answered: 0 }
  const sick = tried('link-cut', 'a', { towards: 'b', hasNoLimit: true, writes: stopped })

  test('have their own figures in the answer', () => {
    expect(answer(a, b, cut, sick)).toMatchObject({
      survives: true,
      text: expect.stringMatching(
        /up to 85 s\..* In a sick zone: Writes stopped for up to 91 s.*goal rto/,
      ),
      notTried: [NO_SHIFT, NO_SECOND],
    })
    expect(answer(a, b, cut, tried('link-cut', 'a')).text).not.toContain('goal rto')
    expect(summaryOf([a, b, cut]).zoneLoss?.[0]?.text).not.toContain('sick zone')
  })

  test('fail the answer under their own name', () => {
    const lost = tried('link-cut', 'a', { towards: 'b', survived: false, problems: ['Lost.'] })
    expect(answer(a, b, cut, lost)).toMatchObject({
      survives: false,
      text: 'Your PostgreSQL does not survive a sick zone. Link cut between a and b: Lost.',
    })
    expect(answer(down, b, cut, lost).headline).toContain('the loss of a zone')
    expect(answer(a, b, cut, ended('link-cut', 'fail')).headline).toContain('the loss of a zone')
  })

  test('are told from a zonal shift', () => {
    const shift = (survived: boolean) => tried('link-cut', 'a', { fault: 'zonal-shift', survived })
    expect(answer(a, b, cut, shift(true)).text).toContain('In a zonal shift: ')
    expect(summaryOf([a, b, cut]).zoneLoss?.[0]?.text).not.toContain('zonal shift')
    expect(answer(a, b, cut, shift(false)).headline).toContain('does not survive a zonal shift.')
  })

  test('are named if they did not run', () => {
    expect(answer(a, b, cut, ended('link-cut', 'skipped', 'needs root pods')).notTried).toEqual([
      'postgresql/each-zone/link-cut did not run: it needs root pods.',
      NO_SHIFT,
      NO_SECOND,
    ])
    expect(summaryOf([a, b, cut]).zoneLoss?.[0]?.notTried).toEqual([
      NO_SICK_ZONE,
      NO_SHIFT,
      NO_SECOND,
    ])
    expect(answer(a, ended('outage-2', 'skipped'), cut, sick).notTried).toEqual([
      'b had no outage.',
      NO_SHIFT,
      NO_SECOND,
    ])
  })

  test('clear no risk of a lost zone', () => {
    const risky = tried('outage-2', 'b', {}, [NEEDS_A])
    expect(answer(a, risky, cut, tried('link-cut', 'a', {}, [NEEDS_A])).survives).toBeNull()
  })
})

test('a run that ends during the recovery has the failed trial, and first warns of the database', () => {
  const event = {
    atMs: 1,
    source: 'scenario',
    kind: FAILED,
    scenario: down.id,
    text: 'Writes stopped.',
    data: { zoneTest: down.zoneTest },
  } as const
  const summary = summaryOf([missingResult(turn('outage-1'), [event], 'the time limit ran out.')])

  expect(summary.zoneLoss).toMatchObject([{ survives: false, rows: [{ zone: 'a' }] }])
  expect(
    decideExit({ ...summary, undoErrors: ['Test data is left.'], notSeenHealthy: ['shop/db'] }),
  ).toEqual({
    exitCode: 4,
    verdictText: expect.stringMatching(/^shop\/db was not seen healthy again.*does not survive/),
  })
  expect(decideExit({ ...summaryOf([a, b, cut]), notSeenHealthy: ['shop/db'] }).exitCode).toBe(2)
})

test('only a later trial of its zone clears a new risk', () => {
  const raising = (result: ScenarioResult) => ({
    ...result,
    zoneTest: { ...result.zoneTest!, newRisks: [NEEDS_A] },
  })
  expect(summaryOf([a, raising(b), tried('partition', 'a', {}, [NEEDS_A])]).exitCode).toBe(0)
  expect(summaryOf([tried('outage-1', 'a', {}, [NEEDS_A]), raising(b), cut]).exitCode).toBe(2)
  expect(summaryOf([a, raising(b), cut], { accept: [NEEDS_A.id] }).zoneLoss).toMatchObject([
    { survives: true, accepted: [NEEDS_A.id], risks: [NEEDS_A] },
  ])
})

test('"survives" says when the first volume would be full', () => {
  const [early, late] = [1, 5].map((hours) => ({
    filling: { pod: 'db-1', claim: 'data', fullAfterMs: hours * 3_600_000 },
  }))
  expect(
    summaryOf([tried('outage-1', 'a', late), tried('outage-2', 'b', early), cut]).verdictText,
  ).toContain('full after about 1 h 00 min')
})

test('a "survives" counts the writes that clients read and that vanished', () => {
  const results = [
    tried('outage-1', 'a', { vanishedWrites: 1 }),
    b,
    tried('partition', 'a', { vanishedWrites: 20 }),
  ]
  expect(summaryOf(results).zoneLoss).toMatchObject([
    {
      survives: true,
      text: expect.stringContaining('read 21 unacknowledged writes that later vanished'),
    },
  ])
})

describe('the trial for the headroom', () => {
  const search = turn('headroom')
  const asked = [
    ...TURNS,
    { ...search, options: { ...search.options, forHeadroom: true as const } },
  ]
  const survives = (...results: ScenarioResult[]) =>
    summaryOf(results, {}, asked).zoneLoss?.[0]?.survives

  test('must run if it is asked for', () => {
    expect(survives(a, b, cut, tried('headroom', 'a', { isReturnKnown: true }))).toBe(true)
    expect(survives(a, b, cut, ended('headroom', 'skipped', 'needs DNS'))).toBe(null)
  })

  test('clears no risk, because it does not judge the return', () => {
    const others = [a, tried('outage-2', 'b', {}, [NEEDS_A]), tried('partition', 'b')]
    const last = (changes: object) => tried('headroom', 'a', changes, [NEEDS_A])
    expect(survives(...others, last({}))).toBe(true)
    expect(survives(...others, last({ isReturnKnown: true }))).toBe(null)
  })
})
