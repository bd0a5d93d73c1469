import { z } from 'zod'
import { type Client, clientSchema, type PlannedOperation } from '../../base/model/operation.ts'
import type { Draws } from './draws.ts'

export const NS_PER_MS = 1_000_000
export const NS_PER_SECOND = 1e9

/** All that the harness and the agents need to generate the same operations. */
export const loadPlanSchema = z.object({
  /** `sweep` is the workload `set` with a fixed number of lanes. `reads` writes nothing. */
  workload: z.enum(['set', 'sweep', 'availability', 'bank', 'reads']),
  seed: z.string(),
  /** Part of the names of the sets or banks, so that two loads on one table don't meet. */
  name: z.string(),
  clients: z
    .array(clientSchema)
    .refine(
      (all) => new Set(all.map(({ process }) => process)).size === all.length,
      'Each client of a load needs a process name of its own.',
    )
    .readonly(),
  /** The time during which operations are due. */
  durationMs: z.number().nonnegative(),
  /** Of each client. */
  ratePerSecond: z.number().positive(),
  /**
   * Set for a surge, which begins while the clients run: its time, its first index and its first set. The earlier
   * surges have filled the sets from `firstSet` on.
   */
  from: z
    .object({ ms: z.number(), index: z.int(), set: z.int(), firstSet: z.int() })
    .exactOptional(),
  /** The share of the operations that read. The default is the workload's. */
  readShare: z.number().exactOptional(),
  /**
   * The share of reads that go to the server that takes writes. Set it where replicas may lag. The last
   * reads then all go to that server. See `PlannedOperation.latest`.
   */
  latestShare: z.number().exactOptional(),
  /** For `sweep`: how many sets it fills at once. Each is a key of its own, and so a partition in a sharded database. */
  sets: z.int().positive().exactOptional(),
  /** See `PlannedOperation.background`. Its workload is `set`. */
  background: z.literal(true).exactOptional(),
})
export type LoadPlan = z.infer<typeof loadPlanSchema>

/** The part of a plan that decides how much work it causes in each zone. */
export type Mix = Pick<LoadPlan, 'workload' | 'ratePerSecond' | 'readShare' | 'sets'>

/** One operation's place in a load. The clients take turns, and each slot belongs to one of them. */
export interface Slot {
  /** Among the slots of all clients. */
  readonly index: number
  /** The position of its owner among the clients. */
  readonly turn: number
  /** Its position among its owner's slots. */
  readonly step: number
  /** From the beginning of its plan. */
  readonly dueNs: number
  /** Its owner, or the client that has taken it over. */
  readonly sender: Client
  /** They depend only on the seed and the slot. */
  readonly draws: Draws
  /** Those of its owner's run of operations with this number. */
  drawsOfRun(run: number): Draws
}

/** A read of all ids in a set or in a bank's ledger, or of a bank's accounts. */
export type SetRead = Pick<PlannedOperation, 'kind' | 'key'>

/** A kind of load. An operation depends on no earlier one, so nobody needs a list of them. */
export interface Workload {
  operation(plan: LoadPlan, slot: Slot): Omit<PlannedOperation, 'index' | 'dueNs'>
  /** The reads that show all that was written before this time. Absent if the load needs none. */
  lastReads?(plan: LoadPlan, untilMs: number): SetRead[]
  /**
   * The share of the operations that look for earlier writes, and the number of ids in a full set or ledger.
   *
   * @param perSecond the operations of all clients
   */
  reads?(mix: Mix, perSecond: number): { readonly share: number; readonly fullSet: number }
}
