import { expect, test } from 'vitest'
import { NotReplicatedError } from '../../model/no-replication.ts'
import { type ServerHealth, serverProblems } from './server-problems.ts'

const alone: ServerHealth = { problems: ['2 servers take writes.'], independent: ['db-0', 'db-1'] }

async function everyMinute(...states: ServerHealth[]): Promise<readonly string[] | undefined> {
  const deployment = {}
  let last: readonly string[] | undefined
  for (const [minute, state] of states.entries()) {
    last = await serverProblems(deployment, () => Promise.resolve(state), minute * 60_000)
  }
  return last
}

test('gives up on servers that stay independent', async () => {
  await expect(everyMinute(alone, alone)).rejects.toThrow(NotReplicatedError)
})

test('waits while somebody sets them up, and if they have replicated before', async () => {
  expect(await everyMinute(alone, { problems: ['db-1 restarts.'] }, alone)).toEqual(alone.problems)
  expect(await everyMinute({ problems: [] }, alone, alone, alone)).toEqual(alone.problems)
})
