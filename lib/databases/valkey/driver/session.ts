import { ErrorReply, RedisClient } from '@redis/client'
import { type ConnectOptions, tlsOptions } from '../../../traffic/driver/index.ts'
import type { Options } from '../review.ts'

/** RESP 2 needs no `HELLO`, and all versions speak it. */
const PROTOCOL = { RESP: 2 } as const

/**
 * The package's own `createClient` builds a class with all commands anew for each address, which
 * starves a client that reconnects often.
 */
const createClient = RedisClient.factory(PROTOCOL)

/** One connection to a server or a Sentinel. It never reconnects, and never sends twice. */
export interface Session {
  readonly send: <Reply>(...command: (string | Buffer)[]) => Promise<Reply>
  readonly isClosed: () => boolean
  readonly close: () => void
}

/** Connects, and hands the session to `start`. It is closed if that fails or takes too long. */
export async function startSession<Result>(
  { host, port, lookup, login: { tls }, timeoutMs, signal }: ConnectOptions<Options>,
  start: (session: Session) => Promise<Result>,
): Promise<Result> {
  const ended = new AbortController()
  const socket = {
    host,
    port,
    lookup,
    connectTimeout: timeoutMs,
    reconnectStrategy: false,
    signal: AbortSignal.any([signal, ended.signal]),
  } as const
  const client = createClient({
    // The type leaves this out, but the handshake reads it from here.
    ...PROTOCOL,
    disableClientInfo: true,
    disableOfflineQueue: true,
    socket: tls ? { ...tlsOptions(tls), ...socket, tls: true } : socket,
  })
  // Each command reports the error, too.
  client.on('error', () => undefined)
  const session: Session = {
    send: (...command) => client.sendCommand(command),
    isClosed: () => !client.isReady,
    close: () => (client.isOpen ? client.destroy() : ended.abort()),
  }
  try {
    await client.connect()
    return await start(session)
  } catch (error) {
    session.close()
    throw error
  }
}

/** Whether the server answered with an error that matches. */
export function isReply(error: unknown, pattern: RegExp): boolean {
  return error instanceof ErrorReply && pattern.test(error.message)
}

export function isLoginError(error: unknown): boolean {
  return isReply(error, /^(NOAUTH|WRONGPASS|NOPERM|ERR invalid password)/)
}

/** Logs in, unless the other side has no password. Redis 5 knows no user names. */
export async function logIn({ send }: Session, username: string, password: string): Promise<void> {
  try {
    await send('AUTH', ...(username === 'default' ? [] : [username]), password)
  } catch (error) {
    if (!isReply(error, /without any password|no password is set/)) throw error
  }
}

/** The fields of some sections of `INFO`. */
export async function info({ send }: Session, ...sections: string[]): Promise<Map<string, string>> {
  const texts = await Promise.all(sections.map((section) => send<string>('INFO', section)))
  const lines = [...texts.join('\n').matchAll(/^(\w+):(.*)$/gm)]
  return new Map(lines.map(([, name = '', value = '']) => [name, value]))
}
