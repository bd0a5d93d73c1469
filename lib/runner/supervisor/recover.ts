import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { Cluster, explainApiError } from '../../cluster/kube/client/cluster.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { JournalEntry } from '../../base/model/journal.ts'
import { withHealthWarning } from '../../base/model/summary.ts'
import { writeReports } from '../../report/write.ts'
import { isLocked, tryLock } from '../../base/std/lock-file.ts'
import { isAlive } from '../../base/std/process-identity.ts'
import { describeCluster } from '../../cluster/targets/describe.ts'
import { cleanUp, type CleanUpResult } from '../undo/clean-up.ts'
import { RunLease } from '../run/run-lease.ts'
import { RunRecord } from '../run/run-record.ts'
import { Journal } from '../run/journal.ts'
import { isLabGone } from '../undo/not-yet.ts'
import { proveAccount } from '../undo/prove-account.ts'
import type { RunFile } from '../run/records.ts'
import { assembleResults } from '../results/results.ts'
import { openRunAs, RUN_FILES } from '../run/run.ts'
import type { UndoOptions } from '../undo/undo.ts'
import { readRunFolders } from '../run/run-folders.ts'
import { killProcessesOfRun } from './scenario-worker.ts'
import { summarize } from '../results/summarize.ts'
import { answersOf } from '../results/answers.ts'
import { startedImages } from '../results/started-images.ts'
import { EvictionGuard } from './eviction-guard.ts'

/** A run that ended without undoing everything. */
export interface InterruptedRun {
  readonly dir: string
  readonly file: RunFile
  /** `died`: no report was written. `left`: it reported that something could not be undone. */
  readonly state: 'died' | 'left' | 'kept'
  /** Number of changes that still have to be undone. */
  readonly due: number
}

/** The result of the clean-up for one such run. */
export interface Recovery {
  readonly run: InterruptedRun
  /** `refused`: nothing was changed, and `hint` explains how to undo the run. */
  readonly outcome: 'undone' | 'gone' | 'unreachable' | 'busy' | 'failed' | 'refused'
  /** One sentence. */
  readonly text: string
  readonly hint?: string
}

/** Runs below a folder whose supervisor has ended and whose changes are not all undone. */
export async function findInterruptedRuns(out: string): Promise<InterruptedRun[]> {
  const found: InterruptedRun[] = []
  for (const { dir, file, due } of (await readRunFolders(out)).runs) {
    if (isAlive(file.supervisor)) continue
    const hasReport = existsSync(join(dir, RUN_FILES.report))
    const state = hasReport ? (file.options.keep ? 'kept' : 'left') : 'died'
    found.push({ dir, file, state, due })
  }
  return found.toSorted((a, b) => b.file.runId.localeCompare(a.file.runId))
}

/** Whether a Lease keeps other runs away from this run's target. Otherwise a lock on this machine does. */
export function hasLease({ isRecorded, target }: RunFile): boolean {
  return isRecorded === true && target.kind !== 'lab'
}

interface RecoverOptions extends UndoOptions {
  readonly holdsLockOf?: string
  /** The Lease of the run's cluster, if it was already checked. */
  readonly lease?: RunLease
}

/**
 * Undoes the changes of an interrupted run, unless its cluster is gone. Writes its report if there
 * is none. Never throws: the outcome contains any problem.
 */
export async function recoverRun(
  run: InterruptedRun,
  options: RecoverOptions = {},
): Promise<Recovery> {
  const { lockKey, runId } = run.file
  const lock =
    hasLease(run.file) || options.holdsLockOf === lockKey
      ? undefined
      : await tryLock(lockKey, `clean-up of ${runId}`)
  if (lock && !isLocked(lock)) {
    return { run, outcome: 'busy', text: `Run ${runId} waits: ${lock.what} uses its target.` }
  }
  try {
    return await recoverLocked(run, options)
  } catch (error) {
    if (error instanceof PreflightError) {
      const { message: text, hint = '' } = error
      return { run, outcome: 'refused', text, hint }
    }
    return { run, outcome: 'failed', text: `Run ${runId}: ${explainApiError(error)}` }
  } finally {
    lock?.release()
  }
}

async function recoverLocked(run: InterruptedRun, options: RecoverOptions): Promise<Recovery> {
  const { dir, file } = run
  const { runId, target } = file
  // If there is a Lease, it has to show first whether the run is alive.
  if (!hasLease(file)) await killProcessesOfRun(dir)
  const presence = await lookFor(file)
  if (presence.state === 'unreachable') {
    return {
      run,
      outcome: 'unreachable',
      text: `Run ${runId} left ${run.due} changes on a cluster that can't be reached: ${presence.why}`,
    }
  }
  if (presence.state === 'gone') {
    // The cluster is gone with all its objects, perhaps also its kubeconfig.
    await strikeOff(run)
    return { run, outcome: 'gone', text: `Run ${runId} left nothing: its ${target.kind} is gone.` }
  }
  return file.isRecorded ? recoverRecordedRun(run, options) : undoRun(run, options)
}

/** Undoes a run that its cluster has a record of. Nobody else can use the cluster meanwhile. */
async function recoverRecordedRun(run: InterruptedRun, options: RecoverOptions): Promise<Recovery> {
  const { dir, file } = run
  const { runId, target, recordedIn } = file
  const cluster = await Cluster.connect({ kubeconfig: target.kubeconfig, context: target.context })
  const lease = options.lease ?? new RunLease(cluster)
  const lost = new AbortController()
  const signal = AbortSignal.any([lost.signal, ...(options.signal ? [options.signal] : [])])
  try {
    const home = await RunRecord.home(cluster, file)
    // Without the namespace there can be no Lease, and no run can make changes.
    if (home !== undefined && hasLease(file)) {
      await lease.take(`the clean-up of run ${runId}`, (error) => lost.abort(error), signal)
    }
    await killProcessesOfRun(dir)
    const record = await RunRecord.read(cluster, file)
    if (!record && home !== undefined && home === (recordedIn ?? home)) {
      await strikeOff(run)
      const place = target.kind === 'lab' ? 'folder' : 'machine'
      return { run, outcome: 'undone', text: `Run ${runId} was undone from another ${place}.` }
    }
    return await undoRun(run, { ...options, signal }, record?.journal)
  } finally {
    await lease.release()
  }
}

/** @param recorded the changes that the cluster knows */
async function undoRun(
  run: InterruptedRun,
  options: UndoOptions,
  recorded: readonly JournalEntry[] = [],
): Promise<Recovery> {
  const { dir, file } = run
  const opened = await openRunAs(resolve(dir), file, 'supervisor')
  try {
    opened.journal.add(recorded)
    const due = opened.journal.pending().length
    await proveAccount(opened)
    using guard = new EvictionGuard(opened)
    const cleaned = await cleanUp(opened, { ...options, keep: false, isRecovery: true })
    const evicted = await guard.end(options.signal)
    const result = { ...cleaned, undoErrors: [...cleaned.undoErrors, ...evicted] }
    await report(run, result)
    const errors = [...result.undoErrors, ...result.leaks]
    const warned = (text: string): string => withHealthWarning(result.notSeenHealthy ?? [], text)
    if (errors.length > 0) {
      return { run, outcome: 'failed', text: warned(`Run ${file.runId}: ${errors.join(' ')}`) }
    }
    return {
      run,
      outcome: 'undone',
      text: warned(`Run ${file.runId}: ${due} changes were undone.`),
    }
  } finally {
    opened.close()
  }
}

/** Marks all changes of a run as undone. */
async function strikeOff(run: InterruptedRun): Promise<void> {
  const journal = new Journal(join(run.dir, RUN_FILES.journal))
  for (const { id } of journal.pending()) journal.undone(id)
  journal.close()
  await report(run, { undoErrors: [], leaks: [] })
}

/** Whether the cluster of a run still exists and is still the same. */
async function lookFor(
  file: RunFile,
): Promise<{ state: 'there' | 'gone' } | { state: 'unreachable'; why: string }> {
  const { kubeconfig, context, kind } = file.target
  try {
    const { clusterUid } = await describeCluster(kubeconfig, context)
    if (clusterUid === file.clusterUid) return { state: 'there' }
    return kind === 'lab'
      ? { state: 'gone' }
      : { state: 'unreachable', why: `context ${context} leads to another cluster now.` }
  } catch (error) {
    // A lab that answers slowly still exists.
    return isLabGone(error, kind)
      ? { state: 'gone' }
      : { state: 'unreachable', why: explainApiError(error) }
  }
}

async function report({ dir, file }: InterruptedRun, cleaned: CleanUpResult): Promise<void> {
  if (existsSync(join(dir, RUN_FILES.report))) return
  const results = await assembleResults(
    dir,
    file,
    file.options.require,
    'the supervisor was killed before it could report',
  )
  const ending = {
    results,
    ...answersOf(file, file.selected, results, startedImages(dir)),
    ...cleaned,
    harnessErrors: ['The supervisor was killed.'],
  }
  const durationMs = Math.max(0, ...results.map((one) => one.startedAtMs + one.durationMs))
  const { runId, startedAt, target, seed, options } = file
  const facts = { runId, startedAt, durationMs, target, seed, options }
  await writeReports(dir, await summarize(dir, facts, ending), { latest: false, onlyMissing: true })
}
