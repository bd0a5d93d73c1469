import type { Refusal } from '../../../base/model/refusal.ts'
import type { Zone } from '../../../base/model/target.ts'
import { zonesOf } from '../../../cluster/targets/describe.ts'
import { judgeShiftedCount } from '../../../faults/shift-refusals.ts'
import type { AccountFacts, Request } from '../facts.ts'
import { judgeProduction } from './production.ts'

/**
 * A zonal shift also hits the nodes that are not in scope. So they count for the blast radius, and
 * nothing on them may look like production.
 */
export function judgeWholeCluster(
  request: Request,
  facts: Parameters<typeof judgeProduction>[1],
  inScope: readonly Zone[],
  account: AccountFacts | undefined,
): Refusal[] {
  if (!request.faults.includes('zonal-shift')) return []
  const zones = zonesOf(facts.nodes).filter(({ name }) =>
    inScope.some((zone) => zone.name === name),
  )
  const [largest] = zones.toSorted((a, b) => b.nodes.length - a.nodes.length)
  const known = judgeProduction(request, facts, inScope, account).map(({ text }) => text)
  return [
    ...judgeProduction(request, facts, zonesOf(facts.nodes), account)
      .filter(({ text }) => !known.includes(text))
      .map((refusal) => ({
        ...refusal,
        text: `A zonal shift puts all nodes in scope. ${refusal.text}`,
      })),
    ...judgeShiftedCount(largest?.nodes ?? [], request.rules),
  ]
}
