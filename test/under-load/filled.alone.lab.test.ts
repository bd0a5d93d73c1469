import { expect, test } from 'vitest'
import { runProject } from './run-project.ts'

test(
  'a filled MySQL shows the delay of a replica, and a deleted row',
  { timeout: 15 * 60_000 },
  async () => {
    const { delayed, deleted } = await runProject([
      'mysql/filled',
      '--size',
      '100Mi',
      '--timers',
      'short',
    ])
    expect(delayed?.outcome).toBe('pass')
    const { state, ms = 0 } = delayed?.numbers?.[0]?.catchUp ?? {}
    expect([state, Math.round(ms / 15_000) * 15]).toEqual(['caught-up', 30])
    expect(deleted).toMatchObject({
      errorClass: 'DataLossError',
      reason: 'Of the 102,400 filled rows, 1 was lost or changed.',
    })
  },
)
