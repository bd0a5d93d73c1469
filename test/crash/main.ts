import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { explainApiError } from '../../lib/cluster/kube/client/cluster.ts'
import { ZonefallError } from '../../lib/base/model/errors.ts'
import { boundText, cleanLine, formatDuration } from '../../lib/base/std/text.ts'
import {
  CrashBench,
  type CrashCase,
  type CrashOutcome,
  RECOVERIES,
  type Recovery,
} from './crash-bench.ts'
import { CRASH_DEFECTS as DEFECTS, type CrashDefect } from './crash-hook.ts'
import {
  CRASH_FAULTS,
  type CrashFaultName,
  namedSteps,
  SINGLE_FAULTS as NAMES,
  takesCapacity,
} from './crash-faults.ts'

/**
 * The crash test kills the supervisor at the journal steps of each fault. One case does this:
 *
 * 1. It deploys a StatefulSet with a row on each volume, and starts a run that causes the fault and
 *    heals it.
 * 2. It kills the supervisor before or after one write to the journal, or when the fault is
 *    observed. Ten seconds later, no process of the run may be left.
 * 3. It recovers in one of four ways: by `cleanup`, by the next run, by a second clean-up after a
 *    killed one, or by `cleanup` without the run's folder.
 * 4. It checks that every node is usable, that every pod can read its row and write, and that the
 *    run has left nothing behind.
 *
 * A case also fails if its scenario fails before the kill, or if it never reaches a named step. With
 * `--every-step`, which takes over three hours for all faults, the journal may have no line that the
 * test has no step for. It prints one line per case, and last `N passed, N failed, N skipped`.
 *
 * The test can't show that a journal survives a power cut, because SIGKILL loses nothing that was
 * written. That depends on the fsync in `lib/base/std/ndjson.ts`.
 */

/** More steps than any fault has. It stops the test if a run never ends. */
const MAX_STEPS = 60

interface Flags {
  readonly fault?: readonly CrashFaultName[]
  readonly step?: CrashCase['step']
  readonly everyStep?: true
  readonly recovery?: Recovery
  readonly defect?: CrashDefect
  readonly lab: string
  readonly list?: true
}

async function main(): Promise<number> {
  const flags = parse()
  const { fault: chosen = NAMES } = flags
  if (flags.list) {
    for (const fault of chosen) console.log(`${fault}: ${namedSteps(fault).join(', ')}`)
    return 0
  }
  const counts = { passed: 0, failed: 0, skipped: 0 }
  const out = await mkdtemp(join(tmpdir(), 'zonefall-crash-'))
  const beganMs = performance.now()
  {
    await using bench = await CrashBench.start(flags.lab, out)
    for (const [index, fault] of chosen.entries()) {
      try {
        await crashFault(bench, fault, flags, counts)
      } catch (error) {
        // If the lab is broken, further results would mean nothing.
        counts.failed += 1
        counts.skipped = chosen.length - index - 1
        console.log(`✘  ${fault}: the lab is not as it should be: ${explainApiError(error)}`)
        break
      }
    }
  }
  if (counts.failed === 0) await rm(out, { recursive: true })
  console.log(`done in ${formatDuration(performance.now() - beganMs)}`)
  console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`)
  return counts.failed === 0 && counts.skipped === 0 && counts.passed > 0 ? 0 : 1
}

async function crashFault(
  bench: CrashBench,
  fault: CrashFaultName,
  flags: Flags,
  counts: Record<'passed' | 'failed', number>,
): Promise<void> {
  if (flags.step !== undefined || !flags.everyStep) {
    const steps = flags.step === undefined ? namedSteps(fault) : [flags.step]
    for (const step of steps) await crashAt(bench, { fault, step }, flags, counts)
    return
  }
  for (let step = 1; step <= MAX_STEPS; step += 1) {
    if (!(await crashAt(bench, { fault, step }, flags, counts))) return
  }
  counts.failed += 1
  console.log(`✘  ${fault}: not at its end after ${MAX_STEPS} steps; raise MAX_STEPS`)
}

/**
 * Runs the cases of one step, and prints and counts them.
 *
 * @returns whether a run got as far as this step
 */
async function crashAt(
  bench: CrashBench,
  { fault, step }: Pick<CrashCase, 'fault' | 'step'>,
  flags: Flags,
  counts: Record<'passed' | 'failed', number>,
): Promise<boolean> {
  const defect = flags.defect === undefined ? {} : { defect: flags.defect }
  let wasKilled = false
  for (const recovery of flags.recovery ? [flags.recovery] : recoveriesOf(step, fault)) {
    const outcome = await bench.run({ fault, step, recovery, ...defect })
    counts[outcome.problems.length === 0 ? 'passed' : 'failed'] += 1
    print(`${fault}:${step}`, recovery, outcome)
    wasKilled ||= outcome.killedAt !== undefined
  }
  return wasKilled
}

/** Chooses the way to recover. The cases take turns, and each fault begins with another way. */
function recoveriesOf(step: CrashCase['step'], fault: CrashFaultName): Recovery[] {
  const turn = typeof step === 'number' ? step : namedSteps(fault).indexOf(step)
  const found = RECOVERIES[(turn + CRASH_FAULTS.indexOf(fault)) % RECOVERIES.length] ?? 'cleanup'
  if (found !== 'elsewhere') return [found]
  // Only the lab can run out of capacity, and only EKS has records of runs. So an outage has fewer
  // steps on EKS, and the step of the same number on the lab is another one.
  if (fault === 'capacity-outage') return ['cleanup']
  return typeof step === 'number' && takesCapacity(fault) ? [found, 'cleanup'] : [found]
}

function print(id: string, recovery: Recovery, outcome: CrashOutcome): void {
  const { killedAt, problems, elapsedMs, recoveryMs } = outcome
  const mark = problems.length === 0 ? '✔' : '✘'
  const what = killedAt ? `${killedAt.text}; ${recovery}` : 'goes to its end'
  const times = `${formatDuration(elapsedMs)}, of this recovery ${formatDuration(recoveryMs)}`
  console.log(cleanLine(`${mark}  ${id.padEnd(48)} ${what} (${times})`))
  for (const problem of problems) console.log(boundText(`     ${cleanLine(problem)}`, 4000))
}

function parse(): Flags {
  const program = new Command('npx node test/crash/main.ts')
    .description("Kills the supervisor at the steps of each fault's journal; needs the lab.")
    .option('--fault <name>', 'this fault alone; may be given more than once', addFault)
    .option('--step <step>', 'this step alone: a name from --list, or a number from 1', parseStep)
    .option('--every-step', 'each step of the journal, and not only those of --list')
    .option('--recovery <how>', `always this one of ${RECOVERIES.join(', ')}`, recovery)
    .option('--defect <name>', `plant one, which must be red: ${DEFECTS.join(', ')}`, plantedDefect)
    .option('--lab <name>', 'which lab; one that is up is used and left up', 'crash-test')
    .option('--list', 'print the faults and their default steps, and run nothing')
    .addHelpText(
      'after',
      `\nFaults: ${NAMES.join(', ')}\n\nExample:\n  npx node test/crash/main.ts --fault power-cut --step 3`,
    )
    .allowExcessArguments(false)
    .parse()
  return program.opts<Flags>()
}

function addFault(value: string, before: readonly CrashFaultName[] = []): CrashFaultName[] {
  if (!isFault(value)) throw new InvalidArgumentError(`Faults are: ${NAMES.join(', ')}.`)
  return [...before, value]
}

function parseStep(value: string): CrashCase['step'] {
  if (/^[1-9]\d*$/.test(value)) return Number(value)
  if (NAMES.some((fault) => namedSteps(fault).includes(value))) return value
  throw new InvalidArgumentError('It must be a name from --list, or a number from 1.')
}

function recovery(value: string): Recovery {
  const found = RECOVERIES.find((known) => known === value)
  if (found === undefined) throw new InvalidArgumentError(`It is one of ${RECOVERIES.join(', ')}.`)
  return found
}

function plantedDefect(value: string): CrashDefect {
  const found = DEFECTS.find((known) => known === value)
  if (found === undefined) throw new InvalidArgumentError(`It is one of ${DEFECTS.join(', ')}.`)
  return found
}

function isFault(name: string): name is CrashFaultName {
  return CRASH_FAULTS.some((known) => known === name)
}

try {
  process.exitCode = await main()
} catch (error) {
  if (!(error instanceof ZonefallError)) throw error
  console.error(`error: ${error.message}`)
  process.exitCode = 3
}
