import { setTimeout as delay } from 'node:timers/promises'
import { ErrorReply } from '@redis/client'
import type { Address, ConnectOptions } from '../../../traffic/driver/index.ts'
import type { Session } from '../../valkey/driver/session.ts'
import type { Options } from '../shards.ts'
import { isInRange, type SlotRange } from '../slots.ts'
import { connect } from './connect.ts'

/** The pause before the next server is asked for the slots, while the others are silent. */
const NEXT_SERVER_MS = 200
/** The least time between two questions for the slots. */
const REFRESH_MS = 1000
const MAX_REDIRECTS = 3
const MAX_IDLE_PER_SERVER = 4

type To = ConnectOptions<Options>
type Work<Result> = (session: Session, server: string) => Promise<Result>

/** An item of `CLUSTER SLOTS`. Without a host, the address is that of the server that answered. */
type SlotsItem = [first: number, last: number, ...nodes: [host: string | null, port: number][]]

interface Owners {
  readonly slots: SlotRange
  /** The primary comes first. */
  readonly servers: readonly Address[]
}

/** The command has not left the client. */
export class NotSentError extends Error {
  override readonly name = 'NotSentError'
}

/**
 * Sends each command to the primary of its slot. The library's own cluster client can't be used: it
 * shares one connection, on which a WAIT would hold up all other commands.
 */
export class Router {
  readonly #to: To
  readonly #closed = new AbortController()
  readonly #idle = new Map<string, Session[]>()
  #owners: readonly Owners[] = []
  #mayRefresh = true

  private constructor(to: To) {
    this.#to = to
  }

  static async open(to: To): Promise<Router> {
    const router = new Router(to)
    await router.#readSlots(to.signal)
    return router
  }

  /** Gives `work` a connection of its own. It repeats the work only if a server names another one. */
  async run<Result>(slot: number, work: Work<Result>): Promise<Result> {
    const signal = AbortSignal.any([this.#closed.signal, AbortSignal.timeout(this.#to.timeoutMs)])
    let address = this.#owners.find(({ slots }) => isInRange(slots, slot))?.servers[0]
    let next = work
    for (let redirects = 0; ; redirects += 1) {
      try {
        if (!address) throw new NotSentError(`no server has slot ${slot}`)
        return await this.#runOn(address, signal, next)
      } catch (error) {
        void this.#refresh()
        const redirect = address && redirectOf(error, address)
        if (!redirect || redirects === MAX_REDIRECTS) throw error
        address = redirect.address
        next = redirect.isAsk ? asking(work) : work
      }
    }
  }

  close(): void {
    this.#closed.abort()
    for (const session of [...this.#idle.values()].flat()) session.close()
    this.#idle.clear()
  }

  async #runOn<Result>(address: Address, signal: AbortSignal, work: Work<Result>): Promise<Result> {
    const server = `${address.host}:${address.port}`
    const idle = (): Session[] => (this.#idle.get(server) ?? []).filter((one) => !one.isClosed())
    const [known, ...others] = idle()
    this.#idle.set(server, others)
    const session =
      known ??
      (await this.#connect(address, signal).catch((cause: unknown) => {
        throw new NotSentError(`no connection: ${String(cause)}`, { cause })
      }))
    let isUsable = false
    try {
      const result = await whileOpen(session, signal, () => work(session, server))
      isUsable = true
      return result
    } catch (error) {
      isUsable = error instanceof ErrorReply
      throw error
    } finally {
      const isKept = isUsable && !signal.aborted && idle().length < MAX_IDLE_PER_SERVER
      if (isKept) this.#idle.set(server, [...idle(), session])
      else session.close()
    }
  }

  /** The signal ends only the connecting, because the session outlasts this operation. */
  async #connect({ host, port }: Address, signal: AbortSignal): Promise<Session> {
    signal.throwIfAborted()
    const connecting = new AbortController()
    const abort = (): void => connecting.abort()
    signal.addEventListener('abort', abort)
    try {
      return await connect({ ...this.#to, host, port, signal: connecting.signal })
    } finally {
      signal.removeEventListener('abort', abort)
    }
  }

  /** Never rejects. If no server answers, the old slots stay. */
  async #refresh(): Promise<void> {
    if (!this.#mayRefresh) return
    this.#mayRefresh = false
    await Promise.allSettled([
      this.#readSlots(AbortSignal.timeout(this.#to.timeoutMs)),
      delay(REFRESH_MS, undefined, { signal: this.#closed.signal }),
    ])
    this.#mayRefresh = true
  }

  /** Believes the first server that answers, as applications do. */
  async #readSlots(tooLate: AbortSignal): Promise<void> {
    const answered = new AbortController()
    const signal = AbortSignal.any([tooLate, answered.signal, this.#closed.signal])
    const all = [...this.#to.servers, ...this.#owners.flatMap(({ servers }) => servers)]
    const inOrder = [...new Map(all.map((one) => [`${one.host}:${one.port}`, one])).values()]
      .map((address) => ({ address, order: Math.random() }))
      .toSorted((a, b) => a.order - b.order)
    const answers = inOrder.map(async ({ address }, at) => {
      await delay(at * NEXT_SERVER_MS, undefined, { signal })
      const session = await this.#connect(address, signal)
      const ask = (): Promise<SlotsItem[]> => session.send('CLUSTER', 'SLOTS')
      const items = await whileOpen(session, signal, ask).finally(session.close)
      if (items.length === 0) throw new Error('the server knows no slots')
      return items.map((item) => ownersOf(item, address))
    })
    try {
      this.#owners = await Promise.any(answers)
    } catch (error) {
      throw error instanceof AggregateError ? error.errors[0] : error
    } finally {
      answered.abort()
    }
  }
}

/** Closes the session if the signal comes before the result. */
async function whileOpen<Result>(
  session: Session,
  signal: AbortSignal,
  work: () => Promise<Result>,
): Promise<Result> {
  signal.throwIfAborted()
  signal.addEventListener('abort', session.close)
  try {
    return await work()
  } finally {
    signal.removeEventListener('abort', session.close)
  }
}

function ownersOf([first, last, ...nodes]: SlotsItem, asked: Address): Owners {
  const servers = nodes.map(([host, port]) => ({ host: host || asked.host, port }))
  return { slots: [first, last], servers }
}

/** The protocol defines these errors: `MOVED SLOT HOST:PORT`, and `ASK` while the slot moves. */
function redirectOf(
  error: unknown,
  asked: Address,
): { address: Address; isAsk: boolean } | undefined {
  if (!(error instanceof ErrorReply)) return undefined
  const [, code, host, port] = /^(MOVED|ASK) \d+ (.*):(\d+)$/.exec(error.message) ?? []
  if (code === undefined) return undefined
  return { address: { host: host || asked.host, port: Number(port) }, isAsk: code === 'ASK' }
}

function asking<Result>(work: Work<Result>): Work<Result> {
  return async (session, server) => {
    await session.send('ASKING')
    return work(session, server)
  }
}
