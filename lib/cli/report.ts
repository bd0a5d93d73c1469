import { join, resolve } from 'node:path'
import { mergeRuns } from '../runner/results/parts/merge.ts'
import { runFolders } from '../runner/results/parts/read-parts.ts'
import { compareRuns, comparisonLines } from '../report/compare.ts'
import type { RunSummary } from '../base/model/summary.ts'
import { findRun, readRun } from '../report/read-run.ts'
import { PreflightError } from '../base/model/errors.ts'
import { readBasis } from '../report/history/basis.ts'
import { recordRun } from '../report/history/record-run.ts'
import { trendLines } from '../report/history/trend-text.ts'
import { toReportJson } from '../report/json.ts'
import { resultLines, summaryLines } from '../report/terminal-lines.ts'
import type { LineStyle } from '../report/terminal-text.ts'
import type { TerminalStream } from '../report/terminal-live.ts'
import { cleanLine } from '../base/std/text.ts'
import { writeReports } from '../report/write.ts'

interface ReportFlags {
  readonly out: string
  readonly json?: boolean
  readonly verbose?: boolean
  readonly against?: string
  readonly history?: string
  readonly failIfWorse?: boolean
  readonly merge?: readonly string[] | true
}

/** Carries out `zonefall report`. */
export async function report(named: string | undefined, flags: ReportFlags): Promise<void> {
  if (flags.failIfWorse && (flags.history ?? flags.against) === undefined) {
    throw new PreflightError('--fail-if-worse needs --history or --against.')
  }
  const reportsDir = resolve(flags.out)
  const run = flags.merge
    ? await merge(
        reportsDir,
        [named, flags.merge].flat().filter((name) => typeof name === 'string'),
      )
    : named
  if (flags.against !== undefined) {
    return showComparison(
      await findRun(reportsDir, flags.against),
      await findRun(reportsDir, run),
      flags,
    )
  }
  if (flags.history !== undefined) {
    return showTrend(await findRun(reportsDir, run), resolve(flags.history), flags)
  }
  if (flags.json) {
    const { summary } = await readRun(await findRun(reportsDir, run))
    process.stdout.write(toReportJson(summary))
    return
  }
  const chosen = run === undefined ? {} : { run }
  await showRun({
    reportsDir,
    stream: process.stdout,
    verbose: flags.verbose === true,
    ...chosen,
  })
}

async function showComparison(
  beforeDir: string,
  nowDir: string,
  flags: ReportFlags,
): Promise<void> {
  const { summary: before } = await readRun(beforeDir)
  const { summary: now } = await readRun(nowDir)
  const bases = [await readBasis(beforeDir, before), await readBasis(nowDir, now)] as const
  const comparison = compareRuns(before, now, bases)
  const lines = comparisonLines(comparison).map((line) => cleanLine(line))
  console.log(flags.json ? JSON.stringify(comparison, null, 2) : lines.join('\n  '))
  if (!flags.failIfWorse) return
  if (comparison.worse.length > 0) process.exitCode = 1
  else if (comparison.compared === 0 || comparison.hasOtherOptions) process.exitCode = 2
}

async function showTrend(dir: string, file: string, flags: ReportFlags): Promise<void> {
  const { trend, ...recorded } = await recordRun(dir, file)
  const { runId, startedAt, isWorse, isAdded, isUnreadable } = recorded
  const run = `run ${runId} of ${startedAt.slice(0, 16).replace('T', ' ')} UTC`
  const added = isAdded ? `Added ${run}.` : `Nothing was added: the history had ${run} already.`
  const lines = [added, ...trendLines(trend)].map((line) => cleanLine(line))
  console.log(flags.json ? JSON.stringify({ ...recorded, ...trend }, null, 2) : lines.join('\n'))
  if (!flags.failIfWorse) return
  // The code of a merged run stays if it says more.
  if (isWorse) process.exitCode ||= 1
  else if (!isAdded || isUnreadable) process.exitCode ||= 2
}

/** Writes one report of these runs, or of all, into a new folder beside them. Returns its id. */
async function merge(reportsDir: string, names: readonly string[]): Promise<string> {
  const named = await Promise.all(names.map((name) => findRun(reportsDir, name)))
  const summary = await mergeRuns(names.length > 0 ? named : await runFolders(reportsDir))
  await writeReports(join(reportsDir, summary.runId), summary)
  process.exitCode = summary.exitCode
  return summary.runId
}

interface ShowOptions {
  /** The folder that holds the runs. */
  readonly reportsDir: string
  /** A run's id or the beginning of it; default: the newest. */
  readonly run?: string
  readonly stream: TerminalStream
  /** Wraps to the terminal's width; default: whether the stream is a terminal. */
  readonly isTTY?: boolean
  /** Default: as `isTTY`, unless NO_COLOR is set. */
  readonly color?: boolean
  readonly verbose?: boolean
}

/**
 * `zonefall report [RUN]`: prints a past run in the same way as at its end. If the run was killed
 * before it wrote its reports, they are made now from its files. A run that still continues is only
 * shown.
 *
 * @returns the summary, and the run's folder
 * @throws PreflightError when there is no such run; AggregateError when the reports can't be
 *   written.
 */
export async function showRun(
  options: ShowOptions,
): Promise<{ readonly summary: RunSummary; readonly dir: string }> {
  const dir = await findRun(options.reportsDir, options.run)
  const { summary, state } = await readRun(dir)
  if (state === 'killed') await writeReports(dir, summary, { latest: false, onlyMissing: true })
  const { stream } = options
  const isTTY = options.isTTY ?? ('isTTY' in stream && stream.isTTY === true)
  const style: LineStyle = {
    color: options.color ?? (isTTY && (process.env['NO_COLOR'] ?? '') === ''),
    columns: isTTY ? (stream.columns ?? 80) : undefined,
  }
  const { target } = summary
  const lines = [
    `run ${summary.runId}, ${summary.startedAt}, target ${target.kind} (${target.context}), ` +
      `tier ${summary.tier}, seed ${summary.seed}`,
    '',
    ...summary.results.flatMap((result) => resultLines(result, style)),
    '',
    ...summaryLines(summary, dir, { ...style, verbose: options.verbose === true }),
  ]
  stream.write(`${lines.join('\n')}\n`)
  return { summary, dir }
}
