import { expect, test } from 'vitest'
import type { Driver } from '../../../base/model/driver.ts'
import { inspectStorage } from './inspect-storage.ts'
import { NoAnswerInTime } from './operation-outcome.ts'

const to = { host: '127.0.0.1', port: 1, login: {}, options: {}, timeoutMs: 50 }
const open: Driver['open'] = () => Promise.reject(new Error('not to be called'))

test('a driver needs no inspect', async () => {
  expect(await inspectStorage({ open }, to)).toEqual({ losses: [] })
})

test.for([
  'undefined',
  '{}',
  '{"losses":[],"directories":["data"]}',
  '{"losses":[{"id":"No disk","text":"","fix":""}]}',
])('the report %s does not pass for a safe server', async (text) => {
  const inspect = () => Promise.resolve(text === 'undefined' ? undefined : JSON.parse(text))
  await expect(inspectStorage({ open, inspect }, to)).rejects.toThrow('inspect() must return')
})

test('an inspect that hangs is given up', async () => {
  const driver: Driver = { open, inspect: () => new Promise(() => {}) }
  await expect(inspectStorage(driver, to)).rejects.toThrow(NoAnswerInTime)
})
