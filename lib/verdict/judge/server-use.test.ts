import { expect, test } from 'vitest'
import { type ServerSpan, UNKNOWN_ZONE } from '../../base/model/server-use.ts'
import { seconds } from '../testing/small-load.ts'
import { zonesFor } from './carried.ts'
import { serversIn } from './server-use.ts'

function span(pod: string, zone: string, from: number, until: number, cores = 1): ServerSpan {
  const used = { cores, periods: 10, throttled: 1, bytes: 100 * cores }
  return { pod, zone, ...seconds(from, until), used }
}

test("only the servers that ran in a scope's zones and time count, and those of an unknown zone", () => {
  const servers = [
    span('written', 'a', 10, 20),
    span('read', 'b', 10, 20),
    span('lost', 'c', 10, 20),
    span('somewhere', UNKNOWN_ZONE, 10, 20),
    span('earlier', 'a', 0, 10),
    span('later', 'a', 20, 30),
  ]
  const found = serversIn({ servers }, { zones: { writes: ['a'], reads: ['b'] } }, seconds(10, 20))
  expect(found.map(({ pod }) => pod)).toEqual(['read', 'somewhere', 'written'])
})

test('only the measurements that lie wholly in the time count', () => {
  const servers = [
    span('db-0', 'a', 5, 12, 9),
    span('db-0', 'a', 12, 14, 1),
    span('db-0', 'a', 14, 18, 4),
    span('db-0', 'a', 18, 25, 9),
  ]
  expect(serversIn({ servers }, { zones: zonesFor(['a']) }, seconds(10, 20))).toEqual([
    { pod: 'db-0', used: { cores: 3, periods: 20, throttled: 2, bytes: 400 } },
  ])
})
