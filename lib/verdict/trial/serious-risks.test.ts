import { expect, test } from 'vitest'
import type { Risk } from '../../base/model/risk.ts'
import { newRisksIn } from './serious-risks.ts'

const base = { id: 'majority-in-one-zone', reason: '', fix: '' }
const high = (...zones: string[]): Risk => ({ ...base, severity: 'high', zones })
const withPrimaryIn = (primaryIn: string): Risk => ({
  ...base,
  severity: 'medium',
  needs: { primaryIn },
})
const operatorIn = (primaryIn: string): Risk => ({
  ...withPrimaryIn(primaryIn),
  needs: { primaryIn, workload: 'operator' },
})

test.for<[string, Risk[], Risk[], boolean]>([
  ['a failover would make it high', [], [withPrimaryIn('b')], true],
  ['no primary can be in its zone', [], [withPrimaryIn('c')], false],
  ['the primary has moved into its zone', [withPrimaryIn('b')], [high('b')], false],
  ['the primary has left its zone', [high('b')], [withPrimaryIn('b'), high('b')], false],
  [
    'it has spread to a zone without the primary',
    [high('a')],
    [high('a'), withPrimaryIn('b')],
    true,
  ],
  ['one report names a further zone', [high('a')], [high('a', 'b')], true],
  [
    'a risk of lost writes names a further zone',
    [{ ...high('a'), effect: 'data-loss' }],
    [{ ...high('a', 'b'), effect: 'data-loss' }],
    false,
  ],
  ['a second part has it in the same zone', [high('a')], [high('a'), high('a')], true],
  ["the operator's pods have gathered", [withPrimaryIn('a')], [operatorIn('a')], true],
  ['the operator has moved to where a primary can be', [operatorIn('c')], [operatorIn('a')], true],
])('whether a risk is new if %s', ([, risks, now, isNew]) => {
  expect(newRisksIn(now, { risks, primaryZones: ['a', 'b'] })).toEqual(isNew ? now : [])
})
