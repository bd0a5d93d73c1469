import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { cp, mkdir, mkdtempDisposable, readdir, readFile, writeFile } from 'node:fs/promises'
import { homedir, tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { program } from 'commander'
import { $ } from 'zx'
import { Supervision } from '../benches/supervision.ts'
import { startThreeZoneApiServer } from '../../lib/cluster/kube/testing/api-server.ts'
import { historyFileOf, RELEASED, releasedLines, releases, SURFACE_FILE } from './surface.ts'
import { declared, labCommands } from './surface/declared.ts'
import { exportsOfPackage } from './surface/exports.ts'
import { printedOffline, printedOnCluster, zonefall } from './surface/printed.ts'
import { risksOf, rulesOf } from './surface/rule-ids.ts'

program
  .name('node test/releases/record-release.ts')
  .description('Runs the code of a release, and adds what it offers and writes to released/.')
  .argument('<checkout>', 'folder with the release and its node_modules')
  .option('--run <folder>', 'a run of the release on the lab, which is kept with all its files')
  .option('--history <file>', 'the file that its report --history wrote for that run')
  .option('--name <name>', 'the name under which that run is kept', 'whole')
  .parse()

const FILES = ['run.json', 'report.json', 'results.ndjson', 'journal.ndjson', 'timeline.ndjson']
const root = resolve(program.args[0] ?? '')
const commit = (await $({ cwd: root })`git rev-parse --short=8 HEAD`).stdout.trim()
const recorded = join(RELEASED, releases().find((name) => commit.startsWith(name)) ?? commit)
const given = program.opts<{ run?: string; history?: string; name: string }>()
await using api = await startThreeZoneApiServer()

// What a release wrote is never recorded again. Its surface is, when new kinds of lines are added.
if (!existsSync(join(recorded, 'finished'))) {
  await record('finished', ['a-cordon-is-taken-back', 'this-one-fails'])
  await record('killed', ['a-cordon-is-taken-back', 'this-one-never-ends'])
  await recordConsent()
}
if (given.run !== undefined) await recordWhole(given.run)
if (given.history !== undefined) {
  await writeFile(
    join(recorded, historyFileOf(given.name)),
    withoutLocalPaths(await readFile(given.history, 'utf8')),
  )
}
const lines = new Set([
  ...releasedLines(),
  ...(await declared(root)),
  ...(await labCommands(root)),
  ...exportsOfPackage(root),
  ...rulesOf(root),
  ...risksOf(root),
  ...(await printedOffline(root, recorded)),
  ...(await printedOnCluster(root, api)),
])
await writeFile(SURFACE_FILE, `${[...lines].toSorted().join('\n')}\n`)

async function recordConsent(): Promise<void> {
  await using project = await mkdtempDisposable(join(tmpdir(), 'zonefall-init-'))
  const cluster = ['--kubeconfig', api.kubeconfig, '--context', api.context]
  await zonefall(root, project.path, ['init', '--target', 'kubeconfig', ...cluster])
  await cp(join(project.path, 'zonefall-consent.yaml'), join(recorded, 'consent.yaml'))
}

/** Runs scenarios of the release's demo project, and keeps the run's files without local paths. */
async function record(name: 'finished' | 'killed', filters: readonly string[]): Promise<void> {
  await using supervision = await Supervision.open(api, 'default')
  const args = [api.kubeconfig, api.context, 'default', supervision.out, '{}', ...filters]
  const child = spawn(process.execPath, [join(root, 'test/benches/supervise.ts'), ...args], {
    stdio: 'inherit',
    timeout: 10 * 60_000,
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
    await writeFile(join(recorded, name, file), withoutLocalPaths(neutral))
  }
}

/** Keeps a run as an archive, because its histories and logs are large. */
async function recordWhole(folder: string): Promise<void> {
  await using temp = await mkdtempDisposable(join(tmpdir(), 'zonefall-whole-'))
  await cp(folder, join(temp.path, given.name), { recursive: true, dereference: true })
  for (const entry of await readdir(temp.path, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    if (entry.isFile()) await writeFile(path, withoutLocalPaths(await readFile(path, 'utf8')))
  }
  await $`tar -czf ${join(recorded, `${given.name}.tar.gz`)} -C ${temp.path} ${given.name}`
}

function withoutLocalPaths(text: string): string {
  return (given.history === undefined ? text : text.replaceAll(given.history, 'history.ndjson'))
    .replaceAll(root, '/zonefall')
    .replaceAll(`${homedir()}/`, '/nonexistent/')
    .replaceAll(/(\/[\w.-]+)+\/node_modules/g, '/zonefall/node_modules')
    .replaceAll(/("kubeconfig": ?)"\/[^"]*"/g, '$1"/nonexistent/kubeconfig"')
    .replaceAll(/("(?:bootId|system)": ?)"[^"]*"/g, '$1"recorded"')
}
