import type { AutoScaling } from '../auto-scaling/create-auto-scaling.ts'
import type { ControlPlane } from '../cluster/control-plane.ts'
import { ACCOUNT_ID, type LabZone } from '../network/vpc.ts'
import { keepDoing } from '../std/keep-doing.ts'
import { type Arc, createArc } from './arc-service.ts'
import { followShifts, type ShiftEffects } from './follow-shifts.ts'
import { ShiftedEndpoints } from './shifted-endpoints.ts'
import { shiftNodes } from './shifted-nodes.ts'

/** Enables zonal shift on the lab's cluster. Source of its effects: EKS user guide, "Learn about ARC zonal shift". */
export async function startZonalShifts(
  clusterArn: string,
  zones: readonly LabZone[],
  { api, ca }: ControlPlane,
  scaling: AutoScaling,
): Promise<Arc> {
  const arc = createArc({ accountId: ACCOUNT_ID, clusterArn, zones })
  const endpoints = new ShiftedEndpoints(api, ca)
  const effects: ShiftEffects = {
    async apply(zone) {
      scaling.shift(zone, true)
      await shiftNodes(api, zone, true)
      await endpoints.remove(zone)
    },
    async revert(zone) {
      scaling.shift(zone, false)
      await endpoints.restore()
      await shiftNodes(api, zone, false)
    },
  }
  await keepDoing(followShifts(arc.shiftedZone, effects))
  return arc
}
