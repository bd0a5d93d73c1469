import { estimateRunTime, setupOfId } from '../../lib/base/model/run-time.ts'
import type { ScenarioInfo } from '../../lib/base/model/scenario.ts'
import { fileStem } from '../../lib/runner/project/collect.ts'
import { readFilters } from '../../lib/runner/plan/read-filters.ts'
import { CASES, PAGE_TESTS } from '../../test/breadth/cases.ts'
import { namedSteps, OWN_UNDOS, SINGLE_FAULTS } from '../../test/crash/crash-faults.ts'
import { DEFECT_RUNS } from '../../test/defects/list.ts'
import { VERDICT_CASES } from '../../test/verdicts/answers.ts'
import type { LabTest } from '../check/lab-tests.ts'
import { vitestOnLab } from '../check/steps.ts'
import { type Part, titled } from './part.ts'

/** Only the plain lab has these, so `tools/night.ts` skips the scenarios that need them. */
const ONLY_ON_THE_LAB: readonly string[] = ['capacity', 'legacy', 'launch-legacy']

/** The time to boot the lab of `tools/night.ts`, and for its `init`, `doctor` and audit. */
const NIGHT_SETUP_MINUTES = 2

/** The median time of a crash, rounded up. */
const CRASH_MINUTES = 0.5
/** One crash of a termination comes after its call, and then waits until its volume can move. */
const TERMINATION_MINUTES = 7

/** The parts that `npm run long` runs without a filter. */
export function longSuites(tests: readonly LabTest[], scenarios: readonly ScenarioInfo[]): Part[] {
  const long = tests.filter(({ tier }) => tier === 'long')
  return [
    ...breadthCases(),
    ...long.filter(({ file }) => file in PAGE_TESTS).map((test) => partOfFile('breadth', test)),
    ...crashes(),
    ...verdicts(),
    ...plantedDefects(scenarios),
    ...long.filter(({ file }) => !(file in PAGE_TESTS)).map((test) => partOfFile('file', test)),
  ]
}

/** The parts that don't fit into the long suites. Each is run after a change to what it tests. */
export function onDemand(tests: readonly LabTest[], scenarios: readonly ScenarioInfo[]): Part[] {
  return [
    ...tests
      .filter(({ tier }) => tier === 'on-demand')
      .map((test) => partOfFile('on-demand', test)),
    ...nightlyTier(scenarios),
    ...otherScenarios(scenarios),
  ]
}

function breadthCases(): Part[] {
  return CASES.map(({ name, minutes }) => ({
    name: `breadth:${name}`,
    minutes,
    command: vitestOnLab('breadth', '-t', titled(name)),
    counts: 'vitest-named',
  }))
}

function nightlyTier(scenarios: readonly ScenarioInfo[]): Part[] {
  const nightly = readFilters(scenarios, { filters: [], tier: 'nightly' }).selected.filter(
    // Cassandra's samples take each kind of fault through the permissions of `init`.
    (one) => !needsPlainLab(one) && (setupOfId(one.id) === 'cassandra' || !hasDefectRun(one)),
  )
  return [...Map.groupBy(nightly, ({ id }) => setupOfId(id))].map(([setup, ofSetup]) => ({
    name: `on-demand:as-eks/${setup}`,
    minutes: minutesOf(ofSetup) + NIGHT_SETUP_MINUTES,
    command: ['node', 'tools/night.ts', ...demanding(ofSetup)],
    counts: 'step',
  }))
}

/** The arguments of a run of these scenarios in which none may be skipped. */
function demanding(scenarios: readonly ScenarioInfo[]): string[] {
  const tags = new Set(scenarios.flatMap(({ options }) => options.tags.slice(0, 1)))
  return ['--require', [...tags].join(','), ...scenarios.map(({ id }) => id)]
}

/** A planted defect runs the sample on the lab, up to the check that must find it. */
function hasDefectRun({ id }: ScenarioInfo): boolean {
  return DEFECT_RUNS.some(({ suite, run }) => suite === 'long' && run.includes(id))
}

function needsPlainLab({ options }: ScenarioInfo): boolean {
  return options.needs?.capabilities?.some((one) => ONLY_ON_THE_LAB.includes(one)) ?? false
}

function verdicts(): Part[] {
  const uncovered = VERDICT_CASES.filter(([, { coveredBy }]) => coveredBy === undefined)
  return uncovered.map(([folder, { survives, hasLongOutage }]) => ({
    name: `verdict:${folder.split('/').at(-1)}`,
    // A failure ends the run after one trial.
    minutes: survives ? (hasLongOutage ? 15 : 8) : 5,
    command: vitestOnLab('verdicts', '-t', titled(folder)),
    counts: 'vitest-named',
  }))
}

/** The faults that are crashed only once share a lab. */
function crashes(): Part[] {
  const groups = Map.groupBy(SINGLE_FAULTS, (fault) => (fault in OWN_UNDOS ? fault : 'others'))
  return [...groups].map(([name, faults]) => {
    const waits = name === 'terminate-instance' ? TERMINATION_MINUTES : 0
    const steps = faults.flatMap((fault) => namedSteps(fault))
    return {
      name: `crash:${name}`,
      minutes: Math.ceil(steps.length * CRASH_MINUTES) + waits + 1,
      command: ['node', 'test/crash/main.ts', ...faults.flatMap((fault) => ['--fault', fault])],
      counts: 'step',
    }
  })
}

function partOfFile(suite: string, { file, seconds }: LabTest): Part {
  return {
    name: `${suite}:${file.replace('.long.lab.test.ts', '')}`,
    minutes: Math.ceil(seconds / 30) / 2,
    command: vitestOnLab('long', file),
    counts: 'vitest',
  }
}

function plantedDefects(scenarios: readonly ScenarioInfo[]): Part[] {
  return DEFECT_RUNS.filter(({ suite }) => suite === 'long').map(
    ({ defects, run, holdSeconds = 0 }) => ({
      name: `sabotage:${defects[0]}`,
      minutes: minutesOf(
        scenarios
          .filter(({ id }) => run.includes(id))
          .map((one) => (holdSeconds > 0 ? { ...one, heldSeconds: holdSeconds } : one)),
      ),
      command: vitestOnLab('sabotage', '-t', titled(defects.join('+'))),
      env: { ZONEFALL_LONG: 'yes' },
      counts: 'vitest-named',
    }),
  )
}

/** The full tier, and what `tools/night.ts` skips. The known verdicts cover the tests of each zone. */
function otherScenarios(scenarios: readonly ScenarioInfo[]): Part[] {
  const others = scenarios.filter(
    (one) =>
      !one.options.onlyAsked &&
      !hasDefectRun(one) &&
      (one.options.tier === 'full' || needsPlainLab(one)),
  )
  return [...Map.groupBy(others, ({ file }) => fileStem(file))].map(([stem, ofFile]) => ({
    name: `on-demand:scenarios/${stem}`,
    minutes: minutesOf(ofFile),
    command: ['node', 'lib/cli/main.ts', 'run', '--timers', 'short', ...demanding(ofFile)],
    counts: 'step',
  }))
}

/** The estimate of a run. It comes from a busy machine, which leaves room for the undo and the reports. */
function minutesOf(scenarios: readonly ScenarioInfo[]): number {
  return Math.ceil(estimateRunTime(scenarios).typicalSeconds / 60)
}
