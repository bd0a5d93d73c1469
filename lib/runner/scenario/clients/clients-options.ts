/** The options of the clients and of their matchers. Their types and their reference come from here. */
import { z } from 'zod'
import { PHASE_NAMES } from '../../../verdict/checkers/phases.ts'
import {
  amountSchema,
  type CallOptions,
  namedSchema,
  type OptionsOf,
  secondsSchema,
  shareSchema,
} from '../../../base/model/call-options.ts'
import { zoneListSchema } from '../zones.ts'
import { consistencySchema, replicationSchema } from '../../../base/model/cassandra-settings.ts'
import { statementsSchema } from '../../../base/model/statements.ts'
import { LONGEST_HOLD_MS } from '../../../base/model/choices.ts'
import { LOAD_FILE_EXPECTED, loadFileSchema } from '../../../base/model/load.ts'
import type { PodHandle } from '../pods/pod-handle.ts'

const amount = amountSchema.optional()
const share = shareSchema.optional()
const zones = zoneListSchema.readonly().optional()
const of = z.enum(['writes', 'reads']).optional()
const host = z.string().min(1).optional()
const downUntilHeal = z.literal(['writes', 'reads', true, false]).optional()

const OF_ALL_CLIENTS = {
  /** The file of [your own load](../scenarios/own-load.md). The default is the setting, which `false` switches off. */
  load: z.union([loadFileSchema, z.literal(false)], LOAD_FILE_EXPECTED).optional(),
  /** Operations per second in each zone; default 20. A lab with one core may lower that to 5. */
  ratePerSecond: z.number().positive().optional(),
  /** The clients end by themselves after this time; default 30 minutes. */
  durationSeconds: secondsSchema.optional(),
  /** The zones of the clients; default: every zone. */
  zones,
}

export const APPLICATION_OPTIONS = {
  ...OF_ALL_CLIENTS,
  /**
   * The share of reads among the operations. The default for `set` is 0.1, and for `bank` 0.2.
   * In Cassandra, a read at QUORUM repairs the rows that it
   * finds different.
   */
  readShare: share,
}
export type ApplicationOptions = OptionsOf<typeof APPLICATION_OPTIONS>

/** A database refuses those for which it has no setting. */
export const DATABASE_OPTIONS = {
  ...OF_ALL_CLIENTS,
  /** A [short form](loads.md#statements) of `load`. */
  statements: z.union([statementsSchema, z.literal(false)]).optional(),
  consistency: consistencySchema.optional(),
  replication: replicationSchema.optional(),
  writesTo: host,
  readsFrom: host,
}
export type DatabaseOptions = OptionsOf<typeof DATABASE_OPTIONS>

/** The options of the fixtures that are named after a database. */
export const LOAD_OPTIONS = {
  ...DATABASE_OPTIONS,
  ...APPLICATION_OPTIONS,
  /**
   * The kind of operations. `set` (the default) inserts unique ids and reads them back.
   * `availability` uses registers. `bank` makes transfers and needs a database with transactions.
   */
  workload: z.enum(['set', 'availability', 'bank']).optional(),
  /**
   * For `set`: fills this many sets at once, each for 110 s, as a trial does. A third of the
   * operations are reads then, and they take all sets in turn.
   */
  sets: z.int().positive().optional(),
}
export type LoadParams = OptionsOf<typeof LOAD_OPTIONS>
/** A trial sends at least the default rate, because it must read all sets while its fault lasts. */
export type AnyLoadParams = LoadParams & { readonly isTrial?: true }

export const TIMEOUT_OPTIONS = {
  /** How long an operation may take. Default: 5 seconds. */
  timeoutSeconds: secondsSchema.optional(),
}
export type TimeoutOptions = OptionsOf<typeof TIMEOUT_OPTIONS>

export const HOLD_OPTIONS = {
  /** Says that the `writes`, the `reads` or both (`true`) may be down until the heal. */
  downUntilHeal,
  /** How long the faults last that the body leaves open. Default: 60, or longer if a probe needs that. */
  holdSeconds: z
    .number()
    .min(0)
    .max(LONGEST_HOLD_MS / 1000)
    .optional(),
  /** Limits each wait for steady service; default 160. */
  waitSeconds: secondsSchema.optional(),
}

const IN_PHASE = {
  phase: z.enum(PHASE_NAMES),
  /** Only the `writes` or the `reads`. */
  of,
  /** Only the phases of this fault, where the first is 1; default: those of all faults. */
  fault: z.int().positive().optional(),
}
const ENOUGH = {
  /** With fewer acknowledged operations the verdict is unknown; default 20. */
  minAcknowledged: amount,
}

const AVAILABLE = {
  ...IN_PHASE,
  /** Judges only this phase. */
  phase: IN_PHASE.phase.optional(),
  /** The share of the due operations that must be acknowledged, 0 to 1. */
  minRatio: share,
  /** The longest time without an acknowledged operation. */
  maxGapMs: amount,
  /** The longest downtime, as trials and reports measure it. It also sees a partial outage. */
  maxOutageMs: amount,
  /** The highest p99 of the writes, and of the reads. It leaves out a failover that ends within `maxOutageMs`. */
  maxP99Ms: amount,
  /** The longest time until the first success of an operation that was sent in the phase. */
  maxFirstSuccessMs: amount,
  ...ENOUGH,
  /** Advice for a failed check; default: where to look. */
  hint: z.string().optional(),
  /** For the `writes`, the `reads` or both (`true`), the limits count from the heal. */
  downUntilHeal,
}
export type AvailableOptions = OptionsOf<typeof AVAILABLE>

const ON_REPLICAS = {
  /**
   * The pod from which the clients' keyspace is repaired if waiting was not enough; default: no
   * repair.
   */
  repairFrom: z
    .custom<PodHandle>((pod) => namedSchema.safeParse(pod).success, 'expected a pod')
    .optional(),
  /**
   * Ids must be missing until the repair, because the scenario shows that the repair is needed. The
   * check then doesn't wait before the repair. The verdict is unknown if no id is missing.
   */
  needsRepair: z.boolean().optional(),
  /**
   * After the loss of a replica: the time in which each row must be on all replicas again. It counts from the
   * beginning of the fault.
   */
  withinSeconds: amount,
  ...ENOUGH,
}
export type ReplicasOptions = OptionsOf<typeof ON_REPLICAS>

export const CLIENTS_CALLS = {
  untilServed: [
    0,
    {
      operations: amountSchema,
      /** Default: those whose clients no fault has hit. */
      zones,
    },
  ],
  untilSteady: [
    0,
    {
      /** Default: those whose clients no fault has hit. */
      zones,
      of,
      /** Default 160. It should be longer than the downtime that you allow. */
      timeoutSeconds: z.custom<number>().optional(),
    },
  ],
  start: [0, {}],
  stop: [0, {}],
} satisfies Record<string, CallOptions>

export const CLIENTS_CHECKS = {
  toGoOnIn: [[zoneListSchema], { operations: amountSchema, of }],
  toHaveLostNothing: [0, ENOUGH],
  toHaveHadFreshReads: [
    0,
    {
      /** How long after its acknowledgement a read may still miss a write. */
      maxAgeMs: amountSchema,
    },
  ],
  toHaveKeptTheirMoney: [0, ENOUGH],
  toBeOnEveryReplica: [0, ON_REPLICAS],
  toHaveBeenAvailable: [0, AVAILABLE],
  toHaveBeenAvailableIn: [[zoneListSchema], AVAILABLE],
  toHaveBeenRefusedIn: [[zoneListSchema], { ...IN_PHASE, maxRatio: share }],
  toHaveStalledIn: [[zoneListSchema], { ...IN_PHASE, minMs: amountSchema, maxMs: amountSchema }],
} satisfies Record<string, CallOptions>

type Methods = typeof CLIENTS_CALLS & typeof CLIENTS_CHECKS
export type OptionsFor<Name extends keyof Methods> = OptionsOf<Methods[Name][1]>
