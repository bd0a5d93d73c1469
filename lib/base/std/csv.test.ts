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
  ['123456789017872.8000', `"'123456789017872.8000"`],
  ['-123456789017872.8', `"'-123456789017872.8"`],
  ['12e34', `"'12e34"`],
  ["'007", `"''007"`],
  ['007', `"'007"`],
  ['7532400000000000001', `"'7532400000000000001"`],
] as const)('%j is written as %s', ([text, cell]) => {
  expect(toCsv([[text, '1']])).toBe(`\uFEFF${cell},1\r\n`)
})

test.for<unknown>([
  { note: 'thanks ;-)' },
  { 'a;=b': 'Paris; +33 1 23' },
  '=1+1',
  ' @a',
  "'007",
  -1_234_567_890_123_456,
  1e21,
])('a cell of JSON keeps %j, and begins no formula', (value) => {
  const cell = toCsv([[{ json: JSON.stringify(value) }]])
    .slice('\uFEFF"'.length, -'"\r\n'.length)
    .replaceAll('""', '"')
  expect(JSON.parse(cell)).toEqual(value)
  expect(cell).not.toMatch(/^"\s*[=+\-@]|;/)
})
