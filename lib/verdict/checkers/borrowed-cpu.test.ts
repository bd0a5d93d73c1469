import { expect, test } from 'vitest'
import { whyMayHaveBorrowed } from './borrowed-cpu.ts'

const used = { cores: 0.5, periods: 0, throttled: 0, bytes: 0 }

test.for([
  [[], 'CPU time was not measured'],
  [[{ pod: 'db-0' }], 'its use could not be read'],
  [[{ pod: 'db-0', used, requestCores: 0.1 }], 'used 500m of CPU, but requests only 100m'],
] as const)('the servers %j may have borrowed CPU time: %s', ([servers, why]) => {
  expect(whyMayHaveBorrowed(servers)).toContain(why)
})
