import { Resolver } from 'node:dns/promises'
import { isIP } from 'node:net'
import { codeOf, NoAnswerInTime } from './operation-outcome.ts'

/** The time limit for one question to the name server. It is asked twice. */
const RESOLVE_TIMEOUT_MS = 1500
/** The time limit for the name server, if the client remembers an earlier answer. */
const REFRESH_TIMEOUT_MS = 500

/** The last addresses of each name. */
export type KnownAddresses = Map<string, readonly string[]>

/** Connects to an address. It must drop its connection when the signal says that the time is over. */
type Connect<T> = (address: string, tooLate: AbortSignal) => Promise<T>

/**
 * Connects to a server by its name within a time limit. If the name has several addresses, they are
 * tried in random order.
 *
 * @param known used while no name server answers, as in a zone that is cut off
 * @throws the error of the name server, or of `connectToOneOf`
 */
export async function connectByName<T>(
  host: string,
  limitMs: number,
  connect: Connect<T>,
  known?: KnownAddresses,
): Promise<T> {
  const endsAtMs = performance.now() + limitMs
  const resolver = new Resolver({ timeout: RESOLVE_TIMEOUT_MS, tries: 2 })
  const last = known?.get(host)
  const addresses = await before(
    last ? REFRESH_TIMEOUT_MS : limitMs,
    () => resolver.cancel(),
    () => resolve(resolver, host),
  ).catch((error: unknown) => {
    // These two are answers: the name has no address any more.
    if (!last || ['ENOTFOUND', 'ENODATA'].includes(codeOf(error))) throw error
    return last
  })
  known?.set(host, addresses)
  return connectToOneOf(shuffled(addresses), endsAtMs - performance.now(), connect)
}

/**
 * Connects to the first of these addresses that works, as drivers do when they know several hosts. Each
 * gets an equal share of the time, because a server without power doesn't answer at all.
 *
 * @throws the error of the last call of `connect`; NoAnswerInTime
 */
export async function connectToOneOf<T>(
  addresses: readonly string[],
  limitMs: number,
  connect: Connect<T>,
): Promise<T> {
  const endsAtMs = performance.now() + limitMs
  let reason: unknown = new NoAnswerInTime()
  for (const [at, address] of addresses.entries()) {
    const leftMs = Math.max(0, endsAtMs - performance.now())
    const late = new AbortController()
    try {
      return await before(
        leftMs / (addresses.length - at),
        () => late.abort(),
        () => connect(address, late.signal),
      )
    } catch (error) {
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
export async function before<T>(
  limitMs: number,
  giveUp: () => void,
  work: () => Promise<T>,
): Promise<T> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new NoAnswerInTime())
      giveUp()
    }, limitMs)
  })
  try {
    return await Promise.race([work(), late])
  } finally {
    clearTimeout(timer)
  }
}

/**
 * Asks the name server directly for the addresses of a name. The system's own
 * look-up would hold one of four threads for as long as the name server is silent. The history is
 * written by the same threads.
 */
async function resolve(resolver: Resolver, host: string): Promise<string[]> {
  if (isIP(host) !== 0) return [host]
  try {
    return await resolver.resolve4(host)
  } catch (error) {
    const isOther = error instanceof Error && 'code' in error && error.code === 'ENODATA'
    if (!isOther) throw error
    return resolver.resolve6(host)
  }
}

function shuffled(addresses: readonly string[]): string[] {
  return addresses
    .map((address) => ({ address, order: Math.random() }))
    .toSorted((a, b) => a.order - b.order)
    .map(({ address }) => address)
}
