import { RECIPES_PAGE } from './follow-recipes.ts'
import { type LeftOut, leftOutHere, whyNoLab } from './unfit-host.ts'
import { SLOW_TESTS } from './unit-tests.ts'

/** One command of `npm run check`, or of a long check. */
export interface CheckStep {
  readonly name: string
  /** The purpose of the step, for `--help`. */
  readonly about: string
  /** A program of `node_modules/.bin` or of the PATH, and its arguments. */
  readonly command: readonly [string, ...string[]]
  /**
   * `step`: one check, by the exit code. `vitest`: its tests, by the JSON reporter. `vitest-named`:
   * the same, but the tests that `-t` leaves out don't count as skipped.
   */
  readonly counts: 'step' | 'vitest' | 'vitest-named'
  readonly env?: Readonly<Record<string, string>>
  /** After this time it is stopped and counts as failed. */
  readonly limitMs: number
  /**
   * Set if the time counts from its last progress, so that a slow machine can't break the limit.
   * Progress is output, or the end of a test. A tool that prints only its result also makes progress
   * while it computes.
   */
  readonly limitsSilence?: true
  /** `--only` takes this name for several steps. */
  readonly group?: 'static' | 'unit'
  /** It runs only when `--only` names it. */
  readonly onlyNamed?: true
  /** The reason why it can't run here, if there is one. */
  readonly skip?: () => string | undefined
  /** Its tests that can't run here. */
  readonly leftOut?: () => readonly LeftOut[]
}

export const MINUTE_MS = 60_000

/** What a check covers. By default, that is everything. */
export interface Scope {
  readonly changed?: readonly string[] | undefined
  readonly unitFiles?: readonly string[] | undefined
}

/** All steps, the quick ones first. */
export function checkSteps(
  labFiles: readonly string[],
  { changed, unitFiles }: Scope = {},
): readonly CheckStep[] {
  const quick = {
    group: 'static',
    counts: 'step',
    limitMs: 5 * MINUTE_MS,
    limitsSilence: true,
  } as const
  const noCode = changed?.every((file) => file.endsWith('.md')) ? 'no code has changed' : undefined
  const ofCode = { ...quick, skip: () => noCode }
  // The first test may have to build the lab.
  const lab = { counts: 'vitest', limitMs: 60 * MINUTE_MS, limitsSilence: true } as const
  return [
    {
      name: 'format',
      about: 'the sources are formatted (npm run format fixes it)',
      command: ['oxfmt', '--check', '.'],
      ...quick,
    },
    {
      name: 'lint',
      about: 'no finding of the linter: type-aware rules, and the direction of imports',
      command: ['oxlint', '--type-aware', '--deny-warnings'],
      ...ofCode,
    },
    {
      name: 'types',
      about: 'the sources type-check',
      // The package has declarations, and its build fails if they would need a type that is not exported.
      // Each of the default four checkers would repeat much of the others' work.
      command: ['tsc', '-p', '.', '--declaration', '--checkers', '2'],
      ...ofCode,
    },
    {
      name: 'imports',
      about: 'every file, export and dependency is used, and every imported package is declared',
      command: ['knip', '--no-progress'],
      ...ofCode,
    },
    {
      name: 'shipped',
      about: 'every shipped file is used by shipped code, which needs no devDependency',
      command: ['knip', '--no-progress', '--strict', '--include', 'files,dependencies,unlisted'],
      ...ofCode,
    },
    {
      name: 'docs',
      about:
        'documentation mentions only things that exist; no file is too long or depends on one machine',
      command: ['node', 'tools/check/docs.ts'],
      ...quick,
    },
    {
      name: 'recipes',
      about: `the code of ${RECIPES_PAGE} type-checks`,
      command: ['node', 'tools/check/compile-recipes.ts'],
      ...quick,
      skip: () => (changed?.includes(RECIPES_PAGE) ? undefined : noCode),
    },
    {
      ...unitStep(
        'quick',
        unitFiles?.filter((file) => !SLOW_TESTS.includes(file)),
      ),
      about: 'most unit tests (*.test.ts); npm run test:unit runs this step',
      leftOut: leftOutHere,
    },
    {
      ...unitStep(
        'slow',
        unitFiles?.filter((file) => SLOW_TESTS.includes(file)),
      ),
      about: 'the unit tests that are slow, or need a tool such as Helm',
    },
    {
      name: 'lab',
      about: "the tests that need the lab's software (*.lab.test.ts): those of CI, or of a change",
      command: vitestOnLab('lab*', ...labFiles),
      ...lab,
      // Without a file, vitest would run them all.
      skip: () => (labFiles.length === 0 ? 'no lab test is chosen' : whyNoLab()),
    },
    {
      name: 'sabotage',
      about:
        'the quickest planted defects turn the right scenarios red; runs only when it is named',
      command: vitestOnLab('sabotage'),
      ...lab,
      skip: whyNoLab,
      onlyNamed: true,
    },
  ]
}

/** The step for a project of `vitest.config.ts`. */
function unitStep(name: string, files: readonly string[] | undefined): Omit<CheckStep, 'about'> {
  return {
    name,
    group: 'unit',
    command: ['vitest', 'run', '--project', name, ...(files ?? [])],
    counts: 'vitest',
    limitMs: 15 * MINUTE_MS,
    limitsSilence: true,
    skip: () => (files?.length === 0 ? 'none of these tests is chosen' : undefined),
  }
}

/** The command for a project of `vitest.lab.config.ts`. */
export function vitestOnLab(project: string, ...args: readonly string[]): CheckStep['command'] {
  return ['vitest', 'run', '--config', 'vitest.lab.config.ts', '--project', project, ...args]
}
