import { readLoginFiles } from '../login/login-files.ts'
import type {
  Address,
  Connection,
  ConnectOptions,
  DatabaseLogin,
  Driver,
} from '../../../base/model/driver.ts'
import { ADDRESS_CACHE_MS, type OperationAccess } from './access.ts'
import { before, closeQuietly, connectToOneOf, withSignal } from './connecting.ts'
import { Names } from './names.ts'

/** How long a new connection waits for `locate`, if there is an earlier answer; and the pause after one. */
const RELOCATE_MS = 1000
/** For so long, an application tries other addresses before one that took no writes. */
const AVOID_MS = 30_000

export type Role = 'write' | 'read'
type Request = Omit<ConnectOptions, keyof Address | 'signal'>

/** Finds the address for a role, and lets the driver connect to it. */
export class Dialer {
  readonly #driver: Driver
  readonly #access: OperationAccess
  readonly #login: DatabaseLogin
  readonly #names: Names
  readonly #avoidedUntilMs = new Map<string, number>()
  #located: Address | undefined
  #locatedAtMs = -Infinity
  #askedAtMs = -Infinity
  #locating: Promise<Address | undefined> | undefined

  /** @param login default: that of the pod's files */
  constructor(driver: Driver, access: OperationAccess, login?: DatabaseLogin) {
    this.#driver = driver
    this.#access = access
    this.#login = login ?? (access.login ? readLoginFiles(access.login) : {})
    const { servers = [], helpers = {}, application, cutOff } = access
    const pods = [...servers, ...Object.values(helpers).flat()]
    const known = pods.flatMap(({ host, ip }) => (ip === undefined ? [] : [[host, ip] as const]))
    this.#names = new Names(
      cutOff ? { cacheMs: Infinity, known } : { cacheMs: application ? ADDRESS_CACHE_MS : 0 },
    )
  }

  /**
   * @param limitMs for connecting, and for each operation on the connection
   * @throws the error of the name server or the driver; NoAnswerInTime
   */
  async open(role: Role, limitMs: number): Promise<Connection> {
    const endsAtMs = performance.now() + limitMs
    const leftMs = (): number => endsAtMs - performance.now()
    const request = this.#request(role, limitMs)
    const located = role === 'write' ? await this.#locate(request) : undefined
    const named = located ? [located] : this.#entrances(role)
    const addresses = this.#driver.shared ? named.slice(0, 1) : await this.#resolve(named, leftMs())
    const avoided = role === 'write' && this.#access.application ? this.#avoidedUntilMs : undefined
    const nowMs = performance.now()
    const rank = ({ host }: Address): number => Number((avoided?.get(host) ?? 0) > nowMs)
    const inOrder = addresses.toSorted((a, b) => rank(a) - rank(b))
    return connectToOneOf(inOrder, leftMs(), async ({ host, port }, signal) => {
      const avoid = (): void => void avoided?.set(host, performance.now() + AVOID_MS)
      signal.addEventListener('abort', avoid)
      try {
        const connection = await openInTime(this.#driver, { ...request, host, port, signal })
        avoided?.delete(host)
        return connection
      } catch (error) {
        avoid()
        throw error
      }
    })
  }

  #request(role: Role, timeoutMs: number): Request {
    const { dataName, options = {}, helpers = {}, servers, application } = this.#access
    return {
      role,
      dataName,
      options,
      helpers,
      timeoutMs,
      servers: servers && role === 'write' ? servers : this.#entrances(role),
      isProxied: application?.isProxied ?? false,
      login: this.#login,
      lookup: this.#names.lookup,
    }
  }

  #entrances(role: Role): readonly Address[] {
    const { writesTo, readsFrom, port, servers = [], application } = this.#access
    if (role === 'read' && readsFrom !== undefined) {
      return [{ host: readsFrom, port: application?.readPort ?? port }]
    }
    return writesTo === undefined ? servers : [{ host: writesTo, port }]
  }

  /** All addresses of these names, in random order. */
  async #resolve(named: readonly Address[], limitMs: number): Promise<Address[]> {
    const asked = named.map(async ({ host: name, port }) =>
      (await this.#names.resolve(name, limitMs)).map((host) => ({ host, port })),
    )
    const answers = await Promise.allSettled(asked)
    const found = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []))
    if (found.length === 0) await Promise.all(asked)
    return found
      .map((address) => ({ address, order: Math.random() }))
      .toSorted((a, b) => a.order - b.order)
      .map(({ address }) => address)
  }

  /**
   * A client that is cut off from the directory stays with the old primary, as an application with
   * an open connection does. Otherwise nobody would make the writes that get lost. In a trial's other
   * zones, the directory's answer expires like one of DNS.
   */
  async #locate(request: Request): Promise<Address | undefined> {
    if (!this.#access.helpers || !this.#driver.locate) return undefined
    const { application, cutOff } = this.#access
    const isOld = performance.now() - this.#locatedAtMs >= ADDRESS_CACHE_MS
    const last = application && !cutOff && isOld ? undefined : this.#located
    if (last && performance.now() - this.#askedAtMs < RELOCATE_MS) return last
    const locating = (this.#locating ??= this.#askDirectory(request))
    if (!last) return locating
    const limitMs = Math.min(RELOCATE_MS, request.timeoutMs / 2)
    return (
      (await before(
        limitMs,
        () => undefined,
        () => locating,
      ).catch(() => last)) ?? last
    )
  }

  async #askDirectory(request: Request): Promise<Address | undefined> {
    try {
      const found = await withSignal(request.timeoutMs, async (signal) =>
        this.#driver.locate?.({ ...request, signal }),
      )
      if (found) [this.#located, this.#locatedAtMs] = [found, performance.now()]
      return found
    } finally {
      this.#askedAtMs = performance.now()
      this.#locating = undefined
    }
  }
}

/** Calls `open`. A driver may ignore the signal, so a connection that comes too late is closed. */
export async function openInTime(driver: Driver, to: ConnectOptions): Promise<Connection> {
  const connection = await driver.open(to)
  if (to.signal.aborted) void closeQuietly(connection)
  return connection
}
