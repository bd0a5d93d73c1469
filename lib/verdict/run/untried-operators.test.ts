import { expect, test } from 'vitest'
import { tried } from '../../../test/benches/zone-trials.ts'
import type { Risk } from '../../base/model/risk.ts'
import type { ZoneTest } from '../../base/model/zone-trial.ts'
import { newRisksIn } from '../trial/serious-risks.ts'
import { untriedRisks } from './untried-risks.ts'

function inZone(zone: string, workload = 'operator'): Risk {
  const needs = { workload, primaryIn: zone, pods: [{ name: workload, node: zone }] }
  return { id: 'r', severity: 'low', reason: '', fix: '', needs }
}

function withoutPrimary(zone: string): Risk {
  const { primaryIn: _primaryIn, ...needs } = inZone(zone).needs!
  return { ...inZone(zone), needs }
}

function lost(zone: string, role: 'primary' | 'replica', ...risks: Risk[]): ZoneTest {
  const whole = tried('outage-1', zone, {}, risks).zoneTest!
  const { primary: _primary, ...rest } = whole.trial
  const trial = { ...rest, nodes: [zone], ...(role === 'primary' && { primary: 'db-0' }) }
  return { ...whole, trial, primaryZones: ['a', 'b'] }
}

test.for<[string, ZoneTest[], number]>([
  ['lost with the primary', [lost('a', 'primary', inZone('a'))], 0],
  ['lost with a replica', [lost('a', 'replica', inZone('a'))], 1],
  [
    'always in the other zone',
    [lost('a', 'primary', inZone('b')), lost('b', 'primary', inZone('a'))],
    1,
  ],
  [
    'lost after it has moved',
    [lost('a', 'replica', inZone('a')), lost('b', 'primary', inZone('b'))],
    0,
  ],
  ['lost without its webhook', [lost('a', 'primary', inZone('a'), inZone('b', 'webhook'))], 1],
  ['where no primary can be', [lost('a', 'primary', inZone('c'))], 0],
  ['lost, and there is no primary', [lost('a', 'replica', withoutPrimary('a'))], 0],
  ['spared, and there is no primary', [lost('a', 'replica', withoutPrimary('b'))], 1],
])('an operator that is %s', ([, tests, open]) => {
  expect(untriedRisks(tests)).toHaveLength(open)
})

test("a failover into the operator's zone raises no new risk", () => {
  const high: Risk = { ...inZone('a'), severity: 'high' }
  expect(newRisksIn([high], lost('a', 'replica', inZone('a')))).toEqual([])
  expect(newRisksIn([high], lost('a', 'replica', inZone('a', 'webhook')))).toEqual([high])
})

test('only an operator of a primary is said to have been lost without it', () => {
  const risks = [inZone('b'), withoutPrimary('b'), { ...inZone('b'), needs: { primaryIn: 'b' } }]
  const texts = risks.map((risk) => untriedRisks([lost('a', 'replica', risk)])[0]?.text)
  expect(texts.map((text) => text?.includes('together with the primary'))).toEqual([
    true,
    false,
    false,
  ])
})

test.for([
  ['high', 'writes', 94_000, true, 1],
  ['medium', 'reads', 94_000, true, 1],
  ['high', 'writes', 94_000, false, 0],
  ['high', 'writes', 35_000, true, 0],
  ['low', 'writes', 94_000, true, 0],
] as const)(
  'a %s risk, after %s stopped for %i ms; short timers: %s',
  ([severity, kind, stoppedMs, isShort, open]) => {
    const one = lost('a', 'primary', { ...inZone('a'), severity })
    const served = { stoppedMs: 0, resumed: true, answered: 1 }
    const trial = { ...one.trial, writes: served, [kind]: { ...served, stoppedMs } }
    expect(untriedRisks([{ ...one, trial }], undefined, isShort).map(({ text }) => text)).toEqual(
      Array.from({ length: open }, () => expect.stringContaining('Run without --timers short')),
    )
  },
)

test('short timers leave a measured loss of writes as it is', () => {
  const risk: Risk = { ...inZone('a'), severity: 'high', effect: 'data-loss' }
  expect(untriedRisks([lost('a', 'primary', risk)], undefined, true)).toEqual([])
})
