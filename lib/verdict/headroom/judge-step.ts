import type { Step } from '../../base/model/headroom.ts'
import { isUnrecorded } from '../../base/model/operation.ts'
import { tenths } from '../../base/std/tenths.ts'
import { percent } from '../../base/wording/outage-text.ts'
import { limitsReached, serverSentences } from '../../base/wording/server-limits.ts'
import { whyMayHaveBorrowed } from '../checkers/borrowed-cpu.ts'
import { type Checked, checkP99, MOST_LATE, worstOf } from '../checkers/limits.ts'
import {
  isLate,
  latencyMs,
  lateShare,
  type Operation,
  p99,
  sampleOf,
  type Share,
  shareIn,
  TELLING_NS,
  zonesFor,
} from '../judge/carried.ts'
import { casesOf, type LoadRecord } from '../judge/cases.ts'
import { countOf } from '../judge/counting.ts'
import { compare, type Figure, judgeLimit } from '../judge/limit.ts'
import { GROUPS, isOf } from '../judge/operation-groups.ts'
import { bottleneckIn } from '../judge/own-trouble.ts'
import { serversIn } from '../judge/server-use.ts'
import { isIn, lengthOf, SECOND_NS, type Span } from '../judge/span.ts'

/** Whole seconds in which these zones' clients were to send one rate. */
export interface StepScope extends Span {
  readonly zones: readonly string[]
  readonly ratePerSecond: number
}

type Found = Pick<Checked, 'verdict' | 'text' | 'doubt'>

/** An edge of the time may cut off one operation of each load of a client. */
const AT_EDGES = 3

/** Judges one step of a search by the limits of a stated rate. No failover is left out. */
export function judgeStep(load: LoadRecord, step: StepScope, p99Ms: number | undefined): Step {
  const { fromNs, untilNs, zones, ratePerSecond } = step
  const scope = { fromNs, untilNs, zones: zonesFor(zones) }
  const sample = sampleOf(load, scope)
  const servers = serversIn(load, scope, sample)
  const whole: Figure<Share> = (one) => shareIn(sample.of(one), step, isLate)
  const borrowed = load.sharesCores && whyMayHaveBorrowed(servers)
  const sent = checkSent(load, step)
  const checked = worstOf<Found>([
    ...[whole, lateShare(sample)].map((figure) => checkLate(load, figure)),
    ...(p99Ms === undefined ? [] : checkP99(load, scope, p99Ms, { when: 'at that rate' })),
    checkFresh(load, step),
    sent,
    ...(borrowed ? [{ verdict: 'unknown', text: borrowed } as const] : []),
  ])
  const found = checked ?? sent
  const answered = reportedIn(load, step)
  const served = answered.filter(({ outcome }) => outcome === 'ok')
  const medianMs = latencyMs(answered, 0.5)
  const { recorded } = casesOf(load)
  const highestMs = Math.max(...GROUPS.map((kind) => p99(sample, kind)(recorded).slowest?.ms ?? 0))
  const why = found.verdict !== 'true' && explain(load, step, found, servers)
  const rateOf = (some: readonly Operation[]): number =>
    tenths((SECOND_NS * countOf(some)) / lengthOf(step))
  return {
    ratePerSecond,
    verdict: found.verdict,
    ...(why && { why }),
    servedPerSecond: rateOf(served),
    writesPerSecond: rateOf(served.filter((one) => isOf(one, 'writes'))),
    ...(served.length > 0 && medianMs < Infinity && { medianMs: tenths(medianMs) }),
    ...(served.length > 0 && highestMs < Infinity && { p99Ms: tenths(highestMs) }),
    servers,
  }
}

/** The operations that the clients have told of. */
export function reportedIn({ logged, background }: LoadRecord, step: StepScope): Operation[] {
  const isOwn = (one: Operation): boolean => step.zones.includes(one.zone) && isIn(one.dueNs, step)
  return [
    ...logged.filter((one) => isOwn(one) && !isUnrecorded(one) && !one.pinned),
    ...background.filter(isOwn),
  ]
}

/** How many of a step's operations were not among these. The background load has no record of an unsent one. */
export function shareLacking(operations: readonly Operation[], step: StepScope): number {
  const due = (step.ratePerSecond * lengthOf(step)) / SECOND_NS
  return Math.max(0, 1 - (countOf(operations) + AT_EDGES * step.zones.length) / due)
}

function checkLate(load: LoadRecord, figure: Figure<Share>): Found {
  const { verdict, doubt, recorded } = judgeLimit(load, figure, MOST_LATE)
  const share = percent(recorded.bad / Math.max(1, recorded.due))
  const text = `${share} of the operations failed or took over a second (limit: ${percent(MOST_LATE)}).`
  return { verdict, text, ...(doubt && { doubt }) }
}

/** Old data counts as downtime at a stated rate. Only the logged reads can show it. */
function checkFresh({ logged }: LoadRecord, { zones, untilNs }: StepScope): Found {
  const last = { fromNs: untilNs - TELLING_NS, untilNs }
  const reads = logged.filter(
    (one) => zones.includes(one.zone) && isIn(one.dueNs, last) && !isOf(one, 'writes'),
  )
  const share = reads.filter(({ stale }) => stale).length / Math.max(1, reads.length)
  return {
    verdict: compare({ best: share, worst: share }, MOST_LATE),
    text: `${percent(share)} of the logged reads returned old data.`,
  }
}

/** An operation that nobody has told of may have been late. */
function checkSent(load: LoadRecord, step: StepScope): Found {
  const reported = reportedIn(load, step)
  const prompt = reported.filter((one) => !isLate(one))
  return {
    verdict: compare({ best: 0, worst: shareLacking(prompt, step) }, MOST_LATE),
    text: `Our clients told of only ${percent(1 - shareLacking(reported, step))} of the operations.`,
  }
}

function explain(
  { busy }: LoadRecord,
  step: StepScope,
  { verdict, text, doubt }: Found,
  servers: Step['servers'],
): string {
  if (verdict === 'false') {
    const reached = limitsReached(servers)
    return (reached.length > 0 ? [...reached, text] : [text, ...serverSentences(servers)]).join(' ')
  }
  if (doubt === undefined) return text
  if (doubt === 'unrecorded') return 'One of our clients left no record of some operations.'
  const isHost = bottleneckIn(busy, step) === 'host'
  return `${isHost ? "The lab's machine" : 'One of our clients'} had no CPU time to spare.`
}
