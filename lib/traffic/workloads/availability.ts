import { drawLatest } from './choose-reads.ts'
import type { Workload } from './load-plan.ts'

const DEFAULT_READ_SHARE = 0.5
const KEYS_PER_CLIENT = 4

/**
 * Tiny reads and writes in each zone. A client writes only its own registers, with timestamps that rise
 * in the order of its schedule. So the newest write is known, in whatever order the writes arrive. A
 * client reads the registers of all clients, so that the other zones look for a write in one zone.
 */
export const AVAILABILITY: Workload = {
  operation(plan, { index, sender, draws }) {
    const { clients, readShare = DEFAULT_READ_SHARE } = plan
    const register = `r${draws.int(KEYS_PER_CLIENT)}`
    if (draws.next() < readShare) {
      const writer = clients[draws.int(clients.length)] ?? sender
      return { kind: 'read', key: `${writer.process}-${register}`, ...drawLatest(plan, draws) }
    }
    const { process } = sender
    const value = `${process}-${index}`
    return { kind: 'write', key: `${process}-${register}`, value, timestampMicros: index + 1 }
  },
}
