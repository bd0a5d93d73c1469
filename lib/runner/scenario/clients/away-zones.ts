import type { AgentFleet } from '../../../traffic/agent/remote/fleet.ts'
import type { IsAway } from '../../../traffic/agent/remote/load-shares.ts'
import { STEADY_NS } from '../../../verdict/judge/downtime.ts'
import { hitOf, splitsZone } from '../../../verdict/scenario/hit-zones.ts'
import type { FaultRecord } from '../faults/fault-record.ts'
import type { CheckedClients } from './checked-clients.ts'

type PlacedClients = Pick<CheckedClients, 'context' | 'places'>

interface Hit {
  readonly fault: FaultRecord
  readonly how: ReturnType<typeof hitOf>
  /** See `splitsZone`. */
  readonly isSplit: boolean
}

/** An agent is asked every second. */
const SILENT_AFTER_MS = 2500

/**
 * A zone's load moves to the others while a fault has taken the zone away, and while a client that a fault has hit
 * doesn't answer. Silence alone is no reason, because a client that only we can't reach still sends its share.
 */
export function awayZones(clients: PlacedClients): IsAway {
  return (zone, silentMs, part = 0) =>
    hitsOn(clients, zone, part).some(
      ({ fault, how }) =>
        how !== 'sick-zone' &&
        ((how === 'zone' && fault.state === 'active') || silentMs > SILENT_AFTER_MS),
    )
}

/**
 * Lets the fleet count the background load of a pod apart, once a fault has ended it without its whole zone. As for a
 * zone, that begins a little earlier, because the pod takes its last records with it.
 */
export function markHitPods(clients: PlacedClients, fleet: AgentFleet): void {
  const pods = new Map(fleet.pods.map((agent) => [agent.pod, agent]))
  fleet.background.hitFromNs = (pod) => {
    const { zone = '', part = 0 } = pods.get(pod) ?? {}
    const timesNs = hitsOn(clients, zone, part)
      .filter(({ isSplit }) => isSplit)
      .map(({ fault }) => fault.beganAtMs * 1e6 - fleet.startRunNs - STEADY_NS)
    return Math.min(...timesNs)
  }
}

function hitsOn({ context, places }: PlacedClients, zone: string, part: number): Hit[] {
  const place = places.agents.find((one) => one.zone === zone) ?? { zone, node: undefined }
  return context.faultState.caused.flatMap((fault) => {
    const reach = { name: fault.name, touches: fault.plan.touches }
    const how = hitOf(reach, place, part)
    if (!how || places.healedBefore.includes(fault)) return []
    return { fault, how, isSplit: splitsZone(reach, place) }
  })
}
