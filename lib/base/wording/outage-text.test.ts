import { expect, test } from 'vitest'
import { tried } from '../../../test/benches/zone-trials.ts'
import type { Interruption, Outage, ZoneTrial } from '../model/zone-trial.ts'
import { longestOutagesText, outageCell, serviceNotes } from './outage-text.ts'

const NONE = { badMs: 0, recovered: true, unsteadyMs: 0, failed: 0, slow: 0, errorRate: 0 }
const OLD = { stoppedMs: 0, resumed: true, answered: 1 }
const stop = (seconds: number): Partial<Outage> => ({ badMs: seconds * 1000, failed: 1 })
const of = (dark: Partial<Outage>, after: Partial<Outage> = {}): Interruption => ({
  ...OLD,
  outage: { ...NONE, ...dark },
  afterHeal: { ...NONE, ...after },
})
const row = (fields: Partial<ZoneTrial>) => tried('outage-1', 'a', fields).zoneTest!.trial

test.for<[string, Interruption | undefined]>([
  ['none', of({})],
  ['85 s', of(stop(85))],
  ['142 s after the heal', of({}, stop(142))],
  ['85 s, 12 s after the heal', of(stop(85), stop(12))],
  ['75 s (30 %)', of({ badMs: 75_000, failed: 0.3 })],
  ['2.0 s (slow)', of({ badMs: 2000, slow: 1 })],
  ['until the heal', of({ ...stop(151), recovered: false })],
  ['at least 160 s after the heal', of({}, { ...stop(160), recovered: false })],
  ['not measured', undefined],
  ['1.5 s (slow)', { ...OLD, stoppedMs: 1500 }],
  ['75 s (30 %)', { ...OLD, stoppedMs: 75_000, answered: 0.7 }],
])('a cell of the table says "%s"', ([cell, interruption]) => {
  expect(outageCell(interruption)).toBe(cell)
})

test('the answer names the longest stops of writes and of reads, also after the heal', () => {
  const rows = [
    row({ writes: of({}, stop(100)), reads: of(stop(20)) }),
    row({ writes: of({}), reads: of(stop(90), stop(3)) }),
  ]
  expect(longestOutagesText(rows)).toBe(
    'Writes stopped for up to 100 s after the heal. Reads stopped for up to 90 s, and for up to 3.0 s after the heal.',
  )
})

test('a high error rate is in the answer, and a lower one in the notes', () => {
  const trial = row({ writes: of({ errorRate: 0.005 }), reads: of({}, { errorRate: 0.02 }) })
  expect(longestOutagesText([trial])).toBe(
    'Writes never stopped. Reads never stopped. Outside of the outages, up to 2.0 % of the reads failed or took over a second.',
  )
  expect(serviceNotes(trial)).toEqual([
    expect.stringContaining('0.5 % of the writes'),
    expect.stringContaining('2.0 % of the reads'),
  ])
})

test('the notes say for how long the cut-off zone read stale data', () => {
  expect(serviceNotes(row({ cutOffStaleMs: 38_000 }))).toEqual([
    'The client in a read stale data for 38 s while it was cut off.',
  ])
  expect(serviceNotes(row({}))).toEqual([])
})
