import { once } from 'node:events'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { createServer, type RequestListener, type Server } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { watchDeaths } from './lab-deaths.ts'
import type { PartDeath } from './target.ts'

const MACHINE = { what: 'a machine has ended', log: '/console.log', lastLines: [], isFatal: false }
const ETCD = { what: 'etcd has ended', log: '/etcd.log', lastLines: ['panic'], isFatal: true }
const DAEMON = {
  what: "the lab's daemon has ended",
  log: expect.stringMatching(/daemon\.log$/),
  lastLines: ['3', '4', '5', '6', '7'],
  isFatal: true,
}

/** Watches a daemon that answers like this. `closed` resolves when the connection is gone. */
async function watching(
  answer: RequestListener,
): Promise<{ told: PartDeath[]; watch: Disposable; server: Server; closed: Promise<unknown> }> {
  const folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-deaths-'))
  const control = join(folder.path, 'control.sock')
  await writeFile(join(folder.path, 'daemon.log'), '1\n2\n3\n4\n5\n6\n7\n')
  const server = createServer(answer).listen(control)
  onTestFinished(async () => {
    server.close().closeAllConnections()
    await folder.remove()
  })
  await once(server, 'listening')
  const told: PartDeath[] = []
  const watch = watchDeaths({ control, logs: folder.path }, (death) => void told.push(death))
  const closed = new Promise((resolve) => {
    server.once('connection', (socket) => socket.once('close', resolve))
  })
  await once(server, 'request')
  return { told, watch, server, closed }
}

const saying =
  (...deaths: PartDeath[]): RequestListener =>
  (_, response) =>
    void response.write(deaths.map((death) => `${JSON.stringify(death)}\n`).join(''))

test('deaths are told up to the first that breaks the lab', async () => {
  const { told } = await watching(saying(MACHINE, ETCD, MACHINE))
  await vi.waitFor(() => expect(told).toEqual([MACHINE, ETCD]), 10_000)
})

test.for([
  ['before', (): void => undefined, [DAEMON]],
  ['after', saying(MACHINE), [MACHINE, DAEMON]],
] as const)('the end of the daemon is told %s its first answer', async ([, answer, all]) => {
  const { told, server } = await watching(answer)
  await vi.waitUntil(() => told.length === all.length - 1, 10_000)
  server.closeAllConnections()
  await vi.waitFor(() => expect(told).toEqual(all), 10_000)
})

test('the end of the watch is no death', async () => {
  const { told, watch, closed } = await watching(saying(MACHINE))
  await vi.waitUntil(() => told.length > 0, 10_000)
  watch[Symbol.dispose]()
  await closed
  expect(told).toEqual([MACHINE])
})

test('a daemon of an older release, which refuses the request, is not dead', async () => {
  const { told, closed } = await watching((_, response) =>
    response.writeHead(404).end('{"error":"no such request"}'),
  )
  await closed
  expect(told).toEqual([])
})
