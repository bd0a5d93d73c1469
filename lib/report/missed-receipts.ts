import { mkdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { MissedReceipt, MissedReceipts } from '../base/model/missed-receipts.ts'
import type { ScenarioResult } from '../base/model/scenario.ts'
import type { RunSummary } from '../base/model/summary.ts'
import { writeFileAtomic } from '../base/std/atomic-file.ts'
import { type CsvCell, toCsv } from '../base/std/csv.ts'
import { slug } from '../base/std/ids.ts'
import { cutLine } from '../base/std/text.ts'
import { otherRunOf } from './parts.ts'

/** So many are in a result, and in each report. */
const SHOWN = 10
const CELL_COLUMNS = 100
/** Those of the file that follow the team's fields. Each has a space, which no usual field has. */
const OWN_COLUMNS = [
  'acknowledged at',
  'client zone',
  'write state',
  'row found',
  'its differences',
  'receipt as JSON',
]

/** The table with which the report of a loss begins. */
export interface ReceiptsView {
  readonly columns: readonly string[]
  readonly rows: readonly (readonly string[])[]
  /** Says what the rows are. */
  readonly title: string
  /** The path of the file with all of them, from the reports' folder. */
  readonly file: string | undefined
}

/**
 * Writes a scenario's missed receipts into the run's folder.
 *
 * @returns what its result keeps of them; undefined if there are none
 */
export async function keepMissedReceipts(
  dir: string,
  scenario: string,
  given: readonly MissedReceipt[],
): Promise<MissedReceipts | undefined> {
  if (given.length === 0) return undefined
  const all = given.toSorted(
    (a, b) =>
      Number(a.state === 'altered') - Number(b.state === 'altered') ||
      a.acknowledgedAt.localeCompare(b.acknowledgedAt),
  )
  const altered = all.filter(({ state }) => state === 'altered').length
  const kept = { lost: all.length - altered, altered, first: all.slice(0, SHOWN) }
  const file = `history/${slug(scenario)}/lost-receipts.csv`
  const names = namesOf(all)
  const rows = all.map(({ fields, receipt, acknowledgedAt, zone, state, found }) =>
    names
      .map((name): CsvCell => cellOf(fields, name))
      .concat(acknowledgedAt, zone, state, found?.row ?? '', found?.differences ?? '')
      .concat({ json: receipt }),
  )
  const head = [...names, ...OWN_COLUMNS]
  try {
    await mkdir(dirname(join(dir, file)), { recursive: true })
    await writeFileAtomic(join(dir, file), toCsv([head, ...rows]))
    return { ...kept, file }
  } catch {
    // A full disk must not hide the loss. The result then names no file.
    return kept
  }
}

export function receiptsView(
  { id, missedReceipts }: Pick<ScenarioResult, 'id' | 'missedReceipts'>,
  summary: RunSummary,
): ReceiptsView | undefined {
  if (!missedReceipts) return undefined
  const { first, file } = missedReceipts
  const names = namesOf(first)
  const hasNotes = first.some(({ state, found }) => state !== 'missing' || found)
  const other = otherRunOf(summary, id)
  return {
    columns: ['acknowledged (UTC)', 'zone', ...names, ...(hasNotes ? ['what find saw'] : [])].map(
      (name) => cutLine(name, CELL_COLUMNS),
    ),
    rows: first.map((one) =>
      [one.acknowledgedAt.slice(11, -1), one.zone].concat(
        names.map((name) => cutLine(cellOf(one.fields, name), CELL_COLUMNS)),
        hasNotes ? noteOf(one) : [],
      ),
    ),
    title: titleOf(missedReceipts),
    file: file && (other ? `../${other.runId}/${file}` : file),
  }
}

function titleOf({ lost, altered, first }: MissedReceipts): string {
  const counts = [
    ...(lost > 0 ? [`${lost.toLocaleString('en-US')} lost`] : []),
    ...(altered > 0 ? [`${altered.toLocaleString('en-US')} altered`] : []),
  ].join(' and ')
  const all = `${counts} ${lost + altered === 1 ? 'write' : 'writes'}`
  return first.length < lost + altered ? `The first ${first.length} of ${all}` : `The ${all}`
}

function noteOf({ state, found }: MissedReceipt): string {
  if (state === 'reused') return 'a later write got this receipt'
  if (!found) return 'no row'
  const what = state === 'altered' ? 'an altered row' : 'another row'
  return cutLine(`${what}: ${found.differences}`, 2 * CELL_COLUMNS)
}

function namesOf(receipts: readonly MissedReceipt[]): string[] {
  return [...new Set(receipts.flatMap(({ fields }) => Object.keys(fields)))]
}

function cellOf(fields: MissedReceipt['fields'], name: string): string {
  return Object.hasOwn(fields, name) ? (fields[name] ?? '') : ''
}
