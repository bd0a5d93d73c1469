import type { Fault } from './fault.ts'
import { type InstancePlan, type InstanceParams, planInstances } from './instance-plan.ts'
import { injectStop, STOPPED } from './stopped-instances.ts'

/**
 * Stops an instance in an orderly way. The OS shuts down, and a kubelet with graceful node shutdown
 * ends its pods. They are then replaced if another node can take them.
 */
export const stopInstance: Fault<InstanceParams, InstancePlan> = {
  ...STOPPED,
  name: 'stop-instance',
  does: 'stops an instance in an orderly way, and starts it again',
  evicts: 'all',
  reach: 'zone',
  plan: (view, params) => planInstances(view, 'stop-instance', 'Stop', params),
  inject: (context, plan) => injectStop(context, plan, 'orderly'),
}
