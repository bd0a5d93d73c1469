import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import { CleanupError } from '../../lib/base/model/errors.ts'
import { Journal } from '../../lib/runner/run/journal.ts'
import { Timeline } from '../../lib/runner/run/timeline.ts'
import { takeBack, type UndoContext } from '../../lib/runner/undo/undo.ts'

let dir = ''
let run: UndoContext

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'zonefall-take-back-'))
  const startedAtEpochMs = Date.now()
  run = {
    id: 'r',
    // Never called, because the undos in these tests don't use the cluster.
    cluster: Object.create(Cluster.prototype),
    target: { kind: 'kubeconfig', context: '' },
    journal: new Journal(join(dir, 'journal.ndjson')),
    timeline: new Timeline(join(dir, 'timeline.ndjson'), startedAtEpochMs, 'scenario'),
    startedAtEpochMs,
  }
})

afterEach(async () => {
  run.journal.close()
  await rm(dir, { recursive: true })
})

const change = () =>
  run.journal.change({ action: 'nothing that lasts', undo: { kind: 'none' } }, async () => 1)

test('what was taken back already is left', async () => {
  const { id } = await change()
  await takeBack(run, [id])
  expect(run.journal.pending()).toEqual([])
  await takeBack(run, [id])
})

test('a change that the journal knows nothing of is no success, and the others are taken back', async () => {
  const { id } = await change()
  const healing = takeBack(run, [id, 'unwritten'])
  await expect(healing).rejects.toBeInstanceOf(CleanupError)
  await expect(healing).rejects.toThrow(
    'The journal has nothing of 1 of the 2 changes to take back.',
  )
  expect(run.journal.pending()).toEqual([])
})
