import { mkdir, readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { z } from 'zod'
import { PreflightError } from '../../base/model/errors.ts'
import { upgradeHistoryLine } from '../../base/model/older-formats/history.ts'
import type { RunSummary } from '../../base/model/summary.ts'
import { isErrno } from '../../base/std/errno.ts'
import { NdjsonAppender } from '../../base/std/ndjson.ts'
import { otherRunOf } from '../parts.ts'
import { cutLine } from '../../base/std/text.ts'
import { type Bases, basesOf, basisSchema } from './basis.ts'
import { figureSchema } from './figure.ts'
import { observe } from './figures.ts'

/** One line of a history file: one scenario in one run. */
const entrySchema = z.object({
  /** The version of the format. */
  history: z.literal(2),
  runId: z.string(),
  startedAt: z.iso.datetime(),
  basis: basisSchema,
  id: z.string(),
  subject: z.string(),
  outcome: z.enum(['pass', 'fail', 'unknown', 'skipped']),
  reason: z.string().exactOptional(),
  figures: z.array(figureSchema).readonly(),
  leftOut: z.array(z.string()).readonly().exactOptional(),
})
export type HistoryEntry = z.infer<typeof entrySchema>

const LINE_START = '{"history":'
const REASON_LIMIT = 300

export interface History {
  readonly entries: readonly HistoryEntry[]
  /** The numbers of the lines that can't be read, from 1. */
  readonly damaged: readonly number[]
}

/** The lines of a run. Each names the run that gave the result, so merging again adds none. */
export function entriesOf(summary: RunSummary, bases: Bases = basesOf(summary)): HistoryEntry[] {
  return summary.results.map((result) => {
    const { runId, startedAt } = otherRunOf(summary, result.id) ?? summary
    const { reason, ...seen } = observe(result, summary.results)
    const why = reason === undefined ? {} : { reason: cutLine(reason, REASON_LIMIT) }
    const { id } = result
    return { history: 2, runId, startedAt, basis: bases(id), id, ...seen, ...why }
  })
}

/**
 * Appends the entries that the file lacks, and returns what it held before. The file is never
 * rewritten, so a crash can spoil only the line that is being written.
 *
 * @throws PreflightError if the file is no history, or can't be read or written
 */
export async function addToHistory(path: string, added: readonly HistoryEntry[]): Promise<History> {
  const history = await readHistory(path)
  const known = new Set(history.entries.map(keyOf))
  const fresh = added.filter((entry) => !known.has(keyOf(entry)))
  const file = new NdjsonAppender(path)
  try {
    await mkdir(dirname(path), { recursive: true })
    for (const entry of fresh) file.append(entry, { durable: entry === fresh.at(-1) })
  } catch (cause) {
    throw new PreflightError(`The history ${path} can't be written.`, { cause })
  } finally {
    file.close()
  }
  return history
}

async function readHistory(path: string): Promise<History> {
  const text = await readFile(path, 'utf8').catch((cause: unknown) => {
    if (isErrno(cause, 'ENOENT')) return ''
    throw new PreflightError(`The history ${path} can't be read.`, { cause })
  })
  const entries = new Map<string, HistoryEntry>()
  const damaged: number[] = []
  for (const [at, line] of text.split('\n').entries()) {
    const entry = parseLine(line)
    if (entry) entries.set(keyOf(entry), entry)
    else if (line.trim() !== '') damaged.push(at + 1)
  }
  if (entries.size === 0 && !LINE_START.startsWith(text.trim().slice(0, LINE_START.length))) {
    throw new PreflightError(`${path} is not a history of zonefall, so it was not changed.`, {
      hint: 'Name a new file after --history.',
    })
  }
  return { entries: [...entries.values()], damaged }
}

function parseLine(line: string): HistoryEntry | undefined {
  try {
    return entrySchema.parse(upgradeHistoryLine(JSON.parse(line.trim())))
  } catch {
    return undefined
  }
}

function keyOf({ runId, id }: HistoryEntry): string {
  return `${runId} ${id}`
}
