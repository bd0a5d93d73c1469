import { mkdtemp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { Undo } from '../../base/model/journal.ts'
import { newRunId } from '../../base/std/ids.ts'
import { cordon, uncordon } from '../../cluster/kube/cordon.ts'
import { changeTaints } from '../../cluster/kube/node-state.ts'
import {
  startThreeZoneApiServer,
  type TestApiServer,
} from '../../cluster/kube/testing/api-server.ts'
import { describeCluster } from '../../cluster/targets/describe.ts'
import { targetLike } from '../preflight/testing/target-like.ts'
import { RunRecord } from '../run/run-record.ts'
import { createRun, type Run } from '../run/run.ts'
import { takeResourceSnapshot } from '../undo/leaks/leaks.ts'
import { recoverRun } from './recover.ts'
import { findRunsOn } from './restore-runs.ts'

/** The cluster's record of a run has less than its folder, and both must give the same recovery. */
let api: TestApiServer
beforeAll(async () => {
  api = await startThreeZoneApiServer()
  await api.cluster.core.createNamespace({ body: { metadata: { name: 'zonefall' } } })
})
afterAll(() => api[Symbol.asyncDispose]())

async function startDeadRun(kind: 'lab' | 'kubeconfig'): Promise<Run> {
  const { kubeconfig, context, cluster } = api
  const target = targetLike({ kind, kubeconfig, context, namespace: 'default' })
  const runId = newRunId(new Date())
  const run = await createRun(join(await mkdtemp(kubeconfig), runId), {
    format: 2,
    runId,
    startedAt: '2026-01-01T00:00:00.000Z',
    startedAtEpochMs: 0,
    seed: 's',
    target,
    options: { tier: 'full', keep: false, manifests: {}, require: [] },
    selected: [],
    supervisor: { pid: 1, startTicks: '0', bootId: 'of another boot' },
    clusterUid: (await describeCluster(kubeconfig, context)).clusterUid,
    isRecorded: true,
    lockKey: kubeconfig,
    before: await takeResourceSnapshot({ cluster, target, runId, ownsNamespace: false }),
  })
  onTestFinished(() => run.close())
  return run
}

/** Writes a change into the journal that the run has undone before it died. */
async function changeAndUndo({ journal }: Run, undo: Undo): Promise<void> {
  const { id } = await journal.change({ action: undo.kind, undo }, async () => undefined)
  journal.undone(id)
}

async function cordonIn({ journal }: Run, node: string): Promise<string> {
  const undo = { kind: 'set-unschedulable', node, value: false, mark: 'm' } as const
  const made = await journal.change({ action: 'cordon', undo }, () =>
    cordon(api.cluster, node, 'm'),
  )
  return made.id
}

describe.for(["the run's folder", 'another machine'])('from %s', (place) => {
  async function recover(run: Run): Promise<string[]> {
    const out = place === 'another machine' ? await mkdtemp(api.kubeconfig) : join(run.dir, '..')
    const { clusterUid } = await describeCluster(api.kubeconfig, api.context)
    const { runs } = await findRunsOn({ description: run.target, clusterUid }, out)
    const texts: string[] = []
    for (const found of runs) texts.push((await recoverRun(found)).text)
    return texts
  }

  test('a node that fails long after its fault was healed is no leak', async () => {
    const run = await startDeadRun('kubeconfig')
    const pods = [{ pod: 'freezer', node: 'node-a' }]
    await changeAndUndo(run, { kind: 'thaw-nodes', namespace: 'default', pods })
    await cordonIn(run, 'node-b')
    const down = { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' }
    await changeTaints(api.cluster, 'node-a', (taints) => [...taints, down])
    onTestFinished(async () => {
      await changeTaints(api.cluster, 'node-a', (all) => all.filter(({ key }) => key !== down.key))
    })
    expect(await recover(run)).toEqual([`Run ${run.id}: 1 changes were undone.`])
  })

  test('on the lab, the replacement of a terminated node is no leak', async () => {
    const [old, next] = [`old-${place.length}`, `next-${place.length}`]
    await api.addNode(old, 'c')
    const run = await startDeadRun('lab')
    const instance = { id: 'i-1', node: old }
    await changeAndUndo(run, {
      kind: 'await-replacement',
      group: 'g',
      zone: 'c',
      count: 1,
      instance,
    })
    await api.cluster.core.deleteNode({ name: old })
    await api.addNode(next, 'c')
    await cordonIn(run, 'node-b')
    expect(await recover(run)).toEqual([`Run ${run.id}: 1 changes were undone.`])
  })

  test('the record goes if the run has undone everything, but could not delete it', async () => {
    const run = await startDeadRun('kubeconfig')
    const id = await cordonIn(run, 'node-b')
    await uncordon(api.cluster, 'node-b', 'm')
    run.journal.add([{ step: 'undone', id, at: new Date().toISOString() }])
    await writeFile(join(run.dir, 'report.json'), '{}')
    await recover(run)
    expect((await RunRecord.list(api.cluster, 'kubeconfig')).records).toEqual([])
  })
})
