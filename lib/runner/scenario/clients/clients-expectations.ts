import type { AvailabilityEvidence } from '../../../verdict/checkers/availability.ts'
import { answersIn, type ZoneAvailability } from '../../../verdict/checkers/zone-answers.ts'
import { NO_LOAD_FACTS } from '../../../base/model/rate.ts'
import { checkGoingOn } from '../../../verdict/checkers/going-on.ts'
import { checkOnePrimary } from '../../../verdict/checkers/one-primary.ts'
import { isOf, type OperationGroup } from '../../../verdict/judge/operation-groups.ts'
import {
  checkService,
  phasesOfClaim,
  provingPhase,
  type ServiceClaim,
} from '../../../verdict/checkers/service.ts'
import { checkFreshness } from '../../../verdict/checkers/staleness.ts'
import { badBeforeFault, MIN_ACKNOWLEDGED } from '../../../verdict/checkers/steady-service.ts'
import { AvailabilityError, DataLossError, InconclusiveError } from '../../../base/model/errors.ts'
import type { Judgement } from '../../../base/model/verdict.ts'
import { pollOrLast } from '../../../base/std/poll.ts'
import type { ScenarioControl } from '../../worker/conduct.ts'
import { NO_RECORD } from '../../../base/model/operation.ts'
import { Expectations, type Findings } from '../checks.ts'
import { setupOf } from '../deployment/read-setup.ts'
import { resolveZones, type ZoneLike } from '../zones.ts'
import { isDuring } from '../../../verdict/headroom/leave-out.ts'
import type { CheckedClients } from './checked-clients.ts'
import { toBeOnEveryReplica } from './clients-replicas.ts'
import { claimsOf, nameBrokenLimits, REFUSED_MAX_RATIO } from './clients-limits.ts'
import { judgeBank, judgeDurability, judgeEarlierWrites, measuredLoss } from './measured-loss.ts'
import {
  faultBeginNs,
  needsProof,
  type Phase,
  type PhaseName,
  phasesToCheck,
} from '../../../verdict/checkers/phases.ts'
import { withOptions } from '../../../base/model/call-options.ts'
import {
  type AvailableOptions,
  CLIENTS_CHECKS,
  type OptionsFor,
  type ReplicasOptions,
} from './clients-options.ts'
import { listOf } from '../../../base/std/list-of.ts'
import { sparedZones } from './spared-zones.ts'

const HISTORIES =
  "Look at what was away at that time, in the picture of report.html. The page also links each zone's operations."

const OWN_LOAD_HINTS = {
  lost: "To confirm the loss, look for these rows with the database's own client. If they are there, your find has missed them.",
  unknown:
    'Your find must return the rows that are there, with the values of their receipts. It must leave out the others, and not throw for them.',
}

type Zones = readonly ZoneLike[]

/** Checks of `clientsInEveryZone()`. */
export class ClientsExpectations extends Expectations {
  readonly #clients: CheckedClients

  constructor(clients: CheckedClients) {
    super({ control: controlOf(clients), run: clients.context.run }, 'clients')
    this.#clients = clients
    withOptions(this, CLIENTS_CHECKS)
  }

  /**
   * During a fault, the clients of each of these zones get at least this many more answers within a
   * minute. Writes and reads each need their share of them. Answers after the heal don't count.
   */
  async toGoOnIn(zones: Zones, options: OptionsFor<'toGoOnIn'>): Promise<void> {
    const clients = this.#clients
    const claim = { ...options, zones: this.#names(zones), fromNs: clients.nowNs() }
    const step = `go on in ${claim.zones.join(', ')}`
    await this.check(['clients go on', step], AvailabilityError, async () => {
      const {
        answers,
        mayBeLoad = false,
        ...result
      } = await pollOrLast(
        { what: `${options.operations} answers in each zone`, budget: 'clientsServed' },
        () => checkGoingOn(clients.recordsSoFar(), clients.phases(), claim),
        ({ isFinal }) => isFinal,
      )
      return { ...findingsOf(result), examined: answers, mayBeLoad }
    })
  }

  /**
   * Every acknowledged write is still there, and no read of the latest state has missed it. Reads that may
   * lag, such as those from replicas or at `LOCAL_ONE`, are judged by `toHaveHadFreshReads`.
   */
  async toHaveLostNothing(options: OptionsFor<'toHaveLostNothing'> = {}): Promise<void> {
    const { minAcknowledged = MIN_ACKNOWLEDGED } = options
    await this.check(['clients lose nothing', 'lose nothing'], DataLossError, () =>
      this.#ofLastReads(judgeDurability(this.#clients, minAcknowledged)),
    )
  }

  /** No read that may lag has missed a write that had been acknowledged more than this long before. */
  async toHaveHadFreshReads({ maxAgeMs }: OptionsFor<'toHaveHadFreshReads'>): Promise<void> {
    await this.check(['clients have fresh reads', 'have fresh reads'], AvailabilityError, () => {
      const { records, clockUncertaintyNs, loadFacts: { searches = [] } = {} } = this.#clients
      const judged = records.filter((one) => one.kind === 'insert' || !isDuring(searches, one))
      const { measures, reads, ...judgement } = checkFreshness(judged, {
        clockUncertaintyNs,
        maxAgeMs,
        faultNs: faultBeginNs(this.#clients.phases()),
      })
      return { ...findingsOf(judgement), measures, examined: reads, ...this.#lookedAt({}) }
    })
  }

  /**
   * As `toHaveLostNothing`. For your own manifests, the goal `rpo` replaces this limit: the loss is
   * then measured, and the scenario fails if it exceeds the goal.
   *
   * @internal
   */
  async toHaveLostNoMoreThanAllowed(): Promise<void> {
    const { control, run } = this.#clients.context
    const { goals, manifests } = run.options
    const mayLose = setupOf(control.info.file) in manifests && (goals?.rpoMs ?? 0) > 0
    await (mayLose ? this.toHaveTheirLossMeasured() : this.toHaveLostNothing())
  }

  /**
   * For the workload `bank`: every acknowledged transfer is booked and no refused one is. Each
   * snapshot has the same total and balances that were booked, also an old one on a replica.
   */
  async toHaveKeptTheirMoney(options: OptionsFor<'toHaveKeptTheirMoney'> = {}): Promise<void> {
    await this.check(['clients keep their money', 'keep their money'], DataLossError, () => {
      const { minAcknowledged = MIN_ACKNOWLEDGED } = options
      return this.#ofLastReads(judgeBank(this.#clients, minAcknowledged))
    })
  }

  /**
   * Only one server at a time acknowledged writes: none did so after another one had taken over. The
   * verdict is unknown if nobody took over.
   */
  async toHaveHadOnePrimary(): Promise<void> {
    const { records, clockUncertaintyNs } = this.#clients
    const step = 'have one primary at a time'
    await this.check(['clients have one primary', step], DataLossError, () => ({
      ...findingsOf(checkOnePrimary(records, { clockUncertaintyNs })),
      examined: this.#acknowledgedWrites(),
      ...this.#lookedAt({}),
    }))
  }

  /** Each replica has every acknowledged id in its own storage. This ends the load. Call it before `clients.stop()`. */
  async toBeOnEveryReplica(options: ReplicasOptions = {}): Promise<void> {
    if (this.#clients.subject === 'application') {
      throw new InconclusiveError("zonefall can't find an application's writes on the replicas.")
    }
    await this.step('are on every replica', () => toBeOnEveryReplica(this.#clients, options))
  }

  /**
   * Counts the acknowledged inserts that were lost, for a fault that takes more replicas than the
   * database promises to survive. The loss then doesn't fail the scenario, unless it misses the goal `rpo`.
   */
  async toHaveTheirLossMeasured(): Promise<void> {
    this.#clients.said.isLossMeasured = true
    const enough = { minAcknowledged: MIN_ACKNOWLEDGED }
    await this.check(['clients’ loss is measured', 'measure what was lost'], DataLossError, () =>
      this.#ofLastReads(
        measuredLoss(judgeDurability(this.#clients, MIN_ACKNOWLEDGED), enough),
        true,
      ),
    )
  }

  /**
   * The clients of these zones were served, from the injection of each fault until everything was
   * back and service was steady. It has [default limits](clients.md#limits-on-downtime).
   * Failures count from the injection, but answers only between the fault's effect and its heal.
   */
  async toHaveBeenAvailableIn(zones: Zones, options: AvailableOptions = {}): Promise<void> {
    const { database } = await this.#clients.context.deployment()
    for (const claim of claimsOf(database, options, this.#clients.notes?.downUntilHeal)) {
      const when = claim.phase ?? (claim.fromHeal ? 'after the heal' : 'throughout')
      await this.#served(`are served ${when}`, zones, claim, options)
    }
  }

  /** The same for the zones whose clients no fault has stopped, cut off or slowed down. */
  async toHaveBeenAvailable(options: AvailableOptions = {}): Promise<void> {
    const zones = sparedZones(this.#clients, 'throughout')
    if (zones.length > 0) return this.toHaveBeenAvailableIn(zones, options)
    throw new InconclusiveError('The faults have hit the clients of every zone.', {
      hint: 'Name the zones for each fault: toHaveBeenAvailableIn(zones, { fault: 1 })',
    })
  }

  /**
   * The clients of these zones were refused in this phase, except for at most this share of the
   * writes, and of the reads. A fault counts from when it was seen to act.
   */
  async toHaveBeenRefusedIn(
    zones: Zones,
    options: OptionsFor<'toHaveBeenRefusedIn'>,
  ): Promise<void> {
    await this.#served(
      `are refused ${options.phase}`,
      zones,
      { maxRatio: REFUSED_MAX_RATIO, ...options },
      options,
    )
  }

  /**
   * In these zones nothing was acknowledged for about this long, at each fault. Then the waiting
   * operations went on. A shorter gap fails the check too, because then nothing waited.
   *
   * @internal
   */
  async toHaveStalledIn(zones: Zones, options: OptionsFor<'toHaveStalledIn'>): Promise<void> {
    const { phase, minMs, maxMs, of, fault } = options
    const names = this.#names(zones)
    const step = `stall in ${names.join(', ')}`
    await this.check([`clients stall ${phase}`, step], AvailabilityError, () => {
      const phases = phasesToCheck(this.#clients.phases(), phase, fault).filter(
        ({ name }) => name === phase,
      )
      const own = this.#clients.records.filter((one) => names.includes(one.zone) && isOf(one, of))
      const badBefore = badBeforeFault(own, this.#clients.phases(), of)
      if (badBefore.length > 0) return { wrong: [], unknown: badBefore, summary: '' }
      const seen = phases.flatMap((one) =>
        this.#seen(one, of)
          .filter(({ zone, due }) => names.includes(zone) && due > 0)
          .map((row) => ({ row, mustStall: needsProof(one, phases) })),
      )
      const rows = seen
        .filter(({ row, mustStall }) => mustStall || row.longestGap.lengthMs > maxMs)
        .map(({ row }) => row)
      const needed = names.length * phases.filter((one) => needsProof(one, phases)).length
      const gaps = rows.map(({ zone, longestGap }) => ({
        zone,
        ms: Math.round(longestGap.lengthMs),
      }))
      const told = gaps.map(({ zone, ms }) => `${zone}: ${ms} ms`).join(', ')
      return {
        wrong: gaps
          .filter(({ ms }) => ms < minMs || ms > maxMs)
          .map(
            ({ zone, ms }) =>
              `The longest time without an acknowledgement in zone ${zone} was ${ms} ms, not ${minMs} to ${maxMs}.`,
          ),
        unknown:
          rows.length >= Math.max(1, needed)
            ? []
            : ['The clients of some of these zones sent nothing in this phase.'],
        summary: `The longest time without an acknowledgement, by zone: ${told}.`,
        data: { gaps, zones: rows },
        examined: rows.reduce((sum, { due }) => sum + due, 0),
        ...this.#lookedAt(options),
        hint: HISTORIES,
      }
    })
  }

  #seen(phase: Phase, of: OperationGroup | undefined): readonly ZoneAvailability[] {
    const { clockUncertaintyNs, records } = this.#clients
    const only = records.filter(
      (record) => isOf(record, of) && record.error !== NO_RECORD && !record.background,
    )
    return [...Map.groupBy(only, ({ zone }) => zone)].map(
      ([zone, own]) => answersIn(zone, own, phase, clockUncertaintyNs).all.row,
    )
  }

  async #served(
    verb: string,
    zones: Zones,
    { hint = HISTORIES, ...options }: Omit<ServiceClaim, 'zones'> & { readonly hint?: string },
    given: object,
  ): Promise<void> {
    const claim = { ...options, zones: this.#names(zones) }
    const { notes, said } = this.#clients
    said.claims.push(claim)
    const only = [claim.of, claim.fault && `fault ${claim.fault}`].filter(Boolean).join(', ')
    const what = only === '' ? verb : `${verb} (${only})`
    const step = `${what} in ${claim.zones.join(', ')}`
    await this.check([`clients ${what}`, step], AvailabilityError, () => {
      const { records, clockUncertaintyNs, loadFacts = NO_LOAD_FACTS } = this.#clients
      const load = { ...loadFacts, logged: records }
      const phases = this.#clients.phases(
        claim.fromHeal ?? ['recovering', 'after'].includes(claim.phase ?? ''),
      )
      const judgement = nameBrokenLimits(claim, given, (one) =>
        checkService(load, one, {
          clockUncertaintyNs,
          phases,
          gaveUpNs: notes?.gaveUp?.atNs,
        }),
      )
      const examined = judgement.evidence.zones
        .filter((row) => claim.zones.includes(row.zone) && row.phase === provingPhase(claim))
        .reduce((sum, { ok, due }) => sum + (claim.maxRatio === undefined ? ok : due), 0)
      const findings = availabilityFindings(judgement, claim.phase)
      // No load explains why the clients missed a phase.
      const { name, fromNs = 0, untilNs = 0 } = phasesOfClaim(phases, claim).at(-1) ?? {}
      const mayBeLoad = fromNs < untilNs && (claim.phase !== undefined || name === 'after')
      const summary = `${findings.summary} The clients were in ${listOf(claim.zones)}.`
      return { ...findings, summary, mayBeLoad, examined, ...this.#lookedAt(claim), hint }
    })
  }

  #names(zones: Zones): string[] {
    return resolveZones(zones, this.#clients.context.run.target)
  }

  /** A claim about one fault, or about the time before all, says nothing of later faults. */
  #lookedAt(
    claim: Pick<ServiceClaim, 'phase' | 'fault'>,
  ): Pick<Findings, 'lookedAtMs' | 'isAboutThePast'> {
    const all = this.#clients.phases()
    const isPast = claim.phase === 'before' || claim.fault !== undefined
    const { untilNs = 0 } = (isPast ? phasesOfClaim(all, claim) : all).at(-1) ?? {}
    return {
      lookedAtMs: this.#clients.startedAtMs + untilNs / 1e6,
      ...(isPast && { isAboutThePast: true }),
    }
  }

  #ofLastReads(judgement: Judgement, isMeasured = false): Findings {
    const own = findingsOf(judgement)
    const hasReceipts = this.#clients.records.some(({ receipt }) => receipt)
    const earlier = judgeEarlierWrites(this.#clients, isMeasured)
    return {
      ...own,
      ...(hasReceipts && {
        hint: OWN_LOAD_HINTS[judgement.verdict === 'unknown' ? 'unknown' : 'lost'],
      }),
      wrong: [...own.wrong, ...earlier.wrong],
      unknown: [...(own.unknown ?? []), ...earlier.unknown],
      summary: [own.summary, ...earlier.told].join(' '),
      examined: this.#acknowledgedWrites(),
      lookedAtMs: this.#clients.lastReadsAtMs,
    }
  }

  #acknowledgedWrites(): number {
    return this.#clients.records.filter((one) => one.outcome === 'ok' && isOf(one, 'writes')).length
  }
}

/** A scenario may make the same check of the database's clients and of the application's. */
function controlOf({ context, subject }: CheckedClients): Pick<ScenarioControl, 'evidence'> {
  if (subject !== 'application') return context.control
  return {
    evidence: (item) =>
      context.control.evidence({ ...item, check: `the application's ${item.check}` }),
  }
}

function findingsOf({
  verdict,
  summary,
  evidence,
}: Pick<Judgement, 'verdict' | 'summary'> & Partial<Judgement>): Findings {
  return {
    wrong: verdict === 'false' ? [summary] : [],
    unknown: verdict === 'unknown' ? [summary] : [],
    summary,
    ...(evidence && { data: evidence }),
    hint: HISTORIES,
  }
}

/**
 * Turns a judgement on clients into findings. Clients that were served badly before a fault make
 * the check unknown, not wrong, because there was no steady state.
 */
export function availabilityFindings(
  { verdict, summary, evidence: { measures, ...data } }: Judgement<AvailabilityEvidence>,
  phase: PhaseName | undefined,
): Findings {
  const isUnsteady = verdict === 'false' && phase === 'before'
  const judgement = isUnsteady
    ? { verdict: 'unknown' as const, summary: `No steady state before the fault. ${summary}` }
    : { verdict, summary }
  return { ...findingsOf(judgement), data, measures }
}
