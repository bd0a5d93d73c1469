import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { verbOf, wordsOf } from '../../base/model/in-statement.ts'
import type { LoadChannel, QueryResult } from '../../base/model/load.ts'
import { messageOf } from '../../base/std/message-of.ts'
import { ReadOnlyServer } from './proxied-attempt.ts'
import type { LoadConnection } from './sql-operations.ts'
import { isControl, mayCommitChange } from './statement-kind.ts'

/** Runs tasks one after another. */
class Queue {
  #last: Promise<unknown> = Promise.resolve()

  run<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(task)
    this.#last = result.catch(() => undefined)
    return result
  }
}

/** Within the body of a `transaction()`: the transactions that this body begins. */
const nested = new AsyncLocalStorage<{ readonly channel: object; readonly queue: Queue }>()

/**
 * The connection of one operation of a team's load. It follows the transactions by what the server says,
 * whether `transaction()` or the team's own `BEGIN` has begun them.
 */
export class SqlChannel implements LoadChannel {
  readonly #connection: LoadConnection
  readonly #statements = new Queue()
  readonly #transactions = new Queue()
  /** The statements that have met a conflict or an outage, and have not succeeded since. */
  readonly #unrepeated = new Map<string, unknown>()
  /** The error with which the server has ended a transaction that the team's code takes for open. */
  #aborted: unknown
  #hasRolledBack = false
  #hasCommitted = false
  #savepoints = 0

  constructor(connection: LoadConnection) {
    this.#connection = connection
  }

  readonly isOutage = (error: unknown): boolean =>
    error instanceof ReadOnlyServer || this.#connection.isOutage(error)

  readonly query: NonNullable<LoadChannel['query']> = (statement, parameters, { isRead }) =>
    this.#statements.run(() => this.#send(statement, parameters, isRead))

  /** One connection has one transaction at a time, so those that are begun at once take turns. */
  readonly transaction = <Result>(body: () => Promise<Result>): Promise<Result> => {
    const outer = nested.getStore()
    return (outer?.channel === this ? outer.queue : this.#transactions).run(() =>
      nested.run({ channel: this, queue: new Queue() }, () => this.#transact(body)),
    )
  }

  readonly checkCommitted = (isRead: boolean): void => {
    if (this.#aborted !== undefined) throw rolledBack(this.#aborted)
    if (this.#connection.isInTransaction)
      throw new Error('It returned in an open transaction. Send COMMIT, or use transaction().')
    for (const error of this.#unrepeated.values()) throw error
    if (!isRead && this.#hasRolledBack && !this.#hasCommitted)
      throw new Error('It returned a receipt, although its transaction was rolled back.')
  }

  async #transact<Result>(body: () => Promise<Result>): Promise<Result> {
    const send = (statement: string): Promise<unknown> =>
      this.query(statement, [], { isRead: false })
    const isNested = this.#connection.isInTransaction || this.#aborted !== undefined
    const point = isNested && `SAVEPOINT zonefall_${(this.#savepoints += 1)}`
    await send(point || 'BEGIN')
    try {
      const result = await body()
      await send(point ? `RELEASE ${point}` : 'COMMIT')
      return result
    } catch (error) {
      // If this fails, the transaction stays open or aborted, and `checkCommitted` throws.
      await send(point ? `ROLLBACK TO ${point}` : 'ROLLBACK').catch(() => undefined)
      throw error
    }
  }

  async #send(
    statement: string,
    parameters: readonly unknown[],
    isRead: boolean,
  ): Promise<QueryResult> {
    const verb = verbOf(statement)
    if (this.#aborted !== undefined) await this.#afterAbort(wordsOf(statement))
    const wasOpen = this.#connection.isInTransaction
    const hasEnded = (): boolean => wasOpen && !this.#connection.isInTransaction
    try {
      const result = await this.#connection.queryOwn(statement, parameters, isRead)
      this.#unrepeated.delete(statement)
      if (hasEnded() && (verb === 'ROLLBACK' || verb === 'ABORT')) this.#hasRolledBack = true
      else if (hasEnded() || (!this.#connection.isInTransaction && mayCommitChange(verb)))
        this.#hasCommitted = true
      return result
    } catch (error) {
      if (this.isOutage(error)) this.#unrepeated.set(statement, error)
      if (hasEnded()) this.#hasRolledBack = true
      if (hasEnded() && !isControl(verb)) this.#aborted = error
      throw error
    }
  }

  /** The server would commit each further statement by itself, and so store half of a transaction. */
  async #afterAbort([verb, ...words]: readonly string[]): Promise<void> {
    const cause = this.#aborted
    const isRollback = verb === 'ROLLBACK' && !words.includes('TO')
    const startsAgain = isRollback || verb === 'BEGIN' || verb === 'START'
    if (startsAgain || verb === 'COMMIT') this.#aborted = undefined
    if (startsAgain) return
    // A loop that repeats the statement must not keep the operation's timer from firing.
    await nextTurn()
    throw rolledBack(cause)
  }
}

function rolledBack(cause: unknown): Error {
  return new Error(`the server has rolled the transaction back: ${messageOf(cause)}`, { cause })
}
