import { z } from 'zod'
import { PHASE_NAMES } from '../../../verdict/checkers/phases.ts'
import {
  amountSchema,
  type CallOptions,
  formerMsSchema,
  namedSchema,
  secondsSchema,
  shareSchema,
} from '../../../base/model/call-options.ts'
import { zoneListSchema } from '../zones.ts'
import { consistencySchema, replicationSchema } from '../../../base/model/cassandra-settings.ts'
import { statementsSchema } from '../../../base/model/statements.ts'
import { LONGEST_HOLD_MS } from '../../../base/model/choices.ts'

const amount = amountSchema.optional()
const share = shareSchema.optional()
const zones = zoneListSchema.optional()
const of = z.enum(['writes', 'reads']).optional()
const inPhase = {
  phase: z.enum(PHASE_NAMES),
  fault: z.int().positive().optional(),
  of,
}

/** The options of every `clientsInEveryZone()`. */
export const RATE_OPTIONS = {
  ratePerSecond: z.number().positive().optional(),
  readShare: share,
  durationSeconds: secondsSchema.optional(),
  atMostMs: formerMsSchema.optional(),
  zones,
}

/** The options of a database's `clientsInEveryZone()`. */
export const LOAD_OPTIONS = {
  ...RATE_OPTIONS,
  workload: z.enum(['set', 'availability', 'bank']).optional(),
  sets: z.int().positive().optional(),
}

const downUntilHeal = z.literal(['writes', 'reads', true, false]).optional()
const holdSeconds = z
  .number()
  .min(0)
  .max(LONGEST_HOLD_MS / 1000)
  .optional()
const host = z.string().min(1).optional()
/** A database refuses those for which it has no setting. */
const CHOICES = {
  consistency: consistencySchema.optional(),
  replication: replicationSchema.optional(),
  writesTo: host,
  readsFrom: host,
  statements: z.union([statementsSchema, z.literal(false)]).optional(),
}

/** Declares the two ways to get clients from a fixture that has these options of its own. */
export function clientsCalls(
  own: Readonly<Record<string, z.ZodType>>,
): Record<string, CallOptions> {
  const options = { ...own, ...CHOICES }
  const body = z.custom(
    (value) => typeof value === 'function',
    'expected a function that injects the faults',
  )
  return {
    clientsInEveryZone: [0, options],
    underLoad: [
      [body],
      { ...options, downUntilHeal, holdSeconds, waitSeconds: secondsSchema.optional() },
    ],
  }
}

const AVAILABLE = {
  ...inPhase,
  phase: inPhase.phase.optional(),
  downUntilHeal,
  minRatio: share,
  maxGapMs: amount,
  maxOutageMs: amount,
  maxP99Ms: amount,
  maxFirstSuccessMs: amount,
  minAcknowledged: amount,
  hint: z.string().optional(),
}

export const UNTIL_SERVED: CallOptions = [0, { operations: amountSchema, zones }]
export const UNTIL_STEADY: CallOptions = [0, { zones, of, timeoutSeconds: z.unknown().optional() }]

export const CLIENTS_CHECKS: Readonly<Record<string, CallOptions>> = {
  toGoOnIn: [[zoneListSchema], { operations: amountSchema, of }],
  toHaveLostNothing: [0, { minAcknowledged: amount }],
  toHaveKeptTheirMoney: [0, { minAcknowledged: amount }],
  toBeOnEveryReplica: [
    0,
    {
      repairFrom: namedSchema.optional(),
      needsRepair: z.boolean().optional(),
      withinSeconds: amount,
      minAcknowledged: amount,
    },
  ],
  toHaveBeenAvailable: [0, AVAILABLE],
  toHaveBeenAvailableIn: [[zoneListSchema], AVAILABLE],
  toHaveBeenRefusedIn: [[zoneListSchema], { ...inPhase, maxRatio: share }],
  toHaveStalledIn: [[zoneListSchema], { ...inPhase, minMs: amountSchema, maxMs: amountSchema }],
}
