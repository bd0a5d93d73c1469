import { expect, test } from 'vitest'
import type { Evidence } from '../../base/model/scenario.ts'
import { asJudged, judgeProof, type ScenarioFacts } from './proof.ts'

const kill = { name: 'kill-process', place: 'a.ts:7', beganAtMs: 100, seenAtMs: 200 }
const cordon = { name: 'cordon-zone', place: 'a.ts:11', beganAtMs: 400, seenAtMs: 500 }
const check = (atMs: number, more: Partial<Evidence> = {}): Evidence => ({
  check: 'reads back',
  verdict: 'true',
  summary: 'It holds.',
  place: 'a.ts:9',
  examined: 3,
  atMs,
  ...more,
})
const measurement: Evidence = { check: 'lag', verdict: 'true', summary: 'It was 1 s.', atMs: 300 }
const judge = (facts: Partial<ScenarioFacts>) =>
  judgeProof({
    place: 'a.ts:3',
    declaredFaults: ['kill-process', 'cordon-zone'],
    faults: [kill],
    evidence: [check(300)],
    ...facts,
  })

test.for<[string, Partial<ScenarioFacts>]>([
  ['a check after one of the declared faults', {}],
  ['a check at the moment of the effect', { evidence: [check(200)] }],
  ['checks before and after', { evidence: [check(50), check(300), measurement] }],
  ['a scenario that declares no fault', { declaredFaults: [], faults: [] }],
  ['reads after the fault, judged later', { evidence: [check(300, { lookedAtMs: 250 })] }],
  [
    'old reads that were judged before the next fault',
    { faults: [kill, cordon], evidence: [check(300, { lookedAtMs: 250 }), check(600)] },
  ],
  [
    'a claim about the past beside a new check',
    { evidence: [check(300, { lookedAtMs: 50, isAboutThePast: true }), check(300)] },
  ],
])('proven: %s', ([, facts]) => {
  expect(judge(facts)).toEqual({ verdict: 'true' })
})

test.for<[string, Partial<ScenarioFacts>]>([
  ['(a.ts:3) declares kill-process and cordon-zone, but injected no fault', { faults: [] }],
  [
    'The fault cordon-zone was not seen to take effect',
    { faults: [{ name: 'cordon-zone', beganAtMs: 10 }, kill] },
  ],
  ['ended without a single check. It is declared at a.ts:3', { evidence: [measurement] }],
  ['No check looked after the fault kill-process (a.ts:7)', { evidence: [check(50), measurement] }],
  ['No check looked after the fault kill-process', { evidence: [check(150)] }],
  ['No check looked after the fault cordon-zone (a.ts:11)', { faults: [kill, cordon] }],
  [
    'No check looked after the fault',
    { evidence: [check(300, { lookedAtMs: 50, isAboutThePast: true })] },
  ],
  [
    '"reads back" (a.ts:9) judged what was read before the fault kill-process (a.ts:7)',
    { evidence: [check(300, { lookedAtMs: 50 }), check(310)] },
  ],
  ['(a.ts:9) had nothing to look at', { evidence: [check(300), check(300, { examined: 0 })] }],
  ['had nothing to look at', { evidence: [check(300, { examined: Number.NaN })] }],
])('unknown, with advice: %s', ([reason, facts]) => {
  expect(judge(facts)).toEqual({
    verdict: 'unknown',
    reason: expect.stringContaining(reason),
    hint: expect.stringMatching(/\w/),
  })
})

test('false evidence refutes a scenario, whatever else it lacks', () => {
  const doubt = check(10, { verdict: 'unknown', summary: 'Who knows.' })
  const loss = check(20, { verdict: 'false', summary: 'A row is lost.' })
  expect(judge({ faults: [], evidence: [doubt, loss] })).toEqual({
    verdict: 'false',
    reason: 'A row is lost.',
  })
  expect(judge({ evidence: [doubt, check(300)] })).toEqual({
    verdict: 'unknown',
    reason: 'Who knows.',
  })
})

test('reports show no check as true that proves nothing, and none of its figures', () => {
  const old = check(300, { lookedAtMs: 50, data: { lost: 0 } })
  const evidence = [old, check(300, { examined: 0 }), check(300), measurement]
  const shown = asJudged({ evidence, faults: [kill] })
  expect(shown.map(({ verdict }) => verdict)).toEqual(['unknown', 'unknown', 'true', 'true'])
  expect(shown[0]).not.toHaveProperty('data')
})

test('a failed check stays failed in the reports, though it looked at nothing', () => {
  const evidence = [check(300, { verdict: 'false', examined: 0 })]
  expect(asJudged({ evidence, faults: [kill] })).toEqual(evidence)
})
