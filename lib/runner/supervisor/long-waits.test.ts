import { expect, test } from 'vitest'
import { LongWaits } from './long-waits.ts'

test('the innermost wait is told once when it gets long, and the outer one after it', () => {
  const waits = new LongWaits()
  waits.see({ kind: 'wait.begin', text: 'the undo' }, 'a', 0)
  waits.see({ kind: 'wait.begin', text: 'a new node' }, 'a', 100)
  waits.see({ kind: 'wait.begin', text: 'a quick look' }, 'b', 4000)
  expect(waits.news(1000)).toEqual([])
  expect(waits.news(5000)).toEqual([{ scenario: 'a', text: 'waiting for a new node' }])
  expect(waits.news(6000)).toEqual([])
  waits.see({ kind: 'wait.end', text: 'a quick look' }, 'b', 6000)
  waits.see({ kind: 'wait.end', text: 'a new node' }, 'a', 7000)
  expect(waits.news(8000)).toEqual([{ scenario: 'a', text: 'waiting for the undo' }])
})

test("a wait's own progress is not replaced", () => {
  const waits = new LongWaits()
  waits.see({ kind: 'wait.begin', text: 'three pods' }, 'a', 0)
  waits.see({ kind: 'progress', text: '1 of 3 Ready' }, 'a', 100)
  expect(waits.news(5000)).toEqual([])
})
