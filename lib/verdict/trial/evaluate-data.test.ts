import { expect, test } from 'vitest'
import { NO_LOAD_FACTS } from '../../base/model/rate.ts'
import { LOST_IN_SEARCH } from '../headroom/leave-out.ts'
import { seconds } from '../testing/small-load.ts'
import { evaluateData } from './evaluate-data.ts'
import { during, factsOf, type Given, lacks } from './testing/small-trial.ts'

const judge = (given: Given) => evaluateData(factsOf(given))
const LAST_READS_FAIL: NonNullable<Given['change']> = ({ at }) =>
  at === 202 && { outcome: 'fail', found: [] }
const ALLOWED = { rpoMs: 100_000 }

test.for<[string, Given, string[], string[]]>([
  [
    'two separate clusters',
    { course: { rivalPrimaries: ['db-0', 'db-1'] } },
    ['two-primaries'],
    [],
  ],
  [
    'an old primary that answers until the heal',
    {
      change: during('latest', 90, 100, { coordinator: 'old', found: [] }, 'b'),
    },
    [],
    ['stale-reads'],
  ],
  [
    'an allowed loss of the first write',
    { shows: lacks(0, 4), plan: ALLOWED },
    [],
    ['loss-unbounded'],
  ],
  [
    'an allowed loss that grows until the heal',
    { shows: lacks(84, 86), plan: ALLOWED },
    [],
    ['loss-unbounded'],
  ],
])('the findings of %s', ([, given, wrong, unknown]) => {
  const found = judge(given)
  expect([found.wrong, found.unknown].map((all) => all.map(({ kind }) => kind))).toEqual([
    wrong,
    unknown,
  ])
})

test('without the last reads, no write is called kept, and none is said to have come back', () => {
  expect(judge({ change: LAST_READS_FAIL }).loss).toBeUndefined()
  expect(judge({ change: LAST_READS_FAIL, shows: lacks(6, 10, 100) }).summary).toMatch(
    /were lost\.$/,
  )
})

test.for([
  [0, false],
  [100_000, true],
] as const)(
  'with a goal of %i ms, a loss in a search fails, and blames the search: %s',
  ([rpoMs, isBlamed]) => {
    const load = { ...NO_LOAD_FACTS, searches: [seconds(40, 60)] }
    const { wrong } = judge({ shows: lacks(50, 52), plan: { rpoMs }, load })
    expect(wrong.map(({ text }) => text.endsWith(LOST_IN_SEARCH))).toEqual([isBlamed])
  },
)
