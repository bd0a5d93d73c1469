import {
  type GivenReceipt,
  type OperationRecord,
  receiptsIn,
  type Schedule,
} from '../../../base/model/operation.ts'
import type { Search } from '../../../base/model/headroom.ts'
import { type BackgroundWrites, type LoadFacts, NO_LOAD_FACTS } from '../../../base/model/rate.ts'
import type { ZoneHistory } from '../../../traffic/agent/remote/fleet.ts'
import type { SetRead } from '../../../traffic/workloads/load-plan.ts'
import { asBackground, withoutSearches } from '../../../verdict/headroom/leave-out.ts'
import { type BackgroundResult, readBackground, unreadBackground } from './background-reads.ts'
import { clockUncertaintyNs } from './clock-uncertainty.ts'
import type { Installed } from './install-clients.ts'
import { sendLastReads } from './last-reads.ts'
import { mapRecords, withReusedReceiptsMissed } from './own-load-records.ts'

type Readers = Pick<Installed, 'fleet' | 'load' | 'database' | 'bundled' | 'facts'>

/** The histories of a fleet's load, and the reads that complete them after its stop. */
export class ClientsReads {
  readonly #readers: Readers
  readonly #nowNs: () => number
  readonly #searches: () => readonly Search[]
  /** The sets of earlier loads that were read. */
  readonly #otherSets = new Set<string>()
  #background: BackgroundResult | undefined

  /** @param nowNs the clients' clock */
  constructor(readers: Readers, nowNs: () => number, searches: () => readonly Search[] = () => []) {
    this.#searches = searches
    this.#readers = readers
    this.#nowNs = nowNs
  }

  /** All operations that were due until now. One that isn't reported yet has no record. */
  histories(): ZoneHistory[] {
    const searches = this.#searches()
    const histories = mapRecords(this.#ownHistories(), (records) => asBackground(records, searches))
    return this.#hasReceipts ? withReusedReceiptsMissed(histories) : histories
  }

  get background(): BackgroundWrites | undefined {
    const { load, fleet } = this.#readers
    if (!load.background && !load.surges) return undefined
    const { kept, unjudged } = this.#background ?? unreadBackground(fleet)
    return { kept, unjudged }
  }

  /** @param watched what was seen beside the clients */
  loadFacts({
    busy: hostBusy,
    servers,
  }: Pick<LoadFacts, 'busy' | 'servers'> = NO_LOAD_FACTS): LoadFacts {
    const logs = this.#readers.fleet.pods.map(({ history }) => history)
    const facts = {
      ...this.#readers.facts,
      ...(servers && { servers: [...servers] }),
      background: this.#readers.fleet.background.tally.counted,
      busy: [...hostBusy, ...logs.flatMap(({ busy }) => busy)],
    }
    return withoutSearches(facts, this.#searches())
  }

  /** Reads every set of the histories in every zone. */
  async readLogged(): Promise<void> {
    await this.#readers.fleet.passReceipts()
    const reader = {
      nowNs: this.#nowNs,
      records: () => this.#ownHistories().flatMap(({ records }) => records),
      send: (schedules: readonly Schedule[]) => this.#send(schedules),
    }
    await sendLastReads(reader, this.#readers.load)
  }

  /** @param earlier the receipts of earlier loads */
  async readBackground(earlier: readonly string[]): Promise<void> {
    const { fleet, load, database } = this.#readers
    const reads = load.surges?.laterReads() ?? load.background
    if (!reads) return
    const histories = this.#ownHistories()
    const given = receiptsIn(histories.flatMap(({ records }) => records))
    this.#background = await readBackground({
      fleet,
      reads,
      nowNs: this.#nowNs,
      send: (schedules, meanwhile) => this.#send(schedules, meanwhile),
      clockUncertaintyNs: clockUncertaintyNs(histories),
      readsMayLag: database.latestShare > 0,
      otherReceipts: this.#hasReceipts
        ? given.map(({ receipt }) => receipt).concat(earlier)
        : undefined,
    })
  }

  /**
   * Reads sets of earlier loads, each one once, after all other reads. The histories don't get these
   * reads, because they lack the inserts.
   */
  async readOtherSets(
    reads: readonly SetRead[],
    receipts: readonly GivenReceipt[],
  ): Promise<readonly OperationRecord[]> {
    const { fleet, load } = this.#readers
    const keys = new Set(reads.map(({ key }) => key))
    for (const key of keys) this.#otherSets.add(key)
    await fleet.passReceipts(receipts)
    const fromNs = this.#nowNs()
    await this.#send(load.readsOf(reads, fromNs / 1e6))
    const records = fleet.histories().flatMap((history) => history.records)
    return records.filter(({ dueNs, key }) => dueNs >= fromNs && keys.has(key))
  }

  get #hasReceipts(): boolean {
    return this.#readers.bundled.load !== undefined
  }

  #ownHistories(): ZoneHistory[] {
    const inDoubt = Map.groupBy(this.#background?.records ?? [], ({ zone }) => zone)
    const histories = this.#readers.fleet.histories().map((one) => {
      const records = inDoubt
        .get(one.zone)
        ?.concat(one.records)
        .toSorted((a, b) => a.dueNs - b.dueNs)
      return records ? Object.assign(one, { records }) : one
    })
    if (this.#otherSets.size === 0) return histories
    const isOwn = ({ key }: OperationRecord): boolean => !this.#otherSets.has(key)
    return mapRecords(histories, (records) => records.filter(isOwn))
  }

  /** @param meanwhile ends before the stop, because a busy process compares the clocks badly */
  async #send(schedules: readonly Schedule[], meanwhile?: () => Promise<void>): Promise<void> {
    const { fleet, database } = this.#readers
    await fleet.load(schedules, database.access)
    await fleet.start()
    await meanwhile?.()
    await fleet.allDone()
    await fleet.stop()
  }
}
