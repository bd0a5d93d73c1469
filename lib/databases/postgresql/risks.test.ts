import { expect, test } from 'vitest'
import type { Placed } from '../sql-zones/placed.ts'
import { commitWaitOf } from './driver/commit-wait.ts'
import { type ClusterState, type Outage, outageCauses, standbyRisks } from './risks.ts'

const placed = (zones: string): Placed[] =>
  zones.split('').map((zone, i) => ({ pod: `pg-${i + 1}`, zone }))
const cluster: ClusterState = {
  name: 'pg',
  requiredStandbys: 1,
  hasFailoverQuorum: true,
  failoverDelaySeconds: 0,
  primary: 'pg-1',
  phase: 'Failing over',
}
const ANY = 'ANY 1 ("pg-2","pg-3","pg-1")'

test.each([
  ['abc', ANY, 'on', 1, []],
  ['abc', '', 'on', 0, ['async-commits high a']],
  ['abc', ANY, 'local', 1, ['async-commits high a']],
  ['abc', ANY, 'on', 0, ['async-commits medium a']],
  ['abac', ANY, 'on', 1, ['async-commits high a']],
  ['abac', '*', 'on', 1, ['async-commits high a']],
  ['abac', 'FIRST 1 ("pg-2","pg-3")', 'on', 1, []],
  ['ab', ANY, 'on', 1, ['commits-need-zone high a,b']],
  ['abb', ANY, 'on', 1, ['commits-need-zone high b']],
  ['abc', 'ANY 2 (*)', 'on', 2, ['commits-need-zone high a,b,c']],
  ['aa', '', 'on', 0, ['async-commits high a', 'no-failover high a']],
])('servers in %s with "%s", %s and %i required risk %j', (...row) => {
  const [places, names, level, requiredStandbys, expected] = row
  const state = { ...cluster, requiredStandbys }
  const risks = standbyRisks(
    { pod: 'pg-1', zone: 'a' },
    placed(places),
    commitWaitOf(names, level),
    state,
  )
  expect(risks.map(({ id, severity, zones }) => `${id} ${severity} ${zones?.join()}`)).toEqual(
    expected,
  )
})

const outage: Outage = {
  zone: 'a',
  servers: placed('abc'),
  cluster,
  operatorZones: ['a', 'b'],
  waiting: 0,
}

test.each<[string, Partial<Outage>, true?]>([
  ['Commits wait for a standby, and none is left', { servers: placed('ab') }, true],
  ['the Cluster has only pg-1', { servers: placed('ab'), zone: 'b' }, true],
  ["wait for a standby that doesn't answer", { zone: 'b', waiting: 3 }],
  ['operator runs only in a', { operatorZones: ['a'] }],
  ['failoverQuorum forbids it', { servers: placed('aabc') }],
  ['first waits 600 s', { cluster: { ...cluster, failoverDelaySeconds: 600 } }],
  ['"Failing over"', {}],
])('gives the cause: %s', (words, change, ...[isFinal]) => {
  const [cause] = outageCauses({ ...outage, ...change })
  expect(cause?.reason).toContain(words)
  expect(cause?.isFinal).toBe(isFinal)
})

test('does not blame a primary that can commit', () => {
  expect(outageCauses({ ...outage, zone: 'b' })).toEqual([])
})
