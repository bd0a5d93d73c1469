/**
 * A mark in the journal says that a workload was put at risk, and has not been seen healthy since.
 * However the run ends, its result names the workloads that still have one.
 */
import type { PendingUndo } from './journal.ts'
import type { Run } from './run.ts'

/** @param names as `NAMESPACE/NAME` */
export async function markAtRisk(
  run: Pick<Run, 'journal'>,
  names: readonly string[],
): Promise<void> {
  for (const database of names.filter((name) => marksOf(run, [name]).length === 0)) {
    // It belongs to no scenario, so only `clearMarks` and the run's clean-up take it back.
    await run.journal.change(
      {
        scenario: '',
        action: `put the health of ${database} at risk`,
        undo: { kind: 'report-health', database },
      },
      () => Promise.resolve(),
    )
  }
}

export function clearMarks(run: Pick<Run, 'journal'>, names: readonly string[]): void {
  for (const { id } of marksOf(run, names)) run.journal.undone(id)
}

export function marksOf(
  { journal }: Pick<Run, 'journal'>,
  names: readonly string[],
): PendingUndo[] {
  if (names.length === 0) return []
  return journal
    .pending()
    .filter(({ undo }) => undo.kind === 'report-health' && names.includes(undo.database))
}
