import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import { PodPortForward } from '../../cluster/kube/streams/port-forward.ts'
import { InconclusiveError } from '../../base/model/errors.ts'
import { budgetMs } from '../../base/std/budgets.ts'
import { poll, within, WaitTimeoutError } from '../../base/std/poll.ts'
import type { DatabaseLogin } from '../../traffic/driver/login/login.ts'
import { messageOf } from '../../base/std/message-of.ts'

const RECONNECT_MS = 250

export type SqlRow = Readonly<Record<string, unknown>>
type Parameters = readonly (string | number | null)[]

/**
 * The ways in which a statement can fail. `read-only`: the server refused a write because it is a
 * replica. `unreachable`: there was no server to take the statement. After `no-answer` and
 * `connection` nobody knows whether the statement had an effect.
 */
export type SqlFailure = 'read-only' | 'unreachable' | 'no-answer' | 'connection' | 'other'

/** A driver's connection with a server. */
export interface SqlLink {
  /** Runs a statement with `?` for its parameters. Returns its rows; none if it has no result. */
  query(statement: string, parameters: Parameters): Promise<readonly SqlRow[]>
  /** Ends the connection at once, without a farewell that a dead server would never answer. */
  destroy(): void
}

/** How to use the servers of one kind. */
export interface SqlDriver {
  /**
   * Connects through a port of this machine.
   *
   * @param onLost called when the connection breaks between two statements
   */
  connect(localPort: number, login: DatabaseLogin, onLost: () => void): Promise<SqlLink>
  failureOf(error: unknown): SqlFailure
  /** The error for a connection that failed because of the login; undefined for other reasons. */
  refusedLogin(pod: string, error: unknown, cause: unknown): InconclusiveError | undefined
}

/**
 * An SQL connection with the server of one pod. Nobody else uses it. Each statement has a deadline.
 * After any doubt the connection is thrown away and never used again, because nobody could tell to
 * which statement a late answer belongs.
 */
export class PodConnection implements AsyncDisposable {
  readonly pod: string
  readonly uid: string
  readonly #driver: SqlDriver
  readonly #forward: PodPortForward
  #link: SqlLink | undefined
  #isDestroyed = false

  /**
   * Connects through the API server, with retries within the budget `sqlConnect`.
   *
   * @throws InconclusiveError when no connection can be made
   */
  static async open(
    driver: SqlDriver,
    cluster: Cluster,
    target: { namespace: string; pod: string; uid: string; port: number },
    login: DatabaseLogin = {},
  ): Promise<PodConnection> {
    let lastError: unknown
    const forward = await PodPortForward.open(cluster, target)
    try {
      return await poll(
        { what: `SQL with pod ${target.pod}`, budget: 'sqlConnect', intervalMs: RECONNECT_MS },
        async () => {
          const connection = new PodConnection(target, driver, forward)
          try {
            connection.#link = await driver.connect(forward.localPort, login, () =>
              connection.destroy(),
            )
            return { done: true, value: connection }
          } catch (error) {
            lastError = error
            return { done: false, seen: forward.lastError ?? messageOf(error) }
          }
        },
      )
    } catch (error) {
      await forward[Symbol.asyncDispose]()
      if (!(error instanceof WaitTimeoutError)) throw error
      const refused = driver.refusedLogin(target.pod, lastError, error)
      if (refused) throw refused
      throw new InconclusiveError(`There is no SQL connection to pod ${target.pod}.`, {
        cause: error,
        hint: 'Does the pod listen on its port, and may the credentials create pods/portforward?',
      })
    }
  }

  private constructor(
    target: { readonly pod: string; readonly uid: string },
    driver: SqlDriver,
    forward: PodPortForward,
  ) {
    this.pod = target.pod
    this.uid = target.uid
    this.#driver = driver
    this.#forward = forward
  }

  /** Whether the connection can't be used any more. */
  get isDestroyed(): boolean {
    return this.#isDestroyed
  }

  /**
   * Runs one statement, by default within the budget `sqlQuery`.
   *
   * @returns its rows; none if the statement has no result
   * @throws SqlError
   */
  async query(
    statement: string,
    parameters: Parameters = [],
    timeoutMs = budgetMs('sqlQuery'),
  ): Promise<readonly SqlRow[]> {
    const link = this.#link
    if (this.#isDestroyed || !link) {
      throw new SqlError(this.pod, 'connection', 'the connection was given up')
    }
    try {
      return await within(
        { what: `the answer of ${this.pod}`, budget: 'sqlQuery', budgetMs: timeoutMs },
        () => link.query(statement, parameters),
      )
    } catch (error) {
      const failure =
        error instanceof WaitTimeoutError ? 'no-answer' : this.#driver.failureOf(error)
      if (failure === 'no-answer' || failure === 'connection') this.destroy()
      throw new SqlError(this.pod, failure, messageOf(error), error)
    }
  }

  destroy(): void {
    this.#isDestroyed = true
    this.#link?.destroy()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.destroy()
    await this.#forward[Symbol.asyncDispose]()
  }
}

/** A statement that did not succeed. The caller decides what it means for a check. */
export class SqlError extends InconclusiveError {
  readonly failure: SqlFailure

  constructor(pod: string, failure: SqlFailure, said: string, cause?: unknown) {
    super(`A statement through ${pod} failed: ${said}`, cause === undefined ? undefined : { cause })
    this.failure = failure
  }
}
