import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { defineConfig } from 'vitest/config'
import { giveToSudoUserAtExit } from './lib/base/std/give-to-sudo-user.ts'
import { SlowFirst } from './tools/check/slow-first.ts'

giveToSudoUserAtExit()

/**
 * Tests that need root and a booted lab, two files at a time: most of what they do is wait, and each
 * has a lab with a name of its own. Rings are heavier, so of the others one runs at a time.
 * `lab-alone` runs after `lab`, because it measures how long something takes.
 * `sabotage` plants defects and wants to see the scenarios turn red; `lab` has the quickest of them.
 * `long` has the files that take many minutes. `verdicts` tests deployments whose answer is known.
 * `breadth` types a user's commands into a project with the installed package. `guest` emulates arm64.
 * `tools/check/lab-tests.ts` says which files of `lab` run in CI, and which of `long` only on demand.
 * Run one of them with: npx vitest run --config vitest.lab.config.ts --project 'lab*' PATH
 */
const common = {
  setupFiles: [
    'test/child-limits.ts',
    'test/no-github.ts',
    'test/setup.ts',
    'test/seed.ts',
    'lab/testing/root-defaults.ts',
  ] as string[],
  pool: 'forks',
  // Each file has a process of its own, which would load a thousand modules of packages.
  execArgv: [
    `--import=${pathToFileURL(join(import.meta.dirname, 'lib/cluster/kube/client/preload.ts')).href}`,
  ] as string[],
  fileParallelism: false,
  maxWorkers: 1,
  testTimeout: 10 * 60_000,
  hookTimeout: 10 * 60_000,
  teardownTimeout: 2 * 60_000,
} as const

const ours = '{lib,lab,fixtures,test,tools}/**'

export default defineConfig({
  test: {
    ...common,
    globalSetup: ['test/keep-latest.ts', 'test/api-servers.ts'],
    sequence: { sequencer: SlowFirst },
    projects: [
      {
        test: {
          ...common,
          name: 'lab',
          fileParallelism: true,
          maxWorkers: 2,
          sequence: { groupOrder: 0 },
          include: [`${ours}/*.lab.test.ts`],
          exclude: ['**/node_modules/**', '**/*.{alone,breadth,guest,long,verdicts}.lab.test.ts'],
        },
      },
      {
        test: {
          ...common,
          name: 'lab-alone',
          sequence: { groupOrder: 1 },
          include: [`${ours}/*.alone.lab.test.ts`],
          exclude: ['**/node_modules/**'],
        },
      },
      {
        test: {
          ...common,
          name: 'long',
          sequence: { groupOrder: 1 },
          // The examples resolve this name to the installed package.
          alias: { 'zonefall/driver': join(import.meta.dirname, 'lib/traffic/driver/index.ts') },
          include: [`${ours}/*.long.lab.test.ts`],
          exclude: ['**/node_modules/**'],
        },
      },
      {
        test: {
          ...common,
          name: 'sabotage',
          sequence: { groupOrder: 1 },
          include: [`${ours}/*.sabotage.lab.test.ts`],
          exclude: ['**/node_modules/**'],
        },
      },
      {
        test: {
          ...common,
          name: 'verdicts',
          sequence: { groupOrder: 1 },
          include: ['**/*.verdicts.lab.test.ts'],
          exclude: ['**/node_modules/**'],
        },
      },
      {
        test: {
          ...common,
          name: 'breadth',
          sequence: { groupOrder: 1 },
          include: ['test/**/*.breadth.lab.test.ts'],
        },
      },
      {
        test: {
          ...common,
          name: 'guest',
          sequence: { groupOrder: 1 },
          include: ['tools/**/*.guest.lab.test.ts'],
        },
      },
    ],
  },
})
