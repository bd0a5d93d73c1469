import { expect, test } from 'vitest'
import { healthOf, reviewView } from './judge-view.ts'
import type { LiveView } from './read-view.ts'

const SINGLE = { title: 'X', singleWriter: true } as const

function view(...roles: boolean[]): LiveView {
  const servers = roles.map((isPrimary, n) => ({
    pod: `db-${n}`,
    zone: 'a',
    ip: '',
    isPrimary,
    problems: [],
  }))
  return { setup: 'orders', options: { w: 'majority' }, servers, helpers: {}, silent: [] }
}

test.each([
  [[true, false], 0, undefined],
  [[false, false], 1, undefined],
  [[true, true, false], 1, undefined],
  [[true, true], 1, ['db-0', 'db-1']],
])('primaries %j make %i problems', (roles, length, independent) => {
  const health = healthOf(SINGLE, view(...roles))
  expect([health.problems.length, health.independent]).toEqual([length, independent])
})

test('a member that gives no status is a problem', () => {
  expect(healthOf(SINGLE, { ...view(true), silent: ['db-1'] }).problems).toEqual(['db-1'])
})

test('the review names the options, and tells a leader from a single writer', () => {
  const { primary, conditions, hasManyWriters } = reviewView(SINGLE, view(false, true))
  expect([primary, hasManyWriters]).toEqual(['db-1', undefined])
  expect(conditions.join()).toContain("w: 'majority'")
  expect(reviewView({ title: 'X' }, view(true)).hasManyWriters).toBe(true)
})
