import { explainApiError } from '../../cluster/kube/client/cluster.ts'
import { notSeenHealthyIn } from '../../base/model/journal.ts'
import { withHealthWarning } from '../../base/model/summary.ts'
import { within } from '../../base/std/poll.ts'
import { leakScope } from './leaks/leak-scope.ts'
import { compareResourceSnapshots, type LeakScope, settledLeaks } from './leaks/leaks.ts'
import { endOpenFaults } from '../run/fault-events.ts'
import { namespaceOfRecords } from '../run/run-record.ts'
import type { Run } from '../run/run.ts'
import { undoToTheEnd, type UndoOptions } from './undo.ts'

/**
 * The result of a clean-up, one sentence for each problem. If both lists are empty, everything is
 * as before.
 */
export interface CleanUpResult {
  readonly undoErrors: readonly string[]
  readonly leaks: readonly string[]
  /** The running databases that the run has not seen healthy since its last fault. */
  readonly notSeenHealthy?: readonly string[]
}

interface CleanUpOptions extends UndoOptions {
  readonly keep: boolean
  /**
   * Set for a run that died. Then only the changes that were still due can have left a trace. The
   * cluster's record has no others, and since their undo the machines may have changed in any way.
   */
  readonly isRecovery?: boolean
}

/**
 * Undoes all pending changes, youngest first. Then compares the leak list with the one from before.
 * With `keep` the deployment stays, and only nodes are compared.
 */
export async function cleanUp(run: Run, options: CleanUpOptions): Promise<CleanUpResult> {
  const notSeenHealthy = notSeenHealthyIn(run.journal.pending())
  if (notSeenHealthy.length === 0) return undoAndCompare(run, options)
  // At once, because the undo can take minutes if the database is down.
  options.tell?.(withHealthWarning(notSeenHealthy, 'The changes of the run are being undone.'))
  return { ...(await undoAndCompare(run, options)), notSeenHealthy }
}

async function undoAndCompare(run: Run, options: CleanUpOptions): Promise<CleanUpResult> {
  const { keep, signal } = options
  const due = run.journal.pending().filter(({ scope }) => scope === 'scenario' || !keep)
  // An autoscaler may remove a node as soon as it is released, and with it what the run has left.
  const {
    holds = [],
    warnings = [],
    changes = [],
  } = Object.groupBy(due, ({ undo }) =>
    undo.kind === 'release-node' ? 'holds' : undo.kind === 'report-health' ? 'warnings' : 'changes',
  )
  const failures = await run.timeline.span('cleanup', { text: `${due.length} changes` }, () =>
    undoToTheEnd(run, changes, options),
  )
  const undoErrors = failures.map(({ text }) => text)
  if (signal?.aborted) {
    const left = run.journal.pending().length
    return { undoErrors: [...undoErrors, `Stopped with ${left} changes not undone.`], leaks: [] }
  }
  const wasCutShort = changes.some(({ scope }) => scope === 'scenario')
  if (wasCutShort && failures.length === 0) await endOpenFaults(run)
  let leaks: string[] = []
  try {
    const traced = options.isRecovery ? due.map(({ undo }) => undo) : undefined
    leaks = await leaksOf(run, leakScope(run, [], traced), keep, undoErrors.length > 0, signal)
  } catch (error) {
    undoErrors.push(`What is left can't be listed: ${explainApiError(error)}.`)
  }
  if (holds.length > 0) {
    undoErrors.push(...(await undoToTheEnd(run, holds, options)).map(({ text }) => text))
  }
  // As long as anything else is due, each further clean-up repeats the warning.
  if (undoErrors.length === 0) await undoToTheEnd(run, warnings, options)
  try {
    await run.journal.closeRecord(keep)
  } catch (error) {
    undoErrors.push(
      `The cluster's record of the run could not be deleted: ${explainApiError(error)}.`,
    )
  }
  return { undoErrors, leaks }
}

async function leaksOf(
  run: Run,
  scope: LeakScope,
  keep: boolean,
  isHopeless: boolean,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  // It is deleted after this. The list has it if the run uses the namespace of the records.
  const record = `Secret ${namespaceOfRecords(run.target.kind)}/run-${run.id}`
  const isOurs = (kind: string, name: string): boolean =>
    (kind === 'Node' || !keep) && `${kind} ${name}` !== record
  if (!isHopeless) return settledLeaks(run.before, { ...scope, isOurs }, signal)
  // Something could not be undone, so waiting for an empty list would only waste time.
  return within({ what: 'the leak list', owner: 'clean-up', budget: 'leaksSettle' }, async () => {
    return compareResourceSnapshots(run.before, await scope.look(), isOurs)
  })
}
