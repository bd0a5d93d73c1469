import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { startTestApiServer, type TestApiServer } from '../../cluster/kube/testing/api-server.ts'
import { RunLease } from './run-lease.ts'

const PLACE = { namespace: 'zonefall', name: 'run' }

let api: TestApiServer
beforeAll(async () => {
  api = await startTestApiServer()
  await api.cluster.core.createNamespace({ body: { metadata: { name: PLACE.namespace } } })
})
afterAll(() => api[Symbol.asyncDispose]())

const unheard = (): void => undefined

test('a second run is refused with the name of the first, until that has ended', async () => {
  await using first = new RunLease(api.cluster)
  await first.take('run a', unheard)
  const second = new RunLease(api.cluster)
  const refused = {
    message: expect.stringMatching(
      /^Another run uses the cluster: run a, started by \S+@\S+ at 20/,
    ),
  }
  await expect(second.check()).rejects.toMatchObject(refused)
  await expect(second.take('run b', unheard)).rejects.toMatchObject(refused)
  await first.release()
  await second.take('run b', unheard)
  await second.release()
  await expect(api.cluster.coordination.readNamespacedLease(PLACE)).rejects.toThrow('404')
})

test('a run on another machine is alive while it renews the Lease, and hears who has taken over', async () => {
  // A process in another PID namespace is as invisible as one on another machine.
  const program = join(import.meta.dirname, '../../../test/benches/hold-lease.ts')
  const holder = spawn(
    'unshare',
    ['--pid', '--fork', '--mount-proc', process.execPath, program, api.kubeconfig, api.context],
    { detached: true, stdio: ['ignore', 'pipe', 'inherit'] },
  )
  const signal = (name: NodeJS.Signals): boolean => process.kill(-(holder.pid ?? 0), name)
  const said = createInterface(holder.stdout)[Symbol.asyncIterator]()
  try {
    expect(await said.next()).toMatchObject({ value: 'taken' })
    await using other = new RunLease(api.cluster)
    await expect(other.check()).rejects.toThrow('Another run uses the cluster: run a')
    signal('SIGSTOP')
    await other.take('run b', unheard)
    signal('SIGCONT')
    expect(await said.next()).toMatchObject({
      value: expect.stringMatching(
        /^Stopped run a at once, because run b, started by .* has taken over/,
      ),
    })
  } finally {
    // It may have ended by itself after its last words.
    if (holder.exitCode === null && holder.signalCode === null) signal('SIGKILL')
  }
}, 120_000)

test('a run whose Lease goes with its namespace has not been taken over', async () => {
  const { core, coordination } = api.cluster
  const [stop, lost] = [new AbortController(), vi.fn<(error: Error) => void>()]
  await using lease = new RunLease(api.cluster)
  await coordination.deleteCollectionNamespacedLease(PLACE)
  await lease.take('run a', lost, stop.signal)
  await core.deleteNamespace({ name: PLACE.namespace })
  await coordination.deleteCollectionNamespacedLease(PLACE)
  const renewing = vi.spyOn(coordination, 'replaceNamespacedLease')
  stop.abort()
  // A run that has lost its Lease doesn't try again.
  await vi.waitUntil(() => renewing.mock.calls.length + lost.mock.calls.length > 1, 60_000)
  expect(lost).not.toHaveBeenCalled()
}, 120_000)
