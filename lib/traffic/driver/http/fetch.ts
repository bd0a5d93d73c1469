import { type Agent, type IncomingMessage, request } from 'node:http'
import { OWN_HEADERS } from '../../../base/model/application.ts'
import type { ConnectOptions } from '../../../base/model/driver.ts'
import type { LoadChannel } from '../../../base/model/load.ts'

/** A set has a few thousand short ids, and a client little memory. */
const MAX_BODY_BYTES = 2 ** 20
const UNAVAILABLE = new Set([408, 429, 502, 503, 504])
const LOST = new Set(['ECONNRESET', 'ECONNREFUSED', 'EPIPE', 'ETIMEDOUT', 'EHOSTUNREACH'])
/** As in a trial's verdict. */
const SHOWS_WITHIN_MS = 5000

/** The last five make no difference outside a browser. */
const FETCH_OPTIONS = new Set(
  'method headers body signal duplex cache credentials keepalive mode priority'.split(' '),
)

/** The way to an application. Every request goes to the address of `to`. */
export interface Route {
  readonly to: ConnectOptions
  readonly url: string
  readonly agent: Agent
}

interface Message {
  readonly method: string | undefined
  readonly path: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: Buffer | undefined
  readonly signal?: AbortSignal | undefined
}

/** It has nothing of the answer's body or headers, which may repeat a secret. */
export class StatusError extends Error {
  readonly status: number

  constructor(status: number) {
    super(`HTTP ${status}`)
    this.status = status
  }
}

export function sendRequest(
  { to: { host, port, login }, url, agent }: Route,
  { method, path, body, signal, ...own }: Message,
): Promise<IncomingMessage> {
  const headers = {
    'user-agent': 'zonefall',
    ...login.headers,
    ...own.headers,
    ...(body && { 'content-length': body.length }),
    host: new URL(url).host,
  }
  return new Promise((resolve, reject) => {
    request({ host, port, method, path, headers, agent, signal }, resolve)
      .on('error', reject)
      .end(body)
  })
}

export async function readBody(response: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of response) {
    bytes += chunk.length
    if (bytes > MAX_BODY_BYTES) throw new Error('an answer of over 1 MiB')
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

export function fetchChannel(route: Route): LoadChannel {
  return {
    fetch(path, init) {
      if (typeof path !== 'string' && !(path instanceof URL))
        throw new TypeError('fetch() needs a path as text or as a URL, and then its options.')
      refuseUnknownOptions(init)
      return fetchBy(route, new URL(path, route.url), init)
    },
    isOutage: (error) =>
      error instanceof StatusError ? UNAVAILABLE.has(error.status) : LOST.has(Object(error).code),
    showsWithinMs: SHOWS_WITHIN_MS,
  }
}

function refuseUnknownOptions(init: RequestInit | undefined): void {
  for (const [name, value] of Object.entries(init ?? {})) {
    if (value === undefined || FETCH_OPTIONS.has(name)) continue
    if (name !== 'redirect') throw new TypeError(`A load's fetch() has no option ${name}.`)
    if (value !== 'manual') throw new TypeError("A load's fetch() has only redirect: 'manual'.")
  }
}

/** A status that says nothing about the data throws, so that no load takes it for a missing write. */
async function fetchBy(route: Route, url: URL, init: RequestInit | undefined): Promise<Response> {
  if (url.origin !== new URL(route.url).origin) {
    throw new TypeError(`A load may call only ${route.url}, and not ${url.origin}.`)
  }
  const given = new Request(url, init)
  if ((given.headers.get('host') ?? url.host) !== url.host)
    throw new TypeError(`A load's fetch() can't change the header Host, which is ${url.host}.`)
  const answer = await sendRequest(route, {
    method: given.method,
    signal: init?.signal ?? undefined,
    path: url.pathname + url.search,
    headers: Object.fromEntries([...given.headers].filter(([name]) => !OWN_HEADERS.includes(name))),
    body: given.body ? Buffer.from(await given.arrayBuffer()) : undefined,
  })
  const body = await readBody(answer)
  const { statusCode: status = 0, statusMessage: statusText = '', headersDistinct } = answer
  if (status >= 500 || UNAVAILABLE.has(status)) throw new StatusError(status)
  const headers = Object.entries(headersDistinct).flatMap(([name, values = []]) =>
    values.map((value): [string, string] => [name, value]),
  )
  return new Response(body.length > 0 ? body : null, { status, statusText, headers })
}
