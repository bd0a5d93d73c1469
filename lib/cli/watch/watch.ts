import { resolve } from 'node:path'
import { CleanupError } from '../../base/model/errors.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { INTERRUPT_CODES } from '../../base/model/summary.ts'
import type { RunRequest } from '../../runner/plan/choose-run.ts'
import { planRun, type RunPlan } from '../../runner/plan/plan-run.ts'
import { collectScenarios } from '../../runner/project/collect.ts'
import { projectRoot } from '../../runner/config/root.ts'
import { Interrupts } from '../../runner/supervisor/interrupts.ts'
import { findKeptRuns } from '../../runner/supervisor/kept-deployment.ts'
import { recoverRun } from '../../runner/supervisor/recover.ts'
import { reportError } from '../report-error.ts'
import { HeldLab } from './held-lab.ts'
import { affectedBy, SavedFiles } from './saved-files.ts'

/**
 * `run --watch`: a run for each save, until a signal comes. Each keeps its deployment for the next.
 *
 * @throws the error of the first run; CleanupError if the last deployment can't be removed
 */
export async function watchScenarios(
  known: readonly ScenarioInfo[],
  request: RunRequest,
  conduct: (planned: RunPlan) => Promise<void>,
): Promise<void> {
  const files = new SavedFiles(projectRoot())
  const first = await planRun(known, request)
  const lab = new HeldLab()
  const runKept = async (planned: RunPlan): Promise<void> => {
    await conduct({
      ...planned,
      target: lab.hold(planned.target),
      options: { ...planned.options, keep: true },
    })
    // A fault may have replaced a machine.
    if (planned.selected.some(({ options }) => options.faults?.length)) lab.forgetNodes()
  }
  const interrupts = new Interrupts()
  const stopListening = interrupts.listen(() => undefined)
  try {
    await runKept(first)
    while (!interrupts.first.aborted) {
      console.log('\nWaiting for a file in scenarios/ to be saved. Ctrl-C ends.')
      const saved = await files.next(interrupts.first)
      if (saved.length === 0) break
      console.log(`Saved: ${saved.join(', ')}`)
      try {
        const planned = await planRun(await collectScenarios(undefined, request.filters), request)
        const selected = affectedBy(saved, planned.selected)
        if (selected.length > 0 && !interrupts.first.aborted)
          await runKept({ ...planned, selected })
      } catch (error) {
        reportError(error)
        lab.forgetNodes()
      }
    }
    const { reason = 'SIGINT' } = interrupts
    // As in any run, something that could not be undone counts for more.
    if (reason !== 'time-limit' && process.exitCode !== 4)
      process.exitCode = INTERRUPT_CODES[reason]
  } finally {
    await lab.release()
    if (!request.keep) await undoKept(resolve(request.out), interrupts.second)
    stopListening()
  }
}

async function undoKept(out: string, signal: AbortSignal): Promise<void> {
  const own = (await findKeptRuns(out)).filter(
    ({ file }) =>
      file.supervisor.pid === process.pid && file.startedAtEpochMs >= performance.timeOrigin,
  )
  for (const run of own.toReversed()) {
    console.log('Removing the database.')
    const { outcome, text } = await recoverRun(run, { signal })
    if (outcome !== 'undone' && outcome !== 'gone') {
      throw new CleanupError(text, { hint: 'npx zonefall cleanup tries again.' })
    }
  }
}
