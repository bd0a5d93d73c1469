import { randomBytes } from 'node:crypto'
import { existsSync, lstatSync } from 'node:fs'
import { appendFile, mkdir, rename, rm, symlink } from 'node:fs/promises'
import { basename, dirname, join, resolve } from 'node:path'
import type { RunSummary } from '../base/model/summary.ts'
import { syncDirectory, writeFileAtomic } from '../base/std/atomic-file.ts'
import { redactData, secretsOfEnvironment } from '../base/std/redact.ts'
import { toHtml } from './html.ts'
import { toReportJson } from './json.ts'
import { toJunitXml } from './junit.ts'
import type { Trend } from './history/trend.ts'
import { toMarkdown, trendMarkdown } from './markdown.ts'
import { readTimeline } from './records.ts'
import { messageOf } from '../base/std/message-of.ts'

/** The reports in the order in which they are written: CI's files come first. */
const REPORT_FILES = ['junit.xml', 'summary.md', 'report.json', 'report.html'] as const

/**
 * Writes `junit.xml`, `summary.md`, `report.json` and `report.html` into the run's folder, and makes
 * `latest` beside it point there. Each file is complete or absent. If one can't be written, the
 * others still are. In GitHub Actions, adds the summary to the page of the job.
 *
 * Secrets are hidden: those of `target.aws`, of this process's environment, and any others that are
 * given.
 *
 * @throws AggregateError when a file could not be written; it names each.
 */
export async function writeReports(
  dir: string,
  summary: RunSummary,
  options: {
    readonly secrets?: readonly string[]
    /** Default true; false for a run that is not the newest. */
    readonly latest?: boolean
    /** For a past run: the reports that it has stay as they are. */
    readonly onlyMissing?: true
    /** Adds the trend to the reports for people, and leaves the others as they are. */
    readonly trend?: Trend
  } = {},
): Promise<void> {
  const secrets = [...secretsOf(summary), ...(options.secrets ?? [])]
  const safe = redactData(withoutKeys(summary), secrets)
  const errors: Error[] = []
  const attempt = async (name: string, work: () => Promise<void>): Promise<void> => {
    if (options.onlyMissing && existsSync(resolve(dir, name))) return
    try {
      await work()
    } catch (error) {
      const why = messageOf(error)
      errors.push(new Error(`${resolve(dir, name)} could not be written: ${why}`, { cause: error }))
    }
  }
  await mkdir(dir, { recursive: true })
  const [junit, short, json, page] = REPORT_FILES
  const trend = options.trend && redactData(options.trend, secrets)
  const namesFiles = process.env['GITHUB_ACTIONS'] === 'true'
  if (!trend)
    await attempt(junit, () => writeFileAtomic(join(dir, junit), toJunitXml(safe, { namesFiles })))
  await attempt(short, () =>
    writeFileAtomic(join(dir, short), toMarkdown(safe) + trendMarkdown(trend)),
  )
  if (!trend) await attempt(json, () => writeFileAtomic(join(dir, json), toReportJson(safe)))
  await attempt(page, () =>
    writeFileAtomic(
      join(dir, page),
      toHtml(safe, redactData(readTimeline(join(dir, safe.timelineFile)), secrets), trend),
    ),
  )
  const shown = process.env['GITHUB_STEP_SUMMARY'] ?? ''
  if (trend && shown !== '') await attempt(shown, () => appendFile(shown, trendMarkdown(trend)))
  if (options.latest !== false) {
    await attempt('../latest', () => pointLatestAt(dir))
    if (shown !== '') await attempt(shown, () => appendFile(shown, toMarkdown(safe)))
  }
  if (errors.length > 0) {
    throw new AggregateError(errors, errors.map((error) => error.message).join('; '))
  }
}

/** Makes `latest` beside a run's folder point to it; the link is never missing in between. */
export async function pointLatestAt(dir: string): Promise<void> {
  const parent = dirname(dir)
  if (lstatSync(join(parent, 'latest'), { throwIfNoEntry: false })?.isSymbolicLink() === false) {
    throw new Error('it exists, and is no link')
  }
  const beside = join(parent, `.latest.${randomBytes(4).toString('hex')}.tmp`)
  try {
    await symlink(basename(dir), beside)
    await rename(beside, join(parent, 'latest'))
  } catch (error) {
    await rm(beside, { force: true })
    throw error
  }
  await syncDirectory(parent)
}

/** Removes the AWS keys and the account. */
function withoutKeys(summary: RunSummary): RunSummary {
  const { aws, ...target } = summary.target
  if (aws === undefined) return summary
  const { accessKeyId: _id, secretAccessKey: _secret, account: _account, ...access } = aws
  return { ...summary, target: { ...target, aws: access } }
}

/** Values that must not appear anywhere in a report. */
function secretsOf({ target: { aws } }: RunSummary): string[] {
  return [aws?.accessKeyId ?? '', aws?.secretAccessKey ?? '', ...secretsOfEnvironment()]
}
