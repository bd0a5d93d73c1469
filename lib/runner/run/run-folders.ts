import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { dueChanges } from '../../base/model/journal.ts'
import { messageOf } from '../../base/std/message-of.ts'
import { journalSchema, readJournalAs } from '../../report/records.ts'
import { listStored } from '../../report/stored-data.ts'
import { pendingOf, readJournal } from './journal.ts'
import type { RunFile } from './records.ts'
import type { UnreadableRun } from './run-record.ts'
import { readRunFile, RUN_FILES } from './run.ts'

interface RunFolders {
  /** `due` is the number of changes to undo. */
  readonly runs: readonly { readonly dir: string; readonly file: RunFile; readonly due: number }[]
  readonly unreadable: readonly UnreadableRun[]
}

/**
 * The runs below a folder that have no report, or have changes to undo. One that can't be read is
 * left out only if its journal shows that nothing is due.
 *
 * @throws UnreadableError if the folder can't be listed
 */
export async function readRunFolders(out: string): Promise<RunFolders> {
  const runs: RunFolders['runs'][number][] = []
  const unreadable: UnreadableRun[] = []
  for (const entry of await listStored(out)) {
    if (!entry.isDirectory()) continue
    const dir = join(out, entry.name)
    const journal = join(dir, RUN_FILES.journal)
    try {
      if (isFinished(dir)) continue
      const due = pendingOf(readJournal(journal)).length
      runs.push({ dir, file: await readRunFile(dir), due })
    } catch (error) {
      if (mayHaveChanges(journal)) unreadable.push(unreadableRun(entry.name, error))
    }
  }
  return { runs, unreadable }
}

/** Whether the run of a folder has its report, and nothing to undo. */
export function isFinished(dir: string): boolean {
  const due = pendingOf(readJournal(join(dir, RUN_FILES.journal)))
  return due.length === 0 && existsSync(join(dir, RUN_FILES.report))
}

export function unreadableRun(run: string, error: unknown): UnreadableRun {
  return { run, text: `Run ${run} may have left changes, but ${messageOf(error)}` }
}

function mayHaveChanges(journal: string): boolean {
  try {
    return dueChanges(readJournalAs(journal, journalSchema)).length > 0
  } catch {
    return true
  }
}
