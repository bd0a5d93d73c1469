import { describe, expect, it } from 'vitest'
import { pairSpans } from '../../lib/report/spans.ts'
import { coveredMs, uncovered } from './gaps.ts'

const event = (atMs: number, kind: string, { text }: { text: string }) =>
  ({ atMs, source: 'scenario', kind, text }) as const

describe('coverage', () => {
  const spans = pairSpans([
    event(10, 'wait.begin', { text: 'a' }),
    event(15, 'wait.begin', { text: 'b' }),
    event(20, 'wait.end', { text: 'b' }),
    event(30, 'wait.end', { text: 'a' }),
    event(50, 'wait.begin', { text: 'c' }),
    event(90, 'wait.end', { text: 'c' }),
  ])

  it('counts overlapping spans once', () => expect(coveredMs(spans, 0, 100)).toBe(60))
  it('stays inside its bounds', () => expect(coveredMs(spans, 20, 60)).toBe(20))
  it('names the gaps', () =>
    expect(uncovered(spans, 0, 100)).toEqual([
      { beginMs: 0, lengthMs: 10 },
      { beginMs: 30, lengthMs: 20 },
      { beginMs: 90, lengthMs: 10 },
    ]))
})
