import type { IsAway } from '../../../traffic/agent/remote/load-shares.ts'
import { hitOf } from '../../../verdict/scenario/hit-zones.ts'
import type { CheckedClients } from './checked-clients.ts'

/** An agent is asked every second. */
const SILENT_AFTER_MS = 2500

/**
 * A zone's load moves to the others while a fault has taken the zone away, and while a client that a fault has hit
 * doesn't answer. Silence alone is no reason, because a client that only we can't reach still sends its share.
 */
export function awayZones({ context, places }: Pick<CheckedClients, 'context' | 'places'>): IsAway {
  return (zone, silentMs, part = 0) => {
    const node = (places.pods ?? places.agents).filter((pod) => pod.zone === zone)[part]?.node
    return context.faultState.caused.some((fault) => {
      const hit = hitOf({ name: fault.name, touches: fault.plan.touches }, { zone, node })
      if (!hit || hit === 'sick-zone' || places.healedBefore.includes(fault)) return false
      return (hit === 'zone' && fault.state === 'active') || silentMs > SILENT_AFTER_MS
    })
  }
}
