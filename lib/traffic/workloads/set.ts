import { drawLatest, pickNewestOrOlder, readsUntil } from './choose-reads.ts'
import { type LoadPlan, NS_PER_MS, type Workload } from './load-plan.ts'

const DEFAULT_READ_SHARE = 0.05
/** The time for which the clients fill one group of sets, before they begin the next. */
export const GROUP_SPAN_MS = 20_000
/** A read returns a whole set. Up to this size, it costs a database about as much as a write. */
const MAX_IDS_IN_A_SET = 72

/**
 * Inserts unique ids into a group of sets in turn, and sometimes reads a set. So each set is a small
 * sample of all clients' writes during its group's time. Half of the reads are of the set that was
 * written last, to find ids that show late. The other half are of an older group, to find ids that
 * vanish. This follows Jepsen's set workload (jepsen/src/jepsen/tests and checker.clj, set-full).
 */
export const SET: Workload = {
  operation(plan, slot) {
    const { readShare = DEFAULT_READ_SHARE, latestShare = 0 } = plan
    const { index, step, dueNs, sender, draws } = slot
    const size = groupSize(plan)
    const { set: fromSet = 0, firstSet = 0 } = plan.from ?? {}
    const keyOf = (group: number, at: number): string =>
      setName(plan, fromSet + group * size + (at % size))
    const group = Math.floor(dueNs / (GROUP_SPAN_MS * NS_PER_MS))
    if (!readsUntil(slot, readShare).isRead)
      return { kind: 'insert', key: keyOf(group, step), value: `${sender.process}-${index}` }
    const ofGroup = pickNewestOrOlder(draws, group)
    const state = drawLatest(plan, draws)
    // A surge's first group has no older one, and reads of its own sets alone would cost less than a load's.
    if (group === 0 && fromSet > firstSet && draws.next() < 0.5) {
      const key = setName(plan, firstSet + draws.int(fromSet - firstSet))
      return { kind: 'read-set', key, ...state }
    }
    // A replica's lag shows as the age of a write that it lacks, so its reads try several ages.
    const mayLag = latestShare > 0 && !state.latest
    const age = mayLag && draws.next() < 0.5 ? 1 + draws.int(size) : 1
    return { kind: 'read-set', key: keyOf(ofGroup, Math.max(0, step - age)), ...state }
  },
  lastReads: (plan, untilMs) =>
    Array.from({ length: setsUntil(plan, untilMs) }, (_, set) => ({
      kind: 'read-set',
      key: setName(plan, set),
    })),
  reads: ({ readShare: share = DEFAULT_READ_SHARE }, perSecond) => ({
    share,
    fullSet: (perSecond * (1 - share) * GROUP_SPAN_MS) / 1000 / groupSizeAt(perSecond),
  }),
}

/** How many sets a load has begun by this time. */
export function setsUntil(plan: LoadPlan, untilMs: number): number {
  return Math.ceil(untilMs / GROUP_SPAN_MS) * groupSize(plan)
}

function groupSize({ clients, ratePerSecond }: LoadPlan): number {
  return groupSizeAt(clients.length * ratePerSecond)
}

function groupSizeAt(perSecond: number): number {
  return Math.ceil((perSecond * GROUP_SPAN_MS) / 1000 / MAX_IDS_IN_A_SET)
}

function setName({ name }: LoadPlan, set: number): string {
  return `${name}-${set}`
}

/** The sets of a load are numbered in the order of their groups. */
export function setNumberOf(key: string): number {
  return Number(key.slice(key.lastIndexOf('-') + 1))
}
