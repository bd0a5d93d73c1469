import { expect, test } from 'vitest'
import { NotReplicatedError } from '../../base/model/no-replication.ts'
import { SqlError } from '../sql/pod-connection.ts'
import { lookForPrimary, type ServerHealth, serverProblems } from './server-problems.ts'

const alone: ServerHealth = { problems: ['2 servers take writes.'], independent: ['db-0', 'db-1'] }

async function everyMinute(...states: ServerHealth[]): Promise<readonly string[] | undefined> {
  const deployment = { memory: {} }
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

test('rival primaries are certain while two looks in a row show them', async () => {
  const deployment: Parameters<typeof serverProblems>[0] = { memory: {} }
  const rivals = ['db-0', 'db-1']
  const certain = []
  for (const seen of [rivals, [], rivals, rivals, []]) {
    await serverProblems(deployment, () => Promise.resolve({ problems: ['x'], rivals: seen }))
    certain.push(deployment.memory.rivalPrimaries)
  }
  expect(certain).toEqual([undefined, undefined, undefined, rivals, undefined])
})

test('a wait for a switchover goes on when the old primary ends a connection', async () => {
  const ended = new SqlError('pg-3', 'connection', 'terminating connection')
  const look = (read: () => Promise<string>) => lookForPrimary('pg-1', read)

  expect(await look(() => Promise.reject(ended))).toContain('terminating connection')
  expect(await look(() => Promise.resolve('pg-3'))).toBe('The primary is pg-3.')
  expect(await look(() => Promise.resolve('pg-1'))).toBe(true)
  await expect(look(() => Promise.reject(new TypeError('a bug')))).rejects.toThrow('a bug')
})
