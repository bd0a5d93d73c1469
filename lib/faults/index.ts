import { usesAutoMode } from '../base/model/auto-mode.ts'
import type { FaultName } from '../base/model/scenario.ts'
import type { TargetDescription } from '../base/model/target.ts'
import { cutOffZone } from './cut-off-zone.ts'
import { deletedNode } from './delete-node.ts'
import type { AnyFault } from './fault.ts'
import { interruptedNode } from './interrupt-instance.ts'
import * as list from './list.ts'

/** Every fault by its name. Other code reads all facts about a fault here. */
export const FAULTS = list

/**
 * The fault with this name.
 *
 * @param hasEc2 of the target, if that matters: without EC2 a fault may use another method
 */
export function faultNamed(name: FaultName, hasEc2 = true): AnyFault {
  // The compiler reports here which fault is missing from the list.
  const all: Readonly<Record<FaultName, AnyFault>> = FAULTS
  const fault = all[name]
  return hasEc2 ? fault : (fault.withoutEc2 ?? fault)
}

/** How a target causes the faults that have several methods. */
export interface FaultMethods {
  readonly hasEc2: boolean
  /** Whether a zone outage is a freeze although the target has EC2. */
  readonly freezes?: boolean
  /** Whether a zone outage only cuts the zone's network. */
  readonly cutsOff?: boolean
  /** Whether a partition uses iptables although the target has EC2. */
  readonly isolates?: boolean
  /** Whether a termination deletes the Node, as EKS Auto Mode demands. */
  readonly deletesNodes?: boolean
}

export function methodsOf(
  target: Pick<
    TargetDescription,
    'capabilities' | 'missing' | 'scope' | 'freezesBecause' | 'cutsOffBecause'
  >,
): FaultMethods {
  return {
    hasEc2: target.capabilities.includes('ec2'),
    freezes: target.freezesBecause !== undefined,
    cutsOff: target.cutsOffBecause !== undefined,
    isolates: target.missing?.nacl !== undefined,
    deletesNodes: usesAutoMode(target.scope),
  }
}

/** The fault with this name, by the method that a target uses. */
export function faultOn(name: FaultName, methods: FaultMethods): AnyFault {
  const { hasEc2, freezes, cutsOff, isolates, deletesNodes } = methods
  if (name === 'zone-outage' && cutsOff) return cutOffZone
  if (name === 'terminate-instance' && deletesNodes) return deletedNode
  if (name === 'interrupt-instance' && deletesNodes) return interruptedNode
  const fallsBack = (name === 'zone-outage' && freezes) || (name === 'zone-partition' && isolates)
  return faultNamed(name, hasEc2 && !fallsBack)
}
