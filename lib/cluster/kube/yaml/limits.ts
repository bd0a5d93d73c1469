import { CST, Lexer } from 'yaml'
import { PreflightError } from '../../../base/model/errors.ts'
import type { Part } from './split-documents.ts'

const MAX_MIB = 8
export const MAX_FILE_BYTES: number = MAX_MIB * 2 ** 20
const MAX_VALUES = 500_000

/** @throws PreflightError for more YAML than can be parsed in reasonable time and memory */
export function refuseLarge(name: string, bytes: number): void {
  if (bytes <= MAX_FILE_BYTES) return
  throw new PreflightError(
    `${name} has more than ${MAX_MIB} MiB, which is the most that zonefall reads.`,
    {
      hint: "Leave out what the database doesn't need, such as CustomResourceDefinitions. If it is a dump of a cluster, survey that cluster with --context, or dump fewer namespaces.",
    },
  )
}

/** The tokens that begin a key, a value, or an entry that may be empty. */
const VALUE_TOKENS: ReadonlySet<string | null> = new Set([
  'scalar',
  'single-quoted-scalar',
  'double-quoted-scalar',
  'alias',
  'explicit-key-ind',
  'seq-item-ind',
  'flow-seq-start',
  'flow-map-start',
])

/** The parser needs about a kilobyte for each value, so they are counted first. */
export function hasTooManyValues({ text }: Part): boolean {
  if (text.length < MAX_VALUES) return false
  let values = 0
  for (const token of new Lexer().lex(text)) {
    if (VALUE_TOKENS.has(CST.tokenType(token))) values += 1
    if (values > MAX_VALUES) return true
  }
  return false
}

export function tooManyValues({ above }: Part, file: string): PreflightError {
  return new PreflightError(
    `${file}:${above + 1}: the document has more than ${MAX_VALUES.toLocaleString('en-US')} values, which is the most that zonefall reads.`,
    { hint: "Split it, or leave out what the database doesn't need." },
  )
}
