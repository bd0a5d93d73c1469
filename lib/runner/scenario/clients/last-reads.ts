import type { OperationRecord, Schedule } from '../../../base/model/operation.ts'
import { budgetMs } from '../../../base/std/budgets.ts'
import { unansweredReads } from '../../../verdict/checkers/unanswered-reads.ts'
import type { ClientsLoad } from './clients-load.ts'

/** Stopped clients. */
export interface LastReader {
  nowNs(): number
  records(): readonly OperationRecord[]
  /** Resolves when all of these operations have ended. */
  send(schedules: readonly Schedule[]): Promise<void>
}

/** Reads everything in every zone. Then it repeats what nobody has answered, until the time for that is up. */
export async function sendLastReads(
  clients: LastReader,
  load: Pick<ClientsLoad, 'lastReads' | 'readsOf'>,
): Promise<void> {
  const fromNs = clients.nowNs()
  const first = load.lastReads(fromNs / 1e6)
  if (first.length === 0) return
  await clients.send(first)
  const untilNs = clients.nowNs() + budgetMs('lastReads') * 1e6
  for (let repeats = 1; clients.nowNs() < untilNs; repeats += 1) {
    const due = unansweredReads(clients.records(), fromNs)
    if (due.length === 0) return
    await clients.send(load.readsOf(due, clients.nowNs() / 1e6, repeats))
  }
}
