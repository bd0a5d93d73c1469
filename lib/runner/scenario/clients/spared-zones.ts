import { declarationOf } from '../../../base/model/built-in-faults.ts'
import type { CheckedClients } from './checked-clients.ts'

/**
 * The zones whose clients no fault has stopped, cut off or slowed down.
 *
 * @param when `now` includes the clients that a heal has brought back. Those of a stopped node stay away.
 */
export function sparedZones(
  { context, places }: Pick<CheckedClients, 'context' | 'places'>,
  when: 'throughout' | 'now',
): string[] {
  const hit = context.faultState.caused.flatMap((fault) => {
    const { breaks, sparesClients } = declarationOf(fault.name)
    const isOver =
      places.healedBefore.includes(fault) ||
      (when === 'now' && fault.healer !== undefined && breaks !== 'nodes')
    return breaks === 'other' || sparesClients || isOver ? [] : fault.plan.touches
  })
  return places.agents
    .filter(({ zone, node }) => !hit.includes(`zone/${zone}`) && !hit.includes(`node/${node}`))
    .map(({ zone }) => zone)
}
