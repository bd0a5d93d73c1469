import { DatabaseError } from 'pg'
import { expect, test } from 'vitest'
import { isRefusal } from './operation-client.ts'

test.each([
  ['ERROR', '53100', 'fail'],
  ['PANIC', '53100', 'info'],
  ['FATAL', '53200', 'info'],
  ['ERROR', '40003', 'info'],
])('the outcome after %s %s is %s', (severity, code, outcome) => {
  const error = Object.assign(new DatabaseError('', 0, 'error'), { severity, code })
  expect(isRefusal(error)).toBe(outcome === 'fail')
})
