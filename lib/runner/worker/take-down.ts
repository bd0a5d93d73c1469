import { CleanupError } from '../../base/model/errors.ts'
import { fileStem } from '../project/collect.ts'
import type { Run } from '../run/run.ts'
import { undoAll } from '../undo/undo.ts'
import { dueWithFile, type Kept } from './due-with-file.ts'

/**
 * Undoes all changes that a file's scenarios share, and those that they left. Waits until it is
 * done.
 *
 * @param kept default: by the run's `--keep`
 *
 * @throws CleanupError that lists the changes that could not be undone
 */
export async function tearDownFile(
  run: Run,
  file: string,
  kept: Kept = run.options.keep ? 'all' : 'nothing',
): Promise<void> {
  const stem = fileStem(file)
  const due = dueWithFile(run.journal.pending(), file, kept)
  if (due.length === 0) return
  const failures = await run.timeline.span(
    'teardown',
    { scenario: stem, text: `Take down ${stem}` },
    () => undoAll(run, due),
  )
  if (failures.length > 0) throw cleanupError(failures)
}

/** Undoes what a scenario has left, and returns what could not be undone. */
export async function healScenario(
  run: Run,
  id: string,
  faultUndos: readonly (() => Promise<void>)[],
): Promise<CleanupError | undefined> {
  const due = run.journal
    .pending()
    .filter(({ scenario, scope }) => scenario === id && scope === 'scenario')
  if (due.length === 0 && faultUndos.length === 0) return undefined
  const failures = await run.timeline.span('heal', { text: `Heal what ${id} broke` }, async () => {
    // The journal's order holds across faults: a node gets its power back before its taint goes.
    const left = await undoAll(run, due)
    for (const undo of faultUndos) await undo()
    return left
  })
  return failures.length > 0 ? cleanupError(failures) : undefined
}

function cleanupError(failures: readonly { text: string; error: unknown }[]): CleanupError {
  return new CleanupError(failures.map(({ text }) => text).join(' '), {
    cause: failures[0]?.error,
    hint: 'npx zonefall cleanup tries again.',
  })
}
