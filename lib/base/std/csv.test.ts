import { expect, test } from 'vitest'
import { toCsv } from './csv.ts'

test.for([
  ['-9.95', '-9.95'],
  ['a "b", c\nd', '"a ""b"", c\nd"'],
  ['=1+1', `"'=1+1"`],
  ['+1', `"'+1"`],
  ['-1+1', `"'-1+1"`],
  ['@SUM(A1)', `"'@SUM(A1)"`],
  [' =1', `"' =1"`],
  ['a;=1\n=2', `"a;'=1\n'=2"`],
  ['a-b', '"a-b"'],
  ['007', `"'007"`],
  ['7532400000000000001', `"'7532400000000000001"`],
] as const)('%j is written as %s', ([text, cell]) => {
  expect(toCsv([[text, '1']])).toBe(`\uFEFF${cell},1\r\n`)
})
