import { readsUntil } from './choose-reads.ts'
import { type LoadPlan, NS_PER_MS, type Workload } from './load-plan.ts'

/** A round through all sets takes up to this share of an old load's age. */
export const ROUND_SHARE = 1 / 6
const READ_SHARE = 1 / 3
/** The time for which the clients fill a set. A read returns a whole set, so none may grow for ever. */
const SET_SPAN_MS = 110_000
/** A replica's answer is too old if it lacks a write of this age. */
const TOO_OLD_MS = 35_000
/** Multiples of the golden ratio lie evenly between whole numbers, and far from their neighbours. */
const GOLDEN_RATIO = 0.618_034

/**
 * Inserts unique ids into many lanes in turn, and reads the lanes in turn. So a key that isn't served shows within
 * seconds. A lane is a row of sets, of which only the newest is filled. Half of the reads are of that set. The others
 * take the lane's full sets in turn, so that all earlier writes are looked for while a fault lasts. If replicas may
 * lag, every second read asks for the latest state.
 */
export const SWEEP: Workload = {
  operation(plan, slot) {
    const { clients, sets = 1, latestShare = 0 } = plan
    const { index, turn, step, dueNs, sender } = slot
    const { isRead, before: reads } = readsUntil(slot, READ_SHARE)
    const mayLag = latestShare > 0 && reads % 2 === 1
    const ofItsKind = latestShare > 0 ? Math.floor(reads / 2) : reads
    const count = Math.floor((turn * sets) / clients.length) + (isRead ? ofItsKind : step - reads)
    const [lane, round] = [count % sets, Math.floor(count / sets)]
    const nowMs = dueNs / NS_PER_MS
    const newest = newestAt(lane, nowMs)
    const inLane = (set: number): { key: string; lane: number } => ({
      key: setName(plan, lane, set),
      lane,
    })
    if (!isRead) return { kind: 'insert', ...inLane(newest), value: `${sender.process}-${index}` }
    // The choice changes from lane to lane, from round to round, and from client to client.
    const choice = lane + round + turn
    // A later client begins further ahead, and so comes to each lane earlier.
    const visit = (round + 1) * clients.length - 1 - turn
    const full = (every: number): number => inTurn(Math.floor(visit / every), newest, plan)
    if (mayLag) {
      // Neither a full set nor a new one shows that a replica is far behind.
      const earlier = newestAt(lane, nowMs - TOO_OLD_MS)
      return { kind: 'read-set', ...inLane([newest, earlier, full(4)][choice % 4] ?? earlier) }
    }
    const set = choice % 2 === 0 ? newest : full(2)
    return { kind: 'read-set', ...inLane(set), ...(latestShare > 0 && { latest: true }) }
  },
  lastReads: (plan, untilMs) =>
    Array.from({ length: plan.sets ?? 1 }, (_, lane) =>
      Array.from({ length: newestAt(lane, untilMs) + 1 }, (_same, set) => ({
        kind: 'read-set' as const,
        key: setName(plan, lane, set),
      })),
    ).flat(),
  reads: ({ sets = 1 }, perSecond) => ({
    share: READ_SHARE,
    fullSet: (perSecond * (1 - READ_SHARE) * SET_SPAN_MS) / 1000 / sets,
  }),
}

/** The number of the set that a lane fills at this time. Each lane begins its sets at other times than the rest. */
function newestAt(lane: number, atMs: number): number {
  const shift = ((lane * GOLDEN_RATIO + 0.5) % 1) - 0.5
  return Math.max(0, Math.floor(atMs / SET_SPAN_MS + shift))
}

/**
 * The full set that a lane's read with this number is of. The length of a cycle has no factor in common with the
 * number of clients. Otherwise some sets would be read by only one client, whose zone may be away.
 */
function inTurn(read: number, fullSets: number, { clients }: LoadPlan): number {
  if (fullSets === 0) return 0
  let cycle = fullSets
  while (commonFactor(cycle, clients.length) > 1) cycle += 1
  return (read % cycle) % fullSets
}

function commonFactor(a: number, b: number): number {
  return b === 0 ? a : commonFactor(b, a % b)
}

/** A driver that places sets by their numbers keeps all sets of a lane in one shard. */
function setName({ name, sets = 1 }: LoadPlan, lane: number, set: number): string {
  return `${name}-${set * sets + lane}`
}
