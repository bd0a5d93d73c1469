import { fileStem } from '../project/collect.ts'
import type { PendingUndo } from '../run/journal.ts'

/**
 * What stays when a file ends. `all`: everything but faults, as with `--keep`. `deployment`: only
 * what the next file goes on with, which the journal has under the file's own name.
 */
export type Kept = 'all' | 'deployment' | 'nothing'

/** The changes to undo when a file ends. */
export function dueWithFile<Change extends Pick<PendingUndo, 'scenario' | 'scope'>>(
  pending: readonly Change[],
  file: string,
  kept: Kept,
): Change[] {
  const stem = fileStem(file)
  const stays = ({ scenario, scope }: Change): boolean =>
    scope === 'file' && (kept === 'all' || (kept === 'deployment' && scenario === stem))
  return pending
    .filter(({ scenario }) => scenario === stem || scenario.startsWith(`${stem}/`))
    .filter((change) => !stays(change))
}
