import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, matchesGlob } from 'node:path'
import { PassThrough } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startVitest } from 'vitest/node'
import {
  callVitest,
  makeProject,
  openEditor,
  pressRun,
} from '../../../test/benches/vitest-project.ts'
import { ownModule } from '../../base/std/installation.ts'
import { namedPatterns } from './named-files.ts'

const A = 'scenarios/etcd/a.scenario.ts'
const B = 'scenarios/etcd/b.scenario.mjs'
const OTHER = 'scenarios/etcd-big/a.scenario.ts'
const SLOW = { timeout: 180_000 }

/** Its config file notes each run, and refuses it before it needs a lab. It is meant for a cluster. */
function project(databases = {}) {
  const scenarios = `import { scenario } from 'zonefall'
    scenario('one', { title: 'it says "yes"' }, async () => {})
    scenario.each(['x', 'y'])('row-%s', { title: 'row %s holds' }, async () => {})
    scenario.skip('parked', { title: 'later' }, async () => {})`
  const root = makeProject({
    [A]: scenarios,
    [B]: scenarios,
    [OTHER]: scenarios,
    'zonefall.config.mjs': `import { appendFileSync } from 'node:fs'
      if (process.argv[2] === 'run') {
        appendFileSync('runs', [process.env.ZONEFALL_LAB, ...process.argv.slice(3)].join(' ') + '\\n')
        await new Promise((resolve) => setTimeout(resolve, 500))
        appendFileSync('runs', 'ends\\n')
        throw new Error('no lab today')
      }
      export default { target: 'kubeconfig', context: 'production', databases: ${JSON.stringify(databases)} }`,
  })
  const log = join(root, 'runs')
  const takeRuns = () => {
    const lines = existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : []
    rmSync(log, { force: true })
    return lines.map((line) => line.replace(`${root}/`, ''))
  }
  return { root, takeRuns }
}

const runOf = (filters: string) => [`never-up --target lab --json ${filters}`, 'ends']

test.for<[string, string[]]>([
  [A, [A]],
  [`./${A}:3`, [A]],
  [join(process.cwd(), B), [B]],
  ['scenarios/etcd/a', [A]],
  ['scenarios/etcd', [A, B]],
  ['scenarios/', [A, B, OTHER]],
  ['scenarios', []],
  ['scenarios/et', []],
  ['etcd', []],
  ['etcd/a', []],
  ['a.scenario.ts', []],
  ['lib/scenarios/', []],
  ['.', []],
  ['', []],
  [process.cwd(), []],
])('the filter "%s" names %j', ([filter, named]) => {
  const patterns = namedPatterns(process.cwd(), [filter])
  expect([A, B, OTHER].filter((file) => patterns.some((one) => matchesGlob(file, one)))).toEqual(
    named,
  )
})

test.for(['run', 'run etcd -t one', `related ${A} --run`, `run ${A} --changed`])(
  'vitest %s starts nothing',
  SLOW,
  async (args) => {
    const { root, takeRuns } = project()
    execFileSync('git', ['init', '--quiet', root])
    expect((await callVitest(root, args.split(' ')).ended).text).toContain('only if you name them')
    expect(takeRuns()).toEqual([])
  },
)

test.for([
  [`run ${A} --tagsFilter=!slow`, 'npx zonefall run --tags'],
  ['run scenarios/etcd/each-zone', 'use npx zonefall run FILTER'],
])('vitest %s starts nothing, and says what to use', SLOW, async ([args = '', hint]) => {
  const { root, takeRuns } = project()
  const { code, text } = await callVitest(root, args.split(' ')).ended
  expect(takeRuns()).toEqual([])
  expect(text).toContain(hint)
  expect(code).toBe(1)
})

test('named files run on the lab, once and one after the other', SLOW, async () => {
  const { root, takeRuns } = project()
  const flags = ['--maxWorkers=2', '--fileParallelism', '--retry=1', '--testTimeout=1']
  const { code, text } = await callVitest(root, ['run', `${A}:3`, B, 'etcd', ...flags]).ended
  const runs = takeRuns()
  expect([runs.slice(0, 2), runs.slice(2)]).toEqual(
    expect.arrayContaining([runOf('etcd/a/row-x etcd/a/row-y'), runOf(B)]),
  )
  expect(text).toContain('5 failed | 3 skipped')
  expect(text).toMatch(/zonefall ended with 3.*\n.*no lab today/)
  expect(code).toBe(1)
})

test('what is named but left out gets a note with the command that runs it', SLOW, async () => {
  const own = { manifests: ownModule('manifests/valkey') }
  const { root, takeRuns } = project({ orders: own, valkey: own, other: own })
  mkdirSync(join(root, 'scenarios/orders'))
  writeFileSync(
    join(root, 'scenarios/orders/a.scenario.ts'),
    `import { scenario } from 'zonefall'
    scenario('one', { title: 'it runs' }, async () => {})
    scenario('rare', { title: 'it waits', onlyAsked: true }, async () => {})`,
  )
  const { text } = await callVitest(root, ['run', 'scenarios/orders', 'scenarios/valkey']).ended
  expect(takeRuns()).toEqual(runOf('scenarios/orders/a.scenario.ts'))
  expect(text.match(/(?<=^note: vitest leaves out .*npx zonefall run ).*/gm)?.toSorted()).toEqual([
    '--target lab orders/a/rare',
    '--target lab orders/each-zone',
    '--target lab valkey/each-zone',
  ])
})

test('in watch mode, only the first run starts a scenario', SLOW, async () => {
  const { root, takeRuns } = project()
  const output = new PassThrough().resume()
  const streams = { stdout: output, stderr: output }
  const vitest = await startVitest([join(root, A)], { root, watch: true }, {}, streams)
  onTestFinished(() => vitest.close())
  expect(takeRuns()).toEqual(runOf(A))
  await vitest.rerunTestSpecifications(vitest.getModuleSpecifications(join(root, A)))
  // Saving the config file starts vitest again, with the same filters.
  await vitest.vite.restart()
  expect(vitest.state.getTestModules().map((file) => file.state())).toEqual(['skipped'])
  expect(takeRuns()).toEqual([])
})

test('an editor finds each scenario, and starts only what its button names', SLOW, async () => {
  const { root, takeRuns } = project()
  for (const file of [B, OTHER]) rmSync(join(root, file))
  const path = join(root, A)
  const vitest = await openEditor(root)
  const [file] = await vitest.parseSpecifications(await vitest.globTestSpecifications())
  expect(file?.errors()).toEqual([])
  const tests = [...(file?.children.allTests() ?? [])]
  expect(tests.map(({ name, location }) => [location?.line, name])).toEqual([
    [2, "one: it says 'yes'"],
    [3, 'row-x: row x holds'],
    [3, 'row-y: row y holds'],
    [4, 'parked: later'],
  ])
  const { testModules } = await vitest.collect([], { staticParse: false })
  expect([...(testModules[0]?.children.allTests() ?? [])]).toHaveLength(4)
  // This is its button for all tests.
  await vitest.rerunTestSpecifications(await vitest.getRelevantTestSpecifications([]), true)
  await pressRun(vitest, path, 'parked')
  expect(takeRuns()).toEqual([])

  await pressRun(vitest, path, String.raw`^\s?${tests[0]?.name}$`)
  await pressRun(vitest, path, '.+')
  expect(takeRuns()).toEqual([...runOf('etcd/a/one'), ...runOf(A)])

  // Its continuous run chooses tests after each save.
  await vitest.globTestSpecifications()
  vitest.onFilterWatchedSpecification((one) =>
    Boolean(Object.assign(one, { testNamePattern: '.+' })),
  )
  vitest.watcher.onFileChange(path)
  const state = () => vitest.state.getTestModules()[0]?.state()
  await vi.waitUntil(() => state() === 'skipped' || existsSync(join(root, 'runs')), SLOW)
  await vitest.waitForTestRunEnd()
  expect(takeRuns()).toEqual([])
})
