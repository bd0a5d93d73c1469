import { expect, test } from 'vitest'
import { ASYNC, ended, summaryOf, tried, turn } from '../../../test/benches/zone-trials.ts'
import type { Risk } from '../../base/model/risk.ts'
import type { ScenarioResult } from '../../base/model/scenario.ts'
import type { ZoneTest } from '../../base/model/zone-trial.ts'
import { leavesRaisedRisk, untriedRisks } from './untried-risks.ts'

const LOSS = { loss: { acknowledged: 1000, lost: 7, lostMs: 900 } }
const HIGH: Risk = { id: 'r', severity: 'high', effect: 'outage', reason: 'It is bad.', fix: '' }
const { effect: _effect, ...NO_EFFECT } = HIGH
const inB = { ...HIGH, zones: ['b'] }

function changed(
  result: ScenarioResult,
  change: (test: { trial: { primary?: string }; primaryZones?: unknown }) => void,
) {
  const copy = structuredClone(result)
  change(copy.zoneTest!)
  return copy
}
const asReplica = (result: ScenarioResult) => changed(result, ({ trial }) => delete trial.primary)

/** The answer of outages of a and b, and a partition of a. */
function answer(first: Risk[], inSecond: ScenarioResult | Risk[] = first, options = {}) {
  const second = Array.isArray(inSecond) ? tried('outage-2', 'b', {}, inSecond) : inSecond
  const results = [tried('outage-1', 'a', {}, first), second, tried('partition', 'a')]
  return summaryOf(results, options).zoneLoss![0]!
}

test('a high risk is cleared by a passed trial of its zone, if that trial had the risk', () => {
  expect(answer([inB]).survives).toBe(true)
  expect(answer([{ ...inB, severity: 'medium' }], []).survives).toBe(true)
  const others: Risk[][] = [
    [],
    [{ ...inB, id: 'other' }],
    [{ ...inB, severity: 'medium' }],
    [{ ...inB, zones: ['a'] }],
  ]
  for (const later of others) {
    expect(answer([inB], later)).toMatchObject({
      survives: null,
      text: expect.stringContaining(
        `No trial cleared the risk r. It is bad. To accept this risk, set accept: ['r'].`,
      ),
    })
  }
  expect(answer([{ ...inB, zones: ['c'] }], [inB]).survives).toBeNull()
})

const testOf = (...args: Parameters<typeof tried>) => tried(...args).zoneTest!
const knows = testOf('outage-1', 'a', {}, [inB])
const raises = { ...testOf('outage-1', 'a'), newRisks: [inB] }
const tries = testOf('outage-2', 'b', {}, [inB])
const displaced = [{ pod: 'pg-2', isReplaced: false }]

test.for<[string, ZoneTest[], string[]]>([
  ['a risk of two trials is named once', [knows, knows], ['r']],
  ['a sick zone clears no risk', [knows, testOf('link-cut', 'b', {}, [inB])], ['r']],
  ['a later trial clears a new risk', [raises, tries], []],
  ['an earlier trial clears no new risk', [tries, raises], ['r']],
  [
    'a displaced pod is a risk',
    [testOf('outage-1', 'a', { displaced })],
    ['displaced-without-zone'],
  ],
  ['a displaced pod is no risk of a sick zone', [testOf('link-cut', 'a', { displaced })], []],
  [
    'a server must rejoin after a sick zone too',
    [testOf('link-cut', 'a', { notRejoined: 'x' })],
    ['does-not-rejoin'],
  ],
])('%s', ([, tests, ids]) => {
  expect(untriedRisks(tests).map(({ id }) => id)).toEqual(ids)
})

test('a risk that the consent accepts needs no setting', () => {
  expect(answer([{ ...NO_EFFECT, isAccepted: true }])).toMatchObject({
    survives: true,
    accepted: ['r'],
  })
})

test('no trial clears a high risk that needs luck or is about no zone', () => {
  expect(answer([{ ...inB, needsLuck: true }]).survives).toBeNull()
  expect(answer([{ ...inB, severity: 'low', needsLuck: true }]).survives).toBeNull()
  expect(answer([NO_EFFECT]).survives).toBeNull()
})

test('an accepted risk allows "survives", and the headline names it', () => {
  const accept = ['r', 'never-seen']
  expect(answer([NO_EFFECT], undefined, { accept })).toMatchObject({
    survives: true,
    accepted: ['r'],
    headline: 'Your PostgreSQL survives the loss of a zone, apart from the accepted risk r.',
  })
  expect(answer([NO_EFFECT, { ...NO_EFFECT, id: 's' }], undefined, { accept }).survives).toBeNull()
  const failed = tried('outage-2', 'b', { survived: false }, [inB])
  expect(answer([inB], failed, { accept }).survives).toBe(false)
  expect(answer([inB], undefined, { accept })).not.toHaveProperty('accepted')
})

test('a dependency is tried only if its pods went down', () => {
  const pods = [
    { name: 'operator-0', node: 'db-b' },
    { name: 'operator-1', node: 'general-b' },
  ]
  const needs = { pods }
  const hit = (...nodes: string[]) =>
    answer([{ ...inB, needs }], tried('outage-2', 'b', { nodes }, [{ ...inB, needs }]))
  expect(hit('db-b', 'general-b').survives).toBe(true)
  expect(hit('db-b')).toMatchObject({
    survives: null,
    text: expect.stringContaining('The faults spared operator-1, on nodes'),
  })
})

test('a lesser risk that the primary would make a high one must be tried with the primary', () => {
  const apart: Risk = { ...NO_EFFECT, severity: 'medium', needs: { primaryIn: 'b' } }
  expect(answer([apart]).survives).toBe(true)
  expect(answer([apart], asReplica(tried('outage-2', 'b'))).survives).toBeNull()
  expect(answer([{ ...apart, needs: { primaryIn: 'c' } }]).survives).toBe(true)
})

test("a release's run with an operator in another zone stays unknown", () => {
  const apart: Risk = { ...NO_EFFECT, id: 'operator-in-one-zone', severity: 'medium' }
  const survives = (risk: Risk) =>
    answer(
      [],
      changed(tried('outage-2', 'b', {}, [risk]), (old) => delete old.primaryZones),
    ).survives
  const others: Risk[] = [
    { ...apart, severity: 'low' },
    { ...apart, id: 'other' },
  ]
  expect([apart, ...others].map(survives)).toEqual([null, true, true])
})

test('a risk that shows late needs an outage that is long enough', () => {
  const late = { ...HIGH, zones: ['a', 'b'], needs: { darkMs: 290_000 } }
  expect(answer([late], tried('outage-2', 'b', { darkMs: 375_000 }, [late])).survives).toBe(true)
  expect(answer([late])).toMatchObject({
    survives: null,
    text: expect.stringContaining('It takes an outage of 4 min 50 s'),
  })
})

test('a risk of lost writes is cleared only by a partition that measured the loss', () => {
  const [inA, atB] = [
    { ...ASYNC, zones: ['a'] },
    { ...ASYNC, zones: ['b'] },
  ]
  const survives = (cut: ScenarioResult) =>
    summaryOf([tried('outage-1', 'a', LOSS, [inA]), tried('outage-2', 'b'), cut]).zoneLoss?.[0]
      ?.survives
  // Such a partition passes only if the goal rpo allows its loss.
  expect(survives(tried('partition', 'b', LOSS, [atB]))).toBe(true)
  expect(survives(tried('partition', 'b', {}, [atB]))).toBeNull()
  expect(survives(tried('partition', 'b', LOSS, [inA]))).toBeNull()
})

test('--zone asks only about the risks of that zone', () => {
  const moved = ended('partition', 'skipped', 'needs the primary in a; it is in b')
  const exitCode = (risk: Risk) =>
    summaryOf(
      [tried('outage-1', 'a', {}, [risk]), moved],
      { zone: 'a' },
      ['outage-1', 'partition'].map(turn),
    ).exitCode
  const risks: Risk[] = [
    { ...ASYNC, zones: ['a'] },
    NO_EFFECT,
    { ...ASYNC, zones: ['b'] },
    { ...NO_EFFECT, needs: { primaryIn: 'b' } },
  ]
  expect(risks.map(exitCode)).toEqual([2, 2, 0, 0])
})

test('the answer says how long the outages were, unless one was long', () => {
  expect(answer([]).text).toContain('This holds for outages of up to 110 s.')
  expect(answer([], tried('outage-2', 'b', { isLong: true })).text).not.toContain('This holds')
})

test('the answer names the zones that never had the primary, and a replica that was never lost', () => {
  const { survives, text } = answer([], asReplica(tried('outage-2', 'b')))
  expect([survives, text]).toEqual([
    true,
    expect.stringContaining(' b was never lost with the primary in it.'),
  ])
  expect(answer([]).text).toContain('No trial took away a zone that had only replicas.')
  const all = [asReplica(tried('outage-1', 'a')), tried('outage-2', 'b'), tried('partition', 'a')]
  expect(summaryOf(all).zoneLoss?.[0]?.text).not.toMatch(/primary|replicas/)
})

test('the answer speaks of the primary only in zones that were asked for and can have it', () => {
  const [a, cut] = [tried('outage-1', 'a'), tried('partition', 'a')]
  const textOf = (...given: Parameters<typeof summaryOf>) => summaryOf(...given).zoneLoss?.[0]?.text
  const withoutPod = asReplica(tried('outage-2', 'b', { pods: [] }))
  const withPrimaryIn = (zones: string[], results: ScenarioResult[]) =>
    textOf(results.map((result) => changed(result, (test) => (test.primaryZones = zones))))

  expect(textOf([a, cut], { zone: 'a' }, ['outage-1', 'partition'].map(turn))).not.toContain(
    'never lost',
  )
  expect(withPrimaryIn(['a'], [a, withoutPod, cut])).toContain('had only replicas')
  expect(withPrimaryIn([], [a, tried('outage-2', 'b'), cut])).not.toMatch(/primary|replicas/)
})

test('the answer says if only luck has spread the pods', () => {
  const loose: Risk = { ...NO_EFFECT, id: 'no-zone-spread', severity: 'medium' }
  const others: Risk[] = [
    { ...loose, severity: 'low' },
    { ...loose, id: 'other' },
  ]
  const says = (risk: Risk) => answer([risk]).text.includes('no rule keeps them there')
  expect([loose, ...others].map(says)).toEqual([true, false, false])
})

test('with --quick, the partition of a zone stands for its outage', () => {
  const results = [tried('outage-1', 'b'), ended('outage-2', 'skipped'), tried('partition', 'a')]
  expect(summaryOf(results, { quick: true }).exitCode).toBe(0)
  expect(summaryOf(results).exitCode).toBe(2)
  expect(
    summaryOf([...results.slice(0, 2), tried('partition', 'b')], { quick: true }).exitCode,
  ).toBe(2)
})

test('a passed trial in which a container restarted proves nothing about a longer outage', () => {
  const withRestart = (byProbe: boolean, options = {}) => {
    const restarts = [{ pod: 'pg-2', container: 'db', count: 1, byProbe }]
    return answer([], tried('outage-2', 'b', { restarts }), options)
  }
  expect(withRestart(true)).toMatchObject({
    survives: null,
    text: expect.stringContaining('the liveness probe of container db failed in pg-2'),
  })
  expect(withRestart(true, { accept: ['restarts-without-zone'] }).survives).toBe(true)
  expect(withRestart(false).survives).toBeNull()
})

test.for([{ survived: false }, { survived: null }])(
  'a trial whose verdict is $survived clears no risk, and adds none',
  ({ survived }) => {
    const restarts = [{ pod: 'pg-2', container: 'db', count: 1, byProbe: true }]
    const { zoneTest } = tried('outage-2', 'b', { survived, restarts }, [inB])

    expect(untriedRisks([zoneTest!]).map(({ id }) => id)).toEqual(['r'])
  },
)

test('a sick zone does not count as a lost one, even with --quick', () => {
  const results = [tried('outage-1', 'a'), tried('link-cut', 'b')]
  const { zoneLoss } = summaryOf(results, { quick: true }, ['outage-1', 'link-cut'].map(turn))
  expect(zoneLoss).toMatchObject([
    { survives: null, text: expect.stringContaining('b had no outage') },
  ])
})

test("the answer knows the lab's short timers", () => {
  expect(answer([inB], [inB], { hasShortTimers: true }).survives).toBeNull()
})

test('a trial with the primary clears only a risk that its own review had', () => {
  const apart: Risk = { ...NO_EFFECT, severity: 'medium', needs: { primaryIn: 'b' } }
  const later = testOf('outage-2', 'a', {}, [apart])
  const open = (...risks: Risk[]) => untriedRisks([testOf('outage-1', 'b', {}, risks), later])

  expect([open(), open({ ...HIGH, zones: ['a'] })].map(({ length }) => length)).toEqual([1, 1])
  expect([open(apart), open(inB)]).toEqual([[], []])
})

test('such a risk needs the primary in its own zone', () => {
  const withPrimaryIn = (primaryIn: string): Risk => ({
    ...NO_EFFECT,
    severity: 'medium',
    needs: { primaryIn },
  })
  const risks = [withPrimaryIn('a'), withPrimaryIn('b')]
  const inA = testOf('outage-1', 'a', {}, risks)
  const second = tried('outage-2', 'b', {}, risks)
  const runs = [[inA], [inA, asReplica(second).zoneTest!], [inA, second.zoneTest!]]
  expect(runs.map((tests) => untriedRisks(tests).length)).toEqual([1, 1, 0])
})

test('a run leaves a raised risk only if it is neither cleared nor accepted', () => {
  const byConsent = { ...raises, newRisks: [{ ...inB, isAccepted: true }] }
  const runs = [[raises], [raises, tries], [knows], [byConsent]]
  expect(runs.map((tests) => leavesRaisedRisk(tests))).toEqual([true, false, false, false])
  expect(leavesRaisedRisk([raises], ['r'])).toBe(false)
})
