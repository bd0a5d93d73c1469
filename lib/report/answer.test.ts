import { expect, test } from 'vitest'
import { ASYNC, summaryOf, tried } from '../../test/benches/zone-trials.ts'
import { asksForFix } from './answer.ts'

const failed = { survived: false, problems: ['Writes were lost.'], causes: [ASYNC] }

test.for([
  ['only a low risk', {}, [{ ...ASYNC, severity: 'low' }], false],
  ['a high risk', {}, [ASYNC], true],
  ['the cause of a failed trial', failed, [], true],
] as const)('an answer with %s', ([, trial, risks, asks]) => {
  expect(asksForFix(summaryOf([tried('outage-1', 'a', trial, risks)]))).toBe(asks)
})
