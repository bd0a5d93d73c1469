import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { dueChanges, journalEntrySchema, undoSchema } from './journal.ts'

/** Written once, by hand, and never changed. It represents the journals that users still have. */
const RECORDED = join(import.meta.dirname, 'testing/journal.ndjson')

test('a journal of an earlier version can still be undone, whatever it holds', () => {
  const lines = readFileSync(RECORDED, 'utf8').trim().split('\n')
  const written = lines.map((line): unknown => JSON.parse(line))
  const entries = written.map((entry) => journalEntrySchema.parse(entry))
  expect(entries).toEqual(written)
  const undos = entries.flatMap((entry) => (entry.step === 'intent' ? [entry.undo.kind] : []))
  expect(undos.toSorted()).toEqual(
    undoSchema.options.map(({ shape }) => shape.kind.value).toSorted(),
  )
  expect(dueChanges(entries)).toHaveLength(undos.length - 1)
})
