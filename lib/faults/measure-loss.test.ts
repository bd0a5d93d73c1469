import { expect, test } from 'vitest'
import { deviationsOf, isAsWanted, type MeasuredPath } from './measure-loss.ts'

const path = (wantedPercent: number, lost: number, sent: number): MeasuredPath => ({
  from: 'node-a',
  to: 'node-b',
  wantedPercent,
  lost,
  sent,
})

test.for<[wantedPercent: number, lost: number, sent: number, isProof: boolean]>([
  [15, 150, 1000, true],
  [15, 110, 1000, true],
  [15, 100, 1000, false],
  [15, 0, 1000, false],
  [1, 0, 1000, false],
  [100, 100, 100, true],
  [100, 99, 100, false],
  [0, 1, 100, true],
  [0, 15, 100, false],
])('a wanted loss of %d percent, with %d of %d lost: %s', ([wanted, lost, sent, isProof]) => {
  expect(isAsWanted(path(wanted, lost, sent))).toBe(isProof)
})

test('packets that pass the rules twice are noticed', () => {
  expect(deviationsOf([path(15, 149, 1000), path(15, 276, 1000)])).toEqual([
    'between node-a and node-b, 27.6 % of the packets are lost instead of 15 %',
  ])
})
