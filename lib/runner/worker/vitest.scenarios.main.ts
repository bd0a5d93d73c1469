// vitest's main process. It is no configuration file, because vitest imports those under a new name
// each time. Node would compile them again in every run, and add them to its cache again.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import {
  BaseSequencer,
  startVitest,
  type TestSpecification,
  type TestUserConfig,
} from 'vitest/node'
import { isImplied, pathForVitest } from '../project/scenario-files.ts'
import { INSTALL_ROOT, ownModule } from '../../base/std/installation.ts'
import { asPattern } from '../../base/std/glob-pattern.ts'
import { SMALL_HEAP } from '../../base/std/heap.ts'
import { redactTerminal } from '../../base/std/redact.ts'
import { runFileSchema } from '../run/records.ts'
import { joinSecrets } from '../run/shared-secrets.ts'
import { dieWithSupervisor } from './die-with-supervisor.ts'

/**
 * Configuration for scenarios. They have no retries, because a check that fails once has failed. They
 * have no time-outs, because vitest would abandon a scenario without healing. Budgets and the
 * supervisor's `--time-limit` limit everything instead.
 */
const common: TestUserConfig = {
  runner: ownModule('lib/cli/scenario-runner.ts'),
  // Node imports the files, as it does for `zonefall list`. So a file that can be listed can run.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  // The message of a false assertion must say enough without its diff.
  chaiConfig: { truncateThreshold: 300 },
  // This cache would be in node_modules, where root must leave nothing.
  fsModuleCache: false,
  pool: 'forks',
  isolate: true,
  maxConcurrency: 1,
  retry: 0,
  testTimeout: 0,
  hookTimeout: 0,
  execArgv: [
    ...SMALL_HEAP,
    '--import',
    pathToFileURL(ownModule('lib/cluster/kube/client/preload.ts')).href,
  ],
  setupFiles: [ownModule('lib/runner/worker/vitest.scenarios.setup.ts')],
  // By default vitest skips node_modules, where a package has its scenarios.
  exclude: [],
}

await dieWithSupervisor()
joinSecrets()
redactTerminal()
const test = inRun(process.env['ZONEFALL_RUN_DIR'] ?? '')
const vitest = await startVitest([], { config: false, root: INSTALL_ROOT, run: true }, { test })
await vitest.exit()

/**
 * The supervisor's vitest runs one stage at a time, with as many files in parallel as the stage
 * allows, because scenarios whose blast radii overlap must not run together.
 */
function inRun(dir: string): TestUserConfig {
  const { stages } = runFileSchema
    .pick({ stages: true })
    .required()
    .parse(JSON.parse(readFileSync(join(dir, 'run.json'), 'utf8')))
  const pathOf = (file: string): string => pathForVitest(process.cwd(), file, dir)
  const planned = stages.flatMap(({ files }) => files)
  for (const { file } of planned.filter((one) => isImplied(process.cwd(), one.file))) {
    mkdirSync(dirname(pathOf(file)), { recursive: true })
    writeFileSync(pathOf(file), '// Stands for the test of each zone.\n')
  }
  class PlannedOrder extends BaseSequencer {
    override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
      const rank = (spec: TestSpecification): number =>
        planned.findIndex(({ file }) => spec.moduleId === pathOf(file))
      return Promise.resolve(files.toSorted((a, b) => rank(a) - rank(b)))
    }
  }
  return {
    sequence: { sequencer: PlannedOrder, concurrent: false, shuffle: false },
    cache: false,
    fsModuleCache: false,
    reporters: ['verbose'],
    projects: stages.map(({ atOnce, files }, index) => ({
      test: {
        ...common,
        name: `stage ${index + 1}`,
        include: files.map(({ file }) => asPattern(relative(INSTALL_ROOT, pathOf(file)))),
        maxWorkers: atOnce,
        fileParallelism: atOnce > 1,
        // The order starts at 1, because vitest lets files of order 0 that run one at a time wait
        // for all others.
        sequence: { groupOrder: index + 1 },
      },
    })),
  }
}
