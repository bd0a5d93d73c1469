import { existsSync, globSync, readFileSync } from 'node:fs'
import { chown, cp, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { $, type ProcessPromise } from 'zx'
import { allKeys } from '../lab/artifacts/ensure-artifacts.ts'
import { loadManifests } from '../lib/cluster/manifests/manifests.ts'
import { startThreeZoneApiServer } from '../lib/cluster/kube/testing/api-server.ts'
import { INSTALL_ROOT } from '../lib/base/std/installation.ts'
import manifest from '../package.json' with { type: 'json' }
import { deadLinks } from './check/docs.ts'
import { NOBODY, withoutProc } from './without-proc.ts'

/** The test API server starts no pods, so this scenario has no database to check. */
const SCENARIO = `import { scenario } from 'zonefall'
scenario('zone', { title: 'it gets its fixtures', tags: [] }, async ({ zones, faults }) => {
  console.log('zones: ' + zones.map(({ name }) => name).join(' '))
  // @ts-expect-error -- the fixtures have types
  void faults.unknown
})
scenario('cordon', { title: 'it waits for a scheduler', tags: [], faults: ['cordon-zone'] }, async ({ faults }) => {
  await faults.cordonZone('a')
})`

/** Only the compiler reads this. */
const OWN_CHECKS = `import { check, expect, QueryError, type ScenarioFixtures } from 'zonefall'
export async function stock({ database }: ScenarioFixtures): Promise<void> {
  const rows = await database.query<{ n: number }>('SELECT n FROM stock WHERE id = $1', ['a'])
  expect(rows.map(({ n }) => n)).toEqual([5])
  await expect(database.command(['DEL', 'stock'])).rejects.toThrow(QueryError)
  const pod = await database.primary()
  await check('it logs', async () => expect(await pod.logs()).toContain('ready'))
  // @ts-expect-error -- a command is a list
  await pod.exec('ls')
  // @ts-expect-error -- only a pod has this check
  expect(rows).toReturn({ sameVolume: true })
}`

const ROWS = 'scenarios/cassandra/rows.scenario.ts'
const TARBALL = `./zonefall-${manifest.version}.tgz`
const NAMED_IN_HINT = /(?<=ownFile\(')[^']+/g
let project = ''

function installed(): string {
  return join(project, 'node_modules/zonefall')
}

function run(...command: readonly string[]): ProcessPromise {
  const env = {
    ...process.env,
    NODE_COMPILE_CACHE: undefined,
    ZONEFALL_LAB: 'package-test',
    ZONEFALL_LAB_IMAGES: 'own',
    SUDO_UID: String(NOBODY),
  }
  return $({ cwd: project, env, quiet: true, preferLocal: [project, INSTALL_ROOT] })`${command}`
}

function manifestsIn(cwd: string): string[] {
  return globSync('manifests/*/*.yaml', { cwd }).toSorted()
}

beforeAll(async () => {
  project = await mkdtemp(join(tmpdir(), 'zonefall (package) '))
  await $({ cwd: INSTALL_ROOT, quiet: true })`npm pack --pack-destination ${project}`
  await writeFile(join(project, 'package.json'), '{ "name": "shop", "type": "commonjs" }')
  // With the checkout's lock file npm takes the versions that `npm ci` left in its cache. It drops
  // those that the package doesn't ask for.
  await cp(join(INSTALL_ROOT, 'package-lock.json'), join(project, 'package-lock.json'))
  await run('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', TARBALL)
  await run('zonefall', 'init', '--workflow')
  for (const name of ['zonefall.config.ts', 'deploy', 'scenarios/orders', ROWS, 'etcd']) {
    await cp(join(INSTALL_ROOT, 'examples', name), join(project, name), { recursive: true })
  }
  await writeFile(join(project, 'scenarios/nodes.scenario.ts'), SCENARIO)
  for (const folder of ['.', 'etcd']) await chown(join(project, folder), NOBODY, NOBODY)
})
afterAll(() => rm(project, { recursive: true, force: true }))

test.concurrent('an example passes on the lab, and the user of sudo gets the report', async () => {
  const command = 'cd etcd && zonefall run etcd/each-zone/outage-1 --timers short --out on-lab'
  expect((await run('sh', '-c', command)).stdout).toContain('1 passed, 0 failed, 0 unknown')
  const report = join(project, 'etcd/on-lab/latest/report.html')
  expect(await stat(report)).toMatchObject({ uid: NOBODY })
  const json = await readFile(join(project, 'etcd/on-lab/latest/report.json'), 'utf8')
  expect(json).toContain('With --timers short, Kubernetes noticed the loss')
})

test.concurrent('the tarball passes publint and has no tests', async () => {
  await run('publint', 'run', '--strict', TARBALL)
  const files = await run('tar', '-tzf', TARBALL).lines()
  expect(files.filter((file) => /[._]test\.|\/testing\//.test(file))).toEqual([])
})

test.concurrent('the package has the manifests of every setup, although npm packs no symbolic link', () => {
  expect(manifestsIn(installed())).toEqual(manifestsIn(INSTALL_ROOT))
})

test.concurrent('the links of the installed manual lead somewhere', () => {
  const pages = globSync('**/*.md', { cwd: installed(), exclude: ['node_modules'] })
  expect(pages).toEqual(expect.arrayContaining(['README.md', 'docs/guides/run.md']))
  expect(pages.flatMap((page) => deadLinks(installed(), page))).toEqual([])
})

test.concurrent('the installed package has each file that a hint names', async () => {
  const named = globSync('dist/**/*.js', { cwd: installed() }).flatMap(
    (file) => readFileSync(join(installed(), file), 'utf8').match(NAMED_IN_HINT) ?? [],
  )
  expect(named).toContain('docs/start/eks.md')
  const program = `import { ownFile } from './node_modules/zonefall/dist/lib/base/std/installation.js'
    for (const path of process.argv.slice(1)) console.log(ownFile(path))`
  const shown = await run('node', '--input-type=module', '--eval', program, ...named).lines()
  expect(shown).toHaveLength(named.length)
  expect(shown.filter((path) => !existsSync(join(project, path)))).toEqual([])
})

test.concurrent('without zonefall on the PATH, bash completes npx zonefall and nothing else', async () => {
  const typed = ['zonefall sur', 'zonefall run orders/each-zone/p', 'zonefall lab ku', 'other sur']
  const script = `type zonefall && exit 1
    source <(npx zonefall completion bash) && complete -p npx
    for line; do
      COMP_WORDS=(npx $line); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _zonefall; echo "[\${COMPREPLY[*]}]"
    done`
  const { stdout } = await $({ cwd: project, quiet: true })`bash -c ${script} bash ${typed}`
  expect(stdout.trimEnd().split('\n')).toEqual([
    'complete -o default -F _zonefall npx',
    '[survey]',
    '[orders/each-zone/partition]',
    '[kubeconfig]',
    '[]',
  ])
})

test.concurrent('the project gets the command and the workflow, and keeps its own Node', async () => {
  expect(await run('zonefall', '--version').lines()).toEqual([manifest.version])
  expect(await readdir(join(project, '.github/workflows'))).toEqual(['zonefall.yml'])
  expect(await readdir(join(project, 'node_modules/.bin'))).not.toContain('node')
})

test.concurrent("with init's config, vitest finds a scenario that it names", async () => {
  expect(await run('vitest', 'list', ROWS).text()).toContain(`${ROWS} > `)
})

test.concurrent('the bundled survey judges files, and reaches its code for clusters', async () => {
  const { stdout } = await run('zonefall', 'survey', '-f', 'etcd/etcd.yaml', '--json')
  expect(JSON.parse(stdout)).toMatchObject({ databases: [{ system: 'etcd', replicas: 3 }] })
  const refused = await run('zonefall', 'survey', '--kubeconfig', 'none').nothrow()
  expect([refused.exitCode, refused.stderr]).toEqual([3, expect.stringContaining('Name a cluster')])
})

test.concurrent('the config and the scenarios have types', async () => {
  // With the tsconfig.json that init has written.
  expect(await run('tsc').nothrow().text()).toBe('')
  const compilerOptions = { module: 'nodenext', strict: true, noEmit: true, skipLibCheck: true }
  // The driver in etcd/ needs the types of Node, which this project lacks.
  const tsconfig = JSON.stringify({ compilerOptions, exclude: ['etcd', 'node_modules'] })
  await writeFile(join(project, 'tsconfig.json'), tsconfig)
  await writeFile(join(project, 'own-checks.ts'), OWN_CHECKS)
  expect(await run('tsc', '-p', '.').nothrow().text()).toBe('')
})

test.concurrent("the agent bundles, and the lab loads with the checkout's cache keys", async () => {
  const dist = './node_modules/zonefall/dist'
  const program = `import '${dist}/lab/cli/up.js'
    import { allKeys } from '${dist}/lab/artifacts/ensure-artifacts.js'
    import { bundleAgent } from '${dist}/lib/traffic/agent/bundle.js'
    import { postgresqlFacts } from '${dist}/lib/databases/postgresql/facts.js'
    await bundleAgent(postgresqlFacts)
    console.log(JSON.stringify([...allKeys()]))`
  expect(await run('node', '--input-type=module', '--eval', program).json()).toEqual([...allKeys()])
})

test.concurrent('a normal user without /proc and flock runs scenarios, and undoes a killed run', async () => {
  await using api = await startThreeZoneApiServer()
  await cp(api.kubeconfig, join(project, 'kubeconfig'))
  const target = ['--target', 'kubeconfig', '--kubeconfig', 'kubeconfig', '--context', api.context]
  await run('zonefall', 'init', ...target)
  for (const { object } of await loadManifests(join(project, 'zonefall-consent.yaml'))) {
    await api.cluster.objects.create(object)
  }
  await using mac = await withoutProc(project)
  const asUser = (...args: readonly string[]): ProcessPromise =>
    run('exec', ...mac.node, 'node_modules/.bin/zonefall', ...args, ...target).nothrow()
  const ids = ['nodes/zone', 'orders/each-zone/outage-1', 'postgresql-sync/each-zone/outage-1']
  const { stdall } = await asUser('run', ...ids)
  expect(stdall).toContain('0 failed, 1 unknown, 2 skipped')
  expect(stdall).toContain('The scenario ended without a single check.')
  expect(await readFile(join(project, 'reports/latest/logs/vitest.log'), 'utf8')).toContain(
    'zones: a b c',
  )
  const report: unknown = JSON.parse(
    await readFile(join(project, 'reports/latest/report.json'), 'utf8'),
  )
  expect(report).toMatchObject({
    results: ids.map((id) => ({ id, file: `scenarios/${id.replace(/\/[^/]+$/, '')}.scenario.ts` })),
  })

  const isCordoned = async (): Promise<boolean> =>
    (await api.cluster.core.readNode({ name: 'node-a' })).spec?.unschedulable === true
  const killed = asUser('run', 'nodes/cordon')
  await vi.waitUntil(isCordoned, { timeout: 300_000, interval: 200 })
  killed.child?.kill('SIGKILL')
  await killed
  const { exitCode, stdall: said } = await asUser('cleanup')
  expect([exitCode, said]).toEqual([0, expect.stringMatching(/\d+ changes were undone/)])
  expect(await isCordoned()).toBe(false)
})
