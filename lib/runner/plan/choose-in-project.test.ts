import { cp, mkdir, mkdtemp, realpath, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, expect, test, vi } from 'vitest'
import { runCommand } from '../../../test/benches/run-command.ts'
import { planOf } from '../../../test/benches/plan-of.ts'
import { INSTALL_ROOT, ownModule } from '../../base/std/installation.ts'
import { toReportJson } from '../../report/json.ts'
import { toMarkdown } from '../../report/markdown.ts'
import { readRun } from '../../report/read-run.ts'
import type { Settings } from '../config/settings.ts'
import { collectScenarios } from '../project/collect.ts'
import { openProject } from '../project/project.ts'
import { selectShard } from '../project/shard.ts'
import { projectsBelow, unreadFiles } from '../project/unread-files.ts'
import { summarize } from '../results/summarize.ts'
import { chooseRun } from './choose-run.ts'
import { chooseScenarios, type Params } from './choose-scenarios.ts'
import { suitesOf } from './suites.ts'

const declare = (name: string, options = '') =>
  `scenario('${name}', { title: 'it holds', ${options} }, async () => {\n})\n`
const file = (...declarations: string[]) =>
  `import { scenario } from ${JSON.stringify(ownModule('fixtures/index.ts'))}\n${declarations.join('')}`
const FILES = {
  'package.json': '{ "type": "commonjs" }',
  'zonefall.config.js': `import { defineConfig } from 'zonefall/config'
    export default defineConfig({ databases: { orders: { manifests: 'db' } } })`,
  'scenarios/mysql/one.scenario.ts': file(
    declare('hello', "tags: ['mine']"),
    declare('long', "tier: 'full'"),
  ),
  'scenarios/orders/a.scenario.js': file(declare('stock')),
  'scenarios/orders/b.scenario.mts': file(declare('price')),
  'scenarios/orders/b.scenario.mjs': file(declare('compiled')),
  'scenarios/orders/c.scenario.mjs': "import { shared } from './shared.mjs'\nshared()",
  'scenarios/orders/shared.mjs': file(`export function shared() {\n  ${declare('shared')}}`),
  'scenarios/orders/forgotten.test.ts': file(declare('forgotten')),
  'packages/db/zonefall.config.ts': '',
  'e2e/scenarios/kv/deep.scenario.ts': '',
  'node_modules/other/scenarios/kv/deep.scenario.ts': '',
  'tests/lost.scenario.ts': file(declare('lost')),
}

const root = await realpath(await mkdtemp(join(tmpdir(), 'zonefall-project-')))
for (const [name, text] of Object.entries(FILES)) {
  await mkdir(dirname(join(root, name)), { recursive: true })
  await writeFile(join(root, name), text)
}
await cp(join(INSTALL_ROOT, 'manifests/etcd'), join(root, 'db'), { recursive: true })
const before = process.cwd()
process.chdir(join(root, 'scenarios/orders'))
afterAll(async () => {
  process.chdir(before)
  await rm(root, { recursive: true })
})
const manifests = { orders: join(root, 'db') }
const settings: Settings = { databases: { orders: { manifests: manifests.orders } } }
await openProject(settings, manifests)
const known = await collectScenarios()

const choose = (params: Partial<Params>) =>
  chooseScenarios(known, { filters: [], target: 'lab', settings, manifests, ...params })
/** The files of the trials and the samples, and the ids of the other scenarios. */
const chosen = (params: Partial<Params>) => [
  ...new Set(
    choose(params).selected.map(({ id, options, isSample }) =>
      options.eachZone || isSample ? dirname(id) : id,
    ),
  ),
]
const ORDERS = ['orders/a/stock', 'orders/b/price', 'orders/c/shared']
const MYSQL = ['mysql/one/hello', 'mysql/one/long']

test('a bare run has the suites, with the trials first, and answers about the database', () => {
  const { selected, ...choice } = choose({})
  const inSuites = suitesOf(known, settings).flatMap(({ scenarios }) => scenarios)
  expect(selected.map(({ id }) => id)).toEqual(inSuites.map(({ id }) => id))
  expect(chosen({})).toEqual(['orders/each-zone', 'mysql/one/hello', ...ORDERS])
  expect(choice).toMatchObject({
    asksZoneLoss: true,
    answersFor: ['orders'],
    notes: [expect.stringContaining('mysql/one are in no suite')],
  })
})

test.for<[Partial<Params>, string[]]>([
  [{ filters: ['orders'] }, ['orders/each-zone', ...ORDERS]],
  [{ filters: ['orders'], watch: true }, ORDERS],
  [{ filters: ['each-zone'] }, ['orders/each-zone']],
  [{ filters: ['mysql'] }, MYSQL],
  [{ filters: ['..'] }, [...MYSQL, ...ORDERS]],
  [{ filters: ['../mysql/'] }, MYSQL],
  [{ filters: ['a.scenario.js'] }, ['orders/a/stock']],
  [{ filters: ['cassandra/cordon'] }, ['cassandra/cordon']],
  [{ filters: ['mysql/clients'], samples: true }, ['mysql/clients']],
  [{ tier: 'nightly' }, ['mysql/one/hello', ...ORDERS]],
  [{ tags: ['mine'] }, ['mysql/one/hello']],
  [{ samples: true }, ['cassandra/failover']],
  [{ hasManifestsFlag: true }, ['orders/each-zone']],
])('%j chooses %j', ([params, expected]) => {
  expect(chosen(params)).toEqual(expected)
})

test.for<Partial<Params>>([
  { tier: 'nightly' },
  { tier: 'full', title: /it holds|Pending/ },
  { tier: 'full', filters: ['mysql'] },
])('%j says how many samples it leaves out', (params) => {
  const { length } = choose({ ...params, samples: true }).selected
  expect(choose(params)).toMatchObject({
    samplesLeftOut: length,
    notes: expect.arrayContaining([expect.stringMatching(`leaves out ${length} of .*--samples`)]),
  })
})

test.for<Partial<Params>>([
  {},
  { tags: ['mine'] },
  { tier: 'nightly', samples: true },
  { tier: 'nightly', filters: ['mysql/one/hello'] },
])('%j leaves out no sample', (params) => {
  expect(choose(params)).not.toHaveProperty('samplesLeftOut')
})

test('the reports count the samples that are left out', async () => {
  const request = { filters: [], tier: 'nightly', target: 'lab', settings, manifests } as const
  const { options } = await chooseRun(known, { ...request, out: root })
  const { summary: past } = await readRun(
    join(INSTALL_ROOT, 'test/releases/released/7720c731/finished'),
  )
  const summary = await summarize(root, { ...past, options }, past)
  const { samplesLeftOut } = choose(request)
  expect(JSON.parse(toReportJson(summary)).samplesLeftOut).toBeGreaterThan(50)
  expect(toMarkdown(summary)).toContain(`leaves out ${samplesLeftOut} of`)
})

test('an absolute path means the files under it, and no sample of the same folder', () => {
  expect(chosen({ filters: [join(root, 'scenarios/mysql')] })).toEqual(MYSQL)
})

test(
  'list shows what the project has, and only counts the samples',
  { timeout: 120_000 },
  async () => {
    const { stdout } = await runCommand(['list'])
    const all: { isSample?: true }[] = JSON.parse((await runCommand(['list', '--json'])).stdout)
    expect(stdout).toContain('  mysql/one/long\n')
    expect(stdout).not.toContain('cassandra/cordon')
    expect(stdout).not.toContain('each-zone/headroom')
    expect(stdout).toMatch(/\n\nzonefall also has \d+ samples: npx zonefall list --samples\n$/)
    expect(all.some(({ isSample }) => isSample)).toBe(true)
  },
)

test('list shows the search that the settings ask for', { timeout: 120_000 }, async () => {
  const config = join(root, 'searching.config.mjs')
  const orders = { manifests: manifests.orders, rate: 60, headroom: true }
  await writeFile(config, `export default ${JSON.stringify({ databases: { orders } })}`)
  const { stdout } = await runCommand(['list', '--config', config])
  expect(stdout).toContain('  orders/each-zone/headroom\n')
})

// Only Node's own loader knows the lines, and minds that the project is CommonJS.
test(
  'from a subfolder, list reads FILE:LINE, and puts the samples last',
  { timeout: 120_000 },
  async () => {
    const filters = [
      '../mysql/one.scenario.ts:5:1',
      'c.scenario.mjs:2',
      'a.scenario.js:3',
      'cordon/pending',
    ]
    const listed = await runCommand(['list', ...filters, 'orders/each-zone/partition'])
    expect(listed.code).toBe(0)
    expect(listed.stdout.match(/^ {2}\S+|\(a sample.*/gm)?.map((line) => line.trim())).toEqual([
      'mysql/one/long',
      'orders/a/stock',
      'orders/c/shared',
      'orders/each-zone/partition',
      '(a sample of zonefall)',
      'cassandra/cordon/pending',
    ])
  },
)

test.for<[Partial<Params>, string]>([
  [{ filters: ['stock', 'one/long'], tier: 'nightly' }, 'No scenario is left for filter one/long'],
  [{ filters: ['stock', 'hello'], tags: ['mine'] }, 'No scenario is left for filter stock'],
  [{ filters: ['stock', 'forgotten.test.ts'] }, 'No scenario matches forgotten.test.ts'],
  [{ filters: ['a.scenario.js:1'] }, 'No scenario matches'],
  [{ filters: ['orders/each-zone/outage-1', 'orders/each-zone/outage-2'], zone: 'a' }, 'outage-2'],
  [{ tier: 'smoke' }, 'This project has no scenario in the tier smoke'],
])('%j is refused', ([params, message]) => {
  expect(() => choose(params)).toThrow(message)
})

test('a running database never shares a run, and its name chooses its trials', () => {
  const running = { databases: { users: { existing: 'shop/users' } } }
  const params = { settings: running, manifests: {}, target: 'eks' } as const
  expect(chosen(params)).toEqual(['existing/each-zone'])
  expect(choose(params)).toMatchObject({
    existing: 'users',
    notes: expect.arrayContaining([expect.stringContaining('run --tier nightly mysql/one/hello')]),
  })
  expect(choose({ ...params, target: 'lab' }).existing).toBeUndefined()
  const both = { databases: { ...settings.databases, ...running.databases } }
  expect(choose({ settings: both, target: 'eks' }).existing).toBeUndefined()
  expect(choose({ settings: both, filters: ['users'] })).toMatchObject({
    existing: 'users',
    asksZoneLoss: true,
  })
})

test('one shard has all that an answer depends on', () => {
  const { selected, answersFor } = choose({})
  const counting = selected.map((info) =>
    info.id === 'orders/c/shared'
      ? { ...info, options: { tags: [], zoneLoss: true as const } }
      : info,
  )
  const first = selectShard(counting, { index: 1, count: 4 }, answersFor)
  expect(new Set(first.map(({ id }) => dirname(id)))).toEqual(
    new Set(['orders/each-zone', 'orders/c']),
  )
})

test('each file that is not read is named, but no helper', () => {
  expect(unreadFiles(root).map((note) => note.split(' ')[0])).toEqual([
    'scenarios/orders/b.scenario.mjs',
    'scenarios/orders/forgotten.test.ts',
    'tests/lost.scenario.ts',
  ])
})

test('the projects of a monorepo are found from its top', () => {
  expect(projectsBelow(root)).toEqual(['e2e', 'packages/db'])
})

test('a title drops no filter in silence', () => {
  const filters = ['stock', 'price']
  expect(() => choose({ filters, title: /stock/ })).toThrow('the filter price')
  expect(choose({ filters, title: /stock|price/ }).selected).toHaveLength(2)
})

test("the samples don't run in place of files that are not read", async () => {
  const samples = known.filter(({ isSample }) => isSample)
  await expect(planOf(samples, { target: 'lab', filters: [] })).rejects.toThrow(
    'none that zonefall reads',
  )
})

test('a plan refuses an application without its Service, as a run does', async () => {
  vi.stubEnv('ZONEFALL_LAB', 'never-up')
  const application = { url: 'http://shop:8080', read: 'GET /' }
  const request = { target: 'lab', filters: ['orders'], manifests } as const
  await expect(
    planOf(known, { ...request, settings: { databases: { orders: { application } } } }),
  ).rejects.toThrow('The manifests have no Service shop')
})

test('the plan of a shard, which a budget prices, has the whole shard', async () => {
  vi.stubEnv('ZONEFALL_LAB', 'never-up')
  const request = { target: 'lab', filters: ['stock', 'price', 'shared'], manifests } as const
  const shards = [1, 2].map((index) => planOf(known, { ...request, shard: { index, count: 2 } }))
  const planned = (await Promise.all(shards)).flatMap(({ scenarios }) => scenarios)
  expect(planned.map(({ id }) => id)).toEqual(ORDERS)
})
