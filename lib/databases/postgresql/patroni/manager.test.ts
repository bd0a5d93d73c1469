import { expect, test } from 'vitest'
import { dueSynchronousStandbys } from './manager.ts'
import { membersOf } from './members.ts'

const ON = { synchronous_mode: true }
const TWO = { ...ON, synchronous_node_count: 2 }

test.for([
  [ON, [{}, {}], 1],
  [{ synchronous_mode: 'quorum' }, [{}, {}], 1],
  [{ ...ON, synchronous_node_count: 0 }, [{}, {}], 1],
  [TWO, [{}, {}], 2],
  [{ ...ON, synchronous_node_count: '3' }, [{}, {}], 2],
  [TWO, [{ nofailover: true }, { nosync: false }], 2],
  [TWO, [{ nosync: true }, {}], 1],
  [TWO, [{ replicatefrom: 'pg-2' }, {}], 1],
  [ON, [{ nostream: true }, { sync_priority: 0 }], 0],
  [ON, [], 0],
  [{ ...ON, pause: true }, [{}, {}], 0],
  [{ synchronous_mode: 'off' }, [{}, {}], 0],
  [undefined, [{}, {}], 0],
] as const)('with %j and standbys tagged %j, %i become synchronous', ([settings, tagged, due]) => {
  const members = [
    { name: 'pg-0', role: 'leader', state: 'running' },
    ...tagged.map((tags, n) => ({ name: `pg-${n + 1}`, role: 'replica', state: 'starting', tags })),
  ]
  expect(dueSynchronousStandbys(settings, membersOf({ members }, [])!)).toBe(due)
})
