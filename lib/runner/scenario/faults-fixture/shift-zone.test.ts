import { expect, test } from 'vitest'
import type { JournalEntry, Undo } from '../../../base/model/journal.ts'
import { pauseLeftMs } from './shift-zone.ts'

function undoneAt(seconds: number, undo: Undo): JournalEntry[] {
  const id = `change-${seconds}`
  return [
    {
      step: 'intent',
      id,
      at: new Date(0).toISOString(),
      scenario: 's',
      scope: 'scenario',
      action: 'a',
      undo,
    },
    { step: 'undone', id, at: new Date(seconds * 1000).toISOString() },
  ]
}

test("a shift waits until a minute after the end of the run's last one", () => {
  const shift: Undo = { kind: 'cancel-zonal-shift', clusterArn: 'arn', comment: 'c', zone: 'a' }
  const other = undoneAt(215, { kind: 'delete-acl', token: 't' })
  const entries = [...undoneAt(70, shift), ...undoneAt(200, shift), ...other]
  expect(pauseLeftMs(entries, 220_000)).toBe(40_000)
  expect(pauseLeftMs(entries, 300_000)).toBe(0)
  expect(pauseLeftMs(other, 220_000)).toBe(0)
})
