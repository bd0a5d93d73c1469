import { expect, test } from 'vitest'
import { findingsOf, firstAbove, judge } from './findings.ts'

test.for<[string, string, string[], string[]]>([
  ['true', 'All is well.', [], []],
  ['unknown', 'Nothing was read.', [], ['Nothing was read.']],
  ['false', 'Lost: x', ['x', 'y'], ['Nothing was read.']],
])('the verdict %s says "%s"', ([verdict, summary, lost, unknown]) => {
  expect(judge(findingsOf(lost, 'Lost', String), unknown, 'All is well.', {})).toEqual({
    verdict,
    summary,
    evidence: { details: lost },
  })
})

test('the first number above a limit comes after those that equal it', () => {
  expect([0, 2, 3].map((limit) => firstAbove([1, 2, 2, 3], limit))).toEqual([0, 3, 4])
})
