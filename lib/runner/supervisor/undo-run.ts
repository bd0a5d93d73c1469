import { join } from 'node:path'
import { explainApiError } from '../../cluster/kube/client/cluster.ts'
import { CleanupError } from '../../base/model/errors.ts'
import { notSeenHealthyIn } from '../../base/model/journal.ts'
import { withHealthWarning } from '../../base/model/summary.ts'
import { messageOf } from '../../base/std/message-of.ts'
import type { StartedTarget } from '../../cluster/targets/target.ts'
import { cleanUp, type CleanUpResult } from '../undo/clean-up.ts'
import { copyLogs } from '../worker/collect-logs.ts'
import { InterruptedError, type Interrupts } from './interrupts.ts'
import { type Run, RUN_FILES } from '../run/run.ts'
import { visibly } from './steps.ts'
import type { SuperviseOptions } from './supervise-options.ts'
import type { HarnessErrors } from './harness-errors.ts'
import type { OpenedRun } from './check-and-open.ts'
import { collectNamespaces, type ScenariosEnd } from './run-scenarios.ts'
import type { EvictionGuard } from './eviction-guard.ts'

/**
 * Undoes what the scenarios left, compares the leak list, and stops the target.
 *
 * @throws InterruptedError after the second interrupt; CleanupError if the run has lost its Lease
 */
export async function undoRun(
  { run, started }: OpenedRun,
  { recording, guard }: ScenariosEnd & { readonly guard: EvictionGuard },
  options: SuperviseOptions,
  errors: HarnessErrors,
): Promise<CleanUpResult> {
  const { interrupts, reporter } = options
  const { labIsBroken } = interrupts
  let cleaned = labIsBroken.aborted ? undefined : await cleanUpVisibly(run, options)
  // Also if it broke during the undo, whose errors would hide the cause.
  if (cleaned === undefined || labIsBroken.aborted) {
    errors.texts.unshift(messageOf(labIsBroken.reason))
    cleaned = { undoErrors: [], leaks: [] }
  }
  const evicted = await guard.end(AbortSignal.any([interrupts.second, labIsBroken]))
  cleaned = { ...cleaned, undoErrors: [...cleaned.undoErrors, ...evicted] }
  await recording[Symbol.asyncDispose]()
  if (interrupts.second.aborted) throw stoppedAtOnce(run, started, interrupts)
  if (cleaned.undoErrors.length > 0 || cleaned.leaks.length > 0) {
    // A missing log must not hide the failed undo behind another exit code.
    await collectNamespaces(run, 'after-undo', interrupts.second).catch(() => undefined)
  }
  const { logsDir } = started
  if (logsDir !== undefined) {
    await errors.attempt('The logs of the lab could not be copied', () =>
      copyLogs(logsDir, join(run.dir, RUN_FILES.logs, 'lab')),
    )
  }
  await errors.attempt('The target could not be stopped', () =>
    visibly(reporter, run, 'target.down', 'Stop the target', () => started.stop()),
  )
  return cleaned
}

async function cleanUpVisibly(run: Run, options: SuperviseOptions): Promise<CleanUpResult> {
  const { reporter, interrupts } = options
  const { keep } = run.options
  const signal = AbortSignal.any([interrupts.second, interrupts.labIsBroken])
  try {
    return await visibly(reporter, run, 'cleanup', 'Undo what is left, and look for leaks', () =>
      cleanUp(run, { keep, signal, tell: (text) => reporter.message(text) }),
    )
  } catch (error) {
    return {
      undoErrors: [`The clean-up broke: ${explainApiError(error)}`],
      leaks: [],
      notSeenHealthy: notSeenHealthyIn(run.journal.pending()),
    }
  }
}

function stoppedAtOnce(run: Run, started: StartedTarget, { reason, second }: Interrupts): Error {
  if (second.reason instanceof CleanupError) return second.reason
  const rest = started.owned
    ? 'The lab is taken down, so nothing is left.'
    : `${run.journal.pending().length} changes are not undone: npx zonefall cleanup --run ${run.id}`
  return new InterruptedError(
    reason ?? 'SIGINT',
    withHealthWarning(notSeenHealthyIn(run.journal.pending()), `Stopped at once. ${rest}`),
  )
}
