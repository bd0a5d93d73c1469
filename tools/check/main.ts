import { join } from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { shellWord } from '../../lib/base/std/shell-word.ts'
import { addCounts, formatCounts, NONE } from './counts.ts'
import { changeSince } from './git.ts'
import { type LabTest, labTests } from './lab-tests.ts'
import { reachedTests } from './reached-tests.ts'
import { runStep } from './run-step.ts'
import { runTool } from './run-tool.ts'
import { selectionLines, selectLabTests } from './select.ts'
import { type CheckStep, checkSteps } from './steps.ts'
import { createView, leftOutLines } from './view.ts'

/**
 * `npm run check`: the project's own tests. Its last line is `N passed, N failed, N skipped`, over all
 * steps and tests.
 */

const ROOT = join(import.meta.dirname, '../..')

interface Flags {
  readonly only?: readonly string[]
  readonly changed?: string | true
  readonly plan?: true
}

async function main(interrupted: AbortSignal): Promise<number> {
  const flags = parse()
  const steps = chooseSteps(flags).filter(
    ({ name, group, onlyNamed }) =>
      flags.only?.some((one) => one === name || one === group) ?? !onlyNamed,
  )
  if (flags.plan) {
    for (const step of steps) {
      const { name, command, skip } = step
      console.log(`${name.padEnd(9)} ${skip?.() ?? command.map(shellWord).join(' ')}`)
      for (const line of leftOutLines(step)) console.log(line)
    }
    return 0
  }
  const show = createView()
  let total = NONE
  for (const step of steps) {
    if (interrupted.aborted) break
    show.begin(step)
    const result = await runStep(ROOT, step, interrupted, undefined, show.progress)
    show.end(step, result)
    total = addCounts(total, result.counts)
  }
  show.finish([formatCounts(total)])
  return total.failed > 0 || total.passed === 0 ? 1 : 0
}

function chooseSteps({ changed }: Flags): readonly CheckStep[] {
  const tests = labTests(ROOT)
  if (changed === undefined) return checkSteps(filesOf(tests.filter(({ tier }) => tier === 'ci')))
  const { base, files } = changeSince(ROOT, changed === true ? undefined : changed)
  const unitFiles = reachedTests(ROOT)(files)
  const selection = selectLabTests(files, tests)
  console.log(`Changed files since ${base}: ${files.length}.`)
  console.log(`Files of unit tests that they can reach: ${unitFiles.length}.`)
  console.log(`${selectionLines(selection).join('\n')}\n`)
  return checkSteps(filesOf(selection.chosen), { changed: files, unitFiles })
}

const filesOf = (tests: readonly LabTest[]): string[] => tests.map(({ file }) => file)

function parse(): Flags {
  const steps = checkSteps([])
  const names = [...new Set(steps.flatMap(({ name, group }) => [group ?? name, name]))]
  const add = (name: string, before: readonly string[] = []): readonly string[] => {
    if (!names.includes(name)) throw new InvalidArgumentError(`Steps are: ${names.join(', ')}.`)
    return [...before, name]
  }
  return new Command('npm run check --')
    .description("Runs the static checks, the unit tests, and CI's lab tests.")
    .option(
      '--changed [ref]',
      'run the tests that the changes since this commit can break (default: the upstream)',
    )
    .option('--only <step>', 'run this step alone; may be given more than once', add)
    .option('--plan', 'print what would run, and run nothing')
    .addHelpText(
      'after',
      `\nSteps:\n${steps.map(({ name, about }) => `  ${name.padEnd(9)} ${about}`).join('\n')}\n\n` +
        'static stands for the steps before the tests, and unit for quick and slow.\n\n' +
        'Examples:\n  npm run check -- --changed\n  npm run check -- --only lint --only unit\n',
    )
    .allowExcessArguments(false)
    .showHelpAfterError('--help lists the options. To run single files, use npx vitest run PATH.')
    .parse()
    .opts<Flags>()
}

await runTool(main)
