import type { FaultName } from '../base/model/scenario.ts'
import type { AnyFault } from './fault.ts'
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

/** How a target breaks a zone. */
export interface FaultMethods {
  readonly hasEc2: boolean
  /** Whether a zone outage is a freeze although the target has EC2. */
  readonly freezes?: boolean
  /** Whether a partition uses iptables although the target has EC2. */
  readonly isolates?: boolean
}

/** The fault with this name, by the method that a target uses. */
export function faultOn(name: FaultName, { hasEc2, freezes, isolates }: FaultMethods): AnyFault {
  const fallsBack = (name === 'zone-outage' && freezes) || (name === 'zone-partition' && isolates)
  return faultNamed(name, hasEc2 && !fallsBack)
}
