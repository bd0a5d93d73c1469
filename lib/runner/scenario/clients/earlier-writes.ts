import {
  type GivenReceipt,
  type OperationRecord,
  receiptsIn,
} from '../../../base/model/operation.ts'
import type { SetRead } from '../../../traffic/workloads/series.ts'
import type { EarlierWrites } from '../../../verdict/trial/record.ts'
import type { TrialHistory } from '../../../verdict/trial/trial-history.ts'
import { missedBy, unsoughtBy } from '../../../verdict/checkers/receipts.ts'

/** Reads each of these sets once. */
type ReadSets = (
  reads: readonly SetRead[],
  receipts: readonly GivenReceipt[],
) => Promise<readonly OperationRecord[]>
type Write = Pick<OperationRecord, 'key' | 'value' | 'receipt'>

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

  /**
   * Looks for the writes of the earlier loads, and then adds those of this one.
   *
   * @param history with its ledgers as sets
   * @param zones those of all clients
   * @param stoppedNs the end of this load; Infinity if it broke off before its last reads
   * @returns undefined if there are none, or if this load's own last reads are in doubt
   */
  async afterLoad(
    history: TrialHistory,
    { zones, stoppedNs }: { readonly zones: readonly string[]; readonly stoppedNs: number },
    read: ReadSets,
  ): Promise<EarlierWrites | undefined> {
    const { missing, unreadSets, endsStale } = history.missingAtEnd(zones, stoppedNs)
    if (unreadSets > 0 || endsStale) return undefined
    const earlier = this.#idsBySet.size === 0 ? undefined : await this.#lookFor(read, history)
    const lost = new Set(missing)
    const kept = history.acknowledged.filter((write) => !lost.has(write))
    for (const [key, writes] of Map.groupBy(kept, (write) => write.key)) {
      const ids = writes.map(({ value = '', receipt }) =>
        receipt === undefined ? { key, value } : { key, value, receipt },
      )
      this.#idsBySet.set(key, ids)
      if (writes.some(({ transfer }) => transfer)) this.#ledgers.add(key)
    }
    return earlier
  }

  /** Forgets the lost ids, so that only one load fails for them. */
  async #lookFor(read: ReadSets, { acknowledged }: TrialHistory): Promise<EarlierWrites> {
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
        const left = ids.filter(
          ({ value = '', receipt = '' }) => !isMissed(value) && !reused.has(receipt),
        )
        this.#idsBySet.set(key, left)
        unread.delete(key)
      }
    }
    return { count, lost: count - countOf(this.#idsBySet), unread: countOf(unread) }
  }
}

function countOf(idsBySet: ReadonlyMap<string, readonly Write[]>): number {
  return [...idsBySet.values()].reduce((sum, { length }) => sum + length, 0)
}
