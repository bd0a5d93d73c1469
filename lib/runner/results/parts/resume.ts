import { basename } from 'node:path'
import { currentId } from '../../../base/model/older-formats/scenario-ids.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import type { ScenarioInfo, ScenarioResult } from '../../../base/model/scenario.ts'
import type { RunSummary } from '../../../base/model/summary.ts'
import { isUnfinished } from '../../../report/missing-result.ts'
import { findRun } from '../../../report/read-run.ts'
import type { RunOptions } from '../../run/records.ts'
import { readRunFile } from '../../run/run.ts'
import { combine } from './combine.ts'
import { readParts, runFolders } from './read-parts.ts'

/** A run that can be resumed. */
export interface Resumable {
  /** With the results of the runs that it resumed itself. */
  readonly summary: RunSummary
  readonly options: RunOptions
  /** The scenarios without a verdict; at least one. */
  readonly unfinished: readonly ScenarioInfo[]
}

/**
 * Finds the run to resume, and what is left of it.
 *
 * @param name a run's id or the beginning of it; default: the newest
 * @throws PreflightError if there is no such run, or nothing to go on with
 */
export async function findResumable(
  out: string,
  known: readonly ScenarioInfo[],
  name?: string,
): Promise<Resumable> {
  const dirs = await runFolders(out)
  // The link `latest` is gone once a run has begun.
  const dir = name === undefined || name === 'latest' ? dirs.at(-1) : await findRun(out, name)
  const parts = dir === undefined ? [] : await readParts(dir)
  const last = parts.at(-1)
  if (!last) throw new PreflightError(`There is no run to resume in ${out}.`)
  const summary = combine(parts, last.summary)
  const { runId } = summary
  for (const other of dirs) {
    const later = await readRunFile(other).catch((error: unknown) => {
      // Ids begin with the time, and only a later run can have resumed this one.
      if (basename(other) > runId) throw error
    })
    // A second branch would lack the failures of the first.
    if (later?.options.resumes === runId) {
      throw new PreflightError(`Run ${runId} was resumed already.`, {
        hint: `Go on with: --resume ${later.runId}`,
      })
    }
  }
  const ids = leftToRun(summary.results, known)
  if (ids.length === 0) {
    throw new PreflightError(`Run ${runId} has no unfinished scenario.`, {
      hint: `A scenario with a verdict is not run again. See the result: npx zonefall report ${runId}`,
    })
  }
  const gone = ids.find((id) => !known.some((info) => info.id === id))
  if (gone !== undefined) {
    const why = currentId(gone) === gone ? "doesn't exist anymore" : `is ${currentId(gone)} now`
    throw new PreflightError(`The scenario ${gone} of run ${runId} ${why}.`, {
      hint: 'Start a new run.',
    })
  }
  return { summary, options: last.options, unfinished: known.filter(({ id }) => ids.includes(id)) }
}

/**
 * The ids of the scenarios without a verdict. The trials of a zone test count only on one deployment.
 * So all of them start over, unless one has failed or is unknown, which stays.
 */
export function leftToRun(
  results: readonly ScenarioResult[],
  known: readonly ScenarioInfo[],
): string[] {
  const trials = new Set(known.filter(({ options }) => options.eachZone).map(({ id }) => id))
  const isOpen = (result: ScenarioResult): boolean =>
    isUnfinished(result) || result.outcome === 'pass' || result.outcome === 'skipped'
  return [...Map.groupBy(results, ({ id, file }) => (trials.has(id) ? file : id)).values()]
    .filter((group) => group.some(isUnfinished) && group.every(isOpen))
    .flatMap((group) => group.map(({ id }) => id))
}
