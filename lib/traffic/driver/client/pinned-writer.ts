import type { OperationAnswer } from '../../../base/model/operation.ts'
import type { OperationAccess, PinnedServer } from './access.ts'
import type { Pool, Work } from './operation-workers.ts'

/** One of so many writes is pinned. It is a prime, so that each set gets its share. */
const PINNED_EVERY = 5

/** The settings that lead to this server's pod, past any Service, proxy and directory. */
export function pinnedAccess(
  { servers: _servers, helpers: _helpers, readsFrom: _readsFrom, ...access }: OperationAccess,
  { host, port }: PinnedServer,
): OperationAccess {
  return { ...access, writesTo: host, port, application: { readPort: port, isProxied: false } }
}

/**
 * Sends some of a client's writes on a session with one server, and the others as usual. It stands
 * for any connection that happens to be open on the primary when its zone is cut off.
 */
export class PinnedWriter {
  readonly #session: Pool
  readonly #usual: Pool
  readonly #isOnlyWriter: boolean
  #turn = 0
  /** The first names of the primary. Behind a proxy, a driver may know it by another one. */
  readonly #names: { pinned?: string | undefined; usual?: string | undefined } = {}
  #hasSuccessor = false
  #hasEnded = false

  constructor(session: Pool, usual: Pool, { isOnlyWriter }: PinnedServer) {
    this.#session = session
    this.#usual = usual
    this.#isOnlyWriter = isOnlyWriter
  }

  /** Does one write and returns its outcome; never rejects. */
  run(work: Work): Promise<OperationAnswer> {
    this.#turn += 1
    const isNamed = !this.#isOnlyWriter || this.#names.usual !== undefined
    const isPinned = this.#turn % PINNED_EVERY === 0 && isNamed && !this.#hasEnded
    return isPinned ? this.#runPinned(work) : this.#runAsUsual(work)
  }

  async close(): Promise<void> {
    await this.#session.close()
  }

  async #runAsUsual(work: Work): Promise<OperationAnswer> {
    const answer = await this.#usual.run(work)
    if (this.#isOnlyWriter && answer.outcome === 'ok') {
      this.#names.usual ??= answer.coordinator
      this.#hasSuccessor = answer.coordinator !== this.#names.usual
    }
    return answer
  }

  async #runPinned(work: Work): Promise<OperationAnswer> {
    const answer = await this.#session.run(work)
    // No application would connect to the old primary now, and another pod may get its address.
    if (answer.outcome !== 'ok') this.#hasEnded ||= this.#hasSuccessor
    const { pinned = answer.coordinator, usual } = this.#names
    this.#names.pinned = pinned
    const isPrimary = usual !== undefined && pinned !== undefined && answer.coordinator === pinned
    return { ...answer, ...(isPrimary && { coordinator: usual }), pinned: true }
  }
}
