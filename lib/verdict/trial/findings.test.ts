import { expect, test } from 'vitest'
import { conclusionOf, type Doubt, type Problem, type TrialFindings } from './findings.ts'

const check = (doubt?: Doubt['kind'], problem?: Problem['kind']): TrialFindings => ({
  wrong: problem ? [{ kind: problem, text: '' }] : [],
  unknown: doubt ? [{ kind: doubt, text: '' }] : [],
  summary: '',
})

test.for<[boolean | null, string[], TrialFindings, TrialFindings]>([
  [true, [], check(), check()],
  [null, ['harm', 'stale-reads'], check('stale-reads'), check('harm')],
  [
    false,
    ['lost-writes', 'over-limit'],
    check('stale-reads', 'lost-writes'),
    check('harm', 'over-limit'),
  ],
])('survived is %s because of %j', ([survived, problemKinds, data, service]) => {
  const good = { data: check(), service: check() }
  expect(conclusionOf([good, { data, service }])).toMatchObject({ survived, problemKinds })
})

test('only a failure keeps its doubts apart, if it has any', () => {
  const checks = [check('harm', 'over-limit'), check('harm'), check(undefined, 'over-limit')]
  const doubts = checks.map((service) => conclusionOf([{ data: check(), service }]).otherDoubts)
  expect(doubts).toEqual([[{ kind: 'harm', text: '' }], undefined, undefined])
})
