import type { FaultName } from '../base/model/scenario.ts'
import type { AnyFault } from './fault.ts'
import * as list from './list.ts'

/** Every fault by its name. Other code reads all facts about a fault here. */
export const FAULTS = list

/**
 * The fault with this name.
 *
 * @param hasEc2 of the target, if that matters: without EC2 a fault may use another method
 * @param freezes whether a zone outage is a freeze although the target has EC2
 */
export function faultNamed(name: FaultName, hasEc2 = true, freezes = false): AnyFault {
  // The compiler reports here which fault is missing from the list.
  const all: Readonly<Record<FaultName, AnyFault>> = FAULTS
  const fault = all[name]
  return hasEc2 && !(freezes && name === 'zone-outage') ? fault : (fault.withoutEc2 ?? fault)
}
