import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { isMomentary } from '../../../base/std/poll.ts'
import { Cluster } from '../client/cluster.ts'
import { openPodStream } from './pod-stream.ts'
import { kubeconfigFor } from '../testing/api-server.ts'

test.for([
  [500, true],
  [404, false],
])('a stream that is refused with %i may be opened later: %s', async ([status, isLater]) => {
  const server = createServer().listen(0, '127.0.0.1')
  const dir = mkdtempSync(join(tmpdir(), 'zonefall-stream-'))
  try {
    await once(server, 'listening')
    server.on('upgrade', (_request, socket) =>
      socket.end(`HTTP/1.1 ${status} x\r\ncontent-length: 0\r\n\r\n`),
    )
    const address = server.address()
    const port = typeof address === 'object' ? address?.port : undefined
    const kubeconfig = join(dir, 'kubeconfig')
    writeFileSync(kubeconfig, kubeconfigFor(`http://127.0.0.1:${port}`, 'x'))
    const cluster = await Cluster.connect({ kubeconfig, context: 'x' })
    const error: unknown = await openPodStream(cluster, '/exec', () => undefined).catch(
      (error: unknown) => error,
    )
    expect(error).toMatchObject({ cause: { message: `the API server answered ${status}` } })
    expect(isMomentary(error)).toBe(isLater)
  } finally {
    server.close()
    rmSync(dir, { recursive: true })
  }
})
