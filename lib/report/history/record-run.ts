import { PreflightError } from '../../base/model/errors.ts'
import { firstFew } from '../../base/std/list-of.ts'
import { redactData } from '../../base/std/redact.ts'
import { readRun } from '../read-run.ts'
import { writeReports } from '../write.ts'
import { readBasis } from './basis.ts'
import { addToHistory, entriesOf } from './history-file.ts'
import { type Trend, trendOf } from './trend.ts'

/**
 * Adds the run in a folder to a history file, and writes its reports again with the trend.
 *
 * @returns the trend, and whether anything got worse. A run that broke or was interrupted did.
 * @throws PreflightError if the run has not ended, or the file can't be used
 */
export async function recordRun(
  dir: string,
  file: string,
): Promise<{ readonly trend: Trend; readonly isWorse: boolean }> {
  const { summary, state } = await readRun(dir)
  if (state === 'running') throw new PreflightError(`Run ${summary.runId} is still going on.`)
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
  if (state === 'killed') await writeReports(dir, summary, { latest: false })
  await writeReports(dir, summary, { latest: false, trend })
  return { trend, isWorse: isBroken || trend.subjects.some(({ worse }) => worse.length > 0) }
}
