import { expect, test } from 'vitest'
import type { Span } from '../../lib/report/spans.ts'
import { measureTimes } from './run-times.ts'

const span = (kind: string, scenario: string, from: number, to: number): Span => ({
  kind,
  scenario,
  text: '',
  source: 'scenario',
  beginMs: from * 1000,
  endMs: to * 1000,
  closed: true,
})

test('deployments and holds are measured apart, and a failed scenario keeps its old time', () => {
  const results = [
    { id: 'db/f/a', outcome: 'pass', startedAtMs: 10_000, durationMs: 80_000 },
    { id: 'db/f/b', outcome: 'pass', startedAtMs: 92_000, durationMs: 8000 },
    { id: 'db/f/c', outcome: 'fail', startedAtMs: 100_000, durationMs: 500_000 },
  ] as const
  const selected = results.map(({ id }) => ({
    id,
    file: 'scenarios/db/f.scenario.ts',
    title: id,
    options: { tags: [] },
  }))
  const spans = [
    span('step', 'db/f', 10, 70),
    span('step', 'db/f/a', 70, 80),
    span('teardown', 'db/f', 100, 105),
    span('step', 'db/f', 105, 400),
  ]
  const before = { startSeconds: 0, deploySeconds: {}, scenarios: { 'db/f/c': { seconds: 7 } } }
  const holds = [{ fromMs: 72_000, untilMs: 80_000, waitedMs: 6000, expected: [] }]
  const run = { selected, results, spans, holds }
  const times = measureTimes([run], before)
  expect(times).toEqual({
    startSeconds: 10,
    deploySeconds: { db: 65 },
    scenarios: {
      'db/f/a': { seconds: 14, holdSeconds: 6 },
      'db/f/b': { seconds: 10, endsDeployment: true },
      'db/f/c': { seconds: 7 },
    },
  })
  const brief = measureTimes([{ ...run, holds: [], hasOwnHold: true }], times)
  expect(brief.scenarios['db/f/a']).toEqual({ seconds: 20, holdSeconds: 6 })
})
