import { z } from 'zod'

/** What proves a write: its id, or better an object with its id and something that it has written. */
export type Receipt = string | number | bigint | object

// oxlint-disable-next-line typescript/no-explicit-any -- A load need not declare its columns.
type AnyRow = any

export type Rows<Row> = Row[] & {
  /** MySQL and PostgreSQL: the number of rows that a change has matched. */
  readonly affectedRows?: number
  /** MySQL: the id that an `INSERT` has generated. */
  readonly insertId?: number | string
}

/** What `write` and `find` get. Each request is sent once, and never repeated. */
export interface LoadTools {
  /** Runs one statement, with `$1` for a parameter in PostgreSQL and `?` elsewhere. */
  readonly query: <Row = AnyRow>(
    statement: string,
    parameters?: readonly unknown[],
    options?: {
      /** For Cassandra: `ONE`, `QUORUM`, `ALL` or another level. Default: that of the clients. */
      readonly consistency?: string | undefined
    },
  ) => Promise<Rows<Row>>
  /** MySQL and PostgreSQL: commits the queries of `body` together, or rolls them back if it throws. */
  readonly transaction: <Result>(body: (tools: LoadTools) => Promise<Result>) => Promise<Result>
  /** Calls a path of the application. It follows no redirect, and throws for 408, 429 and 5xx. */
  readonly fetch: (path: string | URL, init?: RequestInit) => Promise<LoadResponse>
  readonly random: {
    /** A whole number from `min` to `max`, both included. */
    int(min: number, max: number): number
    pick<Item>(items: readonly Item[]): Item
    /** It has version 1, so that it fits Cassandra's `timeuuid` too. */
    uuid(): string
  }
}

type LoadResponse = Omit<Response, 'json'> & { json(): Promise<AnyRow> }

/** A team's own load: docs/scenarios/own-load.md. */
export interface Load<Given extends Receipt = Receipt> {
  /** Makes one write, and returns its receipt. If it throws or hangs, the write is not acknowledged. */
  write(tools: LoadTools): Promise<Given>
  /** Returns those of the receipts that are there, or rows that have their fields. */
  find(tools: LoadTools, receipts: Given[]): Promise<readonly unknown[]>
}

/** Defines the clients' load. It must be the default export of its own file. */
export function defineLoad<Given extends Receipt>(load: Load<Given>): Load<Given> {
  if (typeof load?.write !== 'function' || typeof load.find !== 'function')
    throw new TypeError(
      'A load needs the functions write and find, and must be the default export of its file.',
    )
  const other = Object.keys(load).find((name) => name !== 'write' && name !== 'find')
  if (other === undefined) return load
  throw new TypeError(`A load has the functions write and find, and no ${other}.`)
}

/** Whether a value of a receipt is another spelling of this value of a column. */
export type ColumnType = (given: unknown, stored: unknown) => boolean

/** The answer to one statement of a team's load. */
export interface QueryResult {
  readonly rows: Rows<object>
  /** By name, the columns whose values have several spellings. */
  readonly types: ReadonlyMap<string, ColumnType>
  /** Whether the statement gave other rows before these, as a procedure can. */
  readonly hasEarlierRows?: boolean
}

/** What a driver's connection lends to one operation of a team's load. */
export interface LoadChannel {
  readonly query?: (
    statement: string,
    parameters: readonly unknown[],
    options: { readonly isRead: boolean; readonly consistency?: string | undefined },
  ) => Promise<QueryResult>
  /** The values that `query` takes as `consistency`. Default: none. */
  readonly consistencies?: readonly string[]
  /** Called when `write` or `find` has returned. @throws if some of its work is not committed */
  readonly checkCommitted?: (isRead: boolean) => void
  readonly transaction?: <Result>(body: () => Promise<Result>) => Promise<Result>
  readonly fetch?: LoadTools['fetch']
  /** Whether a request failed because its connection was lost, or the service was unavailable. */
  readonly isOutage: (error: unknown) => boolean
  /** How long an acknowledged write may take to show. Default: no time. */
  readonly showsWithinMs?: number
}

export const LOAD_FILE_EXPECTED = "expected the path of the load's file, such as './orders.load.ts'"
export const loadFileSchema = z.string(LOAD_FILE_EXPECTED).min(1)
