import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { orAbsent } from '../../cluster/kube/client/cluster.ts'
import type { TestApiServer } from '../../cluster/kube/testing/api-server.ts'
import { borrowApiServer } from '../../cluster/kube/testing/borrow-api-server.ts'
import { provisionAndReclaimLate } from '../../cluster/kube/testing/late-provisioner.ts'
import { Journal } from '../run/journal.ts'
import { Timeline } from '../run/timeline.ts'
import { BUDGETS } from '../../base/std/budgets.ts'
import { undoAll } from './undo.ts'

let api: TestApiServer
beforeAll(async () => {
  api = await borrowApiServer()
})
afterAll(() => api[Symbol.asyncDispose]())

const namespace = 'default'
const claim = { apiVersion: 'v1', objectKind: 'PersistentVolumeClaim', name: 'slow', namespace }

test.for([
  { kind: 'delete-claims', namespace, selector: 'app=slow' },
  { kind: 'delete-object', ...claim, awaitGone: true },
] as const)('$kind waits longer for a volume than for a claim or another undo', async (undo) => {
  const { cluster } = api
  const dir = await mkdtemp(join(tmpdir(), 'zonefall-claims-'))
  const { undoOne, claimsGone } = BUDGETS
  onTestFinished(async () => {
    Object.assign(BUDGETS, { undoOne, claimsGone })
    await rm(dir, { recursive: true })
  })
  Object.assign(BUDGETS, { undoOne: 1000, claimsGone: 1000 })
  const startedAtEpochMs = Date.now()
  const journal = new Journal(join(dir, 'journal.ndjson'))
  const timeline = new Timeline(join(dir, 'timeline.ndjson'), startedAtEpochMs, 'supervisor')
  const target = { kind: 'lab', context: '' } as const
  const run = { id: 'r', cluster, target, journal, timeline, startedAtEpochMs }

  const name = `pv-${undo.kind}`
  await journal.change({ scenario: 't', action: 'make a volume', undo }, () =>
    provisionAndReclaimLate(cluster, name, { namespace, name: claim.name }, 2500),
  )
  expect(await undoAll(run, journal.pending())).toEqual([])
  expect(await orAbsent(cluster.core.readPersistentVolume({ name }))).toBeUndefined()
})
