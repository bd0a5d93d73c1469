import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { promisify } from 'node:util'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Names } from './names.ts'
import { NoAnswerInTime } from './operation-outcome.ts'

/** An A record for the question's name, with the address 127.0.0.9: RFC 1035, 4.1.3. */
const RECORD = Buffer.from('c00c000100010000000000047f000009', 'hex')

test('a short name is found, kept for a while if DNS is silent, and lost when DNS says so', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  let state: 'knows' | 'silent' | 'denies' = 'knows'
  await using server = createSocket('udp4', (query, { port, address }) => {
    const question = query.subarray(12, query.indexOf(0, 12) + 5)
    const isFound = state === 'knows' && question.includes('second')
    const header = Buffer.from(isFound ? '81800001000100000000' : '81830001000000000000', 'hex')
    const reply = [query.subarray(0, 2), header, question, ...(isFound ? [RECORD] : [])]
    if (state !== 'silent') server.send(reply, port, address)
  })
  await once(server.bind(0, '127.0.0.1'), 'listening')
  const names = new Names({
    cacheMs: 30_000,
    nameServers: [`127.0.0.1:${server.address().port}`],
    searchDomains: ['first.test', 'second.test'],
  })
  const ask = (): Promise<unknown> => names.resolve('db-0.db', 20_000).catch(String)
  expect(await ask()).toEqual(['127.0.0.9'])
  state = 'silent'
  vi.advanceTimersByTime(29_000)
  expect(await ask()).toEqual(['127.0.0.9'])
  const lookup = promisify(names.lookup)
  expect(await lookup('db-0.db', { all: true })).toEqual([{ address: '127.0.0.9', family: 4 }])
  vi.advanceTimersByTime(1000)
  await expect(names.resolve('db-0.db', 600)).rejects.toThrow(NoAnswerInTime)
  state = 'knows'
  expect(await ask()).toEqual(['127.0.0.9'])
  state = 'denies'
  await expect(lookup('db-1.db', {})).rejects.toThrow('ENOTFOUND')
  await expect.poll(ask, { timeout: 10_000 }).toContain('ENOTFOUND')
})
