import { expect, test } from 'vitest'
import { cancelOf, scheduleNights, STAGES } from './schedule.ts'

const SEEDS = Array.from({ length: 50 }, (_, index) => String(index))

test('a seed always gives the same plain data, and another seed gives other data', () => {
  const nights = scheduleNights('a', 10)
  expect(JSON.parse(JSON.stringify(scheduleNights('a', 10)))).toStrictEqual(nights)
  expect(scheduleNights('b', 10)).not.toEqual(nights)
})

test('fewer nights repeat the first ones', () => {
  expect(scheduleNights('a', 5)).toEqual(scheduleNights('a', 10).slice(0, 5))
})

test('a whole night follows each night that is cut short', () => {
  const cutShort = (count: number): number[] =>
    scheduleNights('a', count).flatMap((night) => (cancelOf(night) ? night.number : []))
  expect([1, 2, 4, 10].map(cutShort)).toEqual([[], [1], [1], [1, 4, 7]])
})

test('a whole night has every kind of trouble, with both APIs', () => {
  const [night] = scheduleNights('a', 1)
  const kinds = night?.disturbances.map((one) => `${one.kind}${'api' in one ? ` ${one.api}` : ''}`)
  expect([...new Set(kinds)].toSorted()).toEqual([
    'add-node',
    'delay-launches',
    'delete-deployment',
    'delete-pod',
    'drop aws',
    'drop kubernetes',
    'replace-node',
    'roll-out',
    'silence aws',
    'silence kubernetes',
    'throttle aws',
    'throttle kubernetes',
  ])
})

test('nothing waits for a stage that comes after the cancel', () => {
  const nights = SEEDS.flatMap((seed) => scheduleNights(seed, 10)).filter((one) => cancelOf(one))
  for (const night of nights) {
    const cancel = night.disturbances.find(({ kind }) => kind === cancelOf(night))
    expect(night.disturbances.at(-1)?.stage).toBe(cancel?.stage)
  }
  expect(new Set(nights.map(cancelOf))).toEqual(new Set(['cancel', 'kill', 'withdraw']))
  expect(new Set(nights.map(({ disturbances }) => disturbances.at(-1)?.stage))).toEqual(
    new Set(STAGES.slice(0, -1)),
  )
})

test('a spare node is added, replaced and removed in one zone before the next is added', () => {
  for (const seed of SEEDS) {
    const changes = scheduleNights(seed, 9)
      .flatMap(({ disturbances }) => disturbances)
      .flatMap((one) => ('zone' in one ? `${one.kind} ${one.zone};` : []))
    expect(changes.join('')).toMatch(/^(add-node (\S+);replace-node \2;remove-node \2;){6}$/)
  }
})
