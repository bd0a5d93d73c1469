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
import { chooseParts, type Job } from './choose-parts.ts'
import { longSuites, onDemand } from './long-suites.ts'
import { type Part, totalMinutes } from './part.ts'

const tests = labTests(INSTALL_ROOT)
const scenarios = await collectScenarios()
const suites = longSuites(tests, scenarios)
const check = { title: 'It', folder: '', parts: suites, onDemand: onDemand(tests, scenarios) }
const everything = [...suites, ...check.onDemand]
const names = (some: readonly Part[]): string[] => some.map(({ name }) => name).toSorted()
const chosen = (...filters: string[]): readonly Part[] => chooseParts(check, { filters }).parts

test('the long suites together take at most 9 hours', () => {
  expect(totalMinutes(chosen())).toBeLessThanOrEqual(9 * 60)
})

test('the breadth suite takes about three hours, and is one of them', () => {
  const parts = chosen('breadth')
  expect(parts).toHaveLength(CASES.length + Object.keys(PAGE_TESTS).length)
  expect(totalMinutes(parts)).toBeLessThanOrEqual(200)
  expect(suites).toEqual(expect.arrayContaining([...parts]))
})

test('each part has a name of its own, under which its result is kept', () => {
  expect(names(everything)).toEqual([...new Set(names(everything))])
})

test.for([
  ['crash:zone-partition-', ['crash:zone-partition-without-ec2']],
  ['test/runs/faults.long.lab.test.ts', ['on-demand:test/runs/faults']],
  ['cassandra/machines/reboot', ['on-demand:as-eks/cassandra']],
  ['on-demand', names(check.onDemand)],
] as const)('the filter %s chooses its parts, and the title names it', ([filter, wanted]) => {
  const { title, parts } = chooseParts(check, { filters: [filter] })
  expect([title, names(parts)]).toEqual([`It (only ${filter})`, wanted])
})

test('a filter that matches nothing is refused, even beside a good one', () => {
  expect(() => chosen('breadth', 'vitest.lab')).toThrow('No part matches vitest.lab.')
})

test('no part runs a scenario as on EKS that its sample is meant to fail', () => {
  const words = chosen('as-eks').flatMap(({ command }) => command)
  const run = scenarios.filter(({ id }) => words.includes(id))
  expect(run.length).toBeGreaterThan(30)
  expect(run.filter(({ options }) => options.onlyAsked)).toEqual([])
})

test('a verdict that the suites leave out names a case that runs, and expects the same cause', () => {
  const running = [
    ...names(suites),
    ...tests.flatMap(({ file, tier }) => (tier === 'ci' ? file : [])),
  ]
  const covered = VERDICT_CASES.filter(([, { coveredBy }]) => coveredBy)
  expect(covered).not.toEqual([])
  for (const [, { coveredBy, cause }] of covered) {
    expect(running).toContain(coveredBy)
    const cases = CASES.filter(({ name }) => coveredBy === `breadth:${name}`)
    expect(cases.filter((one) => one.cause !== cause)).toEqual([])
  }
})

test("the workflow's jobs run all suites, and end in time on a machine half as fast", () => {
  const path = join(INSTALL_ROOT, '.github/workflows/week.yml')
  const {
    strategy,
    steps,
    'timeout-minutes': timeout,
  } = parse(readFileSync(path, 'utf8')).jobs.long
  const indices: number[] = strategy.matrix.job
  const minutes = Number(/--minutes (\d+)/.exec(JSON.stringify(steps))?.[1])
  expect(minutes + 30).toBeLessThanOrEqual(Math.min(timeout, 360))
  const jobs = indices
    .map((index): Job => ({ index, count: indices.length }))
    .map((job) => chooseParts(check, { filters: [], job }).parts)
  expect(names(jobs.flat())).toEqual(names(suites))
  const longest = Math.max(...jobs.map((job) => totalMinutes(job)))
  expect(2 * longest, `Add a job to ${path}.`).toBeLessThanOrEqual(minutes)
})

test('some case names each long test, each fault and each scenario outside the tests of each zone', () => {
  const wanted = [
    ...tests.map(({ file }) => file).filter((file) => file.includes('.long.')),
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
    const selected = suites
      .filter(
        ({ name, command }) => name.startsWith(kind) && !command.some((word) => word in PAGE_TESTS),
      )
      .map(({ command }) => titles.filter((title) => new RegExp(command.at(-1) ?? '').test(title)))
    expect(selected).toEqual(titles.map((title) => [title]))
  },
)
