import { mkdtempSync, readlinkSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { Cluster } from '../../cluster/kube/client/cluster.ts'
import { kubeconfigFor } from '../../cluster/kube/testing/api-server.ts'
import { identify } from '../../base/std/process-identity.ts'
import { RunLease } from './run-lease.ts'
import { shortenRetries } from '../../base/std/testing/shorten-retries.ts'

/** The server's answer to each method. */
let answers: Record<string, readonly [status: number, body: object]> = {}
let calls: string[] = []
let dir = ''
let server: Server
let lease: RunLease
beforeEach(async () => {
  calls = []
  dir = mkdtempSync(join(tmpdir(), 'zonefall-lease-'))
  server = createServer((request, response) => {
    const { method = '' } = request
    const [status, body] = answers[method] ?? [500, {}]
    const head = { 'content-type': 'application/json' }
    void text(request)
      .then((sent) => calls.push(`${method} ${sent}`))
      .then(() => response.writeHead(status, head).end(JSON.stringify(body)))
  }).listen(0, '127.0.0.1')
  await new Promise((resolve) => server.once('listening', resolve))
  const address = server.address()
  const port = typeof address === 'object' && address !== null ? address.port : 0
  const kubeconfig = join(dir, 'kubeconfig')
  writeFileSync(kubeconfig, kubeconfigFor(`http://127.0.0.1:${port}`, 't'))
  lease = new RunLease(await Cluster.connect({ kubeconfig, context: 't' }))
})
afterEach(() => {
  server.closeAllConnections()
  server.close()
  rmSync(dir, { recursive: true })
})

const unheard = (): void => undefined
const metadata = { uid: 'new', resourceVersion: '8' }

test('a run keeps its result if the API server fails at the release', async () => {
  shortenRetries()
  answers = { GET: [404, {}], POST: [201, { metadata }], DELETE: [503, {}] }
  await lease.take('run a', unheard)
  await lease.release()
  expect(calls.at(-1)).toBe('DELETE {"preconditions":{"uid":"new"}}')
})

test('a run that takes over creates a new Lease, which the old holder can not release', async () => {
  const { bootId } = identify() ?? {}
  const gone = `1 0 ${bootId} ${readlinkSync('/proc/self/ns/pid')}`
  const old = { uid: 'old', resourceVersion: '7', annotations: { 'zonefall.io/process': gone } }
  answers = { GET: [200, { metadata: old }], POST: [201, { metadata }], DELETE: [200, {}] }
  await lease.take('run b', unheard)
  expect(calls.filter((call) => !call.startsWith('GET'))).toEqual([
    'DELETE {"preconditions":{"resourceVersion":"7","uid":"old"}}',
    expect.stringMatching(/^POST .*"holderIdentity":"run b"/),
  ])
  await lease.release()
})

test('a run that is told to stop says so in its Lease at once', async () => {
  answers = {
    GET: [404, {}],
    POST: [201, { metadata }],
    PUT: [200, { metadata }],
    DELETE: [200, {}],
  }
  const stop = new AbortController()
  await lease.take('run a', unheard, stop.signal)
  stop.abort()
  await expect
    .poll(() => calls.at(-1), { timeout: 8000 })
    .toMatch(/^PUT .*"zonefall.io\/ending":"true"/)
  await lease.release()
})

test('a clean-up waits for a run that is ending, and for no other', async () => {
  const { pid, startTicks, bootId } = identify() ?? {}
  const alive = `${pid} ${startTicks} ${bootId} ${readlinkSync('/proc/self/ns/pid')}`
  const heldWith = (more: object): typeof answers => ({
    GET: [200, { metadata: { annotations: { 'zonefall.io/process': alive, ...more } } }],
  })
  const told: string[] = []
  answers = heldWith({})
  await lease.awaitEnding((text) => told.push(text))
  await expect(lease.check()).rejects.toThrow('Another run uses the cluster')

  answers = heldWith({ 'zonefall.io/ending': 'true' })
  const release = setTimeout(() => (answers = { GET: [404, {}] }), 1500)
  await lease.awaitEnding((text) => told.push(text)).finally(() => clearTimeout(release))
  await lease.check()
  expect(told).toEqual([expect.stringContaining('which is ending')])
})
