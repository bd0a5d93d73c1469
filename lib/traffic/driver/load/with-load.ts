import { type Connection, type Driver, UnsupportedError } from '../../../base/model/driver.ts'
import type { Load, LoadChannel } from '../../../base/model/load.ts'
import type { OperationAnswer, PlannedOperation } from '../../../base/model/operation.ts'
import { messageOf } from '../../../base/std/message-of.ts'
import { closeQuietly } from '../client/connecting.ts'
import { NoAnswerInTime } from '../client/operation-outcome.ts'
import { setsByRun } from '../client/sets-by-run.ts'
import { LoadCall } from './load-call.ts'
import { readReceipts } from './read-receipts.ts'
import type { ReceiptBook } from './receipt-book.ts'
import { receiptText } from './receipt-text.ts'
import { type Lend, tryLoad } from './try-load.ts'

const MAX_ERROR_CHARACTERS = 300

/** A driver whose inserts call a team's `write`, whose reads call its `find`, and whose `setUp` tries both. */
export function withLoad(driver: Driver, load: Load, book: ReceiptBook): Driver {
  return {
    ...driver,
    // An earlier request of the same write may have been applied.
    isRefusal: () => false,
    async open(given) {
      const to = { ...given, options: { ...given.options, hasLoad: true } }
      const connection = await driver.open(to)
      const lend = lendOf(connection)
      const run: Connection['run'] = (operation, beforeRequest) => {
        const { kind, key, index, value } = operation
        const options = { seed: value ?? `${key}/${index}`, beforeRequest }
        if (kind === 'insert') return lend((channel) => write(load, new LoadCall(channel, options)))
        return read(lend, operation, (channel) =>
          readReceipts(
            load,
            book,
            key,
            () => new LoadCall(channel, { ...options, keepsStacks: true }),
          ),
        )
      }
      return {
        server: connection.server,
        get isClosed() {
          return connection.isClosed === true
        },
        run,
        ...setsByRun(run),
        async setUp() {
          if (given.options['alwaysSetsUp'] === true) await connection.setUp()
          // Only another connection shows that a write was committed.
          const other = await driver.open(to)
          const ways = { write: lend, find: lendOf(other) }
          book.sample = await tryLoad(load, ways, to.timeoutMs / 2).finally(
            () => void closeQuietly(other),
          )
        },
        tearDown: () => Promise.resolve(),
        close: () => connection.close(),
      }
    },
  }
}

function lendOf(connection: Connection): Lend {
  if (connection.lend) return connection.lend.bind(connection)
  throw new UnsupportedError("This database's driver can't run a load of your own.")
}

async function write(load: Load, call: LoadCall): Promise<OperationAnswer> {
  return { outcome: 'ok', receipt: receiptText(await call.run((tools) => load.write(tools))) }
}

/** An error of the team's own `find`, as opposed to an outage. */
type FindError = Required<Pick<OperationAnswer, 'error' | 'stack'>>

async function read(
  lend: Lend,
  { latest }: PlannedOperation,
  body: (channel: LoadChannel) => Promise<OperationAnswer>,
): Promise<OperationAnswer> {
  let thrown: FindError | undefined
  const use = (channel: LoadChannel): Promise<OperationAnswer> =>
    body(channel).catch((error: unknown) => {
      if (!channel.isOutage(error) && !(error instanceof NoAnswerInTime)) thrown = findError(error)
      throw error
    })
  const answer = await lend(use, latest).catch((error: unknown): OperationAnswer => {
    if (!thrown) throw error
    return { outcome: 'info' }
  })
  return { ...answer, ...thrown }
}

function findError(error: unknown): FindError {
  const places = (error instanceof Error && error.stack?.match(/agent\.mjs:\d+:\d+/g)) || []
  const text = messageOf(error).slice(0, MAX_ERROR_CHARACTERS)
  return { error: `your find threw "${text}"`, stack: places.join(' ') }
}
