import type { Command } from 'commander'
import { preloadPackage } from '../base/std/preload-package.ts'
import { ignoredVariables } from '../runner/config/environment.ts'
import { cleanupCommand } from './commands/cleanup.ts'
import { completionCommand } from './completion.ts'
import { doctorCommand } from './commands/doctor.ts'
import { initCommand } from './commands/init.ts'
import { addKubectlFlags } from './kubectl-flags.ts'
import { labCommand } from './lab.ts'
import { listCommand } from './commands/list.ts'
import { migrateCommand } from './commands/migrate.ts'
import { tellOnce } from '../runner/project/notices.ts'
import { overview } from './overview.ts'
import { reportCommand } from './commands/report.ts'
import { planCommand, runCommand } from './commands/run.ts'
import { surveyCommand } from './commands/survey.ts'

/** The command line. Usage errors throw commander's error after one sentence on stderr. */
export function makeProgram(): Command {
  const commands = [
    runCommand(),
    listCommand(),
    planCommand(),
    surveyCommand(),
    doctorCommand(),
    initCommand(),
    cleanupCommand(),
    reportCommand(),
    labCommand(),
    migrateCommand(),
    completionCommand(),
  ]
  const program = overview(commands).hook('preAction', (_program, command) => prepare(command))
  for (const command of [program, ...commands]) {
    command.exitOverride().showSuggestionAfterError()
  }
  addKubectlFlags(program)
  return program
}

/** Loads the databases and the settings, if the chosen command needs them. */
async function prepare(command: Command): Promise<void> {
  for (const notice of ignoredVariables(process.env)) tellOnce(notice)
  if (['completion', 'lab'].includes(command.name())) return
  const readsOnlyFiles = command.name() === 'survey' && command.getOptionValue('file') !== undefined
  await (readsOnlyFiles ? preloadForFiles() : import('../cluster/kube/client/preload.ts'))
  const { BUILT_IN_DATABASES } = await import('../databases/built-in.ts')
  const { setBuiltInDatabases } = await import('../discovery/recognition/known-databases.ts')
  setBuiltInDatabases(BUILT_IN_DATABASES)
  if (!command.options.some(({ long }) => long === '--config')) return
  const { applySettings } = await import('./apply-settings.ts')
  await applySettings(command)
}

async function preloadForFiles(): Promise<void> {
  await preloadPackage('zod')
  // Most schemas check only a few objects, so compiling them doesn't pay.
  const { config } = await import('zod')
  config({ jitless: true })
  await preloadPackage('yaml', '../browser/index.js')
  await preloadPackage('unbash')
  await preloadPackage('unbash/printer')
}
