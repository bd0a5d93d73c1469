import type { V1Node } from '@kubernetes/client-node'
import type { Taint } from '../../base/model/target.ts'
import { lastingTaints, taintText } from '../scheduling/taints.ts'
import type { InstanceFact } from './read-instances.ts'
import { isInAnyGroup } from './scope.ts'

/**
 * The taints of these groups. One that only some nodes of a group have is not the group's: somebody has closed those.
 *
 * @param nodes those in scope
 */
export function taintsOfGroups(
  groups: readonly string[],
  nodes: readonly V1Node[],
  instances: readonly InstanceFact[] = [],
): Taint[] {
  const taints = groups.flatMap((group) => {
    const [first = [], ...others] = nodes
      .filter((node) => isInAnyGroup(node, [group], instances))
      .map((node) => lastingTaints(node))
    return first.filter((taint) =>
      others.every((some) => some.some((one) => taintText(one) === taintText(taint))),
    )
  })
  return taints.map(({ key, value, effect }) => ({ key, ...(value && { value }), effect }))
}
