import { z } from 'zod'
import { PreflightError } from './errors.ts'
import { replaceInStatement, wordsOf } from './in-statement.ts'

/** So many loads have their own ids and keys of the type `int`. */
export const ID_RANGES = 512
/** The trial of the statements writes so many ids under one key. */
export const PROBE_IDS = 75

/** The bits of a numeric id that count the operations of its load. An `int` has room for few. */
export function indexBitsOf(type: Statements['idType']): number {
  return type === 'int' ? 19 : 26
}

/** The number of operations that get an id of their own. The trial of the statements takes the highest ones. */
export function mostOperationsOf({ idType }: Statements): number {
  return 2 ** indexBitsOf(idType) - 64 * PROBE_IDS
}

/** A statement with a database's own marks in place of `:key` and `:id`, and their values in order. */
export function bind(
  statement: string,
  values: { readonly key: string; readonly id?: string },
  mark: (position: number) => string = () => '?',
): [statement: string, parameters: string[]] {
  const parameters: string[] = []
  const text = replaceInStatement(statement, /(?<![:\w]):(?:key|id)\b/, (found) =>
    mark(parameters.push(found.toLowerCase() === ':key' ? values.key : (values.id ?? ''))),
  )
  return [text, parameters]
}

export function uses(statement: string, name: 'key' | 'id'): boolean {
  return bind(statement, { key: 'key', id: 'id' })[1].includes(name)
}

const columnType = z.enum(['text', 'uuid', 'bigint', 'int']).meta({ default: 'text' })

/** A team's own statements as the load: docs/reference/loads.md. */
export const statementsSchema = z.strictObject({
  /** Stores a new `:id` under a `:key`. In SQL, a list of statements is one transaction. */
  write: z
    .union([z.string(), z.array(z.string()).readonly()])
    .refine(
      (write) =>
        (['key', 'id'] as const).every((name) => [write].flat().some((one) => uses(one, name))),
      'it must use the parameters :key and :id, without quotes',
    )
    .refine(
      (write) =>
        ![write].flat().some((one) => /^\s*(BEGIN(?![^;]*BATCH)|START|COMMIT)\b/i.test(one)),
      'a list of statements is one transaction, and needs no BEGIN or COMMIT',
    ),
  /** Returns all ids of a `:key`, in its first column. */
  read: z
    .string()
    .refine(
      (read) => uses(read, 'key') && !uses(read, 'id'),
      'it must use the parameter :key, and not :id',
    ),
  /** The type of the column for `:key`. */
  keyType: columnType.exactOptional(),
  /** The type of the column for `:id`. */
  idType: columnType.exactOptional(),
})
export type Statements = z.infer<typeof statementsSchema>

/**
 * The trial of the statements finds a low limit, and shows that one in a subquery is harmless.
 *
 * @throws PreflightError for a higher limit that this load can reach
 */
export function refuseLimit({ read }: Statements, largestSet: () => number): void {
  for (const [, rows] of wordsOf(read)
    .join(' ')
    .matchAll(/\b(?:LIMIT(?: 0)?|FETCH \w+) (\d+)/g)) {
    const most = largestSet()
    if (Number(rows) < PROBE_IDS || Number(rows) >= most) continue
    throw new PreflightError(
      `The statements of the clients were refused. Your read returns at most ${rows} ids, but a key can get ${most}.`,
      { hint: 'Remove the limit. The other ids would seem to be lost.' },
    )
  }
}
