import { join } from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { shellWord } from '../../lib/base/std/shell-word.ts'
import { addCounts, formatCounts, NONE } from './counts.ts'
import { changeSince } from './git.ts'
import { type LabTest, labTests } from './lab-tests.ts'
import { runStep } from './run-step.ts'
import { runTool } from './run-tool.ts'
import { selectionLines, selectLabTests } from './select.ts'
import { checkSteps } from './steps.ts'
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
  const files = chooseLabTests(flags).map(({ file }) => file)
  const steps = checkSteps(files).filter(
    ({ name, onlyNamed }) => flags.only?.includes(name) ?? !onlyNamed,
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

function chooseLabTests({ changed }: Flags): readonly LabTest[] {
  const tests = labTests(ROOT)
  if (changed === undefined) return tests.filter(({ tier }) => tier === 'ci')
  const { base, files } = changeSince(ROOT, changed === true ? undefined : changed)
  const selection = selectLabTests(files, tests)
  console.log(`Changed files since ${base}: ${files.length}.`)
  console.log(`${selectionLines(selection).join('\n')}\n`)
  return selection.chosen
}

function parse(): Flags {
  const steps = checkSteps([])
  const names = steps.map(({ name }) => name)
  const add = (name: string, before: readonly string[] = []): readonly string[] => {
    if (!names.includes(name)) throw new InvalidArgumentError(`Steps are: ${names.join(', ')}.`)
    return [...before, name]
  }
  return new Command('npm run check --')
    .description("Runs the static checks, the unit tests, and CI's lab tests.")
    .option(
      '--changed [ref]',
      'run the lab tests that the changes since this commit can break (default: the upstream)',
    )
    .option('--only <step>', 'run this step alone; may be given more than once', add)
    .option('--plan', 'print what would run, and run nothing')
    .addHelpText(
      'after',
      `\nSteps:\n${steps.map(({ name, about }) => `  ${name.padEnd(9)} ${about}`).join('\n')}\n\n` +
        'Examples:\n  npm run check -- --changed\n  npm run check -- --only lint --only unit\n',
    )
    .allowExcessArguments(false)
    .parse()
    .opts<Flags>()
}

await runTool(main)
