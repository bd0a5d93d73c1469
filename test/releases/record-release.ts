import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { basename, join, resolve } from 'node:path'
import { program } from 'commander'
import { Supervision } from '../benches/supervision.ts'
import { startThreeZoneApiServer } from '../../lib/kube/testing/api-server.ts'
import { RELEASED, SURFACE_FILE, surfaceOf } from './surface.ts'

program
  .name('node test/releases/record-release.ts')
  .description('Runs the code of a release, and adds what it offers and writes to released/.')
  .argument('<checkout>', 'folder with the release and its node_modules, named after the release')
  .parse()

const FILES = ['run.json', 'report.json', 'results.ndjson', 'journal.ndjson', 'timeline.ndjson']
const root = resolve(program.args[0] ?? '')
const recorded = join(RELEASED, basename(root))
await using api = await startThreeZoneApiServer()

await record('finished', ['a-cordon-is-taken-back', 'this-one-fails'])
await record('killed', ['a-cordon-is-taken-back', 'this-one-never-ends'])
const before = await readFile(SURFACE_FILE, 'utf8').catch(() => '')
const lines = new Set([...before.split('\n'), ...(await surfaceOf(root, api, recorded))])
await writeFile(SURFACE_FILE, `${[...lines].filter(Boolean).toSorted().join('\n')}\n`)

/** Runs scenarios of the release's demo project, and keeps the run's files without local paths. */
async function record(name: 'finished' | 'killed', filters: readonly string[]): Promise<void> {
  await using supervision = await Supervision.open(api, 'default')
  const args = [api.kubeconfig, api.context, 'default', supervision.out, '{}', ...filters]
  const child = spawn(process.execPath, [join(root, 'test/benches/supervise.ts'), ...args], {
    stdio: 'inherit',
  })
  const ended = once(child, 'exit')
  try {
    if (name === 'finished') await ended
    else await supervision.runDirWith('timeline.ndjson', 'test.stuck')
  } finally {
    child.kill('SIGKILL')
    await ended
  }
  await mkdir(join(recorded, name), { recursive: true })
  for (const file of FILES.filter((one) => name === 'finished' || one !== 'report.json')) {
    const text = await readFile(join(supervision.out, 'latest', file), 'utf8')
    const neutral = text
      .replaceAll(api.kubeconfig, '/nonexistent/kubeconfig')
      .replaceAll(supervision.out, '/zonefall/reports')
      .replaceAll(root, '/zonefall')
      .replaceAll(/(\/[\w.-]+)+\/node_modules/g, '/zonefall/node_modules')
      .replaceAll(/("(?:bootId|system)": ?)"[^"]*"/g, '$1"recorded"')
    await writeFile(join(recorded, name, file), neutral)
  }
}
