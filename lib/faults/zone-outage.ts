import type { Fault, FaultCall, FaultContext } from './fault.ts'
import { type InstancePlan, type InstanceParams, planInstances } from './instance-plan.ts'
import { frozenZone } from './frozen-nodes.ts'
import { injectStop, STOPPED } from './stopped-instances.ts'

/** The calls of `refuseLaunches` and of its undo. */
export const CAPACITY_CALLS: readonly FaultCall[] = [
  ['lab', 'capacity off', 'capacity'],
  ['lab', 'capacity on', 'capacity'],
]

export interface ZoneOutagePlan extends InstancePlan {
  readonly zones: readonly string[]
}

/**
 * Simulates the loss of a zone's power. All its instances stop at once, and their groups can't
 * replace them. Unlike AWS FIS, it suspends whole groups, so these launch nothing in their other
 * zones either. If the target allows it, nothing else can be launched in the zone.
 */
export const zoneOutage: Fault<InstanceParams, ZoneOutagePlan> = {
  ...STOPPED,
  name: 'zone-outage',
  does: 'cuts the power of all instances of a zone',
  reach: 'zone',
  needs: ['outage'],
  withoutEc2: frozenZone,
  calls: [...STOPPED.calls, ...CAPACITY_CALLS],
  plan: async (view, params) => planZones(await planInstances(view, 'zone-outage', VERB, params)),
  inject: injectOutage,
}

const VERB = 'Cut the power of every node:'

/** Adds the zones that the plan's instances are in. */
export function planZones(plan: InstancePlan): ZoneOutagePlan {
  const zones = [...new Set(plan.instances.map(({ zone }) => zone))]
  return { ...plan, zones, touches: [...zones.map((zone) => `zone/${zone}`), ...plan.touches] }
}

/**
 * Cuts the power, then takes the capacity away. The undo runs in reverse, so the capacity is back
 * before the instances start.
 */
async function injectOutage(context: FaultContext, plan: ZoneOutagePlan) {
  const { changes } = await injectStop(context, plan, 'power-cut')
  const refused: string[] = []
  for (const zone of plan.zones) refused.push(...(await refuseLaunches(context, zone)))
  return { changes: [...changes, ...refused] }
}

/** @returns journal ids; none if launches can't be made to fail */
export async function refuseLaunches(context: FaultContext, zone: string): Promise<string[]> {
  const { capacity } = context
  if (!capacity) return []
  const { id } = await context.log.change(
    {
      action: `take the capacity of zone ${zone} away`,
      undo: { kind: 'restore-capacity', zone },
    },
    () => capacity.set(zone, false),
  )
  return [id]
}
