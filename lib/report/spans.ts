import type { TimelineEvent } from '../base/model/timeline.ts'
import { declarationOf } from '../base/model/built-in-faults.ts'

/** A named stretch of time in the timeline: a wait, a step, a scenario. */
export interface Span {
  /** `wait`, `step`, …: the event kind without `.begin`. */
  readonly kind: string
  readonly text: string
  readonly source: TimelineEvent['source']
  readonly scenario?: string
  readonly beginMs: number
  readonly endMs: number
  /**
   * Whether the timeline has its end. A span that was cut short by a kill ends with the timeline.
   */
  readonly closed: boolean
  /** `data.outcome` of its end, or `failed` if the end says `ok: false`. */
  readonly outcome?: string
}

/**
 * Pairs `x.begin` with `x.end` by `data.span` or `data.id`. Without these, by kind, scenario and
 * text, the youngest begin first. If an id begins again, its earlier span has ended: the build of
 * an artifact reports each of its steps like this. Ends without a begin are dropped. The spans are
 * in the order of their begin.
 */
export function pairSpans(events: readonly TimelineEvent[]): Span[] {
  const open = new Map<string, TimelineEvent[]>()
  const spans: Span[] = []
  let lastMs = 0
  for (const event of events) {
    lastMs = Math.max(lastMs, event.atMs)
    const [, kind, edge] = /^(.+)\.(begin|end)$/.exec(event.kind) ?? []
    if (kind === undefined) continue
    const key = spanKey(kind, event)
    if (edge === 'begin') {
      const begun = open.get(key) ?? []
      // A second begin with the same id is the next step of the same thing.
      const isNextPart = spanId(event) !== undefined
      if (isNextPart) spans.push(...begun.map((begin) => makeSpan(kind, begin, event.atMs, event)))
      open.set(key, [...(isNextPart ? [] : begun), event])
    } else {
      const begin = open.get(key)?.pop()
      if (begin !== undefined) spans.push(makeSpan(kind, begin, event.atMs, event))
    }
  }
  for (const [key, begins] of open) {
    const kind = key.slice(0, key.indexOf('\n'))
    for (const begin of begins) spans.push(makeSpan(kind, begin, lastMs))
  }
  return spans.toSorted((a, b) => a.beginMs - b.beginMs || b.endMs - a.endMs)
}

function spanKey(kind: string, event: TimelineEvent): string {
  const id = spanId(event)
  // The end of a scenario has its outcome as the text, not its title.
  if (kind === 'scenario') return `${kind}\n\n${event.scenario ?? ''}`
  return id === undefined
    ? `${kind}\n\n${event.scenario ?? ''}\n${event.text ?? ''}`
    : `${kind}\n${id}`
}

function spanId(event: TimelineEvent): string | undefined {
  const id = event.data?.['span'] ?? event.data?.['id']
  return typeof id === 'string' || typeof id === 'number' ? String(id) : undefined
}

function outcomeOf(end: TimelineEvent | undefined): string | undefined {
  const outcome = end?.data?.['outcome']
  if (typeof outcome === 'string') return outcome
  return end?.data?.['ok'] === false ? 'failed' : undefined
}

/** The spans of a fault and of its heal both have only the fault's name as their text. */
export function spanText(kind: string, event: TimelineEvent): string {
  const { text, subject } = event
  const named = subject?.replaceAll('/', ' ')
  // A fault that is code has no other subject than itself.
  if (subject === `code/${text}`) {
    return kind === 'heal' ? `undo ${text}` : `wait for the fault ${text} to take effect`
  }
  if (subject && kind === 'fault') return `wait for the fault to take effect on ${named} (${text})`
  if (subject && kind === 'heal') return `${declarationOf(text)?.heal ?? `undo ${text}`} (${named})`
  return text ?? subject ?? spanId(event) ?? kind
}

function makeSpan(kind: string, begin: TimelineEvent, endMs: number, end?: TimelineEvent): Span {
  const outcome = outcomeOf(end)
  return {
    kind,
    text: spanText(kind, begin),
    source: begin.source,
    ...(begin.scenario === undefined ? {} : { scenario: begin.scenario }),
    beginMs: begin.atMs,
    endMs: Math.max(begin.atMs, endMs),
    closed: end !== undefined,
    ...(outcome === undefined ? {} : { outcome }),
  }
}
