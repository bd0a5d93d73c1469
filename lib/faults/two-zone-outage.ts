import { InconclusiveError } from '../base/model/errors.ts'
import type { Fault } from './fault.ts'
import { type InstanceParams, planInstances } from './instance-plan.ts'
import { planZones, zoneOutage, type ZoneOutagePlan } from './zone-outage.ts'

/**
 * Cuts the power of two or more zones with one call, so that no zone outlives another. Data that
 * was not synced is lost in all of them at once.
 */
export const twoZoneOutage: Fault<InstanceParams, ZoneOutagePlan> = {
  ...zoneOutage,
  name: 'two-zone-outage',
  does: 'cuts the power of all instances of two zones or more',
  reach: 'zones',
  needs: ['ec2'],
  trial: ({ zones: [one, two], nodesOf }) => nodesOf(one, two),
  plan: async (view, params) => {
    const plan = planZones(
      await planInstances(view, 'two-zone-outage', 'Cut the power of every node at once:', params),
    )
    if (plan.zones.length < 2) {
      throw new InconclusiveError(`Two zones or more are to fail, but ${params.subject} is one.`)
    }
    return plan
  },
}
