import { expect, test } from 'vitest'
import { TimeLeft } from './time-left.ts'

const MINUTE = 60_000
const running = ['a', 'b'].map((id) => ({
  id,
  file: id,
  title: id,
  options: { tags: [], typicalSeconds: 300 },
}))

test('skipped scenarios count but take no time, and a slow run raises the estimate', () => {
  const left = new TimeLeft({ running, target: 'lab', total: 5, ended: 2 })
  left.end('skipped')
  expect(left.text(0)).toBe('3 of 5, about 10 min left')
  left.end('a')
  expect(left.text(5 * MINUTE)).toBe('4 of 5, about 5 min left')
  expect(left.text(15 * MINUTE)).toBe('4 of 5, about 10 min left')
  left.end('b')
  expect(left.text(20 * MINUTE)).toBe('5 of 5')
})

test("only a time limit below the target's estimate gets a warning", () => {
  const left = new TimeLeft({ running, target: 'eks', total: 2, ended: 0 })
  expect(left.warning(15 * MINUTE)).toContain('these scenarios take about 20 min')
  expect([left.warning(20 * MINUTE), left.warning()]).toEqual([undefined, undefined])
})

test('scenarios without a typical time give no estimate and no warning', () => {
  const untimed = [{ id: 'a', file: 'a', title: 'a', options: { tags: [] } }]
  const left = new TimeLeft({ running: untimed, target: 'lab', total: 1, ended: 0 })
  expect([left.text(0), left.warning(MINUTE)]).toEqual(['0 of 1', undefined])
})
