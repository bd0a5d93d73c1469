import { lookup } from 'node:dns'
import {
  type Address,
  type Connection,
  type ConnectOptions,
  UnsupportedError,
} from '../../../base/model/driver.ts'
import { NoAnswerInTime } from './operation-outcome.ts'

/** Connects to an address. It must drop its connection when the signal says that the time is over. */
type Connect<A, T> = (address: A, tooLate: AbortSignal) => Promise<T>

/**
 * Connects to the first of these addresses that works, as drivers do when they know several hosts. Each
 * gets an equal share of the time, because a server without power doesn't answer at all.
 *
 * @throws the error of the last call of `connect`; NoAnswerInTime
 */
export async function connectToOneOf<A, T>(
  addresses: readonly A[],
  limitMs: number,
  connect: Connect<A, T>,
): Promise<T> {
  const endsAtMs = performance.now() + limitMs
  let reason: unknown = new NoAnswerInTime()
  for (const [at, address] of addresses.entries()) {
    const leftMs = Math.max(0, endsAtMs - performance.now())
    try {
      return await withSignal(leftMs / (addresses.length - at), (late) => connect(address, late))
    } catch (error) {
      if (error instanceof UnsupportedError) throw error
      reason = error
    }
  }
  throw reason
}

/**
 * Returns the result of `work` if it comes in time.
 *
 * @param giveUp called when it doesn't
 * @throws NoAnswerInTime
 */
export function before<T>(limitMs: number, giveUp: () => void, work: () => Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      reject(new NoAnswerInTime())
      giveUp()
    }, limitMs)
    const succeed = (result: T): void => {
      clearTimeout(timer)
      resolve(result)
    }
    const fail = (error: unknown): void => {
      clearTimeout(timer)
      reject(error)
    }
    try {
      Promise.resolve(work()).then(succeed, fail)
    } catch (error) {
      fail(error)
    }
  })
}

/** `before`, for work that is told by a signal when it is too late. */
export function withSignal<T>(
  limitMs: number,
  work: (tooLate: AbortSignal) => Promise<T>,
): Promise<T> {
  const late = new AbortController()
  return before(
    limitMs,
    () => late.abort(),
    () => work(late.signal),
  )
}

/** Never rejects. */
export async function closeQuietly(connection: Connection | undefined): Promise<void> {
  try {
    await connection?.close()
  } catch {
    // Many client libraries throw if the connection has already ended.
  }
}

/** The options for a direct connection to one server, which knows of no other. */
export function alone({
  host,
  port,
}: Address): Pick<ConnectOptions, 'servers' | 'helpers' | 'isProxied' | 'lookup'> {
  return { servers: [{ host, port }], helpers: {}, isProxied: false, lookup }
}
