import { expect, test } from 'vitest'
import { runProject } from './run-project.ts'

const LIMIT = { timeout: 10 * 60_000 }

test('one deleted write among thousands is found', LIMIT, async () => {
  const { 'one-deleted': result } = await runProject(['mysql/rate', '--rate', '450'])
  expect(result).toMatchObject({ outcome: 'fail', errorClass: 'DataLossError' })
  expect(result?.reason).toMatch(/^1 of \d{4,} acknowledged writes was lost/)
})

test('a rate that is too much for the machine blames no database', LIMIT, async () => {
  const { 'one-deleted': result } = await runProject(['mysql/rate', '--rate', '9000'])
  // A large machine can carry it, and then finds the deleted write.
  expect(result?.reason).toMatch(/no CPU time to spare|^1 of \d+ acknowledged writes was lost/)
})
