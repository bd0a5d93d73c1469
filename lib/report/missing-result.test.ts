import { expect, test } from 'vitest'
import { FAILED, SPOILED, type TimelineEvent } from '../base/model/timeline.ts'
import { missingResult } from './missing-result.ts'

const info = { id: 'a/b/c', file: 'scenarios/a/b.scenario.ts', title: 'c', options: { tags: [] } }
const event = (atMs: number, kind: string, scenario?: string): TimelineEvent => ({
  atMs,
  source: 'supervisor',
  kind,
  text: '',
  ...(scenario === undefined ? {} : { scenario }),
})

test.for<[string, TimelineEvent[], number]>([
  [
    'the clean-up began',
    [event(70_000, 'pod.ready'), event(80_000, 'cleanup.begin'), event(99_000, 'run.end')],
    79_000,
  ],
  [
    'the next scenario began',
    [event(5000, 'scenario.begin', 'a/b/d'), event(80_000, 'cleanup.begin')],
    4000,
  ],
  ['the timeline broke off', [event(9000, 'pod.ready')], 8000],
])('what did not end lasted until %s', ([, later, durationMs]) => {
  const events = [
    event(500, 'step.end'),
    event(1000, 'scenario.begin', info.id),
    event(1400, 'title.phase', info.id),
    ...later,
  ]
  expect(missingResult(info, events, 'interrupted')).toMatchObject({
    startedAtMs: 1000,
    durationMs,
    reason: 'It did not end: interrupted',
  })
})

test('what never began lasted no time', () => {
  expect(missingResult(info, [event(500, 'step.end')], 'interrupted')).toMatchObject({
    durationMs: 0,
    reason: 'It never began: interrupted',
  })
})

test('scenarios that may have run beside it don’t tell when it ended', () => {
  const events = [
    event(1000, 'scenario.begin', info.id),
    event(2000, 'scenario.begin', 'a/beside/d'),
    event(3000, 'title.phase', info.id),
    event(4000, 'scenario.begin', 'a/later/e'),
    event(9000, 'scenario.end', 'a/beside/d'),
  ]
  const duration = (beside: string[]): number =>
    missingResult(info, events, 'interrupted', new Set(beside)).durationMs
  expect(duration([])).toBe(1000)
  expect(duration(['a/beside/d'])).toBe(3000)
})

test('a scenario that was cut short keeps its faults, and no blame if somebody had ended one', () => {
  const declared = { ...info, options: { tags: [], faults: ['power-cut'] as const } }
  const failed = event(1000, FAILED, info.id)
  expect(missingResult(declared, [failed], 'stopped')).toMatchObject({
    outcome: 'fail',
    faults: ['power-cut'],
  })
  expect(missingResult(declared, [failed, event(2000, SPOILED, info.id)], 'stopped').outcome).toBe(
    'unknown',
  )
})
