import { spawnSync } from 'node:child_process'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { driverPath } from '../driver/load-driver.ts'
import type { DatabaseDefinition } from '../../base/model/database-definition.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { ownModule } from '../../base/std/installation.ts'

/** The largest size of a ConfigMap's data. */
const MAX_KIB = 1024
const ENTRY = '\0agent'

export type BundledDatabase = Pick<DatabaseDefinition, 'title' | 'driver' | 'external' | 'alias'>

const made = new Map<string, Promise<Buffer>>()

/**
 * The agent with one database's driver, as one gzipped ES module that needs nothing but Node. Made
 * once in a process.
 *
 * @throws PreflightError if the driver can't be bundled, or doesn't fit into a ConfigMap
 */
export function bundleAgent(database: BundledDatabase): Promise<Buffer> {
  const bundle = made.get(database.driver.href) ?? make(database)
  made.set(database.driver.href, bundle)
  return bundle
}

async function make(database: BundledDatabase): Promise<Buffer> {
  const code = await link(database).catch((cause: unknown) => {
    throw new PreflightError(`The driver of ${database.title} can't be bundled.`, { cause })
  })
  if (!driverPath(database.driver).startsWith(ownModule('lib/'))) await tryOut(database, code)
  const packed = await promisify(gzip)(code, { level: 9 })
  const size = Math.ceil(packed.length / 1024)
  if (size < MAX_KIB) return packed
  throw new PreflightError(
    `The bundle for ${database.title} has ${size} KiB, but a ConfigMap holds only ${MAX_KIB}.`,
    { hint: "List the client library's optional packages under `external` in the definition." },
  )
}

/** A user's library may need files that aren't in the bundle. In a pod, that would show only late. */
async function tryOut({ title }: BundledDatabase, code: string): Promise<void> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-agent-'))
  await writeFile(join(folder.path, 'agent.mjs'), code)
  const start = `import('./agent.mjs').catch((error) => { console.error(String(error)); process.exit(1) })`
  const { status, stderr } = spawnSync(process.execPath, ['-e', start, 'agent.mjs', 'ctl'], {
    cwd: folder.path,
    env: {},
    encoding: 'utf8',
    timeout: 60_000,
  })
  if (status === 0) return
  throw new PreflightError(`The driver of ${title} doesn't start from a bundle: ${stderr.trim()}`, {
    hint: 'Its client library must be plain JavaScript, without native modules or files of its own. `alias` in the definition can name another build of it.',
  })
}

async function link({ driver, external = [], alias }: BundledDatabase): Promise<string> {
  const entry = [
    `import driver from ${JSON.stringify(driverPath(driver))}`,
    `import { main } from ${JSON.stringify(ownModule('lib/traffic/agent/main.ts'))}`,
    'await main(driver, process.argv.slice(2))',
  ].join('\n')
  const { rolldown } = await import('rolldown')
  await using bundle = await rolldown({
    input: ENTRY,
    platform: 'node',
    tsconfig: false,
    external: [...external],
    resolve: { alias: { ...alias, 'zonefall/driver': ownModule('lib/traffic/driver/index.ts') } },
    plugins: [
      {
        name: 'entry',
        resolveId: { filter: { id: /agent$/ }, handler: (id) => (id === ENTRY ? id : null) },
        load: { filter: { id: /agent$/ }, handler: (id) => (id === ENTRY ? entry : null) },
      },
    ],
    // Client libraries try optional packages that aren't installed.
    logLevel: 'silent',
  })
  const { output } = await bundle.generate({
    format: 'esm',
    minify: true,
    // Drivers tell errors apart by the names of their classes.
    keepNames: true,
    codeSplitting: false,
    comments: false,
  })
  return output[0].code
}
