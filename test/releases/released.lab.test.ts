import { cp, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { findInterruptedRuns, recoverRun } from '../../lib/runner/supervisor/recover.ts'
import { readRunFile } from '../../lib/runner/run/run.ts'
import {
  startThreeZoneApiServer,
  type TestApiServer,
} from '../../lib/cluster/kube/testing/api-server.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { describeCluster } from '../../lib/cluster/targets/describe.ts'
import { RELEASED, releasedLines, releases } from './surface.ts'
import { needsCluster, printedOnCluster } from './surface/printed.ts'

/** The part of released.test.ts that needs an API server. */

let api: TestApiServer
beforeAll(async () => {
  api = await startThreeZoneApiServer()
})
afterAll(() => api[Symbol.asyncDispose]())

test.for(releases())('a run of %s is undone and reported after a kill', async (release) => {
  await using out = await mkdtempDisposable(join(tmpdir(), 'zonefall-released-'))
  const dir = join(out.path, 'killed')
  await cp(join(RELEASED, release, 'killed'), dir, { recursive: true })
  const then = await readRunFile(dir)
  const { clusterUid } = await describeCluster(api.kubeconfig, api.context)
  const text = await readFile(join(dir, 'run.json'), 'utf8')
  await writeFile(
    join(dir, 'run.json'),
    text.replaceAll(then.clusterUid, clusterUid).replaceAll(then.target.kubeconfig, api.kubeconfig),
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

test('every released JSON field of doctor and survey is still there', async () => {
  const today = new Set(await printedOnCluster(INSTALL_ROOT, api))
  expect(releasedLines().filter((line) => needsCluster(line) && !today.has(line))).toEqual([])
})
