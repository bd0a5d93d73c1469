import { resolve } from 'node:path'
import type { Command } from 'commander'
import { Interrupts } from '../runner/supervisor/interrupts.ts'
import { superviseRun } from '../runner/supervisor/supervisor.ts'
import { asksForFix } from '../report/answer.ts'
import { createReporter } from '../report/terminal.ts'
import { toReportJson } from '../report/json.ts'
import { refuseUnfitHost } from '../cluster/targets/lab-host.ts'
import { endWithCancelledStep } from './cancelled-step.ts'
import { commandLineOf } from './command-line.ts'
import { chartAdvice } from './chart-advice.ts'
import { reportAnswers } from './answer-at-once.ts'
import { type PlanFlags, readRequest } from './read-request.ts'
import { discoveryText } from '../discovery/existing/describe.ts'
import { refuseAboveBudget } from '../runner/plan/cost/budget.ts'
import { loadPrices } from '../runner/plan/cost/prices.ts'
import { describePlan } from '../runner/plan/describe-plan.ts'
import { planRun, type RunPlan } from '../runner/plan/plan-run.ts'
import { tellOnce } from '../runner/project/notices.ts'
import type { SuperviseOptions } from '../runner/supervisor/supervise-options.ts'
import { PreflightError } from '../base/model/errors.ts'

interface RunFlags extends PlanFlags {
  readonly verbose?: boolean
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
  endWithCancelledStep()
  checkDebugging(filters, flags)
  const asked = await readRequest(filters, { ...flags, ...(flags.inspect && { parallel: 1 }) })
  if ('evident' in asked) return reportAnswers(asked.evident, flags)
  if (flags.target === 'lab') await refuseUnfitHost()
  const { known, request } = asked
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

async function conduct(planned: RunPlan, flags: RunFlags, command: Command): Promise<void> {
  for (const line of Object.values(planned.discoveries).flatMap(discoveryText)) console.error(line)
  for (const note of planned.notes) tellOnce(note)
  if (flags.budgetUsd !== undefined) {
    refuseAboveBudget(await describePlan(planned, await loadPrices(flags.prices)), flags.budgetUsd)
  }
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
  if (flags.json) process.stdout.write(toReportJson(summary))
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
