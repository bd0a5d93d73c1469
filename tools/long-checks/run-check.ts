import { Command, InvalidArgumentError } from 'commander'
import { INSTALL_ROOT as ROOT } from '../../lib/base/std/installation.ts'
import { isLocked, tryLock } from '../../lib/base/std/lock-file.ts'
import { filesSince, headCommit } from '../check/git.ts'
import { UsageError } from '../check/run-tool.ts'
import { MINUTE_MS } from '../check/steps.ts'
import { whyNoLab } from '../check/unfit-host.ts'
import { createView } from '../check/view.ts'
import { readAttempts } from './attempts.ts'
import { type Part, partLines } from './part.ts'
import { markdownReport, notYetPassed, report } from './report.ts'
import { runParts } from './run-parts.ts'

/** A list of parts that runs on one commit, in as many calls as it takes. */
export interface LongCheck {
  /** The subject of a sentence: `The release check`. */
  readonly title: string
  /** It has a folder of results for each commit. From the project's root. */
  readonly folder: string
  readonly parts: readonly Part[]
  /** The parts that `--only` can name. Default: `parts`. */
  readonly known?: readonly Part[]
}

export interface CheckFlags {
  readonly only?: readonly string[]
  readonly minutes?: number
  readonly plan?: true
  readonly summary?: true
}

/** The command line that all long checks share. */
export function checkCommand(script: string, description: string): Command {
  return new Command(`npm run ${script} --`)
    .description(`${description} It skips what has passed on this commit.`)
    .option('--plan', 'print the parts that are due, and run nothing')
    .option('--summary', 'print the results so far as Markdown, and run nothing')
    .option('--minutes <number>', 'end after this time, whatever is left to do', (text: string) => {
      if (/^[1-9]\d{0,3}$/.test(text)) return Number(text)
      throw new InvalidArgumentError('It must be a whole number from 1 to 9999.')
    })
    .option(
      '--only <part>',
      'run this part, even if it has passed; may be repeated',
      (name: string, before: readonly string[] | undefined) => [...(before ?? []), name],
    )
    .addHelpText(
      'after',
      '\nExit codes: 0 all parts passed, 1 a part failed, 2 a part has no result, 3 refused.',
    )
    .allowExcessArguments(false)
}

/** @returns the exit code */
export async function runCheck(
  check: LongCheck,
  flags: CheckFlags,
  signal: AbortSignal,
): Promise<number> {
  const { title, parts } = check
  const commit = headCommit(ROOT)
  const folder = `${check.folder}/${commit}`
  const before = readAttempts(ROOT, folder)
  if (flags.summary) {
    const { lines, exitCode } = markdownReport(title, parts, before)
    console.log(lines.join('\n'))
    return exitCode
  }
  const due = flags.only?.map((name) => partNamed(name, check)) ?? notYetPassed(parts, before)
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

function partNamed(name: string, { parts, known = parts }: LongCheck): Part {
  const part = known.find((one) => one.name === name)
  if (part !== undefined) return part
  const names = known.map((one) => one.name).toSorted()
  throw new UsageError(`There is no part ${name}. These are all parts:\n${names.join('\n')}`)
}
