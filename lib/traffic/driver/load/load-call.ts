import type { LoadChannel, LoadTools, QueryResult, Rows } from '../../../base/model/load.ts'
import { type Random, seededRandom } from '../../../base/std/random.ts'
import { checkStatement, consistencyOf, refuseSurplus } from './load-arguments.ts'
import { noteCopiedDates, withColumnTypes } from './typed-answers.ts'

export interface CallOptions {
  readonly seed: string
  /** Called before each request. It throws once the operation's time is over. */
  readonly beforeRequest?: () => void
  /** If set, a request's error gets the stack of its caller, which a library's error lacks. */
  readonly keepsStacks?: true
  readonly onRows?: (statement: string, rows: Rows<object>) => void
}

const LACKING = {
  query: "An application's load has no query(). Use fetch(), or give the load to the database.",
  transaction: 'Only MySQL and PostgreSQL have transaction().',
  fetch:
    "A database's load has no fetch(). Give it to application.underLoad(), or set application.load.",
} as const

const OWN_CONNECTION =
  "It called neither the query nor the fetch that it got. zonefall can't time, guard or judge a connection that your code opens by itself. Let your data layer send its statements through query(), as in examples/scenarios/mysql/kysely.load.ts."
const ISOLATION_HINT = 'For an isolation level, send SET TRANSACTION with query().'
const PICK_HINT = 'It picks one item. As a callback, write (list) => random.pick(list).'

/** One call of a team's `write` or `find`, with its tools. */
export class LoadCall {
  /** The errors of its requests, also those that the team's code has caught. */
  readonly errors: unknown[] = []
  readonly #channel: LoadChannel
  readonly #options: CallOptions
  readonly #results: QueryResult[] = []
  #isRead = false
  #sent = 0
  #open = 0
  #isOver = false

  constructor(channel: LoadChannel, options: CallOptions) {
    this.#channel = channel
    this.#options = options
  }

  /** @throws the body's error; also if it has no answer of the service that it could rest on */
  async run<Result>(body: (tools: LoadTools) => Promise<Result>): Promise<Result> {
    try {
      const result = await body(this.#tools())
      if (this.#open > 0) throw new Error('It returned before its request had ended. Await it.')
      if (this.#sent === 0) throw new Error(OWN_CONNECTION)
      this.#channel.checkCommitted?.(this.#isRead)
      noteCopiedDates(result, this.#results)
      return result
    } finally {
      this.#isOver = true
    }
  }

  /** Like `run`, for `find`. If it returns a list, its values get the types of their columns. */
  async read(body: (tools: LoadTools) => Promise<unknown>): Promise<unknown> {
    this.#isRead = true
    const answers = await this.run(body)
    return Array.isArray(answers) ? withColumnTypes(answers, this.#results) : answers
  }

  #tools(): LoadTools {
    const tools: LoadTools = {
      query: <Row>(statement: string, parameters: readonly unknown[] = [], ...rest: unknown[]) =>
        // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- The load names its columns.
        this.#request(() => this.#query(statement, parameters, rest)) as Promise<Rows<Row>>,
      transaction: (body, ...surplus: unknown[]) =>
        this.#request(() => {
          if (typeof body !== 'function') throw new TypeError('transaction() needs a function.')
          refuseSurplus('transaction(body)', surplus, ISOLATION_HINT)
          return this.#tool('transaction')(() => body(tools))
        }),
      fetch: (path, init, ...surplus: unknown[]) =>
        this.#request(() => {
          refuseSurplus('fetch(path, init)', surplus)
          return this.#tool('fetch')(path, init)
        }),
      random: randomTools(this.#options.seed),
    }
    return tools
  }

  #tool<Name extends keyof typeof LACKING>(name: Name): NonNullable<LoadChannel[Name]> {
    const tool = this.#channel[name]
    if (tool) return tool
    throw new TypeError(LACKING[name])
  }

  async #query(
    statement: string,
    parameters: readonly unknown[],
    [options, ...surplus]: readonly unknown[],
  ): Promise<Rows<object>> {
    const query = this.#tool('query')
    checkStatement(statement, parameters)
    refuseSurplus('query(statement, parameters, options)', surplus)
    const consistency = consistencyOf(options, this.#channel.consistencies ?? [])
    const isRead = this.#isRead
    const result = await query(statement, parameters, { isRead, consistency })
    if (isRead && result.hasEarlierRows) {
      throw new TypeError(
        'A statement gave several results with rows, and query() returns only the last one. Send one statement for each, or join them with UNION ALL.',
      )
    }
    // The team's code may change its rows.
    this.#results.push({ ...result, rows: result.rows.map((row) => Object.assign({}, row)) })
    this.#options.onRows?.(statement, result.rows)
    return result.rows
  }

  #request<Result>(send: () => Promise<Result>): Promise<Result> {
    // Only reading a stack is costly.
    const caller = this.#options.keepsStacks && new Error('called')
    this.#sent += 1
    const answer = this.#send(send, caller)
    // A request that nobody awaits must not end the client's process.
    answer.catch(() => undefined)
    return answer
  }

  async #send<Result>(send: () => Promise<Result>, caller: Error | undefined): Promise<Result> {
    // Another operation has the connection by now.
    if (this.#isOver) throw new Error('The call that got this function has ended.')
    this.#open += 1
    try {
      this.#options.beforeRequest?.()
      return await send()
    } catch (error) {
      if (caller && error instanceof Error) error.stack += `\n${caller.stack}`
      this.errors.push(error)
      throw error
    } finally {
      this.#open -= 1
    }
  }
}

function randomTools(seed: string): LoadTools['random'] {
  let made: Random | undefined
  const random = (): Random => (made ??= seededRandom(seed))
  const hex = (digits: number): string =>
    random()
      .int(16 ** digits)
      .toString(16)
      .padStart(digits, '0')
  return {
    int(min, max, ...surplus: unknown[]) {
      refuseSurplus('random.int(min, max)', surplus)
      if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max) || max < min) {
        throw new RangeError('random.int() needs two whole numbers, the lower one first.')
      }
      // One draw has only 32 bits, which is too few for an id.
      const share = (random().int(2 ** 21) + random().next()) / 2 ** 21
      return min + Math.floor(share * (max - min + 1))
    },
    // `map` passes an item, its position and its list. Those ask for nothing.
    pick(items, ...surplus: unknown[]) {
      const isMapped = Array.isArray(surplus[1]) && surplus[1].includes(items)
      if (!isMapped) refuseSurplus('random.pick(list)', surplus, PICK_HINT)
      return random().pick(items)
    },
    uuid(...surplus: unknown[]) {
      if (typeof surplus[1] !== 'number') refuseSurplus('random.uuid()', surplus)
      return `${hex(8)}-${hex(4)}-1${hex(3)}-8${hex(3)}-${hex(6)}${hex(6)}`
    },
  }
}
