import type { AgentFleet, ZoneHistory } from '../../../traffic/agent/remote/fleet.ts'
import { ledgerAsSet } from '../../../verdict/checkers/bank.ts'
import type { Phase } from '../../../verdict/checkers/phases.ts'
import { TrialHistory } from '../../../verdict/trial/trial-history.ts'
import { APPLICATION } from '../../../base/model/application.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import type { OperationRecord } from '../../../base/model/operation.ts'
import type { BackgroundWrites, LoadFacts } from '../../../base/model/rate.ts'
import { offTheClock } from '../../../base/std/deadline.ts'
import { ClientsReads } from './clients-reads.ts'
import type { ClientsLoad } from './clients-load.ts'
import { awayZones } from './away-zones.ts'
import type { MarkerAgents } from './client-markers.ts'
import { clockUncertaintyNs } from './clock-uncertainty.ts'
import type { ScenarioContext } from '../context.ts'
import { phasesOf, RECOVERED } from './phases.ts'
import { phaseEvents } from './phase-events.ts'
import { tellStaleness } from './tell-staleness.ts'
import { setUpFor } from './set-up-data.ts'
import { nextHistoryFolder, writeHistories } from './write-histories.ts'
import { ClientsExpectations } from './clients-expectations.ts'
import { withOptions } from '../../../base/model/call-options.ts'
import { CLIENTS_CALLS, type AnyLoadParams, type OptionsFor } from './clients-options.ts'
import { untilServed, untilSteady } from './clients-waits.ts'
import type { KeptWrites } from './earlier-writes.ts'
import { watchMachines } from './server-watch.ts'
import { tellMissedReceipts } from './missed-receipts.ts'
import { mapRecords, withLinesOfErrors } from './own-load-records.ts'
import { timeLimitMs } from '../../worker/assertions/time-limit.ts'
import { printAs } from '../../worker/details/printed-form.ts'
import {
  type ClientsDatabase,
  installClients,
  type Installed,
  runNowNs,
} from './install-clients.ts'
import { recordLoad } from './record-load.ts'
import { searchesOf, searchHeadroom } from './search-headroom.ts'
import { awaitedZones } from './spared-zones.ts'
import { tellLoss } from './measured-loss.ts'
import type { CheckedClients, LoadNotes, Said } from './checked-clients.ts'

/** Clients of the database in every zone, from their start to their stop. */
export class Clients {
  readonly context: ScenarioContext
  readonly #installed: Installed
  readonly #fleet: AgentFleet
  readonly #load: ClientsLoad
  readonly #database: Installed['database']
  readonly #reads: ClientsReads
  /** @internal Set by `underLoad`. */
  notes: LoadNotes | undefined
  /** @internal */
  readonly said: Said = { claims: [] }
  #watched: Pick<LoadFacts, 'busy' | 'servers'> | undefined
  /** @internal Set by `stop()`. */
  earlierWrites: CheckedClients['earlierWrites']
  #histories: readonly ZoneHistory[] | undefined
  #stoppedAtMs: number | undefined
  #lastReadsAtMs = 0
  #folder: string | undefined

  /** Starts agents in every zone and gives them their schedules. No operation is sent yet. */
  static async prepare(
    context: ScenarioContext,
    params: AnyLoadParams,
    prepared: ClientsDatabase,
  ): Promise<Clients> {
    const step = { subject: 'clients', text: 'prepare clients in every zone' }
    return context.run.timeline.span('step', step, async () => {
      const installed = await installClients(context, params, prepared)
      const { fleet, load, database } = installed
      const clients = new Clients(context, installed)
      context.atEnd(() => clients.#close())
      await fleet.load(load.orders, database.access)
      await setUpFor(context, installed)
      await fleet.passReceipts()
      return clients
    })
  }

  private constructor(context: ScenarioContext, installed: Installed) {
    const { fleet, load, database } = installed
    this.#installed = installed
    this.#reads = new ClientsReads(
      installed,
      () => this.nowNs(),
      () => searchesOf(this),
    )
    this.context = context
    this.#fleet = fleet
    this.#load = load
    this.#database = database
    withOptions(this, CLIENTS_CALLS)
    printAs(this, 'Clients', () => ({
      zones: fleet.agents.map(({ zone }) => zone),
      isStopped: this.#stoppedAtMs !== undefined,
    }))
  }

  /** Starts all clients at the same moment. They go on until `stop()`, whatever happens. */
  async start(): Promise<void> {
    await this.#start()
  }

  /** @internal Starts right after other clients. Both histories then count from the same moment. */
  async startWith(others: Clients): Promise<void> {
    await this.#start(others.#fleet.startRunNs)
  }

  /** @internal Whether these clients call the database or the application. */
  get subject(): 'clients' | typeof APPLICATION {
    return this.#database.ofApplication ? APPLICATION : 'clients'
  }

  async #start(atRunNs?: number): Promise<void> {
    await this.#step('start the clients', () => this.#fleet.start(atRunNs, awayZones(this)))
    this.#watched ??= await watchMachines(this, this.#installed.isAboutSpeed)
    if (this.#folder === undefined)
      this.context.control.load?.(() => recordLoad(this, this.#histories !== undefined))
    this.#folder ??= nextHistoryFolder(this.context, this.subject)
    this.context.run.timeline.emit({
      kind: 'clients.started',
      subject: this.subject,
      text: `A client in each of ${this.#fleet.agents.map(({ zone }) => zone).join(', ')} begins.`,
      data: { startsAtMs: this.#fleet.startRunNs / 1e6, folder: this.#folder },
    })
  }

  /**
   * Waits until the clients of these zones each have this many more operations acknowledged. A
   * phase without acknowledged operations proves nothing.
   *
   * @throws InconclusiveError when they don't within the budget `clientsServed`
   */
  async untilServed(options: OptionsFor<'untilServed'>): Promise<void> {
    const { operations } = options
    const zones = awaitedZones(this, options.zones)
    const agents = this.#fleet.agents.filter(({ zone }) => zones.includes(zone))
    const { plan, slowdown } = this.#load
    const what = `${operations} operations to be acknowledged in each zone`
    await this.#step(`wait for ${what}`, () =>
      untilServed(this, { what, agents, plan, slowdown, operations }),
    )
  }

  /**
   * Waits until writes and reads have had no downtime for 5 s since the latest fault or recovery. If
   * that takes too long after a fault, the scenario goes on, and `toHaveBeenAvailableIn` judges the downtime.
   */
  async untilSteady(options: OptionsFor<'untilSteady'> = {}): Promise<void> {
    const zones = awaitedZones(this, options.zones)
    const limitMs = timeLimitMs('timeoutSeconds', options.timeoutSeconds, 'clientsSteady')
    await this.#step(`wait for steady service in ${zones.join(', ')}`, () =>
      untilSteady(this, { zones, of: options.of, limitMs }),
    )
  }

  /** @internal See `searchHeadroom`. */
  searchHeadroom(healByNs?: number): Promise<boolean> {
    return searchHeadroom(this, this.#installed, healByNs)
  }

  /** Begins the phase `after` for a fault that has no heal. */
  markRecovered(): void {
    this.context.run.timeline.emit({ kind: RECOVERED, subject: 'clients', text: 'All is back.' })
  }

  /**
   * Ends the load and fetches the histories. After that nothing is written, and nothing was read
   * yet that a read at QUORUM could repair. `stop()` calls this by itself.
   *
   * @throws InconclusiveError when an operation log has a gap
   * @internal
   */
  async endLoad(): Promise<readonly OperationRecord[]> {
    if (this.#stoppedAtMs === undefined) {
      await this.notes?.beforeEnd?.()
      await this.#step('stop the clients and read their operation logs', async () => {
        this.#stoppedAtMs = runNowNs(this.context) / 1e6
        await this.#fleet.stop()
      })
    }
    return this.recordsSoFar()
  }

  /** @internal All operations that were due until now. One that isn't reported yet has no record. */
  recordsSoFar(): readonly OperationRecord[] {
    return (this.#histories ?? this.#reads.histories()).flatMap(({ records }) => records)
  }

  /** @internal The time since the clients' start, as in their records. */
  nowNs(): number {
    return runNowNs(this.context) - this.#fleet.startRunNs
  }

  /**
   * Ends the load, reads everything that was written once more in every zone, and fetches the rest
   * of the operation logs. They are then in `history/<scenario>/<zone>.ndjson`.
   *
   * @throws InconclusiveError when an operation log has a gap
   */
  async stop(): Promise<void> {
    if (this.#histories) return
    const seen = await this.endLoad()
    // A trial does the rest after its repeated reads, and for its whole deployment.
    const isTrial = this.context.control.info.options.eachZone
    await this.#step('read everything for the last time', async () => {
      await this.context.seams.beforeLastReads(this.context, seen)
      await this.#readEverything()
      if (!isTrial) await this.#readBackground(this.#installed.kept)
      await this.#conclude()
      tellStaleness(this)
    })
    if (isTrial) return
    this.earlierWrites = await this.lookForEarlierWrites(
      this.#installed.kept,
      new TrialHistory(this.records.map(ledgerAsSet), this.readsMayLag, false),
      (this.#lastReadsAtMs - this.startedAtMs) * 1e6,
    )
  }

  /** @internal See `KeptWrites.afterLoad`. It is the clients' last call. */
  lookForEarlierWrites(
    kept: KeptWrites,
    history: TrialHistory,
    stoppedNs: number,
  ): Promise<CheckedClients['earlierWrites']> {
    const { context, startedAtMs } = this
    const zones = this.#fleet.agents.map(({ zone }) => zone)
    return kept.afterLoad(
      history,
      { zones, stoppedNs, startedAtMs },
      (reads, receipts) =>
        this.#step('read the sets of earlier clients', () =>
          this.#reads.readOtherSets(reads, receipts),
        ),
      (missed) => tellMissedReceipts(context, missed, 0),
    )
  }

  /** @internal Reads everything once more, after `stop()`. The histories then have these reads too. */
  readAgain(): Promise<void> {
    return this.#step('read everything again', async () => {
      await this.#readEverything()
      await this.#conclude()
    })
  }

  /** @internal Looks for the writes of a trial's background load, once no old primary answers any more. */
  async readBackground(kept: KeptWrites): Promise<void> {
    if (!this.background) return
    await this.#readBackground(kept)
    await this.#conclude()
  }

  async #readBackground({ receipts }: KeptWrites): Promise<void> {
    if (!this.background) return
    // A scenario's time limit doesn't know how many writes there are.
    await this.#step('look for the writes of the background load', () =>
      offTheClock(() => this.#reads.readBackground(receipts)),
    )
  }

  /** @internal */
  get background(): BackgroundWrites | undefined {
    return this.#reads.background
  }

  /** @internal */
  get loadFacts(): LoadFacts {
    return this.#reads.loadFacts(this.#watched)
  }

  #readEverything(): Promise<void> {
    this.#lastReadsAtMs = runNowNs(this.context) / 1e6
    return this.#reads.readLogged()
  }

  /** Completes the histories with all reads so far, and writes them. */
  async #conclude(): Promise<void> {
    const histories = await withLinesOfErrors(this.#reads.histories(), this.#installed.bundled)
    // Any database may take as long to show a write as one with several writers.
    const all = new TrialHistory(
      histories.flatMap(({ records }) => records),
      this.readsMayLag,
      false,
    )
    this.#histories = mapRecords(histories, (records) => all.marked(records))
    await this.#write(this.#histories)
    // A trial counts by its own rules.
    if (!this.context.control.info.options.eachZone) tellLoss(this)
  }

  /**
   * The operations of each zone's client and their outcomes.
   *
   * @throws InconclusiveError before they have stopped
   */
  get histories(): readonly ZoneHistory[] {
    if (!this.#histories) {
      throw new InconclusiveError(
        'The clients have not been stopped, so their operation log is not complete.',
        {
          hint: 'Await clients.stop() before you check anything of them.',
        },
      )
    }
    return this.#histories
  }

  /** @internal */
  get records(): readonly OperationRecord[] {
    return this.histories.flatMap(({ records }) => records)
  }

  /** @internal */
  get isRunning(): boolean {
    return this.#stoppedAtMs === undefined
  }

  /** @internal */
  get places(): Installed['places'] {
    return this.#installed.places
  }

  /** @internal */
  get dataName(): string | undefined {
    const { dataName, options } = this.#database.access
    return this.subject === 'clients' && !options?.['statements'] && !this.#installed.bundled.load
      ? dataName
      : undefined
  }

  /** @internal */
  get markerAgents(): MarkerAgents {
    const { dataName } = this.#database.access
    return { agents: this.#fleet.agents, name: this.#load.plan.name, dataName }
  }

  /** @internal */
  get startedAtMs(): number {
    return this.#fleet.startRunNs / 1e6
  }

  /** @internal */
  get lastReadsAtMs(): number {
    return this.#lastReadsAtMs
  }

  /** @internal Whether replicas that may lag serve the reads that don't ask for the latest value. */
  get readsMayLag(): boolean {
    return this.#database.latestShare > 0
  }

  /** @internal The largest difference that any client's clock may have from the run's clock. */
  get clockUncertaintyNs(): number {
    return clockUncertaintyNs(this.histories)
  }

  /** @internal The time since the scenario's first fault began, milliseconds. */
  sinceFaultMs(): number {
    const beganNs = this.phases()[0]?.untilNs ?? 0
    return (runNowNs(this.context) - this.#fleet.startRunNs - beganNs) / 1e6
  }

  /** @internal The phases of the scenario's faults, as far as the clients lived through them. */
  phases(endsAtReturn = false): Phase[] {
    const fromMs = this.#fleet.startRunNs / 1e6
    const untilMs = this.#stoppedAtMs ?? runNowNs(this.context) / 1e6
    return phasesOf(phaseEvents(this.context), { fromMs, untilMs }, endsAtReturn)
  }

  #step<Result>(text: string, work: () => Promise<Result>): Promise<Result> {
    return this.context.run.timeline.span('step', { subject: this.subject, text }, work)
  }

  /** Keeps the histories also of a scenario that failed before its `stop()`. */
  async #close(): Promise<void> {
    this.#fleet[Symbol.dispose]()
    this.#stoppedAtMs ??= runNowNs(this.context) / 1e6
    if (!this.#histories && this.#fleet.isStarted) await this.#write(this.#reads.histories())
  }

  #write(histories: readonly ZoneHistory[]): Promise<void> {
    const { context, subject } = this
    const below = this.#folder ?? nextHistoryFolder(context, subject)
    return writeHistories(context, { subject, below }, histories, this.#fleet.pods, this.loadFacts)
  }

  /** The checks that `expect()` offers. */
  get checks(): ClientsExpectations {
    return new ClientsExpectations(this)
  }
}
