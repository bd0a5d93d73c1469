import type { Client, PlannedOperation, Schedule } from '../../base/model/operation.ts'
import { seededRandom } from '../../base/std/random.ts'
import { drawReads, dueTimesNs } from './pace.ts'
import {
  finalReads,
  type LastReadOptions,
  type Series,
  type SeriesOptions,
  seriesSchedules,
} from './series.ts'

export interface SweepOptions extends Omit<SeriesOptions, 'readShare'> {
  /** The number of sets. Each is a key of its own, and so a partition in a sharded database. */
  readonly sets: number
}

const READ_SHARE = 1 / 3

const SWEEP: Series<SweepOptions> = {
  workload: 'set',
  load: sweepLoad,
  reads: (options) =>
    Array.from({ length: options.sets }, (_, set) => ({
      kind: 'read-set',
      key: setName(options, set),
    })),
}

/**
 * Inserts unique ids into many sets in turn, and reads the sets in turn. So a key that isn't served
 * shows within seconds, and all earlier writes are looked for while a fault lasts. If replicas may
 * lag, every second read asks for the latest state.
 */
export function sweepSchedules(options: SweepOptions): Schedule[] {
  return seriesSchedules(SWEEP, options)
}

/** A read of each set by each client: see `finalReads`. */
export function finalSweepReads(options: SweepOptions & LastReadOptions): Schedule[] {
  return finalReads(SWEEP, options)
}

function sweepLoad(options: SweepOptions, client: Client): PlannedOperation[] {
  const { clients, sets, latestShare = 0 } = options
  const first = Math.floor((clients.indexOf(client) * sets) / clients.length)
  const keyOf = (turn: number): string => setName(options, (first + turn) % sets)
  const timesNs = dueTimesNs(options, client)
  const random = seededRandom(`${options.seed}/sweep/${client.zone}`)
  const readsAt = drawReads(timesNs.length, READ_SHARE, random)
  let inserts = 0
  return timesNs.map((dueNs, index): PlannedOperation => {
    if (!readsAt.has(index)) {
      const key = keyOf(inserts)
      inserts += 1
      return { index, kind: 'insert', key, value: `${client.process}-${index}`, dueNs }
    }
    const reads = index - inserts
    if (latestShare === 0) return { index, kind: 'read-set', key: keyOf(reads), dueNs }
    const latest = reads % 2 === 0 ? { latest: true as const } : {}
    return { index, kind: 'read-set', key: keyOf(Math.floor(reads / 2)), ...latest, dueNs }
  })
}

function setName({ name = SWEEP.workload }: SweepOptions, set: number): string {
  return `${name}-${set}`
}
