import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { record as operation } from '../checkers/testing/records.ts'
import type { CatchUp } from '../../base/model/catch-up.ts'
import type { FilledRows } from '../../base/model/fill.ts'
import { NO_RECORD, type OperationRecord } from '../../base/model/operation.ts'
import type { Risk } from '../../base/model/risk.ts'
import { runTrial, type TrialWorld } from '../../runner/scenario/zone-test/run-trial.ts'
import {
  type Model,
  modelWorld,
  recordOf,
} from '../../runner/scenario/zone-test/testing/model-world.ts'
import { untriedRisks } from '../run/untried-risks.ts'
import { evaluateTrial } from './evaluate-trial.ts'
import type { TrialPlan, TrialRecord } from './record.ts'
import { GOOD, PLAN, rowOf, withCourse } from './testing/good-trial.ts'

const RISK: Risk = {
  id: 'majority-in-one-zone',
  severity: 'high',
  reason: 'Two of three.',
  fix: '',
  zones: ['b'],
}
const HARM = { id: 'volume-fills-up', reason: 'It is full.', fix: '' }

async function recorded(
  model: Model = {},
  more: (world: TrialWorld) => Partial<TrialWorld> = () => ({}),
  plan = PLAN,
) {
  const world = modelWorld(model, true)
  return recordOf(world, plan, await runTrial({ ...world, ...more(world) }, plan))
}
const uncleared = (record: TrialRecord) =>
  untriedRisks([evaluateTrial(record).test], 'a').map(({ id }) => id)

describe('two clusters after the heal', () => {
  const split = () => ({ rivalPrimaries: () => ['db-0', 'db-1'] })

  test('fail a trial whose clients saw nothing wrong, and are its first problem', async () => {
    expect(rowOf(await recorded({}, split))).toMatchObject({
      survived: false,
      problems: [expect.stringContaining('db-0 and db-1 were each the primary')],
      problemKinds: ['two-primaries'],
      causes: [{ id: 'founds-second-cluster' }],
    })
  })

  test('count also if the trial then breaks off', async () => {
    const record = await recorded({}, () => ({
      ...split(),
      stop: () => Promise.reject(new Error('x')),
    }))
    expect(rowOf(record).problemKinds?.[0]).toBe('two-primaries')
  })

  test('get the fix that the manifests have shown', async () => {
    const record = await recorded({}, split)
    const risk: Risk = {
      ...RISK,
      id: 'founds-second-cluster',
      effect: 'data-loss',
      zones: ['a'],
      fix: 'Once.',
    }
    const { causes } = rowOf({ ...record, before: { ...record.before, risks: [risk] } })
    expect(causes).toMatchObject([{ fix: 'Once.' }])
  })
})

describe('the result', () => {
  const idle = { ...GOOD, clients: { ...GOOD.clients, operations: [] } }

  test('keeps what the plan and the course say', () => {
    const planned = { fault: 'zone-link-cut', towards: 'b', hasNoLimit: true } as const
    const seen = {
      restarts: [{ pod: 'db-1', container: 'db', count: 1, byProbe: false }],
      displaced: [{ pod: 'db-1', isReplaced: true }],
      notRejoined: 'db-0 does not follow.',
    }
    const row = rowOf({
      ...idle,
      plan: { ...PLAN, ...planned },
      course: { ...GOOD.course, ...seen },
      after: undefined,
    })
    expect(row).toMatchObject({ ...planned, ...seen })
    expect(row.problemKinds).not.toContain('no-last-review')
  })

  test('keeps the risks and conditions of the first review', () => {
    const before = { ...GOOD.before, risks: [RISK], conditions: ['Light load.'] }
    expect(evaluateTrial({ ...idle, before }).test).toMatchObject({
      risks: [RISK],
      conditions: ['Light load.'],
    })
  })

  test('names a volume that fills up, and says that another was not watched', () => {
    const samples = Array.from({ length: 10 }, (_, at) => ({
      atMs: at * 1000,
      freeBytes: 100 - at,
      sizeBytes: 100,
    }))
    const volumes = [
      { pod: 'db-1', claim: 'data', samples },
      { pod: 'db-2', claim: 'data', samples: [] },
    ]
    expect(evaluateTrial({ ...idle, volumes }).test).toMatchObject({
      trial: { filling: { pod: 'db-1', fullAfterMs: 100_000 } },
      conditions: [expect.stringContaining('could not watch')],
    })
  })

  test('says first why the fault was ended early', () => {
    const { problems } = rowOf({ ...idle, course: { ...GOOD.course, harm: HARM } })
    expect(problems[0]).toMatch(/ended the fault early.* It is full/)
  })

  test('has the failure of the application, its cause and its conditions', () => {
    const { fromNs: sentNs, untilNs: doneNs } = GOOD.course.dark
    const hanging = operation({ kind: 'read-set', zone: 'b', outcome: 'info', sentNs, doneNs })
    const application = {
      requests: { url: 'http://shop', read: 'GET /' },
      pods: [{ pod: 'shop', zone: 'a' }],
      operations: [hanging],
    }
    expect(evaluateTrial({ ...idle, application }).test).toMatchObject({
      trial: {
        survived: false,
        application: { survived: false },
        causes: [{ id: 'application-in-one-zone' }],
      },
      conditions: [expect.stringContaining('http://shop')],
    })
  })

  test('blames gathered pods only for an outage', () => {
    const gathered = [{ id: 'gathered', reason: '', fix: '' }]
    const unavailable = [{ id: 'one-copy', reason: '', fix: '' }]
    expect(rowOf({ ...idle, gathered }).causes).toEqual([])
    expect(rowOf({ ...idle, gathered, course: { ...GOOD.course, unavailable } }).causes).toEqual([
      ...gathered,
      ...unavailable,
    ])
  })
})

describe('the lost server', () => {
  test.for<[CatchUp['state'], number, TrialPlan['catchUp'], boolean | null, string[]]>([
    ['caught-up', 20_000, { goalMs: 30_000 }, true, []],
    ['caught-up', 40_000, { goalMs: 30_000 }, false, ['not-caught-up']],
    ['falling-behind', 20_000, {}, false, ['not-caught-up']],
    ['behind', 20_000, {}, null, ['still-behind']],
    ['unknown', 0, { goalMs: 30_000 }, null, ['still-behind']],
    ['behind', 20_000, undefined, null, ['still-behind']],
    ['behind', 20_000, { mayLag: true }, true, []],
  ])('that is %s after %i ms, with the limit %j, gives %s', ([state, ms, limit, ...wanted]) => {
    const catchUp = { state, pod: 'db-0', ms }
    const plan = { ...PLAN, ...(limit && { catchUp: limit }) }
    const row = rowOf({ ...withCourse({ catchUp }), plan })
    expect([row.survived, row.problemKinds, row.catchUp]).toEqual([...wanted, catchUp])
  })

  test('fails the trial if a probe keeps killing it, and the result has the fix', () => {
    const probeKill = { id: 'probe-kills-recovery', reason: 'It got 30 s.', fix: 'Allow more.' }
    expect(rowOf(withCourse({ notRejoined: 'db-0 is not Ready.', probeKill }))).toMatchObject({
      survived: false,
      problems: [expect.stringContaining('because a probe killed it')],
      causes: [probeKill],
    })
  })
})

test.for<[string, Partial<FilledRows>, boolean | null, string[]]>([
  ['are all there', {}, true, []],
  ['lack one, whatever rpo allows', { lost: 1 }, false, ['lost-filled-rows']],
  ['could not all be read', { checked: 512, problem: 'No answer.' }, null, ['unread-writes']],
])('the verdict if the filled rows %s', ([, given, survived, problemKinds]) => {
  const filled = { count: 1024, checked: 1024, lost: 0, ...given }
  const plan = { ...PLAN, rpoMs: 3_600_000 }
  expect(rowOf({ ...GOOD, plan, filled })).toMatchObject({ survived, problemKinds })
})

test('a record is plain data', () => {
  expect(rowOf(GOOD).survived).toBe(true)
  expect(evaluateTrial(JSON.parse(JSON.stringify(GOOD)))).toEqual(evaluateTrial(GOOD))
})

const DOUBTFUL: [string, TrialRecord][] = [
  ['harm', withCourse({ harm: HARM })],
  ['cut-short', withCourse({ cutShort: 'Time is up.' })],
  ['broke-off', withCourse({ error: 'No capacity.' })],
  ['review', { ...GOOD, doubts: ['A doubt.'] }],
  ['no-last-review', { ...GOOD, after: undefined }],
  ['no-last-review', { ...GOOD, after: { error: 'No answer.' } }],
  ['no-pinned-writer', { ...GOOD, pinnedWriter: { pod: 'db-0', isProxied: true } }],
  ['clock-unknown', { ...GOOD, clients: { ...GOOD.clients, end: undefined } }],
  [
    'client-lost',
    { ...GOOD, clients: { ...GOOD.clients, end: { clockUncertaintyNs: 0, lostZones: ['a'] } } },
  ],
]

test.for(DOUBTFUL)('the doubt %s keeps a good trial from passing', ([kind, record]) => {
  expect(rowOf(record)).toMatchObject({ survived: null, problemKinds: [kind] })
})

describe('a trial that passes leaves an uncleared risk, also with --zone,', () => {
  test.for<[string, Risk[], Risk[], string[]]>([
    ['a new high risk', [], [RISK], [RISK.id]],
    ['a risk that has become high', [{ ...RISK, severity: 'medium' }], [RISK], [RISK.id]],
    ['the same risk in a further zone', [RISK], [RISK, { ...RISK, zones: ['c'] }], [RISK.id]],
    [
      'a new risk that needs luck',
      [],
      [{ ...RISK, severity: 'medium', needsLuck: true }],
      [RISK.id],
    ],
    ['no lesser risk', [], [{ ...RISK, severity: 'medium' }], []],
    ['no risk that has moved', [RISK], [{ ...RISK, zones: ['c'] }], []],
    ['no known loss of writes', [{ ...RISK, effect: 'data-loss' }], [RISK, RISK], []],
  ])('for %s', ([, risks, after, ids]) => {
    expect(
      uncleared({ ...GOOD, before: { ...GOOD.before, risks }, after: { risks: after } }),
    ).toEqual(ids)
  })

  test.for<[Partial<TrialRecord['course']>, string[]]>([
    [{ notRejoined: 'db-0 does not follow.' }, ['does-not-rejoin']],
    [
      { restarts: [{ pod: 'db-1', container: 'db', count: 5, byProbe: false }] },
      ['restarts-without-zone'],
    ],
    [
      { displaced: [{ pod: 'db-1', by: 'eviction', isReplaced: true }] },
      ['displaced-without-zone'],
    ],
    [{ displaced: [{ pod: 'db-1', isReplaced: false }] }, ['displaced-without-zone']],
    [{ displaced: [{ pod: 'db-1', isReplaced: true }] }, []],
  ])('for %j: %j', ([course, ids]) => {
    expect(uncleared(withCourse(course))).toEqual(ids)
  })
})

test('a survivor that runs out of memory after the heal keeps the answer from "survives"', async () => {
  const killed = {
    pod: 'db-1',
    container: 'db',
    count: 1,
    byProbe: false,
    isOutOfMemory: true,
  } as const
  let isHealing = false
  const record = await recorded({}, () => ({
    healing: () => (isHealing = true),
    survivors: async () => ({ restarts: isHealing ? [killed] : [], displaced: [] }),
  }))
  expect(untriedRisks([evaluateTrial(record).test])).toMatchObject([
    { text: expect.stringContaining('When a came back, container db ran out of memory in db-1') },
  ])
})

describe('the fault', () => {
  test('lasts until a preempted server has shut down, and names that as the cause', async () => {
    const stopsLate: Model = { serves: (_, { since, isDark }) => !isDark || since < 90 }
    const displaced = [{ pod: 'db-1', by: 'preemption', isReplaced: false }] as const
    const record = await recorded(stopsLate, () => ({
      survivors: async () => ({ restarts: [], displaced }),
    }))

    expect(rowOf(GOOD).darkMs).toBeLessThan(90_000)
    expect(rowOf(record)).toMatchObject({
      survived: false,
      causes: [
        { id: 'displaced-without-zone', reason: expect.stringContaining('db-1 was preempted') },
      ],
    })
  })

  test('ends for harm, and at its deadline', async () => {
    const long = { ...PLAN, holdMs: 200_000 }
    const harmed = await recorded({ looksEvery: 3 }, () => ({ harm: () => HARM }), long)
    const late = await recorded({ looksEvery: 3 }, undefined, {
      ...long,
      deadline: { ms: 60_000, reason: 'Time is up.' },
    })

    expect([rowOf(harmed).darkMs, rowOf(late).darkMs]).toEqual([55_000, 61_000])
    expect(rowOf(late)).toMatchObject({ survived: null, problems: ['Time is up.'] })
    expect(rowOf(withCourse({ harm: HARM })).causes).toEqual([HARM])
  })

  test.for<[number, boolean | null]>([
    [10, null],
    [500, false],
  ])('with a failover of %i s has the verdict %s before its heal', async ([failover, survived]) => {
    const early: unknown[] = []
    await recorded({ failover }, (world) => ({
      healing: (course) => void early.push(rowOf(recordOf(world, PLAN, course)).survived),
    }))
    expect(early).toEqual([survived])
  })
})

test('removing evidence never turns unknown into a pass', async () => {
  const ofHistory = await Promise.all([
    recorded({ isDead: ({ zone }, { since }) => zone === 'b' && since > 20 && since < 25 }),
    recorded({ reachesOldPrimary: ({ zone }, { round }) => zone === 'b' && round > 0 }),
  ])
  const removals = fc.record({
    record: fc.oneof(fc.nat(1), fc.nat(DOUBTFUL.length + 1)),
    zones: fc.subarray(['a', 'b', 'c'], { minLength: 1 }),
    part: fc.constantFrom(0, 1, 2, 3),
    lacks: fc.constantFrom('operations', 'operations', 'end', 'after'),
  })
  const property = fc.property(removals, ({ record: at, zones, part, lacks }) => {
    const record = ofHistory[at] ?? DOUBTFUL[at - ofHistory.length]![1]
    const {
      clients,
      course: { dark, stoppedNs },
    } = record
    const borders = [0, dark.fromNs, dark.untilNs, stoppedNs!, Infinity]
    const forget = (one: OperationRecord): OperationRecord =>
      zones.includes(one.zone) && one.dueNs >= borders[part]! && one.dueNs < borders[part + 1]!
        ? { ...one, outcome: 'info', error: NO_RECORD, found: [] }
        : one
    const less = {
      operations: { clients: { ...clients, operations: clients.operations.map(forget) } },
      end: { clients: { ...clients, end: undefined } },
      after: { after: undefined },
    }[lacks]
    return rowOf({ ...record, ...less }).survived !== true
  })

  expect(ofHistory.map((record) => rowOf(record).survived)).toEqual([null, null])
  await fc.assert(property, {
    seed: 64,
    numRuns: 40,
    examples: [[{ record: 1, zones: ['b'], part: 3, lacks: 'operations' }]],
  })
})

test('a restarted pod that stays away fails a trial whose clients were served', () => {
  const second = { pods: ['db-1'], stuck: [{ pod: 'db-1', state: 'It is Pending' }] }
  expect(
    rowOf({ ...withCourse({ second }), plan: { ...PLAN, secondFailure: 'restart' } }),
  ).toMatchObject({
    survived: false,
    secondFailure: 'restart',
    secondPods: ['db-1'],
    causes: expect.arrayContaining([expect.objectContaining({ id: 'no-restart-without-zone' })]),
  })
  expect(rowOf({ ...GOOD, plan: { ...PLAN, secondFailure: 'restart' } }).survived).toBeNull()
  expect(rowOf(GOOD)).not.toHaveProperty('secondFailure')
})
