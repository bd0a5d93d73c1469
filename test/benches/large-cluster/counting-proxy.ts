import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { Agent, createServer, request as httpsRequest } from 'node:https'
import { closeServer, listenOnLoopback } from '../../../lib/base/std/testing/listen.ts'
import type { TestApiServer } from '../../../lib/cluster/kube/testing/api-server.ts'

export interface Counted {
  readonly method: string
  readonly url: URL
  /** Of the answer's body, without compression. */
  bytes: number
}

export interface CountingProxy extends AsyncDisposable {
  readonly url: string
  readonly requests: Counted[]
}

/** Stands in for the kubelets, which the API server lacks. */
export interface Kubelets {
  /** Called once the API server has answered a request. */
  seen(request: Counted): void
  /** @returns the command's output */
  exec(url: URL): string
}

/** A proxy on 127.0.0.1 that counts the requests to a test's API server, and the bytes of the answers. */
export async function startCountingProxy(
  { cluster, authority }: TestApiServer,
  kubelets: Kubelets,
): Promise<CountingProxy> {
  const { server = '' } = cluster.kubeconfig.getCurrentCluster() ?? {}
  const requests: Counted[] = []
  const count = ({ method = '', url = '' }: IncomingMessage): Counted => {
    const counted = { method, url: new URL(url, server), bytes: 0 }
    requests.push(counted)
    return counted
  }
  // The test's API server has signed its own certificate.
  const agent = new Agent({ keepAlive: true, rejectUnauthorized: false })
  // A client sends its token only over TLS.
  const tls = {
    cert: await readFile(authority),
    key: await readFile(authority.replace(/crt$/, 'key')),
  }
  const proxy = createServer(tls, (request, response) => {
    const counted = count(request)
    const headers = { ...request.headers, 'accept-encoding': 'identity' }
    const call = httpsRequest(counted.url, { method: counted.method, headers, agent }, (answer) => {
      response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders()
      answer.on('data', (chunk: Buffer) => (counted.bytes += chunk.length))
      answer.on('end', () => kubelets.seen(counted))
      answer.pipe(response)
    })
    call.on('error', () => response.destroy())
    response.on('close', () => response.writableFinished || call.destroy())
    request.pipe(call)
  })
  proxy.keepAliveTimeout = 0
  proxy.on('upgrade', (request, socket) => {
    socket.on('error', () => undefined).resume()
    const output = kubelets.exec(count(request).url)
    const status = JSON.stringify({ status: 'Success' })
    socket.write(handshake(request))
    socket.end(Buffer.concat([frame(1, output), frame(3, status), Buffer.from([0x88, 0])]))
  })
  return {
    url: (await listenOnLoopback(proxy)).replace('http:', 'https:'),
    requests,
    [Symbol.asyncDispose]: async () => {
      agent.destroy()
      await closeServer(proxy)
    },
  }
}

/** RFC 6455, 4.2.2 */
function handshake({ headers }: IncomingMessage): string {
  const key = `${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`
  return [
    'HTTP/1.1 101 Switching Protocols',
    'Upgrade: websocket',
    'Connection: Upgrade',
    `Sec-WebSocket-Accept: ${createHash('sha1').update(key).digest('base64')}`,
    'Sec-WebSocket-Protocol: v4.channel.k8s.io',
    '\r\n',
  ].join('\r\n')
}

/** A message of at most 124 bytes on one channel of a command. */
function frame(channel: number, text: string): Buffer {
  return Buffer.concat([Buffer.from([0x82, text.length + 1, channel]), Buffer.from(text)])
}
