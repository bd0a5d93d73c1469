import { z } from 'zod'
import {
  amountSchema,
  type CallOptions,
  objectWith,
  podSchema,
  serverSchema,
} from '../../../base/model/call-options.ts'
import type { WithFormerFaults } from '../../../base/model/aliases.ts'
import { isZoneLike, zoneLikeSchema, zoneListSchema, zoneNameOf } from '../zones.ts'
import type { FaultsFixture } from './faults.ts'

const claim = z.string().min(1).optional()
const place = z.custom(
  (value) => isZoneLike(value) || podSchema.safeParse(value).success,
  'expected a zone or a pod',
)
const severalZones = zoneListSchema.refine(
  (zones) => new Set(zones.map(zoneNameOf)).size > 1,
  'expected two or more different zones',
)

/** The arguments of each method of the fixture `faults`. */
export const FAULT_OPTIONS = {
  cordonZone: [[zoneLikeSchema], {}],
  zoneOutage: [[zoneLikeSchema], {}],
  partitionZone: [[zoneLikeSchema], {}],
  stallZoneVolumes: [[zoneLikeSchema], {}],
  withoutCapacity: [[zoneLikeSchema], {}],
  cutBetween: [[zoneLikeSchema, zoneLikeSchema], {}],
  multiZoneOutage: [[severalZones], {}],
  outageOfSeveral: [[severalZones], {}],
  stopInstance: [[place], {}],
  powerCut: [[place], {}],
  rebootInstance: [[place], {}],
  outOfService: [[podSchema], {}],
  killProcess: [[serverSchema], {}],
  pauseProcess: [[serverSchema], {}],
  terminateInstance: [
    [podSchema],
    { outOfService: z.boolean().optional(), abrupt: z.boolean().optional() },
  ],
  detachVolume: [[podSchema], { force: z.boolean().optional(), claim }],
  stallVolume: [[podSchema], { claim }],
  slowVolume: [[podSchema], { latencyMs: z.number().positive().optional(), claim }],
  degradeZone: [
    [zoneLikeSchema],
    { lossPercent: z.number().optional(), towards: zoneLikeSchema.optional() },
  ],
  delayZone: [[zoneLikeSchema], { latencyMs: z.int().min(10).max(2000).optional() }],
  inject: [
    [objectWith('name', 'a fault that defineFault() has returned')],
    { proof: z.function().optional(), target: z.unknown().optional() },
  ],
  drainZone: [[zoneLikeSchema], { giveUpMs: amountSchema.optional() }],
} satisfies Record<keyof WithFormerFaults<FaultsFixture>, CallOptions>
