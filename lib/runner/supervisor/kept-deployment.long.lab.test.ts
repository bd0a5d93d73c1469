import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import type { TargetDescription } from '../../base/model/target.ts'
import { newRunId } from '../../base/std/ids.ts'
import { orAbsent } from '../../cluster/kube/client/cluster.ts'
import { startTestApiServer, type TestApiServer } from '../../cluster/kube/testing/api-server.ts'
import { applyObjects } from '../../cluster/manifests/apply.ts'
import { describeCluster } from '../../cluster/targets/describe.ts'
import { createReporter } from '../../report/terminal.ts'
import { createRun, RUN_FILES } from '../run/run.ts'
import { takeResourceSnapshot } from '../undo/leaks/leaks.ts'
import { Interrupts } from './interrupts.ts'
import { findKeptRuns, recordKept, reuseOrUndoKept, takeOver } from './kept-deployment.ts'
import type { SuperviseOptions } from './supervise-options.ts'
import { pendingOf } from '../run/journal.ts'
import { RunRecord } from '../run/run-record.ts'

const SCENARIO = {
  id: 'shop/a/b',
  file: 'scenarios/shop/a.scenario.ts',
  title: 'b',
  options: { tags: [] },
}

let api: TestApiServer
beforeAll(async () => {
  api = await startTestApiServer()
  await api.addNode('a', 'zone-a')
})
afterAll(() => api[Symbol.asyncDispose]())

/** A finished run that has kept one ConfigMap, and the plan of an equal run. */
async function keep() {
  const out = mkdtempSync(join(tmpdir(), 'zonefall-kept-'))
  onTestFinished(() => rmSync(out, { recursive: true }))
  const { kubeconfig, context, cluster } = api
  const runId = newRunId(new Date())
  const metadata = { name: runId, namespace: 'default' }
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { sync: 'on' } }
  const path = join(out, 'db.yaml')
  writeFileSync(path, JSON.stringify(object))
  const { clusterUid } = await describeCluster(kubeconfig, context)
  const target: TargetDescription = {
    kind: 'lab',
    kubeconfig,
    context,
    namespace: 'default',
    zones: [],
    capabilities: [],
    images: [],
    differences: [],
    kubernetesVersion: 'v1',
  }
  const started = { clusterUid, description: target, owned: false, stop: () => Promise.resolve() }
  const next: SuperviseOptions = {
    out,
    seed: 's',
    selected: [SCENARIO],
    options: { tier: 'full', keep: true, manifests: { shop: path }, require: [] },
    target: { kind: 'lab', lockKey: out, start: () => Promise.resolve(started) },
    reporter: createReporter({ stream: new PassThrough() }),
    interrupts: new Interrupts(),
  }
  const before = await takeResourceSnapshot({ cluster, target, runId, ownsNamespace: false })
  const open = async (id: string) => {
    const opened = await createRun(join(out, id), {
      format: 2,
      runId: id,
      startedAt: new Date().toISOString(),
      startedAtEpochMs: Date.now(),
      seed: 's',
      target,
      options: next.options,
      selected: [SCENARIO],
      supervisor: { pid: 1, startTicks: '0', bootId: 'of another boot' },
      clusterUid,
      isRecorded: true,
      lockKey: out,
      before,
    })
    onTestFinished(() => opened.close())
    return opened
  }
  const run = await open(runId)
  await applyObjects(cluster, run.journal, [{ object, origin: path }], {
    namespace: 'default',
    scope: 'file',
    scenario: 'shop/a',
  })
  for (const name of [RUN_FILES.deployment, RUN_FILES.report])
    writeFileSync(join(run.dir, name), '{}')
  await recordKept(run)
  const isThere = async () =>
    (await orAbsent(cluster.core.readNamespacedConfigMap(metadata))) !== undefined
  return { next, started, run, open, path, isThere, edited: { ...object, data: { sync: 'off' } } }
}

test('an unchanged deployment moves into the journal of the next run', async () => {
  const { next, started, run, open, isThere } = await keep()
  const due = run.journal.pending()
  const kept = await reuseOrUndoKept(next, started)
  if (!kept) throw new Error('It was not reused.')
  const second = await open('second')
  await takeOver(second, kept)
  expect(second.journal.pending()).toEqual(due)
  const { records } = await RunRecord.list(api.cluster, 'lab')
  expect(records.map(({ file, journal }) => [file.runId, pendingOf(journal)])).toEqual([
    ['second', due],
  ])
  expect([await findKeptRuns(next.out), await isThere()]).toEqual([[], true])
})

test.for<[string, (kept: Awaited<ReturnType<typeof keep>>) => unknown]>([
  ['other manifests', ({ path, edited }) => writeFileSync(path, JSON.stringify(edited))],
  [
    'an edit in the cluster',
    ({ edited }) =>
      api.cluster.core.replaceNamespacedConfigMap({ ...edited.metadata, body: edited }),
  ],
  ['damage', ({ run }) => rmSync(join(run.dir, RUN_FILES.deployment))],
  ['--fresh', ({ next }) => Object.assign(next.options, { fresh: true })],
  [
    'a trial',
    ({ next }) =>
      Object.assign(next, { selected: [{ ...SCENARIO, options: { tags: [], eachZone: true } }] }),
  ],
])('it is removed because of %s', async ([, change]) => {
  const kept = await keep()
  await change(kept)
  expect(await reuseOrUndoKept(kept.next, kept.started)).toBeUndefined()
  expect(await kept.isThere()).toBe(false)
})

test('a run of another setup leaves it alone', async () => {
  const { next, started, isThere } = await keep()
  const other = { ...next, selected: [{ ...SCENARIO, id: 'other/a/b' }] }
  expect([await reuseOrUndoKept(other, started), await isThere()]).toEqual([undefined, true])
})
