import { type OperationRecord, receiptsIn, type Schedule } from '../../../base/model/operation.ts'
import type { BackgroundWrites } from '../../../base/model/rate.ts'
import type { AgentFleet } from '../../../traffic/agent/remote/fleet.ts'
import { ReceiptHashes } from '../../../traffic/agent/remote/receipt-hashes.ts'
import type { LaterReads } from '../../../traffic/workloads/last-reads.ts'
import type { SetRead } from '../../../traffic/workloads/load-plan.ts'
import { countOf } from '../../../verdict/judge/counting.ts'
import { type SiftOptions, siftSets } from '../../../verdict/checkers/sift-sets.ts'
import { unansweredReads } from '../../../verdict/checkers/unanswered-reads.ts'
import { type LastReader, sendLastReads } from './last-reads.ts'

/** What the last reads of a background load have shown. */
export interface BackgroundResult extends BackgroundWrites {
  /** All records of the sets in doubt. They join the histories, so that the usual checkers judge them. */
  readonly records: readonly OperationRecord[]
}

export interface BackgroundReader
  extends Omit<LastReader, 'records'>, Omit<SiftOptions, 'lastReadsNs'> {
  readonly fleet: Pick<AgentFleet, 'pods' | 'backgroundBlocks' | 'takeBackground' | 'lendReceipts'>
  readonly reads: LaterReads
  /** Set for a team's load: those of the logged operations, and of earlier loads. */
  readonly otherReceipts?: readonly string[] | undefined
}

/** A batch has the sets of so many blocks. With receipts it has one, which fits into a client's book. */
const BLOCKS_IN_A_BATCH = 2
/** The records and found ids that may join the histories. They take about 300 MB. */
const MOST_IN_DOUBT = 3_000_000
/** A few sets prove that reads were late. */
const MOST_LATE_SETS = 100

/** Nothing is known of a background load's writes before its last reads. */
export function unreadBackground({ pods }: Pick<AgentFleet, 'pods'>): BackgroundResult {
  const counted = pods.flatMap(({ history }) => history.background.tally.counted)
  return { kept: 0, unjudged: countOf(counted.filter(isAcknowledged)), records: [] }
}

/** Looks for every write of a stopped background load. It goes in batches, so that memory doesn't depend on their number. */
export async function readBackground(reader: BackgroundReader): Promise<BackgroundResult> {
  const { fleet, otherReceipts } = reader
  const { unjudged: acknowledged } = unreadBackground(fleet)
  const blocks = fleet.backgroundBlocks()
  const isRepeated = repeatedReceipts(reader)
  const size = otherReceipts ? 1 : BLOCKS_IN_A_BATCH
  const inDoubt: OperationRecord[] = []
  let [kept, room, lateSets] = [0, MOST_IN_DOUBT, 0]
  for (let at = 0; at < blocks.length; at += size) {
    const { records, doubts, isSilent } = await readBatch(reader, blocks.slice(at, at + size))
    for (const [key, ofSet] of Map.groupBy(records, (record) => record.key)) {
      // A row may answer for two writes, if their receipts are equal.
      const isShared = ofSet.some(({ receipt }) => receipt !== undefined && isRepeated(receipt))
      const doubt = isShared ? 'doubtful' : doubts.get(key)
      if (doubt === 'late') lateSets += 1
      if (!doubt || (doubt === 'late' && lateSets > MOST_LATE_SETS)) {
        kept += ofSet.filter(isAcknowledged).length
      } else if (room > 0) {
        room -= ofSet.reduce((sum, { found = [] }) => sum + 1 + found.length, 0)
        inDoubt.push(...ofSet)
      }
    }
    // Each further batch would wait just as long in vain.
    if (isSilent) break
  }
  const unjudged = acknowledged - kept - inDoubt.filter(isAcknowledged).length
  return { kept, unjudged, records: inDoubt }
}

async function readBatch(
  reader: BackgroundReader,
  blocks: readonly number[],
): Promise<{ records: OperationRecord[]; doubts: ReturnType<typeof siftSets>; isSilent: boolean }> {
  const { fleet, reads } = reader
  let records = fleet.takeBackground(blocks)
  const receipts = receiptsIn(records)
  const keys = new Set(records.filter(({ kind }) => kind === 'insert').map(({ key }) => key))
  const due = [...keys].map((key): SetRead => ({ kind: 'read-set', key }))
  const lastReadsNs = reader.nowNs()
  const send = async (schedules: readonly Schedule[]): Promise<void> => {
    // A client that has restarted has forgotten them, so they go with each try.
    await fleet.lendReceipts(receipts)
    await reader.send(schedules)
    records = records.concat(fleet.takeBackground(blocks))
  }
  await sendLastReads(
    { nowNs: () => reader.nowNs(), records: () => records, send },
    { lastReads: (nowMs) => reads.readsByAll(due, nowMs), readsOf: reads.readsOf },
  )
  const doubts = siftSets(records, { ...reader, lastReadsNs })
  const unread = unansweredReads(due, records, lastReadsNs)
  for (const { key } of unread) doubts.set(key, 'doubtful')
  return { records, doubts, isSilent: unread.length > 0 && unread.length === due.length }
}

function repeatedReceipts({
  fleet,
  otherReceipts = [],
}: BackgroundReader): (receipt: string) => boolean {
  const others = new ReceiptHashes()
  for (const receipt of otherReceipts) others.add(receipt)
  return ReceiptHashes.repeatedIn([
    others,
    ...fleet.pods.map(({ history }) => history.background.receipts),
  ])
}

function isAcknowledged({ kind, outcome }: Pick<OperationRecord, 'kind' | 'outcome'>): boolean {
  return kind === 'insert' && outcome === 'ok'
}
