import { z } from 'zod'
import {
  type Client,
  clientSchema,
  type PlannedOperation,
  plannedOperationSchema,
  type Schedule,
} from '../../base/model/operation.ts'
import { seededRandom } from '../../base/std/random.ts'
import { drawsAt } from './draws.ts'
import { type LoadPlan, loadPlanSchema, NS_PER_MS, NS_PER_SECOND } from './load-plan.ts'
import { WORKLOADS } from './workloads.ts'

/** One of the pods that share a zone's slots, counted from 0. */
const partSchema = z.object({ at: z.int(), of: z.int().positive() })
export type Part = z.infer<typeof partSchema>

/** What a client is given: its part of a load, or a list of operations. */
export const ordersSchema = z.union([
  clientSchema.extend({ plan: loadPlanSchema, part: partSchema.exactOptional() }),
  clientSchema.extend({
    operations: z.array(plannedOperationSchema).readonly(),
    isOneByOne: z.boolean().optional(),
  }),
])
export type Orders = z.infer<typeof ordersSchema>

/** From this slot on, a client shares the slots of these zones with the other clients that are left. */
export const takeoverSchema = z.object({ fromIndex: z.int(), away: z.array(z.string()).readonly() })
export type Takeover = z.infer<typeof takeoverSchema> & {
  /** Set if nobody knows which of those slots it has got. It may then have sent each. */
  readonly isUnsure?: true
}

/** A client's operations by their indexes, which lie from `firstIndex` to before `endIndex`. */
export interface Agenda extends Client {
  readonly firstIndex: number
  readonly endIndex: number
  /** See `Schedule`. */
  readonly isOneByOne?: boolean
  readonly isBackground: boolean
  /** The processes of its plan. A list has none. */
  readonly peers: readonly string[]
  /**
   * Whether the client has to send the operation with this index.
   *
   * @param takeovers in their order
   */
  has(index: number, takeovers: readonly Takeover[]): boolean
  /** The next index that it may have. */
  after(index: number): number
  dueNs(index: number): number
  operation(index: number): PlannedOperation
}

export function agendaOf(orders: Orders): Agenda {
  return 'plan' in orders ? generated(orders.plan, orders, orders.part) : listed(orders)
}

/** The orders of each client of a load. */
export function ordersOf(plan: LoadPlan): Orders[] {
  return plan.clients.map((client) => Object.assign({ plan }, client))
}

/** The number of operations of all clients together. */
export function slotCount({ clients, ratePerSecond, durationMs }: LoadPlan): number {
  return Math.ceil((clients.length * ratePerSecond * durationMs * NS_PER_MS) / NS_PER_SECOND)
}

/** The first index that is due at this time or later; `endIndex` if there is none. */
export function firstDueAt(agenda: Agenda, dueNs: number): number {
  let [low, high] = [agenda.firstIndex, agenda.endIndex]
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if (agenda.dueNs(middle) >= dueNs) high = middle
    else low = middle + 1
  }
  return low
}

/** A client's own operations that are due in this time. */
export function* operationsOf(
  agenda: Agenda,
  fromNs = 0,
  untilNs = Infinity,
): Generator<PlannedOperation> {
  const end = firstDueAt(agenda, untilNs)
  for (let index = firstDueAt(agenda, fromNs); index < end; index = agenda.after(index))
    if (agenda.has(index, [])) yield agenda.operation(index)
}

/**
 * This is an open loop: each slot has its time, no matter how the earlier operations ended. A slot is the same
 * operation for whichever client sends it, except that each client writes its own values.
 * The pods of a zone take turns by the index alone, so only one of them can ever send a value.
 */
function generated(
  plan: LoadPlan,
  { process, zone }: Client,
  part: Part = { at: 0, of: 1 },
): Agenda {
  const { clients, ratePerSecond, workload, background } = plan
  const sender = { process, zone }
  const random = seededRandom(`${plan.seed}/${workload}`)
  const [ofSlots, ofRuns] = [random.int(2 ** 32), random.int(2 ** 32)]
  const { length } = clients
  const { index: firstIndex = 0, ms: fromMs = 0 } = plan.from ?? {}
  const sinceNs = (index: number): number =>
    Math.floor(((index - firstIndex) * NS_PER_SECOND) / (length * ratePerSecond))
  const dueNs = (index: number): number => fromMs * NS_PER_MS + sinceNs(index)
  // A pod's run has a slot of a lost zone for each of the other zones, so all pods get as many of those.
  const run = length * Math.max(1, length - 1)
  const runsToWait = (index: number): number =>
    (part.at + part.of - (Math.floor(index / run) % part.of)) % part.of
  return {
    ...sender,
    isBackground: background === true,
    peers: clients.map((client) => client.process),
    firstIndex,
    endIndex: firstIndex + slotCount(plan),
    dueNs,
    after(index) {
      const runs = runsToWait(index + 1)
      return runs === 0 ? index + 1 : (Math.floor((index + 1) / run) + runs) * run
    },
    has(index, takeovers) {
      if (runsToWait(index) > 0) return false
      const owner = clients[index % length] ?? sender
      if (owner.process === process) return true
      const takeover = takeovers.findLast(({ fromIndex }) => fromIndex <= index)
      if (!takeover?.away.includes(owner.zone)) return false
      if (takeover.isUnsure) return true
      const left = clients.filter((client) => !takeover.away.includes(client.zone))
      return left[Math.floor(index / length) % left.length]?.process === process
    },
    operation(index) {
      const [turn, step] = [index % length, Math.floor(index / length)]
      const owner = clients[turn] ?? sender
      const slot = {
        index,
        turn,
        step,
        dueNs: sinceNs(index),
        sender,
        draws: drawsAt(ofSlots, index),
        drawsOfRun: (run: number) => drawsAt(ofRuns, run * length + turn),
      }
      return {
        index,
        ...WORKLOADS[workload].operation(plan, slot),
        ...(owner.process !== process && { forZone: owner.zone }),
        ...(background && { background }),
        dueNs: dueNs(index),
      }
    },
  }
}

function listed({ process, zone, operations, isOneByOne = false }: Schedule): Agenda {
  const firstIndex = operations[0]?.index ?? 0
  const operation = (index: number): PlannedOperation => {
    const found = operations[index - firstIndex]
    if (found?.index === index) return found
    throw new RangeError(`The schedule of ${process} has no operation ${index}.`)
  }
  const endIndex = firstIndex + operations.length
  const dueNs = (index: number): number => operation(index).dueNs
  const isBackground = operations[0]?.background === true
  return {
    process,
    zone,
    firstIndex,
    endIndex,
    isOneByOne,
    isBackground,
    peers: [],
    has: () => true,
    after: (index) => index + 1,
    dueNs,
    operation,
  }
}
