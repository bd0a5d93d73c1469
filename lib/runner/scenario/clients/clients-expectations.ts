import {
  type AvailabilityEvidence,
  checkAvailability,
  type ZoneAvailability,
} from '../../../verdict/checkers/availability.ts'
import { checkBank } from '../../../verdict/checkers/bank.ts'
import { checkDurability, type DurabilityEvidence } from '../../../verdict/checkers/durability.ts'
import { checkOnePrimary } from '../../../verdict/checkers/one-primary.ts'
import { AvailabilityError, DataLossError, InconclusiveError } from '../../../base/model/errors.ts'
import type { OperationRecord } from '../../../base/model/operation.ts'
import type { Judgement } from '../../../base/model/verdict.ts'
import { WaitTimeoutError } from '../../../base/std/poll.ts'
import type { ScenarioControl } from '../../worker/conduct.ts'
import { BANK_ACCOUNTS, OPENING_BALANCE } from '../../../traffic/workloads/bank.ts'
import { conclude, Expectations, type Findings } from '../checks.ts'
import { setupOf } from '../deployment/read-setup.ts'
import type { CheckedClients } from './checked-clients.ts'
import { type ReplicasOptions, toBeOnEveryReplica } from './clients-replicas.ts'
import { REFUSED_MAX_RATIO, servedLimits } from './clients-limits.ts'
import { measuredLoss } from './measured-loss.ts'
import {
  faultBeginNs,
  needsProof,
  type Phase,
  type PhaseName,
  phasesToCheck,
} from '../../../verdict/checkers/phases.ts'
import { withOptions } from '../../../base/model/call-options.ts'
import { CLIENTS_CHECKS } from './clients-options.ts'
import { outagesIn, withOutages } from '../../../verdict/checkers/phase-outages.ts'

/** With fewer acknowledged operations the verdict is unknown, because the load was not there. */
const MIN_ACKNOWLEDGED = 20
const HISTORIES =
  "Look at what was away at that time, in the picture of report.html. The page also links each zone's operations."

type Zones = readonly (string | { readonly name: string })[]

/**
 * The operations that a check is about; default: all. They differ where one server takes all
 * writes: `reads` are then those that any server may serve. Reads of the latest value go to the
 * first server. They belong to neither group.
 */
type Operations = 'writes' | 'reads'

/** Checks of `clientsInEveryZone()`. */
export class ClientsExpectations extends Expectations {
  readonly #clients: CheckedClients
  readonly #control: Pick<ScenarioControl, 'evidence'>

  constructor(clients: CheckedClients) {
    const control = controlOf(clients)
    super({ control, run: clients.context.run }, 'clients')
    this.#control = control
    this.#clients = clients
    withOptions(this, CLIENTS_CHECKS)
  }

  /** During a fault, the clients of each of these zones get at least this many more answers. */
  async toGoOnIn(zones: Zones, options: { readonly operations: number }): Promise<void> {
    const named = zones.map((zone) => (typeof zone === 'string' ? { name: zone } : zone))
    const names = named.map(({ name }) => name).join(', ')
    let wrong: string[] = []
    try {
      await this.#clients.untilServed({ ...options, zones: named })
    } catch (error) {
      if (!(error instanceof InconclusiveError && error.cause instanceof WaitTimeoutError)) {
        throw error
      }
      const { lastSeen, waitedMs } = error.cause
      wrong = [
        `In ${Math.round(waitedMs / 1000)} s, the clients got too few answers (${[lastSeen].flat().join(', ')}). ` +
          `Each zone should get ${options.operations}.`,
      ]
    }
    conclude(this.#control, 'clients go on', AvailabilityError, {
      wrong,
      summary: `The clients in ${names} got ${options.operations} or more answers each.`,
      hint: HISTORIES,
    })
  }

  /** Every read that began after an insert was acknowledged finds its id. */
  async toHaveLostNothing(options: { readonly minAcknowledged?: number } = {}): Promise<void> {
    const { minAcknowledged = MIN_ACKNOWLEDGED } = options
    await this.check(['clients lose nothing', 'lose nothing'], DataLossError, () =>
      findingsOf(this.#durability({ minAcknowledged })),
    )
  }

  /**
   * As `toHaveLostNothing`. For your own manifests, the goal `rpo` replaces this limit: the loss is
   * then measured, and the scenario fails if it exceeds the goal.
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
  async toHaveKeptTheirMoney(options: { readonly minAcknowledged?: number } = {}): Promise<void> {
    await this.check(['clients keep their money', 'keep their money'], DataLossError, () => {
      const { records, clockUncertaintyNs, readsMayLag } = this.#clients
      const { minAcknowledged = MIN_ACKNOWLEDGED } = options
      const judgement = checkBank(records, {
        clockUncertaintyNs,
        readsMayLag,
        minAcknowledged,
        faultNs: faultBeginNs(this.#clients.phases()),
        accounts: BANK_ACCOUNTS,
        opening: OPENING_BALANCE,
      })
      return findingsOf(judgement)
    })
  }

  /**
   * Only one server at a time acknowledged writes: none did so after another one had taken over. The
   * verdict is unknown if nobody took over.
   */
  async toHaveHadOnePrimary(): Promise<void> {
    const { records, clockUncertaintyNs } = this.#clients
    const step = 'have one primary at a time'
    await this.check(['clients have one primary', step], DataLossError, () =>
      findingsOf(checkOnePrimary(records, { clockUncertaintyNs })),
    )
  }

  /**
   * Each replica has every acknowledged id in its own storage; with Cassandra the trace of a read
   * at ONE proves it. This check ends the load. Call it before `clients.stop()`, whose last reads
   * at QUORUM would repair the differences that it looks for. The report says whether a repair was
   * needed.
   */
  async toBeOnEveryReplica(options: ReplicasOptions = {}): Promise<void> {
    if (this.#clients.subject === 'application') {
      throw new InconclusiveError("zonefall can't find an application's writes on the replicas.")
    }
    await this.step('are on every replica', () => toBeOnEveryReplica(this.#clients, options))
  }

  /**
   * Counts the acknowledged inserts that were lost, for a fault that takes more replicas than the
   * database promises to survive; see `measuredLoss`.
   */
  async toHaveTheirLossMeasured(): Promise<void> {
    const enough = { minAcknowledged: MIN_ACKNOWLEDGED }
    await this.check(['clients’ loss is measured', 'measure what was lost'], DataLossError, () =>
      findingsOf(measuredLoss(this.#durability(enough), enough)),
    )
  }

  /**
   * The clients of these zones were served in this phase of every fault. `servedLimits` has the
   * default limits. The verdict is unknown if they weren't served before the fault. During a fault,
   * failures and gaps count from its injection, but answers prove service only from when it was seen
   * to act.
   */
  async toHaveBeenAvailableIn(
    zones: Zones,
    options: {
      /** `before`, `during` or `after` the fault, or `recovering` from it. */
      readonly phase: PhaseName
      /** Only the phases of this fault, where the first is 1; default: those of all faults. */
      readonly fault?: number
      /** The share of the due operations that must be acknowledged, 0 to 1. */
      readonly minRatio?: number
      /** The longest time without an acknowledged operation. */
      readonly maxGapMs?: number
      /** The longest outage in bad seconds, as trials measure it. It also sees a partial outage. */
      readonly maxOutageMs?: number
      /** The longest time until the first success of an operation that was sent in the phase. */
      readonly maxFirstSuccessMs?: number
      /** With fewer acknowledged operations the verdict is unknown; default 20. */
      readonly minAcknowledged?: number
      /** Only the `writes` or the `reads`; default: all. */
      readonly of?: Operations
      /** Advice for a failed check; default: where to look. */
      readonly hint?: string
    },
  ): Promise<void> {
    const { database } = await this.#clients.context.deployment()
    await this.#available(`are served ${options.phase}`, zones, {
      minAcknowledged: MIN_ACKNOWLEDGED,
      ...servedLimits(database)[options.phase],
      ...options,
    })
  }

  /**
   * The clients of these zones were refused in this phase, except for at most this share. A fault
   * counts from when it was seen to act.
   */
  async toHaveBeenRefusedIn(
    zones: Zones,
    options: {
      readonly phase: PhaseName
      readonly maxRatio?: number
      readonly of?: Operations
      readonly fault?: number
    },
  ): Promise<void> {
    await this.#available(`are refused ${options.phase}`, zones, {
      maxRatio: REFUSED_MAX_RATIO,
      ...options,
    })
  }

  #durability(enough: { readonly minAcknowledged: number }): Judgement<DurabilityEvidence> {
    const { records, clockUncertaintyNs, readsMayLag } = this.#clients
    const faultNs = faultBeginNs(this.#clients.phases())
    return checkDurability(records, { clockUncertaintyNs, readsMayLag, faultNs, ...enough })
  }

  /**
   * In these zones nothing was acknowledged for about this long, at each fault. Then the waiting
   * operations went on. A shorter gap fails the check too, because then nothing waited.
   */
  async toHaveStalledIn(
    zones: Zones,
    options: {
      readonly phase: PhaseName
      readonly minMs: number
      readonly maxMs: number
      readonly of?: Operations
      readonly fault?: number
    },
  ): Promise<void> {
    const { phase, minMs, maxMs, of, fault } = options
    const names = zones.map((zone) => (typeof zone === 'string' ? zone : zone.name))
    const step = `stall in ${names.join(', ')}`
    await this.check([`clients stall ${phase}`, step], AvailabilityError, () => {
      const phases = phasesToCheck(this.#clients.phases(), phase, fault).filter(
        ({ name }) => name === phase,
      )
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
        hint: HISTORIES,
      }
    })
  }

  #seen(phase: Phase, of: Operations | undefined): readonly ZoneAvailability[] {
    const { clockUncertaintyNs, records } = this.#clients
    const phases = [phase]
    const only = records.filter((record) => isOf(record, of))
    return checkAvailability(only, { clockUncertaintyNs, phases, expectations: [] }).evidence.zones
  }

  async #available(
    verb: string,
    zones: Zones,
    {
      of,
      fault,
      maxOutageMs,
      hint = HISTORIES,
      ...options
    }: {
      readonly maxOutageMs?: number
      readonly maxRatio?: number

      readonly phase: PhaseName
      readonly fault?: number
      readonly of?: Operations
      readonly hint?: string
    },
  ): Promise<void> {
    const names = zones.map((zone) => (typeof zone === 'string' ? zone : zone.name))
    const only = [of, fault && `fault ${fault}`].filter(Boolean).join(', ')
    const what = only === '' ? verb : `${verb} (${only})`
    const step = `${what} in ${names.join(', ')}`
    await this.check([`clients ${what}`, step], AvailabilityError, () => {
      const { clockUncertaintyNs } = this.#clients
      // As in a trial, a pinned write is no service. But it does refute that all were refused.
      const records = this.#clients.records.filter(
        (record) => isOf(record, of) && (!record.pinned || options.maxRatio !== undefined),
      )
      const phases = phasesToCheck(this.#clients.phases(), options.phase, fault)
      const expectations = names.map((zone) => ({ zone, ...options }))
      const judgement = checkAvailability(records, { clockUncertaintyNs, phases, expectations, of })
      if (maxOutageMs === undefined)
        return { ...availabilityFindings(judgement, options.phase, of), hint }
      const outages = outagesIn(
        records.filter(({ zone }) => names.includes(zone)),
        phases.filter(({ name }) => name === options.phase),
      )
      return {
        ...availabilityFindings(withOutages(judgement, outages, maxOutageMs), options.phase, of),
        hint,
      }
    })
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

function findingsOf({ verdict, summary, evidence }: Judgement): Findings {
  return {
    wrong: verdict === 'false' ? [summary] : [],
    unknown: verdict === 'unknown' ? [summary] : [],
    summary,
    data: evidence,
    hint: HISTORIES,
  }
}

function isOf({ kind, latest }: OperationRecord, of: Operations | undefined): boolean {
  const isWrite = kind === 'insert' || kind === 'write' || kind === 'transfer'
  return of === undefined || (of === 'writes' ? isWrite : !isWrite && latest !== true)
}

/**
 * Turns a judgement on clients into findings. Clients that were served badly before a fault make
 * the check unknown, not wrong, because there was no steady state.
 *
 * @param of the operations that were judged: `reads` or `writes`; default all
 */
export function availabilityFindings(
  { verdict, summary, evidence: { measures, ...data } }: Judgement<AvailabilityEvidence>,
  phase: PhaseName,
  of?: string,
): Findings {
  const isSteadyState = phase === 'before'
  return {
    wrong: verdict === 'false' && !isSteadyState ? [summary] : [],
    unknown:
      verdict === 'unknown'
        ? [summary]
        : verdict === 'false' && isSteadyState
          ? [`No steady state before the fault. ${summary}`]
          : [],
    mayBeLoad: true,
    summary,
    data,
    measures:
      of === undefined
        ? measures
        : measures.map((measure) => ({ ...measure, what: `${measure.what} (${of})` })),
  }
}
