import type { RunSummary } from '../../base/model/summary.ts'
import { collectGarbage } from '../../base/std/heap.ts'
import { terminationNotice } from '../preflight/termination-notice.ts'
import { reportRun } from '../results/report-run.ts'
import { checkAndOpen } from './check-and-open.ts'
import { HarnessErrors } from './harness-errors.ts'
import { runScenarios } from './run-scenarios.ts'
import type { SuperviseOptions } from './supervise-options.ts'
import { undoRun } from './undo-run.ts'
import { watchConsent } from './watch-consent.ts'
import { recordKept } from './kept-deployment.ts'
import { EvictionGuard } from './eviction-guard.ts'

export interface SuperviseResult {
  readonly dir: string
  readonly summary: RunSummary
}

/**
 * Conducts a planned run: check, run, undo, report. The last two follow however the scenarios end.
 *
 * @throws PreflightError or LabError before it has changed anything; InterruptedError after an
 * interrupt before the first scenario, or after the second interrupt
 */
export async function superviseRun(options: SuperviseOptions): Promise<SuperviseResult> {
  const held = new AsyncDisposableStack()
  const errors = new HarnessErrors()
  const notice = terminationNotice(options.selected, options.target)
  if (notice !== undefined) options.reporter.message(notice)
  try {
    const opened = await checkAndOpen(options, held)
    // The checks have read all pods of the cluster, and a worker is about to do the same.
    collectGarbage(true)
    const watch = held.use(watchConsent(opened, options))
    const guard = held.use(new EvictionGuard(opened.run))
    const ran = await runScenarios(opened, options, errors)
    await watch[Symbol.asyncDispose]()
    const { whyStopped } = options.interrupts
    const undone = await undoRun(opened, { ...ran, guard }, options, errors)
    // Without this record, the next run only deploys again.
    await recordKept(opened.run).catch(() => undefined)
    const summary = await reportRun(opened.run, opened.earlier, {
      ...undone,
      whyMissing: ran.whyMissing,
      harnessErrors: errors.texts,
      whyStopped,
      interruptedBy: options.interrupts.reason,
    })
    return { dir: opened.run.dir, summary }
  } finally {
    await held.disposeAsync()
  }
}
