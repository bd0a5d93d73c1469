import { join } from 'node:path'
import { PreflightError } from '../../base/model/errors.ts'
import { firstFew } from '../../base/std/list-of.ts'
import { redactData } from '../../base/std/redact.ts'
import { readRun } from '../read-run.ts'
import { checkTimeline } from '../records.ts'
import { writeReports } from '../write.ts'
import { readBasis } from './basis.ts'
import { addToHistory, entriesOf } from './history-file.ts'
import { type Trend, trendOf } from './trend.ts'

export interface RecordedRun {
  readonly runId: string
  readonly startedAt: string
  readonly trend: Trend
  /** Also true for a run that broke or was interrupted. */
  readonly isWorse: boolean
  /** False if the history had the run already. A refused run has no folder, so the newest may be old. */
  readonly isAdded: boolean
  /** The history has lines, but none about another run can be read. */
  readonly isUnreadable: boolean
}

/**
 * Adds the run in a folder to a history file, and writes its reports again with the trend.
 *
 * @throws PreflightError if the run has not ended, or the file can't be used
 */
export async function recordRun(dir: string, file: string): Promise<RecordedRun> {
  const { summary, state } = await readRun(dir)
  if (state === 'running') throw new PreflightError(`Run ${summary.runId} is still going on.`)
  checkTimeline(join(dir, summary.timelineFile))
  const tonight = entriesOf(redactData(summary), await readBasis(dir, summary))
  const { entries, damaged } = await addToHistory(file, tonight)
  const found = trendOf(tonight, entries)
  const lines = firstFew(damaged.map(String), 10)
  const isBroken = summary.exitCode > 2
  const notes = [
    ...(isBroken
      ? [`The run did not end well, which counts as worse: ${summary.verdictText}.`]
      : []),
    ...found.notes,
    ...(damaged.length > 0
      ? [`Warning: damaged lines of the history were left out: ${lines}.`]
      : []),
  ]
  const trend = { ...found, notes }
  if (state === 'killed') await writeReports(dir, summary, { latest: false, onlyMissing: true })
  await writeReports(dir, summary, { latest: false, trend })
  const known = entries.filter((entry) =>
    tonight.some(({ runId, id }) => runId === entry.runId && id === entry.id),
  )
  return {
    runId: summary.runId,
    startedAt: summary.startedAt,
    trend,
    isWorse: isBroken || trend.subjects.some(({ worse }) => worse.length > 0),
    isAdded: known.length < tonight.length,
    isUnreadable: damaged.length > 0 && entries.length === known.length,
  }
}
