import { defineConfig } from 'vitest/config'
import { scenarios } from './lib/cli/vitest/plugin.ts'
import { leftOutHere } from './tools/check/unfit-host.ts'

/**
 * What `npx vitest` finds: the unit tests, which stand beside their file. The plugin hands the
 * scenarios that you name to `zonefall run`.
 */
export default defineConfig({
  plugins: [scenarios()],
  test: {
    include: ['{lib,lab,fixtures,test,tools}/**/*.test.ts'],
    globalSetup: ['test/keep-latest.ts'],
    setupFiles: [
      'test/fresh-file.ts',
      'test/child-limits.ts',
      'test/databases.ts',
      'test/no-aws.ts',
      'test/seed.ts',
    ],
    exclude: [
      '**/node_modules/**',
      '**/*.lab.test.ts',
      ...leftOutHere().flatMap(({ files }) => files),
    ],
    // `cleanup` would undo what the developer has kept on the usual lab.
    env: { ZONEFALL_LAB: 'never-up', ZONEFALL_LAB_IMAGES: 'own' },
    pool: 'forks',
    // Loading the packages anew took longer than most files' tests. See `test/fresh-file.ts`.
    isolate: false,
    // vitest leaves one core for itself, half of a machine with two.
    maxWorkers: '100%',
    testTimeout: 30_000,
  },
})
