import { expect, test } from 'vitest'
import type { Counted } from '../../base/model/rate.ts'
import { loadOf } from '../checkers/testing/records.ts'
import { FAILED, seconds, writeAt } from '../testing/small-load.ts'
import { type LoadScope, zonesFor } from './carried.ts'
import { untakenShare } from './untaken-share.ts'

const SCOPE: LoadScope = { ...seconds(10, 20), zones: zonesFor(['b', 'c']) }

/** A zone sends so many operations in each of these seconds. */
function sent(zone: string, count: number, more = {}, [from, until] = [10, 20]): Counted[] {
  return Array.from({ length: until - from }, (_, at) => ({
    ...writeAt(from + at),
    zone,
    count,
    ...more,
  }))
}

const FOR_A = { forZone: 'a' }
const OWN = [...sent('b', 1000), ...sent('c', 1000)]
const HALF = [...OWN, ...sent('b', 500, FOR_A)]
const WHOLE = [...HALF, ...sent('c', 500, FOR_A)]
const percentOf = (background: readonly Counted[], scope = SCOPE, logged = loadOf([]).logged) =>
  Math.round(100 * untakenShare(loadOf(logged, { background, statedRate: 3000 }), scope))

test.for<[string, Counted[], number]>([
  ["both zones send their half of the lost zone's share", WHOLE, 0],
  ['only one of them does', HALF, 16],
  ['what the lost zone sends itself does not make up for that', [...HALF, ...sent('a', 1000)], 16],
  ['it takes four seconds to end', [...OWN, ...sent('b', 500, FOR_A, [10, 14])], 0],
  [
    'it was incomplete only before the scope',
    [...WHOLE, ...sent('b', 1000, {}, [-10, 10]), ...sent('b', 100, FOR_A, [-10, 10])],
    0,
  ],
  ['nobody but the stand-ins has reported', sent('b', 500, FOR_A), 0],
  [
    'one pod stands in for another pod of a zone that is there',
    [...sent('b', 1000), ...sent('c', 500), ...sent('b', 500, { forZone: 'c' })],
    0,
  ],
  [
    'nobody sends the share of a pod that a fault has ended',
    [...sent('b', 1000), ...sent('c', 500), ...sent('c', 500, { isHit: true, ...FAILED })],
    25,
  ],
  ['such a pod is still served', [...sent('b', 1000), ...sent('c', 1000, { isHit: true })], 0],
  [
    'the operations that were taken over fail',
    [...HALF, ...sent('c', 500, { ...FOR_A, ...FAILED })],
    0,
  ],
])('the unsent share if %s', ([, background, percent]) => {
  expect(percentOf(background)).toBe(percent)
})

test('a zone is there if its writes or its reads count, until a later fault hits it', () => {
  const background = [...sent('b', 1000), ...sent('b', 500, { forZone: 'c' })]
  const scopes: LoadScope[] = [
    { ...SCOPE, zones: zonesFor(['b', 'c'], 'writes') },
    { ...SCOPE, zones: zonesFor(['b', 'c'], 'reads') },
    { ...SCOPE, leaving: [{ zone: 'c', untilNs: 0 }] },
  ]
  expect(scopes.map((scope) => percentOf(background, scope))).toEqual([0, 0, 25])
})

test('logged operations count, but not those that the background load has counted too', () => {
  const logged = (more: object) =>
    sent('c', 1).flatMap(({ dueNs }) =>
      Array.from({ length: 500 }, () => writeAt(dueNs / 1e9, 2, { zone: 'c', ...FOR_A, ...more })),
    )
  expect([{}, { background: true }].map((more) => percentOf(HALF, SCOPE, logged(more)))).toEqual([
    0, 16,
  ])
})

test('without a stated rate, nobody has to stand in', () => {
  expect(untakenShare(loadOf([], { background: HALF }), SCOPE)).toBe(0)
})
