import { expect, test } from 'vitest'
import { checkService } from './service.ts'
import { casesOf } from '../judge/cases.ts'
import { bottleneckIn } from '../judge/own-trouble.ts'
import { load, PHASES, SECOND, timedOut } from './testing/steady-load.ts'
import { loadOf } from './testing/records.ts'

/** The client stands still from 12 to 17 s. The operation that was running times out. */
const stalled = (at: number) =>
  at >= 11.5 && at < 17
    ? { dueNs: at * SECOND, sentNs: (at < 12 ? at : 17) * SECOND, doneNs: 17 * SECOND, ...timedOut }
    : undefined
const refused = (from: number, until: number) => (at: number) =>
  at >= from && at < until ? timedOut : undefined

function judge(...history: ReturnType<typeof load>[]) {
  const claim = { zones: ['a', 'b'], phase: 'during', maxGapMs: 3000 } as const
  return checkService(loadOf(history.flat()), claim, { clockUncertaintyNs: 0, phases: PHASES })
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

test.for([
  ['a service that has stopped', undefined, 11, 22],
  ['a short silence', undefined, 8, 0],
  ['a service that has stopped at a stated rate', 900, 31, 61],
  ['a short silence at a stated rate', 900, 15, 0],
] as const)('a busy machine, and %s', ([, statedRate, until, failures]) => {
  const busy = [{ of: 'host', fromNs: 0, untilNs: 31 * SECOND } as const]
  const history = [...load('a', refused(0, until)), ...load('b')]
  const { better } = casesOf(loadOf(history, { busy, ...(statedRate && { statedRate }) }))
  expect(better[0]?.logged.filter(({ outcome }) => outcome !== 'ok')).toHaveLength(failures)
})

test.for([
  [0, 10, undefined],
  [5, 11, 'host'],
  [19, 25, 'host'],
  [20, 30, undefined],
] as const)(
  'a machine that is busy from %i to %i s limits the time from 10 to 20 s: %s',
  ([from, until, limit]) => {
    const busy = [{ of: 'host', fromNs: from * SECOND, untilNs: until * SECOND } as const]
    expect(bottleneckIn(busy, { fromNs: 10 * SECOND, untilNs: 20 * SECOND })).toBe(limit)
  },
)
