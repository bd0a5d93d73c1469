import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config'
import { scenarios } from './lib/cli/vitest/plugin.ts'
import { SlowFirst } from './tools/check/slow-first.ts'
import { leftOutHere } from './tools/check/unfit-host.ts'
import { SETUP_FILES, SLOW_TESTS, UNIT_TESTS } from './tools/check/unit-tests.ts'

const LEFT_OUT = [
  '**/node_modules/**',
  '**/*.lab.test.ts',
  ...leftOutHere().flatMap(({ files }) => files),
]

function project(
  name: string,
  include: readonly string[],
  exclude: readonly string[],
): TestProjectInlineConfiguration {
  return {
    extends: true,
    test: { name, include: [...include], exclude: [...LEFT_OUT, ...exclude] },
  }
}

/**
 * What `npx vitest` finds: the unit tests, which stand beside their file. The plugin hands the
 * scenarios that you name to `zonefall run`.
 */
export default defineConfig({
  plugins: [scenarios()],
  test: {
    projects: [project('quick', [UNIT_TESTS], SLOW_TESTS), project('slow', SLOW_TESTS, [])],
    globalSetup: ['test/keep-latest.ts'],
    setupFiles: [...SETUP_FILES],
    sequence: { sequencer: SlowFirst },
    // `cleanup` would undo what the developer has kept on the usual lab.
    env: { ZONEFALL_LAB: 'never-up', ZONEFALL_LAB_IMAGES: 'own' },
    pool: 'forks',
    // Loading the packages anew took longer than most files' tests. See `test/fresh-file.ts`.
    isolate: false,
    fsModuleCache: true,
    // vitest leaves one core for itself, half of a machine with two.
    maxWorkers: '100%',
    testTimeout: 30_000,
  },
})
