import { setImmediate as nextTurn } from 'node:timers/promises'
import type { GivenReceipt, OperationRecord, Schedule } from '../../../base/model/operation.ts'
import type { BackgroundWrites } from '../../../base/model/rate.ts'
import type { AgentFleet } from '../../../traffic/agent/remote/fleet.ts'
import { ReceiptHashes } from '../../../traffic/agent/remote/receipt-hashes.ts'
import type { LaterReads } from '../../../traffic/workloads/last-reads.ts'
import type { SetRead } from '../../../traffic/workloads/load-plan.ts'
import { countOf } from '../../../verdict/judge/counting.ts'
import { plainlyKeptIn } from '../../../verdict/checkers/plainly-kept.ts'
import { type SiftOptions, siftSets } from '../../../verdict/checkers/sift-sets.ts'
import { unansweredReads } from '../../../verdict/checkers/unanswered-reads.ts'
import { type LastReader, repeatLastReads } from './last-reads.ts'

/** What the last reads of a background load have shown. */
export interface BackgroundResult extends BackgroundWrites {
  /** All records of the sets in doubt. They join the histories, so that the usual checkers judge them. */
  readonly records: readonly OperationRecord[]
}

export interface BackgroundReader
  extends Pick<LastReader, 'nowNs'>, Omit<SiftOptions, 'lastReadsNs'> {
  /** Resolves when all of these operations have ended, and so has the work that it does meanwhile. */
  send(schedules: readonly Schedule[], meanwhile?: () => Promise<void>): Promise<void>
  readonly fleet: Pick<AgentFleet, 'background' | 'podsPerZone' | 'startRunNs' | 'lendReceipts'>
  readonly reads: LaterReads
  /** Set for a team's load: those of the logged operations, and of earlier loads. */
  readonly otherReceipts?: readonly string[] | undefined
}

/** A batch has the sets of so many blocks for each pod of a zone. With receipts it has one, which fits into a client's book. */
const BLOCKS_FOR_A_POD = 8
/** The records and found ids that may join the histories. They take about 300 MB. */
const MOST_IN_DOUBT = 3_000_000
/** A few sets prove that reads were late. */
const MOST_LATE_SETS = 100

/** Nothing is known of a background load's writes before its last reads. */
export function unreadBackground({ background }: Pick<AgentFleet, 'background'>): BackgroundResult {
  return {
    kept: 0,
    unjudged: countOf(background.tally.counted.filter(isAcknowledged)),
    records: [],
  }
}

/** Looks for every write of a stopped background load. It goes in batches, so that memory doesn't depend on their number. */
export async function readBackground(reader: BackgroundReader): Promise<BackgroundResult> {
  const { unjudged: acknowledged } = unreadBackground(reader.fleet)
  const isRepeated = repeatedReceipts(reader)
  const inDoubt: OperationRecord[] = []
  let [kept, room, lateSets] = [0, MOST_IN_DOUBT, 0]
  await readBlocks(reader, ({ plainlyKept, records, doubts }) => {
    kept += plainlyKept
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
  })
  const unjudged = acknowledged - kept - inDoubt.filter(isAcknowledged).length
  return { kept, unjudged, records: inDoubt }
}

/** What the rows of a block show. */
interface Look {
  /** The number of acknowledged writes in the sets that need no closer look. */
  readonly plainlyKept: number
  /** Those of the other sets. */
  readonly records: readonly OperationRecord[]
  /** The last reads that those sets need. */
  readonly due: readonly SetRead[]
}

/** Blocks whose last reads were sent together. */
interface Batch {
  readonly blocks: readonly number[]
  readonly lastReadsNs: number
}

type Take = (sifted: Look & { readonly doubts: ReturnType<typeof siftSets> }) => void

/** Judges each batch while the clients read the next. A block with unanswered reads waits until they are free again. */
async function readBlocks(reader: BackgroundReader, take: Take): Promise<void> {
  const { fleet, reads, otherReceipts } = reader
  const { blocks } = fleet.background
  const size = otherReceipts ? 1 : BLOCKS_FOR_A_POD * fleet.podsPerZone
  let before: Batch = { blocks: [], lastReadsNs: 0 }
  // Once nothing is answered, each further read would wait just as long in vain.
  let isSilent = false
  for (let at = 0; before.blocks.length > 0 || (at < blocks.length && !isSilent); at += size) {
    const next: readonly number[] = isSilent ? [] : blocks.slice(at, at + size)
    const { blocks: read, lastReadsNs } = before
    const open: number[] = []
    const sift = (look: Look, unread: readonly SetRead[]): void => {
      const doubts = siftSets(look.records, { ...reader, lastReadsNs })
      for (const { key } of unread) doubts.set(key, 'doubtful')
      take({ ...look, doubts })
    }
    const judge = async (): Promise<void> => {
      for (const block of read) {
        const look = lookAt(reader, block, lastReadsNs)
        if (unansweredReads(look.due, look.records, lastReadsNs).length > 0) open.push(block)
        else sift(look, [])
        await nextTurn()
      }
    }
    await fleet.lendReceipts(receiptsIn(reader, next))
    before = { blocks: next, lastReadsNs: reader.nowNs() }
    const all = next.flatMap((block) => fleet.background.keysIn(block)).map(readOf)
    await (all.length > 0
      ? reader.send(reads.readsByAll(all, before.lastReadsNs / 1e6), judge)
      : judge())
    for (const block of open) {
      const look: Look = isSilent
        ? lookAt(reader, block, lastReadsNs)
        : await repeatReadsOf(reader, block, lastReadsNs)
      const unread = unansweredReads(look.due, look.records, lastReadsNs)
      isSilent ||= unread.length > 0 && unread.length === fleet.background.keysIn(block).length
      sift(look, unread)
      await nextTurn()
    }
  }
}

async function repeatReadsOf(
  reader: BackgroundReader,
  block: number,
  lastReadsNs: number,
): Promise<Look> {
  let look = lookAt(reader, block, lastReadsNs)
  const receipts = receiptsIn(reader, [block])
  const repeater: LastReader = {
    nowNs: () => reader.nowNs(),
    records: () => look.records,
    async send(schedules) {
      // A client that has restarted has forgotten them, so they go with each try.
      await reader.fleet.lendReceipts(receipts)
      await reader.send(schedules)
      look = lookAt(reader, block, lastReadsNs, new Set(look.due.map(({ key }) => key)))
    },
  }
  await repeatLastReads(repeater, reader.reads, look.due, lastReadsNs)
  return look
}

function receiptsIn(
  { fleet, otherReceipts }: BackgroundReader,
  blocks: readonly number[],
): GivenReceipt[] {
  return otherReceipts ? blocks.flatMap((block) => fleet.background.receiptsIn(block)) : []
}

/** @param opened the sets whose records are wanted in any case */
function lookAt(
  reader: BackgroundReader,
  block: number,
  lastReadsNs: number,
  opened: ReadonlySet<string> = new Set(),
): Look {
  const { background, startRunNs } = reader.fleet
  const options = { ...reader, lastReadsNs }
  const due = new Set(background.keysIn(block))
  const records: OperationRecord[] = []
  let plainlyKept = 0
  for (const set of background.setsIn(block, startRunNs)) {
    const kept = set.isSpecial || opened.has(set.key) ? undefined : plainlyKeptIn(set, options)
    if (kept === undefined) {
      for (const record of set.records()) records.push(record)
    } else {
      plainlyKept += kept
      due.delete(set.key)
    }
  }
  return { plainlyKept, records, due: Array.from(due, readOf) }
}

function readOf(key: string): SetRead {
  return { kind: 'read-set', key }
}

function repeatedReceipts({
  fleet,
  otherReceipts = [],
}: BackgroundReader): (receipt: string) => boolean {
  const others = new ReceiptHashes()
  for (const receipt of otherReceipts) others.add(receipt)
  return ReceiptHashes.repeatedIn([others, fleet.background.receipts])
}

function isAcknowledged({ kind, outcome }: Pick<OperationRecord, 'kind' | 'outcome'>): boolean {
  return kind === 'insert' && outcome === 'ok'
}
