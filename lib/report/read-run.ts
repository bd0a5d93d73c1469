import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { basename, dirname, join, resolve } from 'node:path'
import { z } from 'zod'
import { PreflightError } from '../base/model/errors.ts'
import { dueChanges, notSeenHealthyIn } from '../base/model/journal.ts'
import { scenarioResultSchema } from '../base/model/scenario.ts'
import { scenariosBeside } from '../base/model/stage.ts'
import { type RunSummary, summarySchema, withHealthWarning } from '../base/model/summary.ts'
import { isAlive } from '../base/std/process-identity.ts'
import { missingResult } from './missing-result.ts'
import { withNumbersSoFar } from './read-numbers.ts'
import { REPORT_VERSION } from './json.ts'
import {
  checkTimeline,
  journalSchema,
  pastRunSchema,
  readJournalAs,
  readTimeline,
} from './records.ts'
import { listStored, readStoredJson, readStoredLines } from './stored-data.ts'

type RunFile = z.infer<typeof pastRunSchema>

/** In a later version, a field may mean something else. */
const reportSchema = z
  .looseObject({
    version: z.int().max(REPORT_VERSION, 'a later version of zonefall wrote it').optional(),
  })
  .transform((report): unknown => report)
  .pipe(summarySchema)

/** A past run, or one that still continues. */
export interface PastRun {
  readonly summary: RunSummary
  /** `killed`: the summary was made from the files that the run had written until then. */
  readonly state: 'finished' | 'running' | 'killed'
}

/**
 * Reads a run from its folder: from `report.json` or, when that is missing, from the files that the
 * run's processes left.
 *
 * @throws PreflightError when the folder holds neither, or has a file that can't be read.
 */
export async function readRun(dir: string): Promise<PastRun> {
  const summary = await readStoredJson(join(dir, 'report.json'), reportSchema)
  if (summary !== undefined) return { summary, state: 'finished' }
  const run = await readStoredJson(join(dir, 'run.json'), pastRunSchema)
  if (run === undefined) {
    throw new PreflightError(`${dir} holds no run: it has neither a report.json nor a run.json.`, {
      hint: 'List the runs with: ls reports/',
    })
  }
  const state = isAlive(run.supervisor) ? 'running' : 'killed'
  return { summary: await rebuild(dir, run, state), state }
}

/**
 * The folder of a run, by its id or path, by the beginning of its id, or by `latest`. Default: the
 * newest run, which may have been killed before `latest` pointed to it.
 *
 * @throws PreflightError when there is none, or more than one.
 */
export async function findRun(reportsDir: string, given?: string): Promise<string> {
  const isPath = given !== undefined && dirname(resolve(given)) === resolve(reportsDir)
  const name = isPath ? basename(given) : given
  if (name !== undefined && existsSync(join(reportsDir, name))) return join(reportsDir, name)
  const entries = await listStored(reportsDir)
  const all = entries
    .filter((entry) => entry.isDirectory())
    .map((entry) => entry.name)
    .filter((run) =>
      ['run.json', 'report.json'].some((file) => existsSync(join(reportsDir, run, file))),
    )
    .toSorted()
  // Ids begin with the time.
  const found = name === undefined ? all.slice(-1) : all.filter((run) => run.startsWith(name))
  const [only] = found
  if (only !== undefined && found.length === 1) return join(reportsDir, only)
  throw new PreflightError(
    found.length === 0
      ? `There is no run${name === undefined ? '' : ` ${name}`} in ${reportsDir}.`
      : `${name} is the beginning of ${found.length} runs in ${reportsDir}: ${found.join(', ')}.`,
    { hint: all.length === 0 ? 'Make one with: npx zonefall run' : `Runs: ${all.join(', ')}` },
  )
}

async function rebuild(
  dir: string,
  run: RunFile,
  state: 'running' | 'killed',
): Promise<RunSummary> {
  checkTimeline(join(dir, 'timeline.ndjson'))
  const events = readTimeline(join(dir, 'timeline.ndjson'))
  const written = new Map(
    readStoredLines(join(dir, 'results.ndjson'), scenarioResultSchema).map((result) => [
      result.id,
      result,
    ]),
  )
  const missing = run.selected.filter(({ id }) => !written.has(id))
  const why =
    state === 'running'
      ? 'the run is still going on'
      : 'the run was killed before it could write its reports'
  const undone = dueIntents(join(dir, 'journal.ndjson'))
  const stillDue = `is not taken back: run npx zonefall cleanup --run ${run.runId}`
  const logs = await readdir(join(dir, 'logs'), { recursive: true, withFileTypes: true }).catch(
    () => [],
  )
  return {
    runId: run.runId,
    startedAt: run.startedAt,
    durationMs: events.reduce((last, event) => Math.max(last, event.atMs), 0),
    target: run.target,
    seed: run.seed,
    tier: run.options.tier,
    results: [
      ...written.values(),
      ...(await Promise.all(
        missing.map((info) => {
          const beside = scenariosBeside(run.stages ?? [], run.selected, info.file)
          return withNumbersSoFar(dir, run.target, missingResult(info, events, why, beside))
        }),
      )),
    ],
    leaks: [],
    undoErrors:
      state === 'running' ? [] : undone.map(({ id, action = id }) => `"${action}" ${stillDue}.`),
    harnessErrors: state === 'running' ? [] : [`${why}.`],
    exitCode: state === 'running' ? 2 : undone.length > 0 ? 4 : 5,
    verdictText: withHealthWarning(
      state === 'running' ? [] : notSeenHealthyIn(undone),
      `${why}; ${written.size} of ${run.selected.length} scenarios had ended`,
    ),
    timelineFile: 'timeline.ndjson',
    journalFile: 'journal.ndjson',
    logFiles: logs
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name).slice(dir.length + 1))
      .toSorted(),
  }
}

/** Changes that were made, or perhaps made, and not undone; youngest first. */
function dueIntents(journal: string): z.infer<typeof journalSchema>[] {
  const entries = readJournalAs(journal, journalSchema)
  const intents = entries.filter(({ step }) => step === 'intent')
  return dueChanges(entries).flatMap((due) => intents.filter(({ id }) => id === due))
}
