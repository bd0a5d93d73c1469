import { cp, mkdir, mkdtempDisposable, readdir, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { collectScenarios } from '../../lib/project/collect.ts'
import { INSTALL_ROOT } from '../../lib/std/installation.ts'
import { findInterruptedRuns, recoverRun } from '../../lib/supervisor/recover.ts'
import { readRunFile } from '../../lib/run/run.ts'
import { selectScenarios } from '../../lib/project/select.ts'
import { startThreeZoneApiServer, type TestApiServer } from '../../lib/kube/testing/api-server.ts'
import { compareRuns } from '../../lib/report/compare.ts'
import { toReportJson } from '../../lib/report/json.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { describeCluster } from '../../lib/targets/describe.ts'
import { RELEASED, SURFACE_FILE, surfaceOf } from './surface.ts'

/**
 * What was released keeps working. testing/record-release.ts wrote the lists and runs, and they may
 * only grow: if this test fails, add an alias to lib/model/aliases.ts. The compiler holds the
 * fixtures, in fixtures/testing/released.ts.
 */

const releases = (await readdir(RELEASED)).filter((name) => !name.endsWith('.txt'))
const released = (await readFile(SURFACE_FILE, 'utf8')).trim().split('\n')
const ids = released.flatMap((line) => /^scenario (.+)/.exec(line)?.[1] ?? [])
const known = await collectScenarios()
const tempDir = () => mkdtempDisposable(join(tmpdir(), 'zonefall-released-'))

let api: TestApiServer
beforeAll(async () => {
  api = await startThreeZoneApiServer()
})
afterAll(() => api[Symbol.asyncDispose]())

test('every released scenario id selects one scenario, and is compared with it', async () => {
  const { summary } = await readRun(join(RELEASED, '114ed1a/finished'))
  const runOf = (runId: string, id = '') => ({
    ...summary,
    runId,
    results: summary.results.slice(0, 1).map((result) => ({ ...result, id })),
  })
  expect(ids.length).toBeGreaterThan(58)
  for (const id of ids) {
    const selected = selectScenarios(known, { filters: [id], tier: 'full', tags: [] })
    const { compared, notes } = compareRuns(runOf('old', id), runOf('new', selected[0]?.id))
    expect([id, selected.length, compared, notes]).toEqual([id, 1, 1, []])
  }
})

test('scenario(title, options, body) keeps its id, with a note', async () => {
  await using root = await tempDir()
  await mkdir(join(root.path, 'scenarios/db'), { recursive: true })
  await writeFile(
    join(root.path, 'scenarios/db/old.scenario.ts'),
    `import { scenario } from ${JSON.stringify(join(INSTALL_ROOT, 'fixtures/index.ts'))}
    scenario('A pod waits, and returns', { tags: [] }, async () => {})`,
  )
  using stderr = vi.spyOn(console, 'error').mockReturnValue()
  expect(await collectScenarios(root.path)).toMatchObject([
    { id: 'db/old/a-pod-waits-and-returns', title: 'A pod waits, and returns' },
  ])
  expect(stderr).toHaveBeenCalledWith(expect.stringContaining('is deprecated'))
})

describe.for(releases)('a run of %s', (release) => {
  test('is reported with all its fields and values', async () => {
    const dir = join(RELEASED, release, 'finished')
    const then: object = JSON.parse(await readFile(join(dir, 'report.json'), 'utf8'))
    const now: unknown = JSON.parse(toReportJson((await readRun(dir)).summary))
    expect(now).toMatchObject({ ...then, version: 2 })
  })

  test('is undone and reported after a kill', async () => {
    await using out = await tempDir()
    const dir = join(out.path, 'killed')
    await cp(join(RELEASED, release, 'killed'), dir, { recursive: true })
    const then = await readRunFile(dir)
    const { clusterUid } = await describeCluster(api.kubeconfig, api.context)
    const text = await readFile(join(dir, 'run.json'), 'utf8')
    await writeFile(
      join(dir, 'run.json'),
      text
        .replaceAll(then.clusterUid, clusterUid)
        .replaceAll(then.target.kubeconfig, api.kubeconfig),
    )
    const { core } = api.cluster
    const name = 'node-a'
    await core.patchNode({ name, body: [{ op: 'add', path: '/spec/unschedulable', value: true }] })

    const recoveries = (await findInterruptedRuns(out.path)).map((run) => recoverRun(run))
    expect(await Promise.all(recoveries)).toMatchObject([
      { outcome: 'undone', text: expect.stringContaining('were undone') },
    ])
    expect((await core.readNode({ name })).spec?.unschedulable).toBeUndefined()
    expect((await readRun(dir)).summary.results).toMatchObject([
      { outcome: 'pass' },
      { outcome: 'unknown' },
    ])
  })
})

test('every released command, flag, setting, variable, tag and JSON field is still there', async () => {
  const today = new Set(await surfaceOf(INSTALL_ROOT, api, join(RELEASED, 'b90ea6f')))
  expect(released.filter((line) => !line.startsWith('scenario ') && !today.has(line))).toEqual([])
})
