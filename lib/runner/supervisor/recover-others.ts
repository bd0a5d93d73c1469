import { statusOf } from '../../cluster/kube/client/cluster.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { Reporter } from '../../report/reporter.ts'
import type { StartedTarget } from '../../cluster/targets/target.ts'
import { findRunsOn, type FoundRuns } from './restore-runs.ts'
import type { RunLease } from '../run/run-lease.ts'
import { findInterruptedRuns, hasLease, type InterruptedRun, recoverRun } from './recover.ts'
import type { SuperviseOptions } from './supervise-options.ts'
import { readRunFolders } from '../run/run-folders.ts'

type Options = Pick<SuperviseOptions, 'out' | 'target' | 'interrupts'> & {
  readonly reporter: Pick<Reporter, 'message' | 'step'>
}

/**
 * Undoes the dead runs in the folder on a target, except those with `--keep` and those that need
 * a cluster's Lease: see `recoverRecorded`.
 *
 * @throws PreflightError if something can't be undone
 */
export async function recoverOthers(options: Options): Promise<void> {
  const { out, target } = options
  for (const { text } of (await readRunFolders(out)).unreadable) options.reporter.message(text)
  const found = await findInterruptedRuns(out)
  const own = found.filter(({ file }) => !hasLease(file) && file.lockKey === target.lockKey)
  await undoRuns(own.filter(isDead), options)
}

/**
 * Undoes the dead runs that a target has records of, except those with `--keep`.
 *
 * @throws PreflightError if another run uses the cluster, or something can't be undone
 */
export async function recoverRecorded(
  started: StartedTarget,
  lease: RunLease,
  options: Options,
): Promise<void> {
  let found: FoundRuns
  try {
    await lease.check(options.interrupts.first)
    found = await findRunsOn(started, options.out)
  } catch (error) {
    // The preflight checks come next. They refuse the run and name the missing right.
    if (statusOf(error) === 403) return
    throw error
  }
  await undoRuns(found.runs.filter(isDead), options, lease)
  if (found.unreadable.length === 0) return
  throw new PreflightError(found.unreadable.map(({ text }) => text).join(' '), {
    hint: UNREADABLE_HINT,
  })
}

/** What to do about a run that can't be read. */
export const UNREADABLE_HINT =
  "Run cleanup with the version of zonefall that wrote it. If only the run's folder is damaged, move it away: cleanup then uses the cluster's record."

function isDead({ state }: InterruptedRun): boolean {
  return state !== 'kept'
}

/** @throws PreflightError if one of the runs can't be undone */
export async function undoRuns(
  runs: readonly InterruptedRun[],
  { reporter, target, interrupts }: Options,
  lease?: RunLease,
): Promise<void> {
  for (const run of runs) {
    // This can take minutes, as when Kubernetes waits before it takes a volume off a lost node.
    const step = { id: 'recover', text: `Undo what run ${run.file.runId} has left` }
    reporter.step({ ...step, state: 'begin' })
    const { text, outcome, hint } = await recoverRun(run, {
      holdsLockOf: target.lockKey,
      ...(lease ? { lease } : {}),
      // The first interrupt asks for an orderly end, which includes the undo.
      signal: interrupts.second,
      tell: (said) => reporter.message(said),
    })
    reporter.step({ ...step, state: outcome === 'undone' || outcome === 'gone' ? 'end' : 'fail' })
    reporter.message(text)
    interrupts.first.throwIfAborted()
    if (outcome === 'refused') throw new PreflightError(text, hint === undefined ? {} : { hint })
    if (outcome === 'unreachable') {
      throw new PreflightError(text, {
        hint:
          target.kind === 'lab'
            ? 'Try again, or take the lab down: npx zonefall lab down'
            : `When the cluster can be reached again: npx zonefall cleanup --run ${run.file.runId}`,
      })
    }
    if (outcome === 'failed') {
      throw new PreflightError(`The changes of an earlier run could not be undone. ${text}`, {
        hint: 'To try again: npx zonefall cleanup',
      })
    }
  }
}
