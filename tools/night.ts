import { spawnSync } from 'node:child_process'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { CONFIG_FILE } from '../lib/runner/config/load-settings.ts'
import { INIT_FILES } from '../lib/cli/init/steps.ts'
import {
  CONTEXTS,
  type NewEksCluster,
  startNewEksCluster,
} from '../test/benches/new-eks-cluster.ts'
import '../test/setup.ts'

const MAIN = join(import.meta.dirname, '../lib/cli/main.ts')
const IMAGES = ['mysql', 'postgresql', 'cassandra-5.0']
/** Even the full tier takes less, so only a command that hangs reaches this. */
const LIMIT_MS = 8 * 60 * 60_000

/** Calls zonefall with this process's terminal. Returns its exit code. */
function zonefall(
  { env }: Pick<NewEksCluster, 'env'>,
  args: readonly string[],
  cwd: string = process.cwd(),
): number {
  console.log(`\n$ zonefall ${args.join(' ')}`)
  const limit = { timeout: LIMIT_MS, killSignal: 'SIGKILL' } as const
  const options = {
    cwd,
    env: { ZONEFALL_LAB_IMAGES: 'own', ...process.env, ...env },
    stdio: 'inherit',
    ...limit,
  } as const
  const { status, error } = spawnSync(process.execPath, [MAIN, ...args], options)
  if (error) console.error(`zonefall ${args[0]} did not come to its end: ${error.message}`)
  return status ?? 1
}

async function setUp(lab: NewEksCluster): Promise<number> {
  const { dir } = lab
  const code = zonefall(
    lab,
    ['init', '--context', CONTEXTS.run, '--admin-context', CONTEXTS.admin],
    dir,
  )
  if (code !== 0) return code
  // As the page says about PostgreSQL.
  const consent = join(dir, INIT_FILES.consent)
  const text = await readFile(consent, 'utf8')
  await writeFile(
    consent,
    text.replaceAll(/(?:namespaces|evictions): \|\n/g, '$&    cnpg-system\n'),
  )
  await lab.applyInitFiles()
  return 0
}

/**
 * Runs the nightly tier with `--target eks` on the unkind lab, set up as docs/start/eks.md says. It
 * runs `doctor` first, and the audit last. The arguments are those of `run`.
 */
async function night(args: readonly string[]): Promise<number> {
  if (args.includes('--help')) return zonefall({ env: {} }, ['run', '--help'])
  await using lab = await startNewEksCluster(
    { name: process.env['ZONEFALL_LAB'] ?? 'night', unkind: true, images: IMAGES },
    ({ state, text }) => {
      if (state === 'begin') console.log(`lab: ${text}`)
    },
  )
  // Ctrl-C reaches the run too, which needs the lab for its undo.
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined)
  const on = ['--target', 'eks', '--context', CONTEXTS.run, '--config', join(lab.dir, CONFIG_FILE)]
  const refused = (await setUp(lab)) || zonefall(lab, ['doctor', ...on])
  if (refused !== 0) return refused
  const tier = args.some((arg) => /^--(tier|resume)\b/.test(arg)) ? [] : ['--tier', 'nightly']
  const run = zonefall(lab, ['run', ...on, ...tier, ...args])
  const audit = zonefall(lab, ['cleanup', '--audit', ...on])
  return run || audit
}

process.exitCode = await night(process.argv.slice(2))
