import { type Drained, type DrainPlan, type DrainWish, drainZone, planDrain } from './drain-zone.ts'
import type { Fault } from './fault.ts'
import type { InstanceParams } from './instance-plan.ts'

/** A zone's name, with only the node that is meant. */
export type NodeDrainWish = DrainWish & InstanceParams

/** The drain of a zone, for one node. A pod moves if another node suits it and its volume. */
export const drainNode: Fault<NodeDrainWish, DrainPlan, Drained> = {
  ...drainZone,
  name: 'drain-node',
  does: 'cordons one node and evicts its pods',
  reach: 'node',
  trial: ({ zones: [zone], nodesOf }) => ({ ...zone, ...nodesOf(zone) }),
  plan: async (view, wish) => {
    const place = `node ${wish.nodes.map(({ name }) => name).join(', ')}`
    return { ...(await planDrain(view, wish, place)), subject: wish.subject }
  },
}
