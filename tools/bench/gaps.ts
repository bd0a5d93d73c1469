import type { Span } from '../../lib/report/spans.ts'

/** Milliseconds that at least one of the spans covers, inside `fromMs` … `toMs`. */
export function coveredMs(spans: readonly Span[], fromMs: number, toMs: number): number {
  return toMs - fromMs - uncovered(spans, fromMs, toMs).reduce((sum, gap) => sum + gap.lengthMs, 0)
}

/** A stretch that no span covers. */
interface Gap {
  readonly beginMs: number
  readonly lengthMs: number
}

/** The stretches inside `fromMs` … `toMs` that none of the spans covers, in order. */
export function uncovered(spans: readonly Span[], fromMs: number, toMs: number): Gap[] {
  const gaps: Gap[] = []
  let reachedMs = fromMs
  for (const span of spans.toSorted((a, b) => a.beginMs - b.beginMs)) {
    const beginMs = Math.min(span.beginMs, toMs)
    if (beginMs > reachedMs) gaps.push({ beginMs: reachedMs, lengthMs: beginMs - reachedMs })
    reachedMs = Math.max(reachedMs, Math.min(span.endMs, toMs))
  }
  if (toMs > reachedMs) gaps.push({ beginMs: reachedMs, lengthMs: toMs - reachedMs })
  return gaps
}
