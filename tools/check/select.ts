import { formatDuration } from '../../lib/base/std/text.ts'
import { type LabTest, secondsInPairs } from './lab-tests.ts'
import { EVERYTHING, SUITES } from './suites.ts'

/** The share of the lab tests in a check of about ten minutes. */
export const LAB_BUDGET_SECONDS = 240

/** A lab test that a change can break. */
export interface Affected extends LabTest {
  /** The changed file or folder. */
  readonly cause: string
  /** Lower numbers are likelier to break. */
  readonly rank: number
}

export interface Selection {
  readonly chosen: readonly Affected[]
  /** Tests that the change can break too, but that take too long. */
  readonly left: readonly Affected[]
  /** Changed files that the table of suites doesn't know. */
  readonly unknown: readonly string[]
}

const CHANGED_ITSELF = -2
const SAME_FOLDER = -1

/** Chooses the lab tests for a change, the likeliest first, until the budget is spent. */
export function selectLabTests(
  changed: readonly string[],
  tests: readonly LabTest[],
  budgetSeconds = LAB_BUDGET_SECONDS,
): Selection {
  const sources = changed.filter((path) => !/\.(md|test\.ts|snap)$/.test(path))
  const affected = tests
    .flatMap((test): Affected[] =>
      changed.includes(test.file)
        ? [{ ...test, cause: test.file, rank: CHANGED_ITSELF }]
        : sources
            .flatMap((path) => affectedBy(path, test) ?? [])
            .toSorted((a, b) => a.rank - b.rank)
            .slice(0, 1),
    )
    .toSorted((a, b) => a.rank - b.rank || a.seconds - b.seconds)
  const chosen: Affected[] = []
  for (const test of affected.filter(({ tier }) => tier === 'ci' || tier === 'release')) {
    const fits = secondsInPairs([...chosen, test]) <= budgetSeconds
    if (fits || test.rank === CHANGED_ITSELF) chosen.push(test)
  }
  return {
    chosen,
    left: affected.filter((test) => !chosen.includes(test)),
    unknown: sources.filter((path) => rowOf(path) === undefined),
  }
}

function affectedBy(path: string, test: LabTest): Affected | undefined {
  const row = rowOf(path)
  const folder = path.startsWith('lib/') ? row : /^[^/]+\/[^/]+\//.exec(path)?.[0]
  if (folder !== undefined && test.file.startsWith(folder)) {
    return { ...test, cause: folder, rank: SAME_FOLDER }
  }
  const suites = SUITES[row ?? ''] ?? EVERYTHING
  const rank = suites.findIndex((suite) => test.file.startsWith(suite))
  return rank === -1 ? undefined : { ...test, cause: row ?? path, rank }
}

function rowOf(path: string): string | undefined {
  return Object.keys(SUITES)
    .filter((key) => (key.endsWith('/') ? path.startsWith(key) : path === key))
    .toSorted((a, b) => b.length - a.length)[0]
}

/** Says what was chosen and why, and who runs the rest. */
export function selectionLines({ chosen, left, unknown }: Selection): string[] {
  const section = (title: string, tests: readonly Affected[]): string[] =>
    tests.length === 0 ? [] : [title, ...tests.map((test) => `  ${test.file} (${why(test)})`)]
  const leftIn = (tier: LabTest['tier']): Affected[] => left.filter((test) => test.tier === tier)
  const time = formatDuration(secondsInPairs(chosen) * 1000)
  return [
    ...unknown.map(
      (path) => `tools/check/suites.ts has no row for ${path}, so any test may break.`,
    ),
    ...(chosen.length === 0 ? ['No lab test is chosen.'] : []),
    ...section(`These lab tests are chosen, and take about ${time}:`, chosen),
    ...section('These may break too, and are left to CI:', leftIn('ci')),
    ...section('These may break too, and are left to the release check:', leftIn('release')),
    ...section('These may break too, and are left to the long suites:', leftIn('long')),
    ...section('These may break too, and run only with npm run long -- FILE:', leftIn('on-demand')),
    'CI also runs the smoke tier and all of its own lab tests.',
    'The long suites also have the breadth suite, the known verdicts, the crash test and the planted defects.',
  ]
}

function why({ cause, rank }: Affected): string {
  return rank === CHANGED_ITSELF ? 'it changed' : `${cause} changed`
}
