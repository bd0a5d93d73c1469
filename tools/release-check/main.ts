import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { collectScenarios } from '../../lib/runner/project/collect.ts'
import { INSTALL_ROOT as ROOT } from '../../lib/base/std/installation.ts'
import { isLocked, tryLock } from '../../lib/base/std/lock-file.ts'
import '../../test/setup.ts'
import { filesSince, headCommit } from '../check/git.ts'
import { labTests } from '../check/lab-tests.ts'
import { runTool, UsageError } from '../check/run-tool.ts'
import { MINUTE_MS, whyNoLab } from '../check/steps.ts'
import { createView } from '../check/view.ts'
import { readAttempts } from './attempts.ts'
import { allParts, type Part, type Parts } from './parts.ts'
import { LIMIT_MINUTES, partLines, planFor, sampleLines } from './plan.ts'
import { notYetPassed, report } from './report.ts'
import { runParts } from './run-parts.ts'

/** The time for starting, for ending the last part's processes, and for the report. */
const RESERVE_MINUTES = 2

interface Flags {
  readonly seed: number
  readonly only?: readonly string[]
  readonly plan?: true
}

async function main(signal: AbortSignal): Promise<number> {
  const flags = parse()
  const parts = allParts(labTests(ROOT), await collectScenarios())
  const plan = planFor(parts, flags.seed)
  const commit = headCommit(ROOT)
  const due =
    flags.only?.map((name) => partNamed(name, parts)) ??
    notYetPassed(plan.parts, readAttempts(ROOT, commit))
  console.log(`The release check of ${commit} has seed ${plan.seed}. These parts are due:`)
  console.log(`${partLines(due).join('\n')}\n`)
  if (flags.plan) {
    console.log(sampleLines(plan).join('\n'))
    if (filesSince(ROOT, commit).length > 0)
      console.log(
        '\nThe release check needs a clean working tree. Commit or undo your changes first.',
      )
    return 0
  }
  const noLab = whyNoLab()
  if (noLab !== undefined) throw new UsageError(`The release check can't run: ${noLab}.`)
  const lock = await tryLock('release-check', `The release check of ${commit}`)
  if (!isLocked(lock)) throw new UsageError(`${lock.what} has been running since ${lock.since}.`)
  const show = createView()
  const withinMs = (LIMIT_MINUTES - RESERVE_MINUTES) * MINUTE_MS
  await runParts(due, { root: ROOT, commit, withinMs, signal, show })
  const { lines, exitCode } = report(plan.parts, readAttempts(ROOT, commit))
  show.finish(['', ...sampleLines(plan), '', ...lines])
  return exitCode
}

function partNamed(name: string, { always, pools }: Parts): Part {
  const part = [...always, ...pools.flatMap(({ cases }) => cases)].find((one) => one.name === name)
  if (part === undefined) throw new UsageError(`There is no part ${name}. --plan names them all.`)
  return part
}

/** As the seed, it gives each release the next sample, and keeps the sample while a fix is tried. */
function countReleases(): number {
  const entries = readdirSync(join(ROOT, 'test/releases/released'), { withFileTypes: true })
  return entries.filter((entry) => entry.isDirectory()).length
}

function parse(): Flags {
  const seed = (text: string): number => {
    if (/^\d{1,9}$/.test(text)) return Number(text)
    throw new InvalidArgumentError('It must be a whole number from 0.')
  }
  return new Command('npm run release-check --')
    .description('Checks a commit for a release in at most six hours. It skips what has passed.')
    .option('--plan', 'print the parts that are due and the sample, and run nothing')
    .option(
      '--seed <number>',
      'choose the sample; the default counts the releases',
      seed,
      countReleases(),
    )
    .option(
      '--only <part>',
      'run this part, even if it has passed or is not in the sample; may be repeated',
      (name: string, before: readonly string[] | undefined) => [...(before ?? []), name],
    )
    .addHelpText(
      'after',
      '\nExit codes: 0 all parts passed, 1 a part failed, 2 a part has no result, 3 refused.',
    )
    .allowExcessArguments(false)
    .parse()
    .opts<Flags>()
}

await runTool(main)
