import { expect, test } from 'vitest'
import { serverSentences } from './server-limits.ts'

const MIB = 2 ** 20
const server = (pod: string, used: object) => ({
  pod,
  limitCores: 0.3,
  limitBytes: 512 * MIB,
  used: { cores: 0.1, periods: 1000, throttled: 0, bytes: 100 * MIB, ...used },
})

test.for<[object, string]>([
  [
    { cores: 0.29, throttled: 490 },
    'db-1 reached its CPU limit of 300m: it was throttled in 49 % of its periods, and used 290m.',
  ],
  [
    { cores: 0.15, throttled: 12 },
    'db-1 reached its CPU limit of 300m only now and then: it was throttled in 1.2 % of its periods, and used 150m.',
  ],
  [{ bytes: 500 * MIB }, 'db-1 used 500 MiB of its memory limit of 512 MiB.'],
  [
    { cores: 0.2, throttled: 9 },
    'No server was seen to reach a limit on CPU or memory. The busiest was db-1, with 200m of CPU.',
  ],
])('a server with %j is named', ([used, text]) => {
  expect(serverSentences([server('db-0', {}), server('db-1', used)])).toEqual([text])
})

test('servers that could not be read get no all-clear', () => {
  expect(serverSentences([{ pod: 'db-0' }])).toEqual([
    'The CPU time and memory of db-0 were not measured.',
  ])
})
