import { z } from 'zod'
import { amountSchema, type CallOptions } from '../../../base/model/call-options.ts'
import type { FaultsFixture } from './faults.ts'

const claim = z.string().min(1).optional()

/** The options of the fixture `faults`. Its other methods have none. */
export const FAULT_OPTIONS = {
  terminateInstance: [1, { outOfService: z.boolean().optional() }],
  detachVolume: [1, { force: z.boolean().optional(), claim }],
  stallVolume: [1, { claim }],
  slowVolume: [1, { latencyMs: z.number().positive().optional(), claim }],
  degradeZone: [1, { lossPercent: z.number().optional(), towards: z.string().optional() }],
  delayZone: [1, { latencyMs: z.int().min(10).max(2000).optional() }],
  inject: [1, { proof: z.function().optional() }],
  drainZone: [1, { giveUpMs: amountSchema.optional() }],
} satisfies Partial<Record<keyof FaultsFixture, CallOptions>>
