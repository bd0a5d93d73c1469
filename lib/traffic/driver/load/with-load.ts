import { type Connection, type Driver, UnsupportedError } from '../../../base/model/driver.ts'
import type { Load, LoadChannel } from '../../../base/model/load.ts'
import type {
  FoundValue,
  OperationAnswer,
  PlannedOperation,
} from '../../../base/model/operation.ts'
import { closeQuietly } from '../client/connecting.ts'
import { setsByRun } from '../client/sets-by-run.ts'
import { findReceipts, RECEIPTS_AT_ONCE } from './find-receipts.ts'
import { LoadCall } from './load-call.ts'
import type { ReceiptBook } from './receipt-book.ts'
import { receiptText } from './receipt-text.ts'
import { type Lend, tryLoad } from './try-load.ts'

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
      const run: Connection['run'] = (operation, mayHappen) =>
        lend((channel) => send({ load, book, channel, mayHappen }, operation), operation.latest)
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

interface Attempt {
  readonly load: Load
  readonly book: ReceiptBook
  readonly channel: LoadChannel
  readonly mayHappen: () => void
}

async function send(
  { load, book, channel, mayHappen }: Attempt,
  { kind, key, index, value }: PlannedOperation,
): Promise<OperationAnswer> {
  const call = (): LoadCall =>
    new LoadCall(channel, { seed: value ?? `${key}/${index}`, beforeRequest: mayHappen })
  if (kind === 'insert') {
    return { outcome: 'ok', receipt: receiptText(await call().run((tools) => load.write(tools))) }
  }
  const sought = book.of(key)
  if (sought.length === 0) {
    if (book.sample === undefined) throw new Error('no receipt to look for')
    sought.push([book.sample, []])
  }
  const found: FoundValue[] = []
  const missed: string[] = []
  for (let from = 0; from < sought.length; from += RECEIPTS_AT_ONCE) {
    const part = sought.slice(from, from + RECEIPTS_AT_ONCE)
    const texts = part.map(([receipt]) => receipt)
    // An answer for no receipt is a row whose id another write has taken over.
    const { positions } = await findReceipts(load, call(), texts)
    for (const at of positions) for (const id of part[at]?.[1] ?? []) found.push({ value: id })
    const shown = new Set(positions)
    for (const [at, [, ids]] of part.entries()) if (!shown.has(at)) missed.push(...ids)
  }
  return { outcome: 'ok', found, missed }
}
