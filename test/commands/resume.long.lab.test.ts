import { spawnSync } from 'node:child_process'
import { readFile, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest'
import { collectScenarios } from '../../lib/runner/project/collect.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { Supervision } from '../benches/supervision.ts'
import {
  startThreeZoneApiServer,
  type TestApiServer,
} from '../../lib/cluster/kube/testing/api-server.ts'
import type { RunSummary } from '../../lib/base/model/summary.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { chooseRun, type RunRequest } from '../../lib/runner/plan/choose-run.ts'

const known = await collectScenarios(join(INSTALL_ROOT, 'test/project'))

let api: TestApiServer
let supervision: Supervision
beforeAll(async () => {
  api = await startThreeZoneApiServer()
})
afterAll(() => api[Symbol.asyncDispose]())
beforeEach(async () => {
  supervision = await Supervision.open(api, 'default')
})
afterEach(() => supervision[Symbol.asyncDispose]())

function choose(request: Partial<RunRequest>): ReturnType<typeof chooseRun> {
  const { out } = supervision
  return chooseRun(known, {
    target: 'kubeconfig',
    context: api.context,
    out,
    filters: [],
    ...request,
  })
}

async function run(request: Partial<RunRequest>): Promise<RunSummary & { output: string }> {
  const { selected, options } = await choose(request)
  const { ended, output } = supervision.start(
    selected.map(({ id }) => id),
    options,
  )
  expect({ code: await ended, output: output() }).not.toMatchObject({ code: 99 })
  return { ...(await readRun(join(supervision.out, 'latest'))).summary, output: output() }
}

/** Ends a run while a scenario hangs, and returns its id. */
async function interrupt(filters: readonly string[], signal: NodeJS.Signals): Promise<string> {
  const { child, ended } = supervision.start(filters)
  const dir = await supervision.runDirWith('timeline.ndjson', 'test.stuck')
  await expect(choose({ resume: true })).rejects.toThrow('is still going on')
  child.kill(signal)
  await ended
  return basename(dir)
}

function merge(): { status: number | null; stdout: string; stderr: string } {
  const args = [
    join(import.meta.dirname, '../../lib/cli/main.ts'),
    'report',
    '--merge',
    '--out',
    supervision.out,
  ]
  return spawnSync(process.execPath, args, { encoding: 'utf8' })
}

test('a killed run is undone and goes on, even in several steps, and names the second try', async () => {
  const filters = ['demo/good', 'resumed/tries/slow']
  const first = await interrupt(filters, 'SIGKILL')
  for (const [request, refusal] of [
    [{ filters: ['demo/good'] }, 'differ in the scenarios'],
    [{ context: 'other' }, 'another target'],
    [{ nodeGroups: ['other'] }, 'differ in --node-groups'],
    [{ shard: { index: 1, count: 2 } }, 'differ in --shard'],
    [{ manifests: { mysql: join(INSTALL_ROOT, 'manifests/mysql') } }, 'differ in the manifests'],
    [{ settings: { goals: { rpo: '1h' } } }, 'differ in the goals'],
    [{ settings: { databases: { resumed: { writesTo: 'other' } } } }, 'settings for the clients'],
  ] as const) {
    await expect(choose({ ...request, resume: true })).rejects.toThrow(refusal)
  }
  const second = await run({ resume: true, timeLimit: 1 })
  expect(second).toMatchObject({ exitCode: 2, interruptedBy: 'time-limit' })
  expect(second.output).toContain('Warning: the time limit')
  await expect(choose({ resume: first })).rejects.toThrow('was resumed already')

  // These runs need no consent, and so have no scope of their own.
  const report = join(supervision.out, second.runId, 'report.json')
  const text = await readFile(report, 'utf8')
  const reach = { nodeGroups: ['chaos'], maxBlastRadius: 2 }
  await writeFile(report, text.replace('"context":', `"scope": ${JSON.stringify(reach)}, $&`))
  expect(await choose({ resume: true })).toMatchObject({ reach })
  await writeFile(report, text)

  const third = await run({ filters, resume: true })
  expect(third).toMatchObject({
    exitCode: 0,
    verdictText: '3 scenarios passed',
    otherTries: [{ id: 'resumed/tries/slow', runId: first }],
  })
  expect(third.output).toMatch(/2 of 3, about \d+ min left/)
  expect(third.output).not.toContain('demo/good')
  expect(await supervision.cordoned()).toEqual([])
  expect(merge()).toMatchObject({ status: 0, stdout: expect.stringContaining('3 passed') })
  await expect(choose({ resume: true })).rejects.toThrow('has no unfinished scenario')
})

test('a failure stays, also if the run was interrupted before its result', async () => {
  await interrupt(['this-one-fails', 'resumed/tries'], 'SIGINT')
  const { exitCode, results } = await run({ resume: true })
  expect([exitCode, ...results.map(({ outcome }) => outcome)]).toEqual([1, 'fail', 'fail', 'pass'])
})

test('shards are green together only if each is there once', async () => {
  const shard = (index: number): Promise<RunSummary> =>
    run({ tier: 'full', tags: ['good', 'skips'], shard: { index, count: 2 } })
  const junit = (): Promise<string> => readFile(join(supervision.out, 'latest/junit.xml'), 'utf8')
  expect(merge()).toMatchObject({ status: 3, stderr: expect.stringContaining('no run to merge') })
  expect(await shard(1)).toMatchObject({ verdictText: 'Shard 1/2: 2 scenarios passed' })
  expect(merge()).toMatchObject({
    status: 2,
    stdout: expect.stringContaining('no run of shard 2/2'),
  })
  expect(await junit()).toContain('tests="3" failures="0" errors="1"')
  const { runId } = await shard(2)
  expect(merge()).toMatchObject({ status: 0 })
  expect(await junit()).toContain('tests="3" failures="0" errors="0"')
  await shard(2)
  expect(merge()).toMatchObject({ status: 3, stderr: expect.stringContaining('both shard 2/2') })
  const file = join(supervision.out, runId, 'report.json')
  await writeFile(
    file,
    (await readFile(file, 'utf8')).replace('"context": "', '"context": "other-'),
  )
  expect(merge()).toMatchObject({
    status: 3,
    stderr: expect.stringContaining('differ in --context'),
  })
})
