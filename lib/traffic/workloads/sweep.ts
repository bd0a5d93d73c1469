import { readsUntil } from './choose-reads.ts'
import type { Workload } from './load-plan.ts'

const READ_SHARE = 1 / 3

/**
 * Inserts unique ids into many sets in turn, and reads the sets in turn. So a key that isn't served
 * shows within seconds, and all earlier writes are looked for while a fault lasts. If replicas may
 * lag, every second read asks for the latest state.
 */
export const SWEEP: Workload = {
  operation({ name, clients, sets = 1, latestShare = 0 }, slot) {
    const { index, turn, step, sender } = slot
    const first = Math.floor((turn * sets) / clients.length)
    const keyOf = (count: number): string => `${name}-${(first + count) % sets}`
    const { isRead, before: reads } = readsUntil(slot, READ_SHARE)
    if (!isRead)
      return { kind: 'insert', key: keyOf(step - reads), value: `${sender.process}-${index}` }
    if (latestShare === 0) return { kind: 'read-set', key: keyOf(reads) }
    const key = keyOf(Math.floor(reads / 2))
    return { kind: 'read-set', key, ...(reads % 2 === 0 && { latest: true }) }
  },
  lastReads: ({ name, sets = 1 }) =>
    Array.from({ length: sets }, (_, set) => ({ kind: 'read-set', key: `${name}-${set}` })),
}
