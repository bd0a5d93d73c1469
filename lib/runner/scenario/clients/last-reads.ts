import type { OperationRecord, Schedule } from '../../../base/model/operation.ts'
import { budgetMs } from '../../../base/std/budgets.ts'
import type { SetRead } from '../../../traffic/workloads/load-plan.ts'
import { unansweredReads } from '../../../verdict/checkers/unanswered-reads.ts'
import type { ClientsLoad } from './clients-load.ts'

/** Stopped clients. */
export interface LastReader {
  nowNs(): number
  records(): readonly OperationRecord[]
  /** Resolves when all of these operations have ended. */
  send(schedules: readonly Schedule[]): Promise<void>
}

/** Reads everything in every zone. Then it repeats what nobody has answered, until that makes no more progress. */
export async function sendLastReads(
  clients: LastReader,
  load: Pick<ClientsLoad, 'lastReads' | 'readsOf'>,
): Promise<void> {
  const fromNs = clients.nowNs()
  const first = load.lastReads(fromNs / 1e6)
  const due = first[0]?.operations ?? []
  if (due.length === 0) return
  await clients.send(first)
  await repeatLastReads(clients, load, due, fromNs)
}

/** @param fromNs when these reads were first sent */
export async function repeatLastReads(
  clients: LastReader,
  load: Pick<ClientsLoad, 'readsOf'>,
  reads: readonly SetRead[],
  fromNs: number,
): Promise<void> {
  let due = reads
  let progressNs = clients.nowNs()
  for (let repeats = 1; ; repeats += 1) {
    const left = unansweredReads(due, clients.records(), fromNs)
    if (left.length < due.length) progressNs = clients.nowNs()
    if (left.length === 0 || clients.nowNs() - progressNs > budgetMs('lastReads') * 1e6) return
    due = left
    await clients.send(load.readsOf(due, clients.nowNs() / 1e6, repeats))
  }
}
