import { expect, test } from 'vitest'
import type { Placed } from '../../base/model/database-definition.ts'
import { groupRisks, replicaRisks } from './risks.ts'

const placed = (zones: string): Placed[] =>
  zones.split('').map((zone, i) => ({ pod: `db-${i}`, zone }))

test.each([
  ['abc', []],
  ['abb', ['b']],
  ['ab', ['a', 'b']],
  ['aabc', ['a']],
  ['aabbc', []],
])('a group in the zones %s needs %j', (zones, needed) => {
  const { risks } = groupRisks(placed(zones), { sets: [{ statefulSet: 'db' }], selector: {} })
  expect(risks.flatMap((risk) => risk.zones)).toEqual(needed)
})

const endless = { replicas: 1, timeoutMs: 2 ** 32 - 1 }

test.each([
  ['bc', undefined, ['async-commits']],
  ['bc', { replicas: 1, timeoutMs: 10_000 }, ['async-commits']],
  ['bc', endless, []],
  ['abc', endless, ['async-commits']],
  ['bbc', endless, ['async-commits']],
  ['b', endless, ['commits-need-zone']],
])('replicas in %s with the wait %j risk %j', (zones, wait, ids) => {
  const { risks } = replicaRisks({ pod: 'primary', zone: 'a' }, placed(zones), wait, 'MySQL')
  expect(risks.map(({ id }) => id)).toEqual(['no-failover', ...ids])
})
