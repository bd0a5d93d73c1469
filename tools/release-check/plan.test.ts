import { expect, test } from 'vitest'
import { collectScenarios } from '../../lib/runner/project/collect.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { SINGLE_FAULTS } from '../../test/crash/crash-faults.ts'
import { DEFECT_RUNS } from '../../test/defects/list.ts'
import { VERDICT_CASES } from '../../test/verdicts/answers.ts'
import { labTests } from '../check/lab-tests.ts'
import { allParts } from './parts.ts'
import { LIMIT_MINUTES, planFor, sampleLines } from './plan.ts'
import { roundsOf, totalMinutes } from './rotation.ts'

const tests = labTests(INSTALL_ROOT)
const scenarios = await collectScenarios()
const parts = allParts(tests, scenarios)
const everything = [...parts.always, ...parts.pools.flatMap(({ cases }) => cases)]
const names = (some: readonly { name: string }[]) => some.map(({ name }) => name).toSorted()

test('the estimates of any seed leave a quarter of an hour of the six', () => {
  const shares = parts.pools.reduce((sum, { shareMinutes }) => sum + shareMinutes, 0)
  expect(totalMinutes(parts.always) + shares).toBeLessThanOrEqual(LIMIT_MINUTES - 15)
  for (const pool of parts.pools) {
    expect(Math.max(...roundsOf(pool).map((round) => totalMinutes(round)))).toBeLessThanOrEqual(
      pool.shareMinutes,
    )
  }
})

test('seeds in a row reach every part, from any first seed', () => {
  const count = Math.max(...planFor(parts, 0).samples.map(({ rounds }) => rounds))
  const reached = Array.from({ length: count }, (_, more) => planFor(parts, 7 + more).parts)
  expect(names([...new Set(reached.flat())])).toEqual(names(everything))
  expect(new Set(names(everything)).size).toBe(everything.length)
})

test('every sample of verdicts has a database that survives, and one that does not', () => {
  for (let seed = 0; seed < VERDICT_CASES.length; seed += 1) {
    const chosen = names(planFor(parts, seed).parts)
    const answers = VERDICT_CASES.filter(([folder]) =>
      chosen.includes(`verdict:${folder.split('/').at(-1)}`),
    ).map(([, { survives }]) => survives)
    expect(answers).toEqual(expect.arrayContaining([true, false]))
  }
})

test('some part names each lab test outside CI, each fault and each scenario of the full tier', () => {
  const wanted = [
    ...tests.filter(({ tier }) => tier !== 'ci').map(({ file }) => file),
    ...SINGLE_FAULTS,
    ...scenarios
      .filter(({ options }) => options.tier === 'full' && !options.onlyAsked)
      .map(({ id }) => id),
    'cassandra/machines/no-capacity',
    'cassandra-migrated/adopt/by-name',
  ]
  const words = new Set(everything.flatMap(({ command }) => command))
  expect(wanted.filter((word) => !words.has(word))).toEqual([])
})

test.for([
  ['verdict:', VERDICT_CASES.map(([folder]) => folder)],
  [
    'sabotage:',
    DEFECT_RUNS.filter(({ suite }) => suite === 'long').map(
      ({ defects }) => `planted defects > ${defects.join('+')}`,
    ),
  ],
] as const)(
  'each part %s has the pattern of one test, and each test has a part',
  ([kind, titles]) => {
    const selected = everything
      .filter(({ name }) => name.startsWith(kind))
      .map(({ command }) => titles.filter((title) => new RegExp(command.at(-1) ?? '').test(title)))
    expect(selected).toEqual(titles.map((title) => [title]))
  },
)

const small = (name: string, minutes: number) =>
  ({ name, minutes, command: ['true'], counts: 'step' }) as const

test('the sample names what it takes and what it leaves out', () => {
  const pools = [
    { name: 'cases', shareMinutes: 5, cases: [small('a', 4), small('b', 3), small('c', 2)] },
  ]
  expect(sampleLines(planFor({ always: [], pools }, 3))).toEqual([
    'Of the cases, seed 3 takes round 2 of 2.',
    '  Sampled (2): b, c',
    '  Left out (1, about 4 min): a',
  ])
})

test('a case that fits no round is an error', () => {
  expect(() => roundsOf({ name: 'cases', shareMinutes: 5, cases: [small('a', 6)] })).toThrow(
    'a takes more than the 5 minutes of cases',
  )
})
