import { freezesNodes } from '../../../base/model/freeze.ts'
import type { ActiveFault } from '../../../faults/active-fault.ts'
import type { TrialPlan } from '../../../verdict/trial/record.ts'
import type { ScenarioContext } from '../context.ts'
import { FaultsFixture } from '../faults-fixture/faults.ts'

/** The fault of a trial, and its words in the progress: "Cutting the power of us-east-1a." */
export interface TrialFault {
  readonly verb: string
  readonly what: string
  readonly cause: () => Promise<Pick<ActiveFault, 'heal' | 'recovered'>>
}

export function trialFault(
  context: ScenarioContext,
  { fault, zone, towards = '' }: TrialPlan,
): TrialFault {
  const faults = new FaultsFixture(context)
  const { target } = context.run
  const isFreeze = freezesNodes(target)
  const all: Record<TrialPlan['fault'], TrialFault> = {
    'zone-outage': {
      verb: isFreeze ? 'Freezing' : 'Cutting',
      what: `the ${isFreeze ? 'nodes' : target.cutsOffBecause ? 'network' : 'power'} of ${zone}`,
      cause: () => faults.zoneOutage(zone),
    },
    'zone-partition': {
      verb: 'Cutting',
      what: `the network of ${zone}`,
      cause: () => faults.partitionZone(zone),
    },
    'zone-packet-loss': {
      verb: 'Dropping packets in',
      what: `the network of ${zone}`,
      cause: () => faults.degradeZone(zone),
    },
    'zone-link-cut': {
      verb: 'Cutting',
      what: `the link between ${zone} and ${towards}`,
      cause: () => faults.cutBetween(zone, towards),
    },
    'zone-volume-stall': {
      verb: 'Stalling',
      what: `the volumes in ${zone}`,
      cause: () => faults.stallZoneVolumes(zone),
    },
    'zonal-shift': {
      verb: 'Shifting away',
      what: `the traffic of ${zone}`,
      cause: () => faults.shiftZone(zone),
    },
  }
  return all[fault]
}
