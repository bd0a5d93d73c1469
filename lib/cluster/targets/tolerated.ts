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

/**
 * Says why an entry of the consent's `tolerateTaintsOf` does less than its author may expect.
 *
 * @param nodes those in scope
 * @param all also those outside it
 */
export function notesOnTolerated(
  groups: readonly string[],
  nodes: readonly V1Node[],
  all: readonly V1Node[],
  instances: readonly InstanceFact[] = [],
): string[] {
  const taintsOf = (node: V1Node): string[] => lastingTaints(node).map((taint) => taintText(taint))
  return groups.flatMap((group) => {
    const isMember = (node: V1Node): boolean => isInAnyGroup(node, [group], instances)
    const members = nodes.filter(isMember)
    if (members.length === 0) {
      const why = all.some(isMember)
        ? 'this run may use no node of that group'
        : 'no node is in such a group'
      return `"tolerateTaintsOf" in the consent names ${group}, but ${why}.`
    }
    return [...new Set(members.flatMap(taintsOf))].flatMap((taint) => {
      const [other] = members.filter((node) => !taintsOf(node).includes(taint))
      return other
        ? `The taint ${taint} does not count as one of the group ${group}, because it is missing on ${other.metadata?.name}.`
        : []
    })
  })
}
