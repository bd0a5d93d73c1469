import { declarationOf } from '../../../base/model/built-in-faults.ts'
import type { IsAway } from '../../../traffic/agent/remote/load-shares.ts'
import type { CheckedClients } from './checked-clients.ts'

/** An agent is asked every second. */
const SILENT_AFTER_MS = 2500

/**
 * A zone's load moves to the others while a fault has taken the zone away, and while a client that a fault has hit
 * doesn't answer. Silence alone is no reason, because a client that only we can't reach still sends its share.
 */
export function awayZones({ context, places }: Pick<CheckedClients, 'context' | 'places'>): IsAway {
  return (zone, silentMs) => {
    const node = places.agents.find((agent) => agent.zone === zone)?.node
    return context.faultState.caused.some((fault) => {
      const { breaks, sparesClients } = declarationOf(fault.name)
      const isHit = fault.plan.touches.some(
        (one) => one === `zone/${zone}` || one === `node/${node}`,
      )
      if (!isHit || sparesClients || places.healedBefore.includes(fault)) return false
      if (breaks === 'zone' && fault.state === 'active') return true
      return (breaks === 'zone' || breaks === 'nodes') && silentMs > SILENT_AFTER_MS
    })
  }
}
