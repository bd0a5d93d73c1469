import { estimateRunTime, setupOfId } from '../../lib/base/model/run-time.ts'
import type { ScenarioInfo } from '../../lib/base/model/scenario.ts'
import { fileStem } from '../../lib/runner/project/collect.ts'
import { selectScenarios } from '../../lib/runner/project/select.ts'
import { selectShard } from '../../lib/runner/project/shard.ts'
import { SINGLE_FAULTS } from '../../test/crash/crash-faults.ts'
import { DEFECT_RUNS } from '../../test/defects/list.ts'
import { VERDICT_CASES } from '../../test/verdicts/answers.ts'
import { type LabTest, secondsInPairs } from '../check/lab-tests.ts'
import { type CheckStep, vitestOnLab } from '../check/steps.ts'
import type { Pool } from './rotation.ts'

/** One command of the release check. It passes or fails as a whole. */
export interface Part extends Pick<CheckStep, 'name' | 'command' | 'counts' | 'env'> {
  /** An estimate for an idle machine with two cores. */
  readonly minutes: number
}

export interface Parts {
  readonly always: readonly Part[]
  readonly pools: readonly Pool<Part>[]
}

/** Every release check runs all their scenarios. */
const CORE_SETUPS = new Set(['cassandra', 'cassandra-migrated', 'mysql'])
const NIGHT_SHARDS = 3
/** The scenarios' own times come from a busy machine, and only divide this. */
const NIGHT_MINUTES = 112
/** Only the plain lab has these, so `npm run night` skips the scenarios that need them. */
const ONLY_ON_THE_LAB: readonly string[] = ['capacity', 'legacy', 'launch-legacy']

/** Everything that a release check can run. */
export function allParts(tests: readonly LabTest[], scenarios: readonly ScenarioInfo[]): Parts {
  const notInCi = tests.filter(({ tier }) => tier === 'release')
  const { core = [], rest = [] } = Object.groupBy(scenarios, ({ id }) =>
    CORE_SETUPS.has(setupOfId(id)) ? 'core' : 'rest',
  )
  const long = [...longTests(tests), ...plantedDefects(scenarios), ...otherScenarios(rest)]
  return {
    always: [
      { name: 'smoke', minutes: 8, command: ['npm', 'test'], counts: 'step' },
      { name: 'check', minutes: 19, command: script('check'), counts: 'step' },
      { name: 'mutants', minutes: 5, command: script('mutants'), counts: 'step' },
      {
        name: 'lab',
        minutes: Math.ceil(secondsInPairs(notInCi) / 60),
        command: vitestOnLab('lab*', ...notInCi.map(({ file }) => file)),
        counts: 'vitest',
      },
      ...nightShards(scenarios),
      ...otherScenarios(core),
    ],
    pools: [
      { name: 'known verdicts', shareMinutes: 30, cases: verdicts() },
      { name: 'crashes', shareMinutes: 16, cases: crashes() },
      { name: 'long tests, planted defects and other scenarios', shareMinutes: 31, cases: long },
    ],
  }
}

function nightShards(scenarios: readonly ScenarioInfo[]): Part[] {
  const nightly = selectScenarios(scenarios, { filters: [], tier: 'nightly', tags: [] })
  const weightOf = (some: readonly ScenarioInfo[]): number =>
    estimateRunTime(some.filter((one) => !needsPlainLab(one))).typicalSeconds
  return Array.from({ length: NIGHT_SHARDS }, (_, before) => {
    const shard = { index: before + 1, count: NIGHT_SHARDS }
    return {
      name: `night:${shard.index}`,
      minutes: Math.floor(
        (NIGHT_MINUTES * weightOf(selectShard(nightly, shard))) / weightOf(nightly),
      ),
      command: script('night', '--shard', `${shard.index}/${shard.count}`),
      counts: 'step',
    }
  })
}

function needsPlainLab({ options }: ScenarioInfo): boolean {
  return options.needs?.capabilities?.some((one) => ONLY_ON_THE_LAB.includes(one)) ?? false
}

function verdicts(): Part[] {
  return VERDICT_CASES.map(([folder, { survives }]) => ({
    name: `verdict:${folder.split('/').at(-1)}`,
    // A failure ends the run after one trial.
    minutes: survives ? 20 : 5,
    command: vitestOnLab('verdicts', '-t', titled(folder)),
    counts: 'vitest-named',
  }))
}

function crashes(): Part[] {
  const crash = (name: string, minutes: number, ...args: readonly string[]): Part => ({
    name: `crash:${name}`,
    minutes,
    command: script('crash-test', ...args),
    counts: 'step',
  })
  return SINGLE_FAULTS.flatMap((fault) => {
    const only = ['--fault', fault]
    if (fault === 'zone-packet-loss' || fault === 'zone-link-cut' || fault === 'zone-delay') {
      // Their witnesses give them about 35 steps.
      return [
        crash(`${fault}:1`, 12, ...only, '--to-step', '20'),
        crash(`${fault}:21`, 15, ...only, '--from', `${fault}:21`),
      ]
    }
    if (fault !== 'terminate-instance') {
      return crash(fault, /outage|partition|out-of-service/.test(fault) ? 10 : 5, ...only)
    }
    // Each of its steps waits six minutes for a volume. The last part runs all that remain.
    return [
      ...[1, 2, 3, 4, 5, 6].map((step) =>
        crash(`${fault}:${step}`, 8, ...only, '--step', `${step}`),
      ),
      crash(`${fault}:7`, 8, ...only, '--from', `${fault}:7`),
    ]
  })
}

function longTests(tests: readonly LabTest[]): Part[] {
  // The project `long` also runs this file, with ten times as many disconnects.
  const hub = { file: 'lib/cluster/kube/watch/hub.lab.test.ts', seconds: 180 }
  return [...tests.filter(({ tier }) => tier === 'long'), hub].map(({ file, seconds }) => ({
    name: `long:${file.replace(/(\.long)?\.lab\.test\.ts$/, '')}`,
    minutes: Math.ceil(seconds / 60),
    command: vitestOnLab('long', file),
    counts: 'vitest',
  }))
}

function plantedDefects(scenarios: readonly ScenarioInfo[]): Part[] {
  return DEFECT_RUNS.filter(({ suite }) => suite === 'long').map(({ defects, run }) => ({
    name: `sabotage:${defects[0]}`,
    // That one waits in vain for a pod whose volume is in another zone.
    minutes: defects.includes('replaced-in-another-zone')
      ? 24
      : minutesOf(scenarios.filter(({ id }) => run.includes(id))),
    command: vitestOnLab('sabotage', '-t', titled(defects.join('+'))),
    env: { ZONEFALL_LONG: 'yes' },
    counts: 'vitest-named',
  }))
}

/** The full tier, and what `night` skips. The known verdicts cover the tests of each zone. */
function otherScenarios(scenarios: readonly ScenarioInfo[]): Part[] {
  const others = scenarios.filter(
    (one) => !one.options.onlyAsked && (one.options.tier === 'full' || needsPlainLab(one)),
  )
  return [...Map.groupBy(others, ({ file }) => fileStem(file))].map(([stem, ofFile]) => ({
    name: `scenarios:${stem}`,
    minutes: minutesOf(ofFile),
    command: script('zonefall', 'run', '--timers', 'short', ...ofFile.map(({ id }) => id)),
    counts: 'step',
  }))
}

/** The estimate of a run, and a minute for its undo and its reports. */
function minutesOf(scenarios: readonly ScenarioInfo[]): number {
  return Math.ceil(estimateRunTime(scenarios).typicalSeconds / 60) + 1
}

function script(name: string, ...args: readonly string[]): Part['command'] {
  return ['npm', 'run', name, ...(args.length === 0 ? [] : ['--', ...args])]
}

/** The pattern for one test. Before its title there may only be the name of a group. */
function titled(title: string): string {
  return `(^| )${title.replaceAll(/[^\w/-]/g, String.raw`\$&`)}$`
}
