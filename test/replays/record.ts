import { existsSync, globSync } from 'node:fs'
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { Argument, program } from 'commander'
import { $ } from 'zx'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { ANSWERS } from '../verdicts/answers.ts'
import { labWithOneDnsPod } from '../verdicts/one-dns-pod.ts'
import { writeRecording } from './recording.ts'
import { shrinkRun } from './shrink-run.ts'

program
  .name('node test/replays/record.ts')
  .description('Runs the test of each zone on the lab, and stores what it saw for the replays.')
  .addArgument(new Argument('<folder>', 'a case with a known answer').choices(Object.keys(ANSWERS)))
  .option('--stored', 'use the last run of this case in reports/replays/, and start no lab')
  .option('--quick', 'pass --quick to the run')
  .parse()

const [folder = ''] = program.args
const name = basename(folder)
const out = join(INSTALL_ROOT, 'reports/replays', name)
if (!program.opts<{ stored?: true }>().stored) await runRecorded()
await writeRecording(name, await shrinkRun(join(out, 'latest')))

/** A project's scenario files replace the shipped ones. These install the recorder first. */
async function runRecorded(): Promise<void> {
  const { manifests = folder, needsEksTimers, hasOneDnsPod } = ANSWERS[folder] ?? {}
  await using _lab = hasOneDnsPod ? await labWithOneDnsPod(process.env) : undefined
  await using project = await mkdtempDisposable(join(tmpdir(), 'zonefall-record-'))
  for (const file of globSync('scenarios/*/each-zone.scenario.ts', { cwd: INSTALL_ROOT })) {
    await mkdir(dirname(join(project.path, file)), { recursive: true })
    await writeFile(
      join(project.path, file),
      `import { installRecorder } from ${JSON.stringify(join(import.meta.dirname, 'recorder.ts'))}
if (process.env.ZONEFALL_RUN_DIR) installRecorder()
await import(${JSON.stringify(join(INSTALL_ROOT, file))})\n`,
    )
  }
  const config = join(INSTALL_ROOT, folder, 'zonefall.config.ts')
  const args = ['run', '-f', join(INSTALL_ROOT, manifests), '--out', out]
  if (!needsEksTimers) args.push('--timers', 'short')
  if (program.opts<{ quick?: true }>().quick) args.push('--quick')
  if (existsSync(config)) args.push('--config', config)
  const env = { ...process.env, ZONEFALL_LAB_IMAGES: 'own' }
  const run = $({ cwd: project.path, env, stdio: 'inherit', nothrow: true, timeout: '40m' })
  await run`${process.execPath} ${join(INSTALL_ROOT, 'lib/cli/main.ts')} ${args}`
}
