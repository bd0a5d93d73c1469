import { Command, InvalidArgumentError } from 'commander'
import { INSTALL_ROOT as ROOT } from '../../lib/base/std/installation.ts'
import { isLocked, tryLock } from '../../lib/base/std/lock-file.ts'
import { filesSince, headCommit } from '../check/git.ts'
import { UsageError } from '../check/run-tool.ts'
import { MINUTE_MS } from '../check/steps.ts'
import { whyNoLab } from '../check/unfit-host.ts'
import { createView } from '../check/view.ts'
import { readAttempts } from './attempts.ts'
import { type Choice, chooseParts, type Job, type LongCheck } from './choose-parts.ts'
import { partLines } from './part.ts'
import { markdownReport, notYetPassed, report } from './report.ts'
import { runParts } from './run-parts.ts'

interface CheckFlags extends Choice {
  readonly again?: true
  readonly minutes?: number
  readonly plan?: true
  readonly summary?: true
}

const NOTES = `
It needs root and a clean working tree. After Ctrl-C or a failure, type the same command to go on.
Each part has a time limit, and fails if it skips a scenario or runs no test. The report names the
tests that were skipped, and each failure on this commit, even if a later attempt has passed.

Exit codes: 0 all parts passed, 1 a part failed, 2 a part has no result, 3 refused.
They cover the chosen parts, and all others that have run on this commit.`

/** Reads the command line that all long checks share. */
export function parseFlags(script: string, description: string): CheckFlags {
  const program = new Command(`npm run ${script} --`)
    .description(`${description} It skips what has passed on this commit.`)
    .argument('[filter...]', "a piece of a part's name, a test's file or a scenario's id")
    .option('--again', 'also run the parts that have passed')
    .option('--plan', 'print the parts that are due, and run nothing')
    .option('--summary', 'print the results so far as Markdown, and run nothing')
    .option('--minutes <number>', 'end after this time, whatever is left to do', parseMinutes)
    .option('--job <n/m>', 'split the parts into m jobs, and run only job n', parseJob)
    .addHelpText('after', NOTES)
    .parse()
  return { ...program.opts(), filters: program.args }
}

function parseMinutes(text: string): number {
  if (/^[1-9]\d{0,3}$/.test(text)) return Number(text)
  throw new InvalidArgumentError('It must be a whole number from 1 to 9999.')
}

function parseJob(text: string): Job {
  const [, index = 0, count = 0] = /^(\d\d?)\/(\d\d?)$/.exec(text)?.map(Number) ?? []
  if (index >= 1 && index <= count) return { index, count }
  throw new InvalidArgumentError('It must look like 2/3.')
}

/** @returns the exit code */
export async function runCheck(
  check: LongCheck,
  flags: CheckFlags,
  signal: AbortSignal,
): Promise<number> {
  const { title, parts } = chooseParts(check, flags)
  const commit = headCommit(ROOT)
  const folder = `${check.folder}/${commit}`
  const before = readAttempts(ROOT, folder)
  if (flags.summary) {
    const { lines, exitCode } = markdownReport(title, parts, before)
    console.log(lines.join('\n'))
    return exitCode
  }
  const due = flags.again ? parts : notYetPassed(parts, before)
  console.log(`${title} has these parts due on commit ${commit.slice(0, 8)}:`)
  console.log(`${partLines(due).join('\n')}\n`)
  if (flags.plan) {
    if (filesSince(ROOT, commit).length > 0) {
      console.log('They need a clean working tree. Commit or undo your changes first.')
    }
    return 0
  }
  const noLab = whyNoLab()
  if (noLab !== undefined) throw new UsageError(`${title} can't run: ${noLab}.`)
  const lock = await tryLock('long-check', title)
  if (!isLocked(lock)) throw new UsageError(`${lock.what} has been running since ${lock.since}.`)
  const show = createView()
  const withinMs = (flags.minutes ?? Infinity) * MINUTE_MS
  await runParts(due, { root: ROOT, commit, folder, withinMs, signal, show })
  const { lines, exitCode } = report(title, parts, readAttempts(ROOT, folder))
  show.finish(['', ...lines])
  return exitCode
}
