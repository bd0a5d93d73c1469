import { expect, test } from 'vitest'
import { checkService } from './service.ts'
import { load, PHASES, SECOND, timedOut } from './testing/steady-load.ts'

/** The client stands still from 12 to 17 s. The operation that was running times out. */
const stalled = (at: number) =>
  at >= 11.5 && at < 17
    ? { dueNs: at * SECOND, sentNs: (at < 12 ? at : 17) * SECOND, doneNs: 17 * SECOND, ...timedOut }
    : undefined
const refused = (from: number, until: number) => (at: number) =>
  at >= from && at < until ? timedOut : undefined

function judge(...history: ReturnType<typeof load>[]) {
  const claim = { zones: ['a', 'b'], phase: 'during', maxGapMs: 3000 } as const
  return checkService(history.flat(), claim, { clockUncertaintyNs: 0, phases: PHASES })
}

test("a limit that only a starved client has broken is not the database's fault", () => {
  expect(judge(load('a', stalled), load('b'))).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringMatching(/^Our clients in a stood still.*CPU/),
  })
})

test('a starved client excuses no outage that another client has seen', () => {
  expect(judge(load('a', stalled), load('b', refused(12, 17))).verdict).toBe('false')
})

test('a starved client excuses no outage that lasts beyond its stall', () => {
  const both = (at: number) => stalled(at) ?? refused(10, 20)(at)
  expect(judge(load('a', both), load('b')).verdict).toBe('false')
})
