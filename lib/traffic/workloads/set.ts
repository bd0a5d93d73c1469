import type { Client, PlannedOperation, Schedule } from '../../base/model/operation.ts'
import { seededRandom } from '../../base/std/random.ts'
import { DEFAULT_RATE_PER_SECOND, drawLatest, drawReads, dueTimesNs, NS_PER_MS } from './pace.ts'
import {
  finalReads,
  type LastReadOptions,
  pickNewestOrOlder,
  type Series,
  type SeriesOptions,
  seriesSchedules,
} from './series.ts'

export const DEFAULT_READ_SHARE = 0.05
/** The time for which the clients fill one group of sets, before they begin the next. */
const GROUP_SPAN_MS = 20_000
/** A read returns a whole set. Up to this size, it costs a database about as much as a write. */
const MAX_IDS_IN_A_SET = 72

const SETS: Series<SeriesOptions> = {
  workload: 'set',
  load: setLoad,
  reads: (options, untilMs) =>
    Array.from({ length: Math.ceil(untilMs / GROUP_SPAN_MS) * groupSize(options) }, (_, set) => ({
      kind: 'read-set',
      key: setName(options, set),
    })),
}

/**
 * Inserts unique ids into a group of sets in turn, and sometimes reads a set. So each set is a small
 * sample of all clients' writes during its group's time. Half of the reads are of the set that was
 * written last, to find ids that show late. The other half are of an older group, to find ids that
 * vanish. At the end, each client reads each set.
 * This follows Jepsen's set workload (jepsen/src/jepsen/tests and checker.clj, set-full).
 */
export function setSchedules(options: SeriesOptions): Schedule[] {
  return seriesSchedules(SETS, options)
}

/** A read of each set by each client: see `finalReads`. */
export function finalSetReads(options: SeriesOptions & LastReadOptions): Schedule[] {
  return finalReads(SETS, options)
}

function setLoad(options: SeriesOptions, client: Client): PlannedOperation[] {
  const { seed, readShare = DEFAULT_READ_SHARE, latestShare = 0 } = options
  const random = seededRandom(`${seed}/set/${client.zone}`)
  const timesNs = dueTimesNs(options, client)
  const readsAt = drawReads(timesNs.length, readShare, random)
  const size = groupSize(options)
  const keyOf = (group: number, index: number): string =>
    setName(options, group * size + (index % size))
  return timesNs.map((dueNs, index): PlannedOperation => {
    const group = Math.floor(dueNs / (GROUP_SPAN_MS * NS_PER_MS))
    if (readsAt.has(index)) {
      const ofGroup = pickNewestOrOlder(random, group)
      const state = drawLatest(options, random)
      // A replica's lag shows as the age of a write that it lacks, so its reads try several ages.
      const mayLag = latestShare > 0 && !state.latest
      const age = mayLag && random.next() < 0.5 ? 1 + random.int(size) : 1
      const key = keyOf(ofGroup, Math.max(0, index - age))
      return { index, kind: 'read-set', key, ...state, dueNs }
    }
    const value = `${client.process}-${index}`
    return { index, kind: 'insert', key: keyOf(group, index), value, dueNs }
  })
}

function groupSize({ clients, ratePerSecond = DEFAULT_RATE_PER_SECOND }: SeriesOptions): number {
  return Math.ceil((clients.length * ratePerSecond * GROUP_SPAN_MS) / 1000 / MAX_IDS_IN_A_SET)
}

function setName({ name = SETS.workload }: SeriesOptions, set: number): string {
  return `${name}-${set}`
}
