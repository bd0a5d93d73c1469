import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { type Connection, UnsupportedError } from '../../../base/model/driver.ts'
import type { Load } from '../../../base/model/load.ts'
import { differencesText } from '../../../base/wording/other-row-text.ts'
import { before } from '../client/connecting.ts'
import { type Answers, findReceipts, RECEIPTS_AT_ONCE } from './find-receipts.ts'
import { LoadCall } from './load-call.ts'
import { parseReceipt, receiptText } from './receipt-text.ts'
import { madeUpLike } from './receipts.ts'
import { literalText } from './receipt-fields.ts'
import { ChangedRows, refusal } from './refusals.ts'

export type Lend = NonNullable<Connection['lend']>
type Ways = Readonly<Record<keyof Load, Lend>>

/**
 * Tries a team's load before any fault.
 *
 * @param limitMs for each call
 * @returns one of its receipts
 * @throws UnsupportedError if it is wrong; any other error if another try may work
 */
export async function tryLoad(load: Load, ways: Ways, limitMs: number): Promise<string> {
  const trial = new LoadTrial(load, ways, limitMs)
  const first = await trial.write()
  await trial.findAll([first])
  const others: string[] = []
  while (others.length < RECEIPTS_AT_ONCE) others.push(await trial.write())
  trial.changes.refuseIdle()
  await trial.findAll(others)
  // Two receipts far apart show a `find` that answers for a range.
  const real = [first, ...others.slice(-1)]
  await trial.findAll(real)
  // A `find` that compares only the id of a longer receipt would take a reused id for the lost write.
  for (const madeUp of madeUpLike(parseReceipt(first)))
    await trial.findNone(madeUp.map(receiptText), real)
  return first
}

class LoadTrial {
  readonly changes = new ChangedRows()
  readonly #load: Load
  readonly #ways: Ways
  readonly #limitMs: number
  readonly #given = new Set<string>()
  #shownAtMs = 0

  constructor(load: Load, ways: Ways, limitMs: number) {
    this.#load = load
    this.#ways = ways
    this.#limitMs = limitMs
  }

  async write(): Promise<string> {
    const receipt = await this.#call('write', async (call) =>
      receiptText(await call.run((tools) => this.#load.write(tools))),
    )
    if (this.#given.has(receipt)) {
      throw new UnsupportedError(`Your write gave the receipt ${receipt} twice.`)
    }
    this.#given.add(receipt)
    return receipt
  }

  async findAll(receipts: readonly string[]): Promise<void> {
    const isLastLook = performance.now() >= this.#shownAtMs
    const { answers, positions, others } = await this.#find(receipts)
    const [other] = others
    if (other) {
      const receipt = literalText(parseReceipt(receipts[other.at] ?? ''))
      throw new UnsupportedError(
        `Your find returned ${other.row} for the receipt ${receipt}: ${differencesText(other)}. A receipt must have its values as the database stores them. Unless it is an object, find must return no other columns.`,
      )
    }
    if (positions.includes(-1)) {
      const answer = literalText(answers[positions.indexOf(-1)])
      throw new UnsupportedError(
        `Your find returned ${answer}, which is none of the receipts that it was given. Return only the rows of those receipts.`,
      )
    }
    const twice = positions.find((position, at) => positions.indexOf(position) < at)
    if (twice !== undefined) {
      throw new UnsupportedError(`Your find returned the receipt ${receipts[twice]} twice.`)
    }
    const missed = receipts.filter((_, at) => !positions.includes(at))
    if (missed.length === 0) return
    if (isLastLook) {
      throw new UnsupportedError(
        `Your find missed ${missed.length} of the ${receipts.length} receipts that it was given, such as ${missed[0]}.`,
      )
    }
    await delay(500)
    await this.findAll(receipts)
  }

  /** Asks for the first made-up receipt that fits its columns: alone, and between real ones. */
  async findNone(candidates: readonly string[], real: readonly string[]): Promise<void> {
    for (const madeUp of candidates.filter((one) => !this.#given.has(one))) {
      const alone = await this.#find([madeUp]).catch((error: unknown) => {
        if (!(error instanceof UnsupportedError)) throw error
      })
      if (!alone) continue
      const between = await this.#find(real.toSpliced(1, 0, madeUp))
      if (!alone.positions.includes(0) && !between.positions.includes(1)) return
      throw new UnsupportedError(
        `Your find returned the receipt ${madeUp}, which no write has given. It would hide a loss. Return the stored values, or compare each value of a receipt with them.`,
      )
    }
  }

  #find(receipts: readonly string[]): Promise<Answers> {
    return this.#call('find', (call) => findReceipts(this.#load, call, receipts))
  }

  async #call<Result>(
    what: keyof Load,
    body: (call: LoadCall) => Promise<Result>,
  ): Promise<Result> {
    let result: Result | undefined
    const use: Parameters<Lend>[0] = async (channel) => {
      const call = new LoadCall(channel, {
        seed: randomUUID(),
        keepsStacks: true,
        onRows: (statement, { affectedRows }) => this.changes.note(statement, affectedRows),
      })
      result = await body(call).catch((error: unknown) => {
        throw call.errors.find(channel.isOutage) ?? refusal(what, error)
      })
      if (what === 'write') this.#shownAtMs = performance.now() + (channel.showsWithinMs ?? 0)
      return { outcome: 'ok' }
    }
    const { error } = await before(
      this.#limitMs,
      () => undefined,
      () => this.#ways[what](use, what === 'find' || undefined),
    )
    if (error !== undefined || result === undefined) throw new Error(error)
    return result
  }
}
