import { diff, inspect } from 'node:util'
import { isRecordOrList, withoutSecrets } from './without-secrets.ts'

const CONTEXT_LINES = 3
/** The comparison's memory grows with the square of the differing lines. */
const MAX_LINES = 1000
const MAX_DEPTH = 12
const MARKS = { [-1]: '+', 0: ' ', 1: '-' } as const

/** How the values of a false assertion differ. Undefined if its message can show them whole. */
export function diffOf(error: unknown): string | undefined {
  if (!(error instanceof Error && 'actual' in error && 'expected' in error)) return undefined
  if ('showDiff' in error && error.showDiff === false) return undefined
  const received = linesOf(error.actual)
  const expected = linesOf(withMatches(error.expected, error.actual, MAX_DEPTH))
  if (received.length === 1 && expected.length === 1 && received.join('').length < 80)
    return undefined
  const longer = received.length > expected.length ? received : expected
  const first = longer.findIndex((_line, at) => received[at] !== expected[at])
  if (first === -1) return undefined
  const from = Math.max(0, first - CONTEXT_LINES - 1)
  const to = from + MAX_LINES
  const edits = diff(expected.slice(from, to), received.slice(from, to))
  const isShown = (at: number): boolean =>
    edits
      .slice(Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1)
      .some(([edit]) => edit !== 0)
  const lines = edits.flatMap(([edit, line], at) => {
    if (isShown(at)) return `${MARKS[edit]} ${line}`
    return at === 0 || isShown(at - 1) ? '  …' : []
  })
  return [...lines, ...(longer.length > to ? ['  The rest was not compared.'] : [])].join('\n')
}

function linesOf(value: unknown): string[] {
  const safe = withoutSecrets(value)
  if (typeof safe === 'string') return safe.split('\n')
  const whole = { maxArrayLength: null, maxStringLength: null, depth: MAX_DEPTH }
  return inspect(safe, { ...whole, compact: false, sorted: true }).split('\n')
}

/** Puts the received value in place of each pattern that it matches, such as `expect.any(Number)`. */
function withMatches(expected: unknown, actual: unknown, depth: number): unknown {
  if (typeof expected !== 'object' || expected === null || depth === 0) return expected
  if ('asymmetricMatch' in expected && typeof expected.asymmetricMatch === 'function') {
    return expected.asymmetricMatch(actual) === true ? actual : expected
  }
  if (!isRecordOrList(expected) || !isRecordOrList(actual)) return expected
  const entries = Object.entries(expected).map(
    ([key, item]) => [key, withMatches(item, Reflect.get(actual, key), depth - 1)] as const,
  )
  return Array.isArray(expected) ? entries.map(([, item]) => item) : Object.fromEntries(entries)
}
