import { expect, onTestFinished, test, vi } from 'vitest'
import { PostgresqlFixture } from '../../fixtures/postgresql/fixture.ts'
import { liveSite } from '../../lib/runner/scenario/zone-test/trial-site.ts'
import { readRecording } from './recording.ts'
import { replay } from './replay.ts'

vi.setConfig({ testTimeout: 120_000 })

/** What `postgresql.primary()` gives before the first trial's fault, during it, and after it. */
async function primariesIn(name: string): Promise<string[]> {
  const open = vi.spyOn(liveSite, 'open')
  onTestFinished(() => open.mockRestore())
  const seen: string[] = []
  const ask = async () => {
    const postgresql = new PostgresqlFixture(open.mock.lastCall![0])
    seen.push(await postgresql.primary().then((pod) => pod.name, String))
  }
  await replay(await readRecording(name), (site) => ({
    ...site,
    inject: async (...args) => {
      await ask()
      const fault = await site.inject(...args)
      await ask()
      const heal: typeof fault.heal = async (...how) => {
        const problem = await fault.heal(...how)
        await ask()
        return problem
      }
      return { ...fault, heal }
    },
  }))
  return seen.slice(0, 3)
}

// A recording has no answer of a server in the lost zone, so a question to one fails the replay.
test('the primary is found among the Ready servers while the old one is cut off', async () => {
  expect(await primariesIn('patroni-sync')).toEqual(['patroni-0', 'patroni-2', 'patroni-2'])
})

test('there is no primary until the operator has promoted a standby', async () => {
  expect(await primariesIn('open-sessions')).toEqual([
    'pg-1',
    'InconclusiveError: There is not exactly one primary.',
    'pg-2',
  ])
})
