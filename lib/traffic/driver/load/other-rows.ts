import { distance } from 'fastest-levenshtein'
import type { Receipt } from '../../../base/model/load.ts'
import type { OtherRow } from '../../../base/model/operation.ts'
import { mayBeStoredAs } from './altered-value.ts'
import { fieldsOf, fieldText, literalText, namesIn, valuesOf } from './receipt-fields.ts'
import { hasFields, isSameValue, textOf } from './value-text.ts'

/** Each read repeats its other rows, so their texts must stay short. */
const MAX_CHARACTERS = 300

/** An answer of `find` that matches no receipt, beside the receipt that it is most like. */
export interface Likeness extends Omit<OtherRow, 'value'> {
  readonly answer: unknown
  /** The position of that receipt. */
  readonly at: number
}

interface Pair {
  readonly answerAt: number
  readonly at: number
  readonly isAltered: boolean
  /** An equal value counts the more, the fewer of the receipts have it. */
  readonly shared: number
}

/**
 * Gives each answer that matches no receipt to one of the receipts that no answer matches, while there are any.
 *
 * @param positions see `matchAnswers`
 */
export function pairOtherRows(
  receipts: readonly Receipt[],
  answers: readonly unknown[],
  positions: readonly number[],
): Likeness[] {
  if (!positions.includes(-1)) return []
  const missed = new Set([...receipts.keys()].filter((at) => !positions.includes(at)))
  const strays = new Set([...answers.keys()].filter((at) => positions[at] === -1))
  const pairs = ratePairs(receipts, answers, { missed, strays })
  const apart = ({ at, answerAt }: Pair): number =>
    distance(short(literalText(receipts[at])), rowText(answers[answerAt], receipts[at]))
  const found: Likeness[] = []
  const isOpen = ({ at, answerAt }: Pair): boolean => missed.has(at) && strays.has(answerAt)
  for (const pair of pairs) {
    if (!isOpen(pair)) continue
    const ties = pairs.filter(
      (other) => other.answerAt === pair.answerAt && isOpen(other) && byLikeness(pair, other) === 0,
    )
    const { at, answerAt, isAltered } = ties.reduce((a, b) => (apart(b) < apart(a) ? b : a))
    missed.delete(at)
    strays.delete(answerAt)
    const [receipt, answer] = [receipts[at], answers[answerAt]]
    const told = { row: rowText(answer, receipt), differences: differencesOf(receipt, answer) }
    found.push({ answer, at, ...told, ...(isAltered && { isAltered }) })
  }
  return found
}

/** All pairs, the most alike first. */
function ratePairs(
  receipts: readonly Receipt[],
  answers: readonly unknown[],
  { missed, strays }: Readonly<Record<'missed' | 'strays', ReadonlySet<number>>>,
): Pair[] {
  const texts = receipts.map((receipt) => valuesOf(receipt, namesIn(receipt)).map(textOf))
  const pairs = [...missed].flatMap((at) => {
    const names = namesIn(receipts[at])
    const given = valuesOf(receipts[at], names)
    const own = texts[at] ?? []
    const weights = own.map((text, i) => 1 / texts.filter((other) => other[i] === text).length)
    return Array.from(strays, (answerAt): Pair => {
      const stored = valuesOf(answers[answerAt], names)
      const isAltered =
        stored.length === given.length && given.every((one, i) => mayBeStoredAs(one, stored[i]))
      const equal = weights.filter((_, i) => isSameValue(given[i], stored[i]))
      return { answerAt, at, isAltered, shared: equal.reduce((sum, one) => sum + one, 0) }
    })
  })
  return pairs.toSorted(byLikeness)
}

function byLikeness(a: Pair, b: Pair): number {
  return Number(b.isAltered) - Number(a.isAltered) || b.shared - a.shared
}

function differencesOf(receipt: unknown, answer: unknown): OtherRow['differences'] {
  const fields = fieldsOf(receipt)
  const stored = valuesOf(answer, namesIn(receipt))
  const columns = namesIn(answer)
  return Array.from({ length: Math.max(fields.length, stored.length) }).flatMap((_, at) => {
    const [field = columns[at] ?? `value ${at + 1}`, given] = fields[at] ?? []
    if (isSameValue(given, stored[at])) return []
    return {
      field,
      given: short(fieldText(field, given)),
      stored: short(fieldText(field, stored[at])),
    }
  })
}

/** A row without the columns that its receipt doesn't name, unless it lacks one of those. */
function rowText(answer: unknown, receipt: unknown): string {
  const names = namesIn(receipt)
  const isWhole = names.length > 0 && hasFields(answer) && names.every((name) => name in answer)
  const row = isWhole ? Object.fromEntries(names.map((name) => [name, answer[name]])) : answer
  return short(literalText(row))
}

function short(text: string): string {
  return text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}…` : text
}
