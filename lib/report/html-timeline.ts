import type { ScenarioResult } from '../base/model/scenario.ts'
import { CONSOLE, type TimelineEvent } from '../base/model/timeline.ts'
import { html, type Markup } from './markup.ts'
import type { Span } from './spans.ts'
import { cutLine, formatDuration } from '../base/std/text.ts'

/** With at most this many rows, a bar chart stays readable and the page small. */
const MAX_ROWS = 60
/** A wait with less than this share of the chart's time is too short to see, and not important. */
const TELLING_SHARE = 0.01
/** The importance of an event of the cluster, as the length of a wait: there may be many events. */
const CLUSTER_EVENT_MS = 1000

export const MARKS = { true: '✔', false: '✘', unknown: '?' } as const

/** From when until when. */
type Stretch = readonly [number, number]

interface Row {
  readonly kind: string
  readonly text: string
  readonly beginMs: number
  readonly endMs: number
  readonly note: string
  readonly late: boolean
  /** The row's importance when there are too many rows; as milliseconds of a wait. */
  readonly weightMs: number
}

/**
 * Draws waits and steps as bars, and single moments (a fault injected, a pod bound) as ticks, on
 * the time from `fromMs` to `toMs`. If there are too many rows, the least important ones are left
 * out. A scenario's chart also has its checks, shades its faults, and counts times from the first.
 */
export function timelineChart(
  spans: readonly Span[],
  instants: readonly TimelineEvent[],
  [fromMs, toMs]: readonly [number, number],
  { evidence, numbers = [] }: Pick<ScenarioResult, 'evidence' | 'numbers'> = { evidence: [] },
): Markup | undefined {
  const faultMs = numbers[0]?.startedAtMs
  const when = (atMs: number): string =>
    faultMs === undefined
      ? `after ${formatDuration(Math.max(0, atMs - fromMs))}`
      : `${formatDuration(Math.abs(atMs - faultMs))} ${atMs < faultMs ? 'before' : 'after'} the fault`
  const faults = numbers.map(({ startedAtMs, phases }): Stretch => {
    const healMs = phases.findLast(({ phase }) => phase === 'fault-healed')?.atMs
    return [startedAtMs, healMs === undefined ? startedAtMs : startedAtMs + healMs]
  })
  const rows = [
    ...spans.map(spanRow),
    // The deployment's many events would crowd out those of the fault.
    ...instants
      .filter(({ source, atMs }) => source !== 'kubernetes' || atMs >= (faultMs ?? 0))
      .map((event) => instantRow(event, when)),
    ...evidence.flatMap(({ check, verdict, atMs }): Row[] =>
      atMs === undefined
        ? []
        : [{ ...instantAt(atMs, `${MARKS[verdict]} ${check}`, when), late: verdict !== 'true' }],
    ),
  ]
  if (rows.length === 0 || toMs <= fromMs) return undefined
  const kept = keepMostTelling(rows, (toMs - fromMs) * TELLING_SHARE)
  const left = rows.length - kept.length
  return html`<div class="timeline">
    ${kept.map((row) => rowMarkup(row, [fromMs, toMs], faults))}
    ${left === 0 ? undefined : html`<p class="soft">${left} lesser rows are in timeline.ndjson.</p>`}
  </div>`
}

function spanRow(span: Span): Row {
  // A wait's error may only make its caller try again. If it matters, the step around it has failed.
  const late =
    span.outcome !== undefined &&
    span.outcome !== 'done' &&
    !(span.kind === 'wait' && span.outcome === 'error')
  const how = span.closed ? (late ? `, ${span.outcome}` : '') : ', never ended'
  return {
    kind: span.kind === 'step' ? 'step' : 'wait',
    text: span.text,
    beginMs: span.beginMs,
    endMs: span.endMs,
    note: formatDuration(span.endMs - span.beginMs) + how,
    late: late || !span.closed,
    weightMs: late || !span.closed ? Number.POSITIVE_INFINITY : span.endMs - span.beginMs,
  }
}

function instantRow(event: TimelineEvent, when: (atMs: number) => string): Row {
  const { kind, atMs, source } = event
  const text = event.text ?? event.subject ?? ''
  const row = instantAt(atMs, text === '' ? kind : `${kind}: ${text}`, when)
  if (kind === CONSOLE) return { ...row, weightMs: 2 * CLUSTER_EVENT_MS }
  return source === 'kubernetes' ? { ...row, weightMs: CLUSTER_EVENT_MS } : row
}

function instantAt(atMs: number, text: string, when: (atMs: number) => string): Row {
  return {
    kind: 'instant',
    text,
    beginMs: atMs,
    endMs: atMs,
    note: when(atMs),
    late: false,
    weightMs: Number.POSITIVE_INFINITY,
  }
}

/**
 * Keeps the most important rows. The harness's own moments are few and show the story; the shortest
 * waits are left out first.
 */
function keepMostTelling(rows: readonly Row[], shortestMs: number): Row[] {
  return rows
    .filter(({ kind, weightMs }) => kind !== 'wait' || weightMs >= shortestMs)
    .toSorted((a, b) => (a.weightMs === b.weightMs ? 0 : b.weightMs - a.weightMs))
    .slice(0, MAX_ROWS)
    .toSorted((a, b) => a.beginMs - b.beginMs)
}

function rowMarkup(row: Row, [fromMs, toMs]: Stretch, faults: readonly Stretch[]): Markup {
  const permille = (ms: number): number =>
    Math.round(Math.min(1, Math.max(0, (ms - fromMs) / (toMs - fromMs))) * 10_000) / 10
  const x = permille(row.beginMs)
  const width = Math.max(row.kind === 'instant' ? 4 : 2, permille(row.endMs) - x)
  const name = row.late ? 'late' : row.kind
  return html`<div class="row">
    <div class="label"><span>${cutLine(row.text, 160)}</span><span>${row.note}</span></div>
    <svg class="track" viewBox="0 0 1000 10" preserveAspectRatio="none" aria-hidden="true">
      ${faults.map(([from, to]) => html`<rect class="hurt" x="${permille(from)}" y="0" width="${Math.max(2, Math.round(permille(to) - permille(from)))}" height="10" />`)}
      <rect class="${name}" x="${Math.min(x, 1000 - width)}" y="0" width="${width}" height="10" />
    </svg>
  </div>`
}
