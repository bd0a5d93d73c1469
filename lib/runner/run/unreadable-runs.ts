import { existsSync, readFileSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { dueChanges } from '../../base/model/journal.ts'
import { journalSchema } from '../../report/records.ts'
import { readNdjson } from '../../base/std/ndjson.ts'
import { pendingOf, readJournal } from './journal.ts'
import { type RunFile, runFileSchema } from './records.ts'
import { RUN_FILES } from './run.ts'

/** A run's plan and the number of changes to undo; undefined if either can't be read. */
export function readForUndo(dir: string): { file: RunFile; due: number } | undefined {
  try {
    return {
      file: runFileSchema.parse(JSON.parse(readFileSync(join(dir, RUN_FILES.run), 'utf8'))),
      due: pendingOf(readJournal(join(dir, RUN_FILES.journal))).length,
    }
  } catch {
    return undefined
  }
}

/** Runs that may have changes to undo, but that this version can't read. */
export async function findUnreadableRuns(out: string): Promise<{ run: string; text: string }[]> {
  const entries = await readdir(out, { withFileTypes: true }).catch(() => [])
  return entries.flatMap((entry) => {
    const dir = join(out, entry.name)
    if (!entry.isDirectory() || !mayHaveChanges(dir) || readForUndo(dir)) return []
    const text = `The run in ${dir} may have left changes, but can't be read: it is damaged, or another version of zonefall wrote it.`
    return { run: entry.name, text }
  })
}

function mayHaveChanges(dir: string): boolean {
  const journal = join(dir, RUN_FILES.journal)
  if (!existsSync(journal)) return false
  try {
    return dueChanges(readNdjson(journal, (line) => journalSchema.parse(line)).records).length > 0
  } catch {
    return true
  }
}
