import { expect, test } from 'vitest'
import { judgeFilledRows } from './filled-rows.ts'

test('a sample is called a sample, with or without a loss', () => {
  const rows = { count: 2048, checked: 1024, lost: 0 }
  expect(judgeFilledRows(rows)).toEqual({
    wrong: [],
    unknown: [],
    summary:
      'Only a sample of 1,024 of the 2,048 filled rows was checked, and none of those was lost.',
  })
  expect(judgeFilledRows({ ...rows, lost: 2 }).wrong).toEqual([
    'Of a sample of 1,024 of the 2,048 filled rows, 2 were lost or changed.',
  ])
})

test('rows that could not be read are no pass', () => {
  expect(
    judgeFilledRows({ count: 2048, checked: 0, lost: 0, problem: 'Timeout.' }).unknown,
  ).toEqual(['Not all filled rows could be looked for: Timeout.'])
})
