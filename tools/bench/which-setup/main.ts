import { spawnSync } from 'node:child_process'
import { rm } from 'node:fs/promises'
import { cpus } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { Argument, Command } from 'commander'
import { readRun } from '../../../lib/report/read-run.ts'
import { writeFileAtomic } from '../../../lib/base/std/atomic-file.ts'
import { INSTALL_ROOT } from '../../../lib/base/std/installation.ts'
import { messageOf } from '../../../lib/base/std/message-of.ts'
import { whichSetupChart } from './chart.ts'
import { measurementOf, readMeasurements, saveMeasurement } from './measurements.ts'
import { rowsOf, whichSetup } from './page.ts'
import { type Setup, SETUPS } from './setups.ts'

const MAX_BUSY_SHARE = 0.25

const program = new Command('npm run which-setup --')
  .description(
    'Measures setups on the lab, and writes docs/reference/which-setup.md with its chart.',
  )
  .addArgument(
    new Argument('[setup...]', 'renew only these rows').choices(SETUPS.map(({ name }) => name)),
  )
  .option('--all-zones', 'also try the other zones, so that the reports have the whole answer')
  .option('--page-only', 'measure nothing')
  .parse()
const { allZones, pageOnly } = program.opts<{ allZones?: true; pageOnly?: true }>()
const chosen = SETUPS.filter(({ name }) => program.args.length === 0 || program.args.includes(name))

for (const setup of pageOnly ? [] : chosen) {
  try {
    await measure(setup)
  } catch (error) {
    console.error(`error: ${messageOf(error)}`)
    process.exitCode = 1
  }
}
const measurements = readMeasurements()
const page = join(INSTALL_ROOT, 'docs/reference/which-setup')
await writeFileAtomic(`${page}.md`, whichSetup(SETUPS, measurements))
await writeFileAtomic(`${page}.svg`, whichSetupChart(rowsOf(SETUPS, measurements)))

async function measure(setup: Setup): Promise<void> {
  const { name, manifests = name, settings, hasNoPrimary } = setup
  if ((await busyShare()) > MAX_BUSY_SHARE) throw new Error(`${name}: the machine is not idle.`)
  const out = join(INSTALL_ROOT, 'reports/which-setup', name)
  await rm(join(out, 'latest'), { force: true })
  const trials = allZones ? [''] : hasNoPrimary ? ['/outage-1'] : ['/outage-1', '/partition']
  const args = [
    ...trials.map((trial) => `${manifests}/each-zone${trial}`),
    `--manifests=${manifests}=manifests/${manifests}`,
    ...(settings ? [`--config=manifests/verdicts/${settings}/zonefall.config.ts`] : []),
    '--keep-going',
    '--quick',
    '--timers=eks',
    `--out=${out}`,
  ]
  const env = { ...process.env, ZONEFALL_LAB: 'which-setup', ZONEFALL_LAB_IMAGES: 'own' }
  const options = { cwd: INSTALL_ROOT, env, stdio: 'inherit' } as const
  spawnSync(process.execPath, ['lib/cli/main.ts', 'run', ...args], options)
  const { summary } = await readRun(join(out, 'latest'))
  await saveMeasurement(measurementOf(setup, summary))
}

/** How much of the processors' time is in use, over three seconds. */
async function busyShare(): Promise<number> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0)
  const beforeMs = idleMs()
  await setTimeout(3000)
  return 1 - (idleMs() - beforeMs) / (3000 * cpus().length)
}
