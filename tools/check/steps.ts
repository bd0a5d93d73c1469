/** One part of `npm run check`. */
export interface CheckStep {
  readonly name: string
  /** The purpose of the step, for `--help`. */
  readonly about: string
  /** A program of `node_modules/.bin` or of the PATH, and its arguments. */
  readonly command: readonly [string, ...string[]]
  /** `step`: one check, by the exit code. `vitest`: its tests, by the JSON reporter. */
  readonly counts: 'step' | 'vitest'
  /** After this time it is stopped and counts as failed. */
  readonly limitMs: number
  /** Set if another step covers it. Then it runs only when it is named. */
  readonly isCovered?: true
  /** The reason why it can't run here, if there is one. */
  readonly skip?: () => string | undefined
}

const MINUTE_MS = 60_000

/** All steps, the quick ones first. */
export function checkSteps(): readonly CheckStep[] {
  const quick = { counts: 'step', limitMs: 5 * MINUTE_MS } as const
  const lab = { counts: 'vitest', limitMs: 90 * MINUTE_MS } as const
  const labConfig = ['--config', 'vitest.lab.config.ts'] as const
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
      ...quick,
    },
    { name: 'types', about: 'the sources type-check', command: ['tsc', '-p', '.'], ...quick },
    {
      name: 'imports',
      about: 'every file, export and dependency is used, and every imported package is declared',
      command: ['knip', '--no-progress'],
      ...quick,
    },
    {
      name: 'shipped',
      about: 'every shipped file is used by shipped code, which needs no devDependency',
      command: ['knip', '--no-progress', '--strict', '--include', 'files,dependencies,unlisted'],
      ...quick,
    },
    {
      name: 'docs',
      about:
        'documentation mentions only things that exist; no file is too long or depends on one machine',
      command: ['node', 'tools/check/docs.ts'],
      ...quick,
    },
    {
      name: 'unit',
      about: 'the tests beside the sources (*.test.ts)',
      command: ['vitest', 'run', ...vitestReporters('unit')],
      counts: 'vitest',
      limitMs: 15 * MINUTE_MS,
    },
    {
      name: 'lab',
      about: 'the tests that boot a lab (*.lab.test.ts)',
      command: ['vitest', 'run', ...labConfig, '--project', 'lab*', ...vitestReporters('lab')],
      ...lab,
      skip: whyNoLab,
    },
    {
      name: 'sabotage',
      about: 'the part of lab in which planted defects turn the right scenarios red',
      command: [
        'vitest',
        'run',
        ...labConfig,
        '--project',
        'sabotage',
        ...vitestReporters('sabotage'),
      ],
      ...lab,
      skip: whyNoLab,
      isCovered: true,
    },
  ]
}

/** Where a step's files are, from the project's root. */
export function stepFile(step: string, extension: 'log' | 'json'): string {
  return `reports/check/${step}.${extension}`
}

function vitestReporters(step: string): string[] {
  return ['--reporter=default', '--reporter=json', `--outputFile.json=${stepFile(step, 'json')}`]
}

function whyNoLab(): string | undefined {
  if (process.platform !== 'linux') return `the lab needs Linux, and this is ${process.platform}`
  return process.getuid?.() === 0 ? undefined : 'the lab needs root: sudo npm run check'
}
