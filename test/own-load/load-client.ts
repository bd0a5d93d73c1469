import type { Driver } from '../../lib/base/model/driver.ts'
import type { Load, LoadTools } from '../../lib/base/model/load.ts'
import type { OperationAnswer } from '../../lib/base/model/operation.ts'
import type { OperationAccess } from '../../lib/traffic/driver/client/access.ts'
import { OperationClient } from '../../lib/traffic/driver/client/operation-client.ts'
import { ReceiptBook } from '../../lib/traffic/driver/load/receipt-book.ts'
import { withLoad } from '../../lib/traffic/driver/load/with-load.ts'

/** A client whose load a test makes up call by call, without the trial. */
export class LoadClient implements AsyncDisposable {
  readonly #book = new ReceiptBook()
  readonly #client: OperationClient
  readonly #load: Partial<Load> = {}
  #index = 0

  constructor(driver: Driver, access: OperationAccess) {
    const load: Load = {
      write: async (tools) => (await this.#load.write?.(tools)) ?? 0,
      find: async (tools, receipts) => (await this.#load.find?.(tools, receipts)) ?? [],
    }
    this.#client = new OperationClient(withLoad(driver, load, this.#book), access)
  }

  /** @param key the set that gets its receipt */
  async write(write: Load['write'], key: string = 'set'): Promise<OperationAnswer> {
    this.#load.write = write
    const index = (this.#index += 1)
    const value = `w${index}`
    const answer = await this.#client.run({ kind: 'insert', key, value, index, dueNs: 0 })
    if (answer.receipt !== undefined) this.#book.add({ key, value, receipt: answer.receipt })
    return answer
  }

  /** Runs statements as a write. @throws its error */
  async send(body: (tools: LoadTools) => Promise<unknown>): Promise<void> {
    let cause: unknown
    const { error } = await this.write(async (tools) => {
      await body(tools).catch((thrown: unknown) => Promise.reject((cause = thrown)))
      return this.#index
    }, 'none')
    if (error !== undefined) throw new Error(error, { cause })
  }

  // oxlint-disable-next-line typescript/no-explicit-any -- Each test knows its receipts.
  find(find: Load<any>['find'], key: string = 'set'): Promise<OperationAnswer> {
    this.#load.find = find
    return this.#client.run({ kind: 'read-set', key, index: (this.#index += 1), dueNs: 0 })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#client.close()
  }
}
