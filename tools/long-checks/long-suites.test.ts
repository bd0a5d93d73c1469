import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { collectScenarios } from '../../lib/runner/project/collect.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { CASES, PAGE_TESTS } from '../../test/breadth/cases.ts'
import { SINGLE_FAULTS } from '../../test/crash/crash-faults.ts'
import { DEFECT_RUNS } from '../../test/defects/list.ts'
import { VERDICT_CASES } from '../../test/verdicts/answers.ts'
import { labTests } from '../check/lab-tests.ts'
import { breadthSuite, longSuites } from './long-suites.ts'
import { type Part, totalMinutes } from './part.ts'
import { dealToJobs, shareOn } from './shares.ts'

const tests = labTests(INSTALL_ROOT)
const scenarios = await collectScenarios()
const everything = longSuites(tests, scenarios)
const names = (some: readonly Part[]) => some.map(({ name }) => name).toSorted()
const weekFrom = (day: number) =>
  Array.from({ length: 7 }, (_, more) => new Date(Date.UTC(2027, 11, day + more)))

test.for([1, 5, 28])('the seven nights from December %d run each case once', (day) => {
  const week = weekFrom(day).flatMap((date) => shareOn(date, everything))
  expect(names(week)).toEqual([...new Set(names(everything))])
})

test('the breadth suite takes about three hours, and the nights run it too', () => {
  const parts = breadthSuite(tests)
  expect(parts).toHaveLength(CASES.length + Object.keys(PAGE_TESTS).length)
  expect(totalMinutes(parts)).toBeLessThanOrEqual(200)
  expect(everything).toEqual(expect.arrayContaining(parts))
})

test('all long suites together take at most 20 hours', () => {
  expect(totalMinutes(everything)).toBeLessThanOrEqual(20 * 60)
})

test('no night runs a scenario that its sample is meant to fail', () => {
  const words = everything.flatMap(({ name, command }) =>
    name.startsWith('night:') ? command : [],
  )
  const run = scenarios.filter(({ id }) => words.includes(id))
  expect(run.length).toBeGreaterThan(30)
  expect(run.filter(({ options }) => options.onlyAsked)).toEqual([])
})

test('a verdict that the nights leave out names a case that runs, and expects the same cause', () => {
  const running = [...names(everything), ...tests.map(({ file }) => file)]
  const covered = VERDICT_CASES.filter(([, { coveredBy }]) => coveredBy)
  expect(covered).not.toEqual([])
  for (const [, { coveredBy, cause }] of covered) {
    expect(running).toContain(coveredBy)
    const cases = CASES.filter(({ name }) => coveredBy === `breadth:${name}`)
    expect(cases.filter((one) => one.cause !== cause)).toEqual([])
  }
})

test('new long tests get a night each, and move no case to another night', () => {
  const added = ['a', 'lib/b', 'tools/z'].map(
    (stem) => ({ file: `${stem}.long.lab.test.ts`, tier: 'long', seconds: 3000 }) as const,
  )
  const more = longSuites([...added, ...tests], scenarios)
  const newOnes = weekFrom(1).flatMap((date) => {
    const [before, after] = [names(shareOn(date, everything)), names(shareOn(date, more))]
    expect(after).toEqual(expect.arrayContaining(before))
    return after.filter((name) => !before.includes(name))
  })
  expect(newOnes.toSorted()).toEqual(['long:a', 'long:lib/b', 'long:tools/z'])
})

test("the workflow's jobs run the whole share, and end in time on a machine half as fast", () => {
  const path = join(INSTALL_ROOT, '.github/workflows/night.yml')
  const {
    strategy,
    steps,
    'timeout-minutes': timeout,
  } = parse(readFileSync(path, 'utf8')).jobs.share
  const count: number = strategy.matrix.job.length
  expect(strategy.matrix.job).toEqual(Array.from({ length: count }, (_, before) => before + 1))
  const minutes = Number(/--minutes (\d+)/.exec(JSON.stringify(steps))?.[1])
  expect(minutes + 30).toBeLessThanOrEqual(Math.min(timeout, 360))
  for (const date of weekFrom(1)) {
    const share = shareOn(date, everything)
    const jobs = dealToJobs(share, count)
    expect(names(jobs.flat())).toEqual(names(share))
    const longest = Math.max(...jobs.map((job) => totalMinutes(job)))
    expect(2 * longest, `Add a job to ${path}.`).toBeLessThanOrEqual(minutes)
  }
})

test('some case names each long test, each fault and each scenario outside the tests of each zone', () => {
  const wanted = [
    ...tests.filter(({ tier }) => tier === 'long').map(({ file }) => file),
    ...SINGLE_FAULTS,
    ...scenarios.filter(({ options }) => !options.onlyAsked).map(({ id }) => id),
  ]
  const withDefects = DEFECT_RUNS.flatMap(({ suite, run }) => (suite === 'long' ? run : []))
  const words = new Set([...everything.flatMap(({ command }) => command), ...withDefects])
  expect(wanted.filter((word) => !words.has(word))).toEqual([])
})

test('a case is red if one of its scenarios is skipped', () => {
  const undemanded = everything.flatMap(({ command }) => {
    const required = command[command.indexOf('--require') + 1]?.split(',')
    return scenarios
      .filter(({ id }) => command.includes(id))
      .filter(({ options }) => !options.tags.some((tag) => required?.includes(tag)))
      .map(({ id }) => id)
  })
  expect(undemanded).toEqual([])
})

test.for([
  ['breadth:', CASES.map(({ name }) => name)],
  ['verdict:', VERDICT_CASES.flatMap(([folder, { coveredBy }]) => (coveredBy ? [] : folder))],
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
