import type { PlannedOperation, Schedule } from '../../base/model/operation.ts'
import { seededRandom } from '../../base/std/random.ts'
import { drawLatest, dueTimesNs, type LoadOptions } from './pace.ts'

export interface AvailabilityOptions extends LoadOptions {
  /** The share of operations that read; the others write. */
  readonly readShare?: number
  /** The number of registers that each client writes. */
  readonly keysPerClient?: number
  /**
   * The timestamps of all writes are above this value; microseconds. If a table has seen earlier
   * writes to the same keys, their timestamps must be below it.
   */
  readonly timestampsAboveMicros?: number
}

const WORKLOAD = 'availability'
const DEFAULT_READ_SHARE = 0.5
const DEFAULT_KEYS_PER_CLIENT = 4

/**
 * Tiny reads and writes in each zone. A client writes only its own registers, with timestamps 1, 2,
 * 3, … in the order of the schedule. So the newest write is known, in whatever order the writes
 * arrive. A client reads the registers of all clients, so that the other zones look for a write in
 * one zone.
 */
export function availabilitySchedules(options: AvailabilityOptions): Schedule[] {
  const { clients, keysPerClient = DEFAULT_KEYS_PER_CLIENT } = options
  const keysOf = new Map(
    clients.map(({ process }) => [
      process,
      Array.from({ length: keysPerClient }, (_, i) => `${process}-r${i}`),
    ]),
  )
  const allKeys = [...keysOf.values()].flat()
  return clients.map((client) => {
    const random = seededRandom(`${options.seed}/availability/${client.zone}`)
    const ownKeys = keysOf.get(client.process) ?? []
    const above = options.timestampsAboveMicros ?? 0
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
        timestampMicros: above + written,
        dueNs,
      }
    })
    return { workload: WORKLOAD, ...client, operations }
  })
}
