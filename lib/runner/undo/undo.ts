import { Aws } from '../../cluster/aws/aws.ts'
import { explainApiError, type Cluster } from '../../cluster/kube/client/cluster.ts'
import { CleanupError } from '../../base/model/errors.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import { NOTICE } from '../../base/model/timeline.ts'
import { BUDGETS } from '../../base/std/budgets.ts'
import { uninterrupted } from '../../base/std/deadline.ts'
import { within } from '../../base/std/poll.ts'
import { capacityControl } from '../../cluster/targets/lab-capacity.ts'
import { isNeededToDrop } from './drop-test-data.ts'
import { type Journal, type PendingUndo, readJournal } from '../run/journal.ts'
import { proveAccount } from './prove-account.ts'
import { isNotYet, untilDone } from './not-yet.ts'
import type { Timeline } from '../run/timeline.ts'
import { inUndoOrder, kindOf } from './kinds.ts'
import { deleteObject } from './objects.ts'
import type { UndoTools } from './tools.ts'

/** The data that an undo needs. A `Run` has all of it. */
export interface UndoContext {
  readonly cluster: Cluster
  /** The run's id. */
  readonly id: string
  readonly target: Pick<
    TargetDescription,
    'kind' | 'aws' | 'context' | 'pulls' | 'ownPods' | 'scope'
  >
  readonly journal: Journal
  readonly timeline: Timeline
  readonly startedAtEpochMs: number
}

export interface UndoFailure {
  readonly change: PendingUndo
  /** One sentence: the change that could not be undone, and why. */
  readonly text: string
  readonly error: unknown
}

export interface UndoOptions {
  /** Abort it to stop at once. Changes that are not undone stay in the journal. */
  readonly signal?: AbortSignal
  /**
   * Called with a sentence for each change that can't be undone yet. The timeline records it too.
   */
  readonly tell?: (text: string) => void
}

/**
 * Does the same as `undoAll` at the end of a run, when nobody else will undo the rest. While an
 * error is only temporary, it repeats all failed undos, until the time budget of a whole run is
 * used up.
 *
 * @returns the failures; empty if everything is undone
 */
export async function undoToTheEnd(
  run: UndoContext,
  changes: readonly PendingUndo[],
  options: UndoOptions = {},
): Promise<UndoFailure[]> {
  const untilMs = performance.now() + BUDGETS.healScenario
  let failures = await undoAll(run, changes, options, untilMs)
  while (
    failures.some(({ error }) => isNotYet(error, run.target.kind)) &&
    performance.now() < untilMs &&
    options.signal?.aborted !== true
  ) {
    const due = failures.map(({ change }) => change)
    failures = await undoAll(run, due, options, untilMs)
  }
  return failures
}

/**
 * Undoes changes in the order of `inUndoOrder`. Each has its own deadline, and a failure doesn't
 * stop the next ones. Temporary errors are retried until the deadline. The journal records each
 * success and each failure.
 *
 * @param untilMs on the clock of `performance.now()`: after that, each is tried once
 * @returns the failures; empty if everything is undone
 */
export function undoAll(
  run: UndoContext,
  changes: readonly PendingUndo[],
  options: UndoOptions = {},
  untilMs = performance.now() + BUDGETS.healScenario,
): Promise<UndoFailure[]> {
  return uninterrupted(() => undoEach(run, changes, options, untilMs))
}

async function undoEach(
  run: UndoContext,
  changes: readonly PendingUndo[],
  options: UndoOptions,
  untilMs: number,
): Promise<UndoFailure[]> {
  const failures: UndoFailure[] = []
  let isProven = false
  const tell = (text: string): void => {
    run.timeline.emit({ kind: NOTICE, text })
    options.tell?.(text)
  }
  const queue = inUndoOrder(changes)
  for (;;) {
    const change = queue.shift()
    if (!change || options.signal?.aborted) break
    const kind = kindOf(change.undo)
    const placeAfterNodes = placeAfterNodesFor(change, queue)
    const aws = run.target.aws && new Aws(run.target.aws)
    try {
      refuseTooEarly(change, failures)
      await run.timeline.span(
        'undo',
        { scenario: change.scenario, subject: kind.subject(change.undo), text: change.action },
        () =>
          within(
            {
              what: `undo of "${change.action}"`,
              owner: 'undo',
              budget: kind.budget,
              ...(options.signal ? { signal: options.signal } : {}),
            },
            (signal) => {
              const tools: UndoTools = {
                cluster: run.cluster,
                aws,
                capacity: capacityControl(run.target),
                startedAtEpochMs: run.startedAtEpochMs,
                isLab: run.target.kind === 'lab',
                runId: run.id,
                pulls: run.target.pulls,
                ownPods: run.target.ownPods,
                scope: run.target.scope,
                uid: change.uid,
                signal,
                tell,
                siblings: () => siblingsOf(run.journal, change),
              }
              const undo = async (): Promise<void> => {
                await endPodsTogether([change, ...queue], tools)
                await kind.execute(change.undo, tools)
                if (isProven || !aws?.isUsed) return
                // In another account nothing is found either, and that proves nothing.
                await proveAccount(run)
                isProven = true
              }
              return untilDone(undo, {
                kind: run.target.kind,
                signal,
                untilMs: placeAfterNodes > 0 ? 0 : untilMs,
                tell: (why) => tell(`"${change.action}" is not undone yet, trying again: ${why}`),
              })
            },
          ),
      )
      note(() => run.journal.undone(change.id))
    } catch (error) {
      if (placeAfterNodes > 0 && isNotYet(error, run.target.kind)) {
        queue.splice(placeAfterNodes, 0, change)
        continue
      }
      note(() => run.journal.undoFailed(change.id, error))
      failures.push({
        change,
        error,
        text: `"${change.action}" could not be undone: ${explainApiError(error)}`,
      })
    } finally {
      await aws?.close()
    }
  }
  return failures
}

/**
 * Undoes those of a run's changes that are still due. Faults use it to heal before their scenario
 * ends.
 *
 * @throws CleanupError that lists the changes that could not be undone, which stay due. It also
 * names changes that are not in the journal, because nobody can undo those.
 */
export async function takeBack(run: UndoContext, ids: readonly string[]): Promise<void> {
  const known = new Set(readJournal(run.journal.path).map(({ id }) => id))
  const unknown = ids.filter((id) => !known.has(id))
  const due = run.journal.pending().filter(({ id }) => ids.includes(id))
  const failures = await undoAll(run, due)
  const problems = failures.map(({ text }) => text)
  if (unknown.length > 0) {
    problems.push(
      `The journal has nothing of ${unknown.length} of the ${ids.length} changes to take back.`,
    )
  }
  if (problems.length === 0) return
  throw new CleanupError(problems.join(' '), {
    cause: failures[0]?.error,
    hint:
      failures.length > 0
        ? 'npx zonefall cleanup tries again.'
        : 'The report lists what differs from before; correct that by hand.',
  })
}

/** Tells the pods at the head of the queue to end, so that the waits of their undos overlap. */
async function endPodsTogether(queue: readonly PendingUndo[], tools: UndoTools): Promise<void> {
  const requests: Promise<void>[] = []
  for (const { undo, uid } of queue) {
    if (undo.kind !== 'delete-object' || undo.objectKind !== 'Pod') break
    requests.push(deleteObject({ ...undo, awaitGone: false }, { ...tools, uid }))
  }
  // Each pod's own undo tries again, and reports its error.
  await Promise.allSettled(requests)
}

/**
 * An undo that needs something on the nodes must not hold up their return. So it gets one try, and
 * then takes this place among the later ones; 0 if it need not wait for any.
 */
function placeAfterNodesFor({ undo }: PendingUndo, later: readonly PendingUndo[]): number {
  const { needs } = kindOf(undo)
  if (needs === 'brings-nodes-back' || needs.length === 0) return 0
  return later.findLastIndex((one) => kindOf(one.undo).needs === 'brings-nodes-back') + 1
}

function siblingsOf(
  journal: Journal,
  { id, undo: { kind } }: PendingUndo,
): ReturnType<UndoTools['siblings']> {
  return {
    due: journal
      .pending()
      .flatMap((item) => (item.id === id || item.undo.kind !== kind ? [] : item.undo)),
    all: readJournal(journal.path).flatMap((entry) =>
      entry.step === 'intent' && entry.undo.kind === kind ? entry.undo : [],
    ),
  }
}

/**
 * Ignores a journal that can't be written any more (the disk is full), so that the other changes
 * are still undone. An undo that is not recorded is repeated later, which does no harm.
 */
function note(write: () => void): void {
  try {
    write()
  } catch (error) {
    console.error(`The journal can't be written: ${String(error)}`)
  }
}

function refuseTooEarly({ undo }: PendingUndo, failures: readonly UndoFailure[]): void {
  const isNeeded = failures.some(
    ({ change }) => change.undo.kind === 'drop-test-data' && isNeededToDrop(change.undo, undo),
  )
  if (isNeeded) throw new CleanupError('It stays until the test data is dropped.')
  const { onlyAfter } = kindOf(undo)
  const left = failures.find(({ change }) => onlyAfter?.kinds.includes(change.undo.kind))
  if (left) throw new CleanupError(`${onlyAfter?.why}: ${left.text}`)
}
