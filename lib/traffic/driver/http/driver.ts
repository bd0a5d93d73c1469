import { once } from 'node:events'
import { Agent, type IncomingMessage, request } from 'node:http'
import { connect, isIP, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { z } from 'zod'
import {
  type ApplicationRequests,
  applicationRequestsSchema,
} from '../../../base/model/application.ts'
import type { Connection, ConnectOptions, Driver } from '../../../base/model/driver.ts'
import { tlsOptions } from '../login/login.ts'

/** A set has a few thousand short ids, and a client little memory. */
const MAX_LIST_BYTES = 2 ** 20
const idList = z.array(z.string())

/** Calls the user's application: docs/guides/application.md. Its options are `ApplicationRequests`. */
const driver: Driver = {
  async open(to) {
    const { host, port, lookup, signal, login } = to
    const address = { host, port, lookup, signal }
    const socket = login.tls
      ? connectTls({ ...address, ...serverNameOf(to), ...tlsOptions(login.tls) })
      : connect(address)
    // An error between two requests only closes the connection.
    socket.setNoDelay().on('error', () => undefined)
    await once(socket, login.tls ? 'secureConnect' : 'connect')
    return new HttpConnection(socket, to)
  },
}
export default driver

/** Servers may choose their certificate by this name. TLS allows no address in its place. */
function serverNameOf({ options }: ConnectOptions): { servername?: string } {
  const { hostname } = new URL(applicationRequestsSchema.parse(options).url)
  return isIP(hostname) || hostname.startsWith('[')
    ? {}
    : { servername: hostname.replace(/\.$/, '') }
}

/**
 * One socket, so that zonefall decides when to connect again. It follows no redirect. Its errors
 * have nothing of an answer's body or headers, which may repeat a secret.
 */
class HttpConnection implements Connection {
  readonly #socket: Socket
  readonly #to: ConnectOptions
  readonly #requests: ApplicationRequests
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1 })

  constructor(socket: Socket, to: ConnectOptions) {
    this.#socket = socket
    this.#to = to
    this.#requests = applicationRequestsSchema.parse(to.options)
    this.#agent.createConnection = (_options, done) => {
      if (!this.isClosed) return socket
      done?.(new Error('the application closed the connection'), socket)
      return undefined
    }
  }

  get isClosed(): boolean {
    return !this.#socket.writable || !this.#socket.readable
  }

  /** There is nothing to make, so it only tries a read. */
  async setUp(): Promise<void> {
    await this.list('first')
  }

  async tearDown(): Promise<void> {
    const { remove } = this.#requests
    if (remove !== undefined) await drain(await this.#send(remove, {}))
  }

  async add(set: string, id: string): Promise<void> {
    const { write } = this.#requests
    if (write === undefined) throw new Error('the application has no setting write')
    await drain(await this.#send(write, { set, id }))
  }

  async list(set: string): Promise<readonly string[]> {
    const response = await this.#send(this.#requests.read, { set })
    if (this.#requests.write !== undefined) return idsIn(response)
    await drain(response)
    return []
  }

  close(): void {
    this.#socket.destroy()
    this.#agent.destroy()
  }

  /** @throws for any status but 2xx */
  async #send(line: string, given: Readonly<Record<string, string>>): Promise<IncomingMessage> {
    const { host, port, dataName, login } = this.#to
    const values: typeof given = { ...given, run: dataName }
    const [method, template = ''] = line.split(' ')
    const path = template.replaceAll(/\{(\w+)\}/g, (_, name: string) =>
      encodeURIComponent(values[name] ?? ''),
    )
    const headers = {
      'user-agent': 'zonefall',
      ...login.headers,
      host: new URL(this.#requests.url).host,
    }
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ host, port, method, path, headers, agent: this.#agent }, resolve)
        .on('error', reject)
        .end()
    })
    const { statusCode = 0 } = response
    if (statusCode >= 200 && statusCode < 300) return response
    response.destroy()
    throw new Error(`HTTP ${statusCode}`)
  }
}

/** An answer counts only when it is complete. */
async function drain(response: IncomingMessage): Promise<void> {
  await once(response.resume(), 'end')
}

async function idsIn(response: AsyncIterable<Buffer>): Promise<string[]> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of response) {
    bytes += chunk.length
    if (bytes > MAX_LIST_BYTES) throw new Error('an answer of over 1 MiB')
    chunks.push(chunk)
  }
  try {
    return idList.parse(JSON.parse(Buffer.concat(chunks).toString('utf8')))
  } catch {
    throw new Error('an answer that is not a JSON array of strings')
  }
}
