import { z } from 'zod'
import { type DriverOptions, UnsupportedError } from '../../../base/model/driver.ts'
import type { OperationAnswer, PlannedOperation } from '../../../base/model/operation.ts'
import {
  indexBitsOf,
  PROBE_IDS,
  type Statements,
  statementsSchema,
} from '../../../base/model/statements.ts'
import { refusal } from '../load/refusals.ts'

/** An id is `LOAD-ZONE-INDEX`. As a number, it has so many bits for its zone. */
const ZONE_BITS = 3
export const NOT_APPLIED = { outcome: 'fail', error: 'not applied' } as const

const givenSchema = statementsSchema.extend({ zones: z.array(z.string()), loadName: z.string() })

/** A probe that an outage has broken off leaves rows, so the next one needs other ids and keys. */
let probes = 0

/** Sends the write if there is an id, and otherwise the read. */
type Send = (values: { key: string; id?: string }) => Promise<OperationAnswer>

/** Runs the workload `set` with a team's statements, and with values that fit its columns. */
export class OwnStatements {
  readonly given: z.infer<typeof givenSchema>

  /** Undefined if the clients use zonefall's own tables. */
  static of({ statements }: DriverOptions): OwnStatements | undefined {
    return statements === undefined ? undefined : new OwnStatements(statements)
  }

  private constructor(given: unknown) {
    this.given = givenSchema.parse(given)
  }

  async run(
    { key, value }: Pick<PlannedOperation, 'key' | 'value'>,
    send: Send,
  ): Promise<OperationAnswer> {
    const [load = '', set] = key.split('-')
    const column = asType(this.given.keyType, key, load, Number(set))
    const answer = await send({
      key: column,
      ...(value !== undefined && { id: this.#encode(value) }),
    })
    const found = answer.found?.map((one) => ({ value: this.#decode(one.value, key) }))
    return { ...answer, ...(found && { found }) }
  }

  /**
   * Writes many ids under one key and one under another, and reads the first key.
   *
   * @throws UnsupportedError unless that finds just its ids, and for any error but an outage
   */
  async probe(send: Send, isOutage: (error: unknown) => boolean): Promise<void> {
    const load = this.given.loadName
    const topOf = (type: Statements['idType']): number =>
      2 ** indexBitsOf(type) - 1 - probes * (PROBE_IDS + 1)
    const [top, topId] = [topOf(this.given.keyType), topOf(this.given.idType)]
    probes += 1
    const ids = Array.from(
      { length: PROBE_IDS + 1 },
      (_, at) => `${load}-${this.given.zones[0]}-${topId - at}`,
    )
    const ask = (
      what: string,
      operation: Pick<PlannedOperation, 'key' | 'value'>,
    ): Promise<OperationAnswer> =>
      this.run(operation, send).catch((error: unknown) => {
        throw isOutage(error) ? error : refusal(what, error)
      })
    for (const [at, value] of ids.entries()) {
      const { error } = await ask('write', { key: `${load}-${top - Math.sign(at)}`, value })
      if (error === NOT_APPLIED.error) throw new UnsupportedError('Your write changed no row.')
      if (error !== undefined) throw new Error(error)
    }
    const { found = [] } = await ask('read', { key: `${load}-${top - 1}` })
    const own = ids.slice(1).filter((id) => found.some(({ value }) => value === id))
    if (own.length === PROBE_IDS && found.length === PROBE_IDS) return
    throw new UnsupportedError(
      `Your read found ${own.length} of the ${PROBE_IDS} ids that were written under its key, and ${found.length - own.length} other values.`,
    )
  }

  #encode(id: string): string {
    const [, load = '', zone = '', index] = /^(\w+)-(.*)-(\d+)$/.exec(id) ?? []
    const inLoad =
      this.given.zones.indexOf(zone) * 2 ** indexBitsOf(this.given.idType) + Number(index)
    return asType(this.given.idType, id, load, inLoad)
  }

  /** A value that is no id of this load stays as it is, so that the checker reports it. */
  #decode(value: string, key: string): string {
    const number =
      this.given.idType === 'uuid' ? Number.parseInt(value.slice(0, 8), 16) : Number(value)
    const indexes = 2 ** indexBitsOf(this.given.idType)
    const zone = this.given.zones[Math.floor(number / indexes) % 2 ** ZONE_BITS]
    const id = `${key.split('-')[0]}-${zone}-${number % indexes}`
    return this.#encode(id) === value ? id : value
  }
}

/** The UUID has version 1, so that it fits Cassandra's `timeuuid` too. */
function asType(type: Statements['idType'], text: string, load: string, inLoad: number): string {
  const number = Number.parseInt(load, 16) * 2 ** (ZONE_BITS + indexBitsOf(type)) + inLoad
  const hex = number.toString(16).padStart(15, '0')
  const uuid = `${hex.slice(7)}-${hex.slice(3, 7)}-1${hex.slice(0, 3)}-8000-000000000000`
  return { text, uuid, bigint: String(number), int: String(number % 2 ** 31) }[type ?? 'text']
}
