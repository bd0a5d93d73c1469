import type { OperationRecord } from '../../base/model/operation.ts'
import type { Judgement } from '../../base/model/verdict.ts'
import { findingsOf, judge, seconds } from './findings.ts'

/** A server that acknowledged writes, and when. Times count from the workload's start. */
export type PrimaryTerm = {
  readonly server: string
  readonly writes: number
  readonly fromMs: number
  readonly untilMs: number
}

export type OnePrimaryEvidence = {
  /** In the order in which the servers took over. */
  readonly terms: readonly PrimaryTerm[]
  readonly details: readonly string[]
}

interface Term {
  readonly server: string
  readonly writes: OperationRecord[]
  readonly firstDoneNs: number
}

/** A server that pauses for longer, while another one takes writes, begins a new term. */
const MIN_TERM_NS = 5e9

/**
 * Whether only one server at a time acknowledged writes. A server breaks this if it acknowledges a
 * write that was sent after its successor had acknowledged one. It may take over again later. The
 * verdict is unknown if nobody took over. n log n.
 */
export function checkOnePrimary(
  history: Iterable<OperationRecord>,
  { clockUncertaintyNs }: { readonly clockUncertaintyNs: number },
): Judgement<OnePrimaryEvidence> {
  const apartNs = 2 * clockUncertaintyNs
  const writes = [...history].filter(
    ({ kind, outcome, coordinator }) =>
      !kind.startsWith('read') && outcome === 'ok' && coordinator !== undefined,
  )
  const terms = termsOf(writes)
  const late = terms.flatMap((term, at) => {
    const next = terms[at + 1]
    if (!next) return []
    const after = term.writes.filter(({ sentNs }) => sentNs > next.firstDoneNs + apartNs)
    const lastNs = after.reduce((last, { sentNs }) => Math.max(last, sentNs), 0)
    return after.length === 0 ? [] : [{ term, next, count: after.length, lastNs }]
  })
  const wrong = findingsOf(
    late,
    'Two servers took writes at the same time',
    ({ term, next, count, lastNs }) =>
      `${term.server} acknowledged ${count} writes that were sent after ${next.server} had taken over, ` +
      `the last one ${seconds(lastNs - next.firstDoneNs)} later.`,
  )
  const unknown =
    terms.length < 2 ? ['No other server took over the writes, so no failover was tested.'] : []
  const order = terms.map(({ server, writes: ofServer }) => `${server} (${ofServer.length} writes)`)
  return judge(wrong, unknown, `One after another, writes were taken by ${order.join(', ')}.`, {
    terms: terms.map(({ server, writes: ofServer, firstDoneNs }) => ({
      server,
      writes: ofServer.length,
      fromMs: firstDoneNs / 1e6,
      untilMs: ofServer.reduce((last, { doneNs }) => Math.max(last, doneNs), 0) / 1e6,
    })),
  })
}

function termsOf(writes: readonly OperationRecord[]): Term[] {
  const terms: Term[] = []
  for (const write of writes.toSorted((a, b) => a.doneNs - b.doneNs)) {
    const { coordinator: server = '', sentNs, doneNs } = write
    const own = terms.findLast((term) => term.server === server)
    const sinceNs = Math.max(own?.writes.at(-1)?.doneNs ?? 0, terms.at(-1)?.firstDoneNs ?? 0)
    const pauseNs = sentNs - sinceNs
    if (own && (own === terms.at(-1) || pauseNs < MIN_TERM_NS)) own.writes.push(write)
    else terms.push({ server, writes: [write], firstDoneNs: doneNs })
  }
  return terms
}
