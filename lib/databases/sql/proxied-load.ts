import { replaceInStatement, verbOf } from '../../base/model/in-statement.ts'
import type { QueryResult } from '../../base/model/load.ts'
import type { OperationAnswer } from '../../base/model/operation.ts'
import { askPrimary } from './proxied-attempt.ts'
import type { LoadConnection, OperationConnection } from './sql-operations.ts'
import { isControl, isPlain } from './statement-kind.ts'

/**
 * One operation of a team's load behind a proxy. Only a transaction stays on one server, so the server
 * names itself in each. The team's transactions stay as they are. A write's other statements each get
 * a transaction of their own, as the server would give them. Those of a read share one.
 */
export class ProxiedLoad implements LoadConnection {
  readonly #connection: OperationConnection
  readonly #identity: string
  readonly #servers = new Set<string>()
  /** Set once a statement has run on a server that didn't name itself. */
  #hasUnnamed = false
  /** Whether the server has named itself in the team's open transaction. */
  #isNamed = false
  #isInOwnTransaction = false

  /** @param identity see `askPrimary` */
  constructor(connection: OperationConnection, identity: string) {
    this.#connection = connection
    this.#identity = identity
  }

  get isInTransaction(): boolean {
    return this.#connection.isInTransaction && !this.#isInOwnTransaction
  }

  isOutage(error: unknown): boolean {
    return this.#connection.isOutage(error)
  }

  async queryOwn(
    statement: string,
    parameters: readonly unknown[],
    isRead: boolean,
  ): Promise<QueryResult> {
    const send = (): Promise<QueryResult> => this.#connection.queryOwn(statement, parameters)
    const verb = verbOf(statement)
    const isSingle = !hasSeveralStatements(statement)
    if (this.isInTransaction) {
      // The question takes a snapshot, so it must come after `SET TRANSACTION` and `LOCK TABLE`.
      if (!this.#isNamed && !isControl(verb) && verb !== 'LOCK') {
        await this.#ask()
        this.#isNamed = true
      }
      return send()
    }
    this.#isNamed = false
    // After a statement such as `LOCK TABLES`, a new transaction would change the session.
    const isHarmless = isPlain(verb) && isSingle && !this.#hasUnnamed
    if (isRead ? !isControl(verb) : isHarmless && this.#connection.commitsEachStatement)
      return this.#inOwnTransaction(send, isRead)
    await this.#endOwn('COMMIT')
    if (!isControl(verb) || !isSingle) {
      // A superuser could write to a read-only server.
      if (this.#servers.size === 0) await this.#inOwnTransaction(() => Promise.resolve(), false)
      this.#hasUnnamed = true
    }
    return send()
  }

  /** Names the server in the answer, if it is certain that all statements ran there. */
  async finish(answer: OperationAnswer): Promise<OperationAnswer> {
    await this.#endOwn('COMMIT')
    const [coordinator, other] = this.#servers
    // One of them may be an old primary, which can't say what is lost.
    if (other !== undefined && (answer.missed?.length ?? 0) > 0)
      throw new Error('several servers answered one read')
    const isCertain = coordinator !== undefined && other === undefined && !this.#hasUnnamed
    return isCertain ? { ...answer, coordinator } : answer
  }

  async #inOwnTransaction<Result>(
    send: () => Promise<Result>,
    staysOpen: boolean,
  ): Promise<Result> {
    try {
      if (!this.#isInOwnTransaction) {
        await this.#connection.queryOwn('START TRANSACTION', [])
        this.#isInOwnTransaction = true
        await this.#ask()
      }
      const result = await send()
      if (!staysOpen) await this.#endOwn('COMMIT')
      return result
    } catch (error) {
      await this.#endOwn('ROLLBACK').catch(() => this.#connection.destroy())
      throw error
    }
  }

  async #endOwn(statement: 'COMMIT' | 'ROLLBACK'): Promise<void> {
    if (!this.#isInOwnTransaction) return
    try {
      await this.#connection.queryOwn(statement, [])
    } finally {
      this.#isInOwnTransaction = false
    }
  }

  async #ask(): Promise<void> {
    this.#servers.add(await askPrimary(this.#connection, this.#identity))
  }
}

function hasSeveralStatements(text: string): boolean {
  return replaceInStatement(text, /;(?=\s*\S)/, () => '') !== text
}
