import { isDeepStrictEqual } from 'node:util'
import { QueryError } from '../../../base/model/errors.ts'
import type { ReadData } from '../read-data.ts'
import { printedFieldsOf } from '../details/printed-form.ts'

export const BOTH_EMPTY =
  'had nothing to look at, because both results are empty. If you expect no rows, compare with [].'

/** What an assertion compares. */
export interface Comparison {
  readonly actual: unknown
  /** The matcher's first argument. */
  readonly expected?: unknown
  /** Set if it says that `expected` is not the very same object as `actual`, or as one of its items. */
  readonly deniesIdentity?: 'of-value' | 'of-items' | undefined
}

/** Why an assertion that has held would also have held for a broken database, as sentences. */
export function whyItCannotFail(
  { actual, expected, deniesIdentity }: Comparison,
  data: Pick<ReadData, 'isRead'>,
): string | undefined {
  if (typeof expected !== 'object' || expected === null) return undefined
  if (deniesIdentity) {
    const items: unknown[] = deniesIdentity === 'of-items' ? itemsOf(actual) : [actual]
    return items.some((item) => isDeepStrictEqual(contentOf(item), contentOf(expected)))
      ? 'held only because it compares objects by identity, and their contents are equal. Compare a field, such as the name, or use toEqual or toContainEqual.'
      : undefined
  }
  if (!data.isRead(actual) || !data.isRead(expected)) return undefined
  if (actual === expected)
    return 'compared a result with itself. Read again, and compare with that.'
  return isEmptyList(actual) && isEmptyList(expected) ? BOTH_EMPTY : undefined
}

/**
 * The same for an assertion that a call is refused. A server refuses a statement that it can't parse
 * at any time, so that counts only if the assertion tells this error from others.
 */
export async function whyAnyRefusalWouldDo(
  refusal: unknown,
  evaluate: (settled: Promise<unknown>) => unknown,
): Promise<string | undefined> {
  if (!(refusal instanceof QueryError) || !refusal.isSyntaxError) return undefined
  const other = Promise.reject(new QueryError('The server refused it.', 'REFUSED', undefined))
  try {
    await Promise.all([evaluate(other), other.catch(() => undefined)])
  } catch {
    return undefined
  }
  return `held only because of a syntax error. Correct the statement. ${refusal.message}`
}

function itemsOf(value: unknown): unknown[] {
  return Array.isArray(value) || value instanceof Set ? [...value] : []
}

function contentOf(value: unknown): unknown {
  return printedFieldsOf(value) ?? value
}

function isEmptyList(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0
}
