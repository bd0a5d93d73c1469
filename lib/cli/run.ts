import { resolve } from 'node:path'
import type { Command } from 'commander'
import { collectScenarios } from '../runner/project/collect.ts'
import { Interrupts } from '../runner/supervisor/interrupts.ts'
import { superviseRun } from '../runner/supervisor/supervisor.ts'
import { asksForFix } from '../report/answer.ts'
import { createReporter } from '../report/terminal.ts'
import { toReportJson } from '../report/json.ts'
import { redactData } from '../base/std/redact.ts'
import { refuseUnfitHost } from '../cluster/targets/lab-host.ts'
import { chartAdvice, type ChartFlags } from './chart-advice.ts'
import { commandLineOf } from './command-line.ts'
import { evidentAnswers, reportAnswers } from './answer-at-once.ts'
import { checkManifests, checkSabotage, nameManifests } from '../runner/plan/check-options.ts'
import type { RunRequest } from '../runner/plan/choose-run.ts'
import { type CostLimit, planRun } from '../runner/plan/plan-run.ts'
import type { SuperviseOptions } from '../runner/supervisor/supervise-options.ts'
import { PreflightError } from '../base/model/errors.ts'
import type { PlannedRun } from '../runner/plan/planned-run.ts'

interface RunFlags extends Omit<RunRequest, 'filters'>, CostLimit, ChartFlags {
  readonly verbose?: boolean
  readonly json?: boolean
  readonly watch?: true
  readonly inspect?: true
  readonly inspectPort?: number
}

const INSPECT_PORT = 9229

/** A run from top to bottom. `applySettings` has loaded the project's settings and setups. */
export async function run(
  filters: readonly string[],
  flags: RunFlags,
  command: Command,
): Promise<void> {
  checkDebugging(filters, flags)
  const sabotage = checkSabotage(flags.target)
  // The manifests come first, because it takes seconds to collect the scenarios.
  const manifests = await nameManifests(flags.manifests ?? {}, filters, flags.settings)
  const evident = await evidentAnswers(manifests, filters, flags)
  if (evident.length > 0) return reportAnswers(evident, flags)
  if (flags.target === 'lab') await refuseUnfitHost()
  await checkManifests(manifests)
  const known = await collectScenarios()

  const request = { ...flags, filters, manifests, sabotage, ...(flags.inspect && { parallel: 1 }) }
  if (flags.watch) {
    const { watchScenarios } = await import('./watch/watch.ts')
    return watchScenarios(known, request, (planned) => conduct(planned, flags, command))
  }
  await conduct(await planRun(known, request), flags, command)
}

function checkDebugging(filters: readonly string[], { watch, inspect, target }: RunFlags): void {
  // A saved file must not break a shared cluster, and a paused worker can't end a harmful fault.
  if ((watch ?? inspect) && target !== 'lab') {
    throw new PreflightError(`${watch ? '--watch' : '--inspect'} works only with --target lab.`)
  }
  if (watch && filters.length === 0) {
    throw new PreflightError('--watch needs a filter that names the scenarios.', {
      hint: 'For example: npx zonefall run --watch orders/stock',
    })
  }
}

async function conduct(planned: PlannedRun, flags: RunFlags, command: Command): Promise<void> {
  using terminal = openTerminal(flags)
  const { reporter, interrupts } = terminal
  const out = resolve(flags.out)
  const inspectPort = flags.inspect && (flags.inspectPort ?? INSPECT_PORT)
  const { dir, summary } = await superviseRun({
    ...planned,
    // A resumed run has the command line of the first.
    options: { ...(!flags.resume && { commandLine: commandLineOf(command) }), ...planned.options },
    reporter,
    interrupts,
    out,
    inspectPort,
  })

  reporter.finish(summary, dir)
  // Scripts read the counts in the last line of stdout.
  if (asksForFix(summary)) for (const line of chartAdvice(flags.surveyCommands)) console.error(line)
  if (flags.json) process.stdout.write(toReportJson(redactData(summary)))
  process.exitCode = summary.exitCode
}

/** Shows the run's progress, and listens to signals until it is disposed. */
function openTerminal(
  flags: RunFlags,
): Pick<SuperviseOptions, 'reporter' | 'interrupts'> & Disposable {
  const reporter = createReporter({
    stream: flags.json ? process.stderr : process.stdout,
    detail: flags.verbose ? 'steps' : 'story',
  })
  const interrupts = new Interrupts()
  const stopListening = interrupts.listen((reason, isSecond) =>
    reporter.message(
      isSecond
        ? `${reason} again: stopping at once.`
        : `${reason}: stopping the scenarios, then undoing and reporting.` +
            (interrupts.hasTerminal ? ' A second Ctrl-C stops at once.' : ''),
    ),
  )
  return { reporter, interrupts, [Symbol.dispose]: stopListening }
}
