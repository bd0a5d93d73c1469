import { isUnrecorded, type OperationRecord } from '../../base/model/operation.ts'
import { type LoadFacts, NO_LOAD_FACTS } from '../../base/model/rate.ts'
import { type Judgement, worst } from '../../base/model/verdict.ts'
import { listOf } from '../../base/std/list-of.ts'
import { phaseText } from './availability-text.ts'
import {
  type AvailabilityEvidence,
  type AvailabilityExpectation,
  checkAvailability,
  LONGEST_OUTAGE,
} from './availability.ts'
import { judgeBackgroundShares } from './background-shares.ts'
import { commonErrorsIn, staleReadsIn } from './common-errors.ts'
import { judgeLatency } from './latency.ts'
import { groupsIn, isOf, type OperationGroup } from './operation-groups.ts'
import { SLOW_NS } from './outage.ts'
import { judgeDowntime } from './phase-outages.ts'
import { type Phase, type PhaseName, phasesToCheck } from './phases.ts'
import { bottleneckIn, bottleneckText, starvedIn, withoutBusyTime } from './starved.ts'
import { badBeforeFault, BY_CHANCE, isSteadyAt, STEADY_NS } from './steady-service.ts'
import { judgeLateHarm } from './late-harm.ts'

/** What a scenario expects of its clients' service. */
export interface ServiceClaim extends Omit<AvailabilityExpectation, 'zone' | 'phase' | 'alsoIn'> {
  readonly zones: readonly string[]
  /** Default: from the injection until everything is back and service is steady. */
  readonly phase?: PhaseName | undefined
  /** Default: all faults. The first is 1. */
  readonly fault?: number | undefined
  /** Default: writes and reads must each meet the limits. */
  readonly of?: OperationGroup | undefined
  /** Without a `phase`: leaves out the time until each heal. */
  readonly fromHeal?: true | undefined
  readonly maxOutageMs?: number
  readonly maxP99Ms?: number
}

interface Clock {
  readonly clockUncertaintyNs: number
  /** All phases that the clients lived through. */
  readonly phases: readonly Phase[]
  /** When the hold of `underLoad` ended, if service was not steady then. */
  readonly gaveUpNs?: number | undefined
  readonly load?: LoadFacts | undefined
}

type Excusable = Pick<OperationRecord, 'zone' | 'outcome' | 'dueNs' | 'doneNs'>

type Result = Judgement<AvailabilityEvidence>

/**
 * Judges a claim about the service in some zones. The verdict is unknown if service was bad before the
 * fault, or if it depends on operations of a client that was lost or starved, or on our own busy time.
 */
export function checkService(
  history: readonly OperationRecord[],
  claim: ServiceClaim,
  clock: Clock,
): Result {
  const isRefusal = claim.maxRatio !== undefined
  // As in a trial, a pinned write is no service. But it does refute that all were refused.
  const load = history.filter(
    (one) => isOf(one, claim.of) && !one.background && (!one.pinned || isRefusal),
  )
  const records = withoutNextFault(load, claim, clock.phases)
  const own = records.filter(({ zone }) => claim.zones.includes(zone))
  const result = judgeRecords(records, claim, clock)
  const slowIsBad = isRefusal || result.verdict !== 'true'
  const doubts =
    claim.phase === 'before' ? [] : badBeforeFault(own, clock.phases, claim.of, slowIsBad)
  const recorded = own.filter((one) => !isUnrecorded(one))
  if (judgeRecords(recorded, claim, clock).verdict !== result.verdict) {
    const silent = [...new Set(own.filter(isUnrecorded).map(({ zone }) => zone))]
    doubts.push(
      `Service in ${listOf(silent)} was not measured, because the clients there were lost. Name only zones whose clients keep running.`,
    )
  }
  if (!isRefusal && result.verdict === 'false') {
    // All operations show when a client stood still, not only those of the claim.
    const inZones = history.filter(({ zone }) => claim.zones.includes(zone))
    const isStarved = starvedIn(inZones)
    const facts = clock.load ?? NO_LOAD_FACTS
    const failsAfter = (excuse: <One extends Excusable>(all: readonly One[]) => One[]): boolean => {
      const excused = { ...facts, background: excuse(facts.background) }
      return judgeRecords(excuse(records), claim, { ...clock, load: excused }).verdict === 'false'
    }
    if (!failsAfter((all) => all.filter((one) => !isStarved(one)))) {
      const zones = listOf([...new Set(inZones.filter(isStarved).map(({ zone }) => zone))])
      doubts.push(
        `Our clients in ${zones} stood still, and the limits were broken only then. The machine was probably short of CPU.`,
      )
    } else if (!failsAfter((all) => withoutBusyTime(all, facts))) {
      // Only a busy time can have changed the verdict.
      const bottleneck = bottleneckIn(facts.busy, { fromNs: -Infinity, untilNs: Infinity })!
      doubts.push(`The limits were broken only while ${bottleneckText(bottleneck)}`, result.summary)
    }
  }
  if (isRefusal && result.verdict === 'true') doubts.push(...neverServed(own, claim))
  if (doubts.length === 0) return result
  const evidence = { ...result.evidence, measures: [], details: [] }
  return { verdict: 'unknown', summary: doubts.join(' '), evidence }
}

/** The phase whose answers must prove a claim. */
export function provingPhase({
  phase,
  fromHeal,
}: Pick<ServiceClaim, 'phase' | 'fromHeal'>): PhaseName {
  return phase ?? (fromHeal ? 'after' : 'during')
}

/** The phases that a claim is about. Service `during` a fault must last for as long as it acts. */
export function phasesOfClaim(
  phases: readonly Phase[],
  {
    phase,
    fault,
    maxRatio,
    fromHeal,
  }: Pick<ServiceClaim, 'phase' | 'fault' | 'maxRatio' | 'fromHeal'>,
): Phase[] {
  const all = phasesToCheck(phases, provingPhase({ phase, fromHeal }), fault)
  if (phase === undefined)
    return all.filter(({ name }) => name !== 'before' && !(fromHeal && name === 'during'))
  const lasts = phase === 'during' && maxRatio === undefined
  return all.filter(({ name, isStillActive }) => name === phase || (lasts && isStillActive))
}

/** Whether a claim is about the time just before this moment. */
export function covers(phases: readonly Phase[], claim: ServiceClaim, atNs = -Infinity): boolean {
  return phasesOfClaim(phases, claim).some(
    ({ fromNs, untilNs }) => fromNs < atNs && atNs <= untilNs,
  )
}

function judgeRecords(
  records: readonly OperationRecord[],
  claim: ServiceClaim,
  clock: Clock,
): Result {
  const { zones, phase, of, maxOutageMs = Infinity, maxP99Ms = Infinity } = claim
  const covered = phasesOfClaim(clock.phases, claim)
  const own = records.filter(({ zone }) => zones.includes(zone))
  const together = judgeLimits(records, claim, clock)
  const loadEndNs = clock.phases.at(-1)?.untilNs ?? 0
  const groups = of ? [] : groupsIn(own.filter(({ dueNs }) => dueNs < loadEndNs))
  const alone = groups.map((group) => judgeGroup(own, { ...claim, of: group }, clock))
  const downtime =
    maxOutageMs < Infinity ? [judgeDowntime(own, covered, maxOutageMs, phase, claim.fromHeal)] : []
  const background = (clock.load?.background ?? []).filter(
    (one) => zones.includes(one.zone) && isOf(one, of),
  )
  const timed = withoutNextFault(background, claim, clock.phases)
  const latency =
    maxP99Ms < Infinity ? [judgeLatency([...own, ...timed], covered, clock.phases, maxP99Ms)] : []
  // If all operations break a limit, those of one group need not be named again.
  const limits = together.verdict === 'false' ? [together] : [together, ...alone.filter(isNotTrue)]
  // A claim with a share says itself how many operations may fail.
  const mustLast = (claim.minRatio ?? claim.maxRatio) === undefined
  const limitsTime = Math.min(maxOutageMs, claim.maxGapMs ?? Infinity) < Infinity
  const { phases, gaveUpNs = 0 } = clock
  const late =
    mustLast && covers(phases, claim, gaveUpNs)
      ? judgeLateHarm(own, phases, gaveUpNs, limitsTime)
      : []
  const shares = judgeBackgroundShares(timed, claim, covered, phases)
  const parts = [...late, ...limits, ...shares, ...downtime, ...latency]
  const doubts =
    phase === undefined ? unfinished(own, covered, clock.phases, downtime.length > 0) : []
  const verdict = worst([
    ...parts.map((one) => one.verdict),
    doubts.length > 0 ? 'unknown' : 'true',
  ])
  const told = parts.filter((one) => one.verdict === verdict)
  const isOneFigure = phase === undefined && downtime.length > 0
  const judged = own.filter(({ dueNs }) =>
    covered.some((one) => dueNs >= one.fromNs && dueNs < one.untilNs),
  )
  // A broken limit names the errors itself.
  const errors = limits.some((one) => one.verdict === 'false') ? [] : commonErrorsIn(judged)
  const refuted = [...told.map(({ summary }) => summary), ...errors]
  const isMostlyStale =
    judged.filter(({ stale }) => stale).length >
    judged.filter(({ outcome }) => outcome !== 'ok').length
  const sentences = {
    true: (isOneFigure ? [...downtime, ...latency] : told).map(({ summary }) => summary),
    false: refuted.toSpliced(isMostlyStale ? 0 : refuted.length, 0, ...staleReadsIn(judged)),
    unknown: doubts.length > 0 ? doubts : told.slice(0, 1).map(({ summary }) => summary),
  }[verdict]
  const measures = parts
    .flatMap(({ evidence }) => evidence.measures)
    .filter(({ what, holds }) => !(isOneFigure && holds && what.startsWith(LONGEST_OUTAGE)))
  const details = parts.flatMap(({ evidence }) => evidence.details)
  return {
    verdict,
    summary: sentences.join(' '),
    evidence: { zones: together.evidence.zones, measures, details },
  }
}

function judgeLimits(
  records: readonly OperationRecord[],
  claim: ServiceClaim,
  clock: Clock,
): Result {
  const { zones, fault, of, maxOutageMs: _downtime, maxP99Ms: _latency, ...limits } = claim
  const name = provingPhase(claim)
  const phases = phasesToCheck(clock.phases, name, fault)
  const alsoIn = phasesOfClaim(clock.phases, claim).filter((one) => one.name !== name)
  const expectations = zones.map((zone) => ({ zone, ...limits, phase: name, alsoIn }))
  const { clockUncertaintyNs } = clock
  const result = checkAvailability(records, { clockUncertaintyNs, phases, expectations, of })
  const measures = result.evidence.measures.map((one) =>
    of === undefined ? one : Object.assign({}, one, { what: `${one.what} (${of})` }),
  )
  return { ...result, evidence: { ...result.evidence, measures } }
}

/**
 * Judges the writes or the reads alone, for a claim about both. A group may be small, so one answer is
 * enough for it, and a few operations against the claim are left out as chance.
 */
function judgeGroup(
  records: readonly OperationRecord[],
  claim: ServiceClaim,
  clock: Clock,
): Result {
  const { minAcknowledged, maxFirstSuccessMs, ...rest } = claim
  const { of, maxRatio, maxGapMs = Infinity } = claim
  const slowNs = Math.min(SLOW_NS, maxGapMs * 1e6, (maxFirstSuccessMs ?? Infinity) * 1e6)
  const own = records.filter((one) => isOf(one, of))
  const leftOut = new Set<OperationRecord>()
  let hasTrouble = false
  for (const { fromNs, untilNs } of phasesOfClaim(clock.phases, claim)) {
    const due = own.filter(({ dueNs }) => dueNs >= fromNs && dueNs < untilNs)
    const against = due.filter(({ outcome, dueNs, doneNs }) =>
      maxRatio === undefined ? outcome !== 'ok' || doneNs - dueNs > slowNs : outcome === 'ok',
    )
    // An answer after the heal doesn't refute a refusal.
    const counted = against.filter(({ doneNs }) => maxRatio === undefined || doneNs < untilNs)
    const byZone = [...Map.groupBy(counted, ({ zone }) => zone).values()]
    const kept = new Set(byZone.filter(({ length }) => length > BY_CHANCE).flat())
    hasTrouble ||= kept.size > 0
    for (const one of against) if (!kept.has(one)) leftOut.add(one)
  }
  return judgeLimits(
    own.filter((one) => !leftOut.has(one)),
    {
      ...rest,
      ...(minAcknowledged !== undefined && { minAcknowledged: Math.min(1, minAcknowledged) }),
      // Without trouble, a late first answer only means that none was asked for earlier.
      maxFirstSuccessMs: hasTrouble ? maxFirstSuccessMs : undefined,
    },
    clock,
  )
}

/**
 * Why the clients have not seen a fault to its end. With a limit on downtime, service must also be
 * steady before each heal, because an early heal would cut the downtime short.
 */
function unfinished(
  records: readonly OperationRecord[],
  covered: readonly Phase[],
  all: readonly Phase[],
  limitsDowntime: boolean,
): string[] {
  const last = covered.at(-1)
  if (!covered.some(({ faults }) => faults))
    return ['The clients saw no fault. Start them before it, and stop them after its heal.']
  if (last?.name !== 'after' && !last?.hasEnded) {
    return [
      "The clients were stopped before everything was back. Before clients.stop(), await the fault's heal(), or the return of a deleted pod.",
    ]
  }
  const healed = covered.filter(
    ({ name }, at) => limitsDowntime && name === 'during' && covered[at + 1]?.name !== 'during',
  )
  return [...new Set([...healed, last])]
    .filter((phase) => !endsSteadily(records, phase, covered))
    .map(
      (phase) =>
        `Service had not been steady for ${STEADY_NS / 1e9} s ${phaseText(phase, all)}, so its downtime is not known. ` +
        `Await clients.untilSteady() before ${phase === last ? 'clients.stop()' : 'the heal, or set downUntilHeal if the outage is expected'}.`,
    )
}

/** The records come with a delay, so a scenario can know only of a moment shortly before the end. */
function endsSteadily(
  records: readonly OperationRecord[],
  { name, fromNs, untilNs }: Phase,
  covered: readonly Phase[],
): boolean {
  const seenNs = covered.flatMap((one) => one.seenNs ?? []).filter((atNs) => atNs <= untilNs)
  const startNs = name === 'during' && seenNs.length > 0 ? Math.max(...seenNs) : fromNs
  const endsNs = Array.from({ length: 25 }, (_, step) => untilNs - step * 0.25e9)
  return endsNs.some((endNs) => isSteadyAt(records, { fromNs: startNs, untilNs: endNs }))
}

/** A claim about a quiet time leaves out the operations that the next fault has hit. */
function withoutNextFault<One extends Pick<OperationRecord, 'dueNs' | 'doneNs'>>(
  operations: readonly One[],
  { phase }: ServiceClaim,
  phases: readonly Phase[],
): readonly One[] {
  const isQuiet = phase === 'before' || phase === 'after'
  return isQuiet ? operations.filter((one) => !isHitByNextFault(one, phases)) : operations
}

/** Whether a fault began while it was running, and not slow yet. Its outcome says nothing of the time before. */
function isHitByNextFault(
  { dueNs, doneNs }: Pick<OperationRecord, 'dueNs' | 'doneNs'>,
  phases: readonly Phase[],
): boolean {
  return phases.some(
    ({ name, fromNs }) =>
      name === 'during' && dueNs < fromNs && fromNs <= doneNs && fromNs - dueNs <= SLOW_NS,
  )
}

/** Clients with a wrong address are refused too. */
function neverServed(records: readonly OperationRecord[], { zones, of }: ServiceClaim): string[] {
  return zones
    .filter((zone) => !records.some((one) => one.zone === zone && one.outcome === 'ok'))
    .map(
      (zone) =>
        `None of the ${of ?? 'operations'} in ${zone} was ever acknowledged, so the refusals say nothing about the fault. Await clients.untilServed() before it.`,
    )
}

function isNotTrue({ verdict }: Result): boolean {
  return verdict !== 'true'
}
