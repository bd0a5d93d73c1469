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

test('arbiters and barred members are no candidates, unless they are the primary', () => {
  const all = view(true, false, false, false)
  const traits = [{ isNeverPrimary: true }, { isNeverPrimary: true }, { isArbiter: true }, {}]
  const servers = all.servers.map((server, at) => Object.assign({}, server, traits[at]))
  expect(reviewView(SINGLE, { ...all, servers }).candidates).toEqual(['db-0', 'db-3'])
})

test('the review names the options, and tells a leader from a single writer', () => {
  const { primary, conditions, hasManyWriters } = reviewView(SINGLE, view(false, true))
  expect([primary, hasManyWriters]).toEqual(['db-1', undefined])
  expect(conditions.join()).toContain("w: 'majority'")
  expect(reviewView({ title: 'X' }, view(true)).hasManyWriters).toBe(true)
})
