import { expect, test } from 'vitest'
import { TRIAL_KINDS, trialKindOf } from './trial-kinds.ts'

test.for(Object.entries(TRIAL_KINDS))('no other kind takes the trials of %s', ([name, kind]) => {
  const extra = {
    ...(name === 'extraPartition' && ({ extraPartition: true } as const)),
    ...(name === 'headroom' && ({ forHeadroom: true } as const)),
  }
  for (const { faults } of kind.trials) {
    expect(trialKindOf({ options: { eachZone: true, faults, ...extra } })).toBe(kind)
    expect(trialKindOf({ options: { faults } })).toBeUndefined()
  }
})
