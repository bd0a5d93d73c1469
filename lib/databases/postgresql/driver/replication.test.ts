import { expect, test } from 'vitest'
import { hasApplied } from './replication.ts'

test.for<[string, (number | undefined)[], boolean]>([
  ['stays', [7, 7], true],
  ['is refused by the primary', [7, undefined], false],
  ['is refused and starts again', [7, 8], false],
  ['is absent', [undefined, 7], false],
])('a standby whose receiver %s', async ([, pids, follows]) => {
  const query = async () => [pids.shift()].flatMap((pid) => (pid ? { pid } : []))
  expect(await hasApplied({ query }, '0/1')).toBe(follows)
})
