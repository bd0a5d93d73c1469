import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { PreflightError } from '../../../base/model/errors.ts'
import type { RunSummary } from '../../../base/model/summary.ts'
import { readRun } from '../../../report/read-run.ts'
import { pendingOf, readJournal } from '../../run/journal.ts'
import type { RunFile } from '../../run/records.ts'
import { readRunFile, RUN_FILES } from '../../run/run.ts'
import { listStored } from '../../../report/stored-data.ts'

/** A run whose results go into one report with those of others: a shard, or a run that is resumed. */
export interface Part extends Pick<RunFile, 'selected' | 'options'> {
  readonly summary: RunSummary
}

/**
 * Reads a run and all runs that it resumes, the oldest first.
 *
 * @throws PreflightError if one of them can't be read or has not ended
 */
export async function readParts(dir: string): Promise<Part[]> {
  if (!existsSync(join(dir, RUN_FILES.run))) {
    throw new PreflightError(`${dir} has no run.json.`, {
      hint: "A run needs the folders of the runs that it resumes beside its own. A merged report can't be resumed or merged.",
    })
  }
  const { runId, selected, options } = await readRunFile(dir)
  const { summary, state } = await readRun(dir)
  if (state === 'running') {
    throw new PreflightError(`Run ${runId} is still going on.`, {
      hint: 'Wait until it has ended.',
    })
  }
  const earlier =
    options.resumes === undefined ? [] : await readParts(join(dirname(dir), options.resumes))
  // A clean-up after the report may have undone the rest.
  const journal = readJournal(join(dir, RUN_FILES.journal))
  const isUndone = journal.length > 0 && pendingOf(journal).length === 0
  const undoErrors = summary.undoErrors.filter(
    (error) => !(isUndone && error.includes(`cleanup --run ${runId}`)),
  )
  return [...earlier, { selected, options, summary: { ...summary, undoErrors } }]
}

/** The folders of all runs below a folder, the oldest first. Merged reports are no runs. */
export async function runFolders(out: string): Promise<string[]> {
  const entries = await listStored(out)
  // `latest` is a copy of a run where a CI system has followed the link.
  // A folder with results counts even if it has lost its run.json, so that no merge leaves it out.
  const isRun = (name: string): boolean =>
    [RUN_FILES.run, RUN_FILES.results].some((file) => existsSync(join(out, name, file)))
  return entries
    .filter(({ name }) => name !== 'latest' && isRun(name))
    .map(({ name }) => join(out, name))
    .toSorted()
}
