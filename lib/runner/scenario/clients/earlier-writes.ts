import {
  type GivenReceipt,
  type OperationRecord,
  type OtherRow,
  receiptsIn,
} from '../../../base/model/operation.ts'
import type { SetRead } from '../../../traffic/workloads/load-plan.ts'
import type { EarlierWrites } from '../../../verdict/trial/record.ts'
import type { TrialHistory } from '../../../verdict/trial/trial-history.ts'
import type { MissedWrite } from '../../../verdict/checkers/missed-receipts.ts'
import { missedBy, otherRowsIn, unsoughtBy } from '../../../verdict/checkers/receipts.ts'

/** Reads each of these sets once. */
type ReadSets = (
  reads: readonly SetRead[],
  receipts: readonly GivenReceipt[],
) => Promise<readonly OperationRecord[]>
/** One that has a receipt is kept whole, with its time on the run's clock. */
type Write = Pick<OperationRecord, 'key' | 'value'> | OperationRecord

interface LoadEnd {
  /** Those of all clients. */
  readonly zones: readonly string[]
  /** The end of this load; Infinity if it broke off before its last reads. */
  readonly stoppedNs: number
  /** On the run's clock. */
  readonly startedAtMs?: number
}

/** A set that could not be read is tried again, by another zone's client. */
const MAX_ROUNDS = 3

/**
 * The acknowledged ids that were there at the end of their loads. A load's own sets are only
 * minutes old. They can't show that a member came back without older data, and later took over.
 */
export class KeptWrites {
  readonly #idsBySet = new Map<string, readonly Write[]>()
  /** The sets that are ledgers of banks. */
  readonly #ledgers = new Set<string>()
  /** The writes whose rows were trimmed or rounded. No read can prove that they are still there. */
  #altered = 0

  /**
   * Looks for the writes of the earlier loads, and then adds those of this one.
   *
   * @param history with its ledgers as sets
   * @param onMissed gets the earlier writes of a team's load that are lost
   * @returns undefined if there are none, or if this load's own last reads are in doubt
   */
  async afterLoad(
    history: TrialHistory,
    { zones, stoppedNs, startedAtMs = 0 }: LoadEnd,
    read: ReadSets,
    onMissed?: (missed: readonly MissedWrite[]) => void,
  ): Promise<EarlierWrites | undefined> {
    const { missing, unreadSets, endsStale } = history.missingAtEnd(zones, stoppedNs)
    if (unreadSets > 0 || endsStale) return undefined
    const earlier =
      this.#idsBySet.size + this.#altered === 0
        ? undefined
        : await this.#lookFor(read, history, onMissed)
    const lost = new Set(missing)
    const others = otherRowsIn(history.records)
    const { kept = [], altered = [] } = Object.groupBy(
      history.acknowledged.filter((write) => !lost.has(write) && !write.background),
      ({ value = '' }) => (others.get(value)?.isAltered ? 'altered' : 'kept'),
    )
    this.#altered += altered.length
    for (const [key, writes] of Map.groupBy(kept, (write) => write.key)) {
      const ids = writes.map((write): Write =>
        write.receipt === undefined
          ? { key, value: write.value ?? '' }
          : Object.assign({}, write, { doneNs: write.doneNs + startedAtMs * 1e6 }),
      )
      this.#idsBySet.set(key, ids)
      if (writes.some(({ transfer }) => transfer)) this.#ledgers.add(key)
    }
    return earlier
  }

  /** Those of the earlier loads' writes. A later write that gets one of them proves a loss. */
  get receipts(): string[] {
    return receiptsIn([...this.#idsBySet.values()].flat()).map(({ receipt }) => receipt)
  }

  /** Forgets the lost ids, so that only one load fails for them. */
  async #lookFor(
    read: ReadSets,
    { acknowledged }: TrialHistory,
    onMissed?: (missed: readonly MissedWrite[]) => void,
  ): Promise<EarlierWrites> {
    const reused = new Set(acknowledged.flatMap(({ receipt }) => receipt ?? []))
    const unread = new Map(this.#idsBySet)
    const count = countOf(unread)
    for (let round = 0; round < MAX_ROUNDS && unread.size > 0; round += 1) {
      const due = [...unread.keys()].map((key): SetRead => ({
        kind: this.#ledgers.has(key) ? 'read-ledger' : 'read-set',
        key,
      }))
      // An error must not hide what the load has found. Its step in the timeline records it.
      const reads = await read(due, receiptsIn([...unread.values()].flat())).catch(() => [])
      for (const answer of reads) {
        const { key, outcome } = answer
        const ids = unread.get(key)
        if (outcome !== 'ok' || !ids || unsoughtBy([answer], ids).length > 0) continue
        const isMissed = missedBy(answer)
        const others = otherRowsIn([answer])
        // The row was exact when its load ended, so a trimmed or rounded one is another write's.
        const { left = [], gone = [] } = Object.groupBy(ids, (write) => {
          const { value = '' } = write
          const isReused = 'receipt' in write && reused.has(write.receipt)
          return isMissed(value) || others.has(value) || isReused ? 'gone' : 'left'
        })
        onMissed?.(gone.flatMap((write) => missedOf(write, others, reused)))
        this.#idsBySet.set(key, left)
        unread.delete(key)
      }
    }
    return {
      count: count + this.#altered,
      lost: count - countOf(this.#idsBySet),
      unread: countOf(unread) + this.#altered,
    }
  }
}

function missedOf(
  write: Write,
  others: ReadonlyMap<string, OtherRow>,
  reused: ReadonlySet<string>,
): MissedWrite[] {
  if (!('receipt' in write)) return []
  const marked = reused.has(write.receipt) ? { ...write, reused: true as const } : write
  return [{ write: marked, isLost: true, other: others.get(write.value ?? '') }]
}

function countOf(idsBySet: ReadonlyMap<string, readonly Write[]>): number {
  return [...idsBySet.values()].reduce((sum, { length }) => sum + length, 0)
}
