import { expect, test } from 'vitest'
import type { Risk } from '../../base/model/risk.ts'
import { FOUNDS_SECOND_CLUSTER } from '../../discovery/rules/member-rules.ts'
import { findCauses } from './find-causes.ts'
import type { Problem } from './findings.ts'
import type { TrialCourse, TrialPlan } from './record.ts'

const cause = (id: string) => ({ id, reason: '', fix: '' })
const RISKS: Risk[] = [
  { ...cause('outage'), severity: 'high', effect: 'outage' },
  { ...cause('unlikely-loss'), severity: 'low', effect: 'data-loss' },
  { ...cause('loss'), severity: 'high', effect: 'data-loss' },
  { ...cause('luck'), severity: 'medium', needsLuck: true },
  { ...cause('elsewhere'), severity: 'high', effect: 'outage', needsLuck: true, zones: ['b'] },
]
const restart = { pod: 'db-1', container: 'db', count: 1, byProbe: false }
const displaced = [{ pod: 'db-1', isReplaced: false }]

interface Given extends Partial<TrialCourse> {
  readonly problems?: Problem['kind'][]
  readonly fault?: TrialPlan['fault']
  readonly wasServedInDark?: boolean
  readonly risks?: Risk[]
}

function causesOf(given: Given): string[] {
  const { problems = ['over-limit'], fault = 'zone-outage', wasServedInDark = false } = given
  const check = (kind: Problem['kind']) => ({
    wrong: problems.includes(kind) ? [{ kind, text: '' }] : [],
    unknown: [],
    summary: '',
  })
  const dark = { fromNs: 0, untilNs: 1, steadyNs: 1 }
  return findCauses(
    { zone: 'a', fault },
    { data: check('lost-writes'), service: check('over-limit'), wasServedInDark },
    { dark, unavailable: [], diagnoses: [], lostServices: [], ...given },
    given.risks ?? RISKS,
  ).map(({ id }) => id)
}

test.for<[string, Given, string[]]>([
  ['a trial that passed', { problems: [], restarts: [restart], displaced }, []],
  ['an outage', {}, ['outage']],
  ['a loss', { problems: ['lost-writes'] }, ['loss', 'unlikely-loss']],
  ['both', { problems: ['lost-writes', 'over-limit'] }, ['loss', 'outage', 'unlikely-loss']],
  ['an outage after the heal', { wasServedInDark: true }, []],
  ['an outage in a sick zone', { fault: 'zone-packet-loss', restarts: [restart] }, []],
  ['data without service', { unavailable: [cause('one-copy')] }, ['one-copy']],
  ['an outage that the servers explain', { diagnoses: [cause('no-quorum')] }, ['no-quorum']],
  ['a failover that never came', { diagnoses: [cause('no-failover')] }, ['no-failover', 'luck']],
  ['an outage with a crash', { restarts: [restart] }, ['outage', 'restarts-without-zone']],
  [
    'an outage with a kill by a probe',
    { restarts: [{ ...restart, byProbe: true }] },
    ['restarts-without-zone', 'outage'],
  ],
  [
    'an outage with a kill for memory',
    { restarts: [{ ...restart, isOutOfMemory: true }] },
    ['restarts-without-zone', 'outage'],
  ],
  ['an outage with a deleted pod', { displaced }, ['displaced-without-zone', 'outage']],
])('the causes of %s', ([, given, ids]) => {
  expect(causesOf(given)).toEqual(ids)
})

test('a second cluster is named once, whether a risk has foreseen it or not', () => {
  const { id } = FOUNDS_SECOND_CLUSTER
  const given: Given = { problems: ['lost-writes'], rivalPrimaries: ['db-0', 'db-1'] }
  const foreseen: Risk = { ...cause(id), severity: 'high', effect: 'data-loss' }
  expect(causesOf({ ...given, risks: [] })).toEqual([id])
  expect(causesOf({ ...given, risks: [foreseen] })).toEqual([id])
})
