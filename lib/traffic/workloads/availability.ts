import type { PlannedOperation, Schedule } from '../../base/model/operation.ts'
import { seededRandom } from '../../base/std/random.ts'
import { drawLatest, dueTimesNs, type LoadOptions } from './pace.ts'

export interface AvailabilityOptions extends LoadOptions {
  /** The share of operations that read; the others write. */
  readonly readShare?: number
}

const WORKLOAD = 'availability'
const DEFAULT_READ_SHARE = 0.5
const KEYS_PER_CLIENT = 4

/**
 * Tiny reads and writes in each zone. A client writes only its own registers, with timestamps 1, 2,
 * 3, … in the order of the schedule. So the newest write is known, in whatever order the writes
 * arrive. A client reads the registers of all clients, so that the other zones look for a write in
 * one zone.
 */
export function availabilitySchedules(options: AvailabilityOptions): Schedule[] {
  const { clients } = options
  const keysOf = new Map(
    clients.map(({ process }) => [
      process,
      Array.from({ length: KEYS_PER_CLIENT }, (_, i) => `${process}-r${i}`),
    ]),
  )
  const allKeys = [...keysOf.values()].flat()
  return clients.map((client) => {
    const random = seededRandom(`${options.seed}/availability/${client.zone}`)
    const ownKeys = keysOf.get(client.process) ?? []
    let written = 0
    const operations = dueTimesNs(options, client).map((dueNs, index): PlannedOperation => {
      if (random.next() < (options.readShare ?? DEFAULT_READ_SHARE)) {
        const key = random.pick(allKeys)
        return { index, kind: 'read', key, ...drawLatest(options, random), dueNs }
      }
      written += 1
      return {
        index,
        kind: 'write',
        key: random.pick(ownKeys),
        value: `${client.process}-${written}`,
        timestampMicros: written,
        dueNs,
      }
    })
    return { workload: WORKLOAD, ...client, operations }
  })
}
