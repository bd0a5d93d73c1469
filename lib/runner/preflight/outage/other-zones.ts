import type { V1Node } from '@kubernetes/client-node'
import type { AnyFault } from '../../../faults/fault.ts'
import { isMarked } from '../../../cluster/kube/cordon.ts'
import { hasTaint } from '../../../cluster/kube/node-state.ts'
import { ZONAL_SHIFT_TAINT } from '../../../cluster/scheduling/taints.ts'
import { zoneOfNode } from '../../../cluster/kube/volume-affinity.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import { firstFew } from '../../../base/std/list-of.ts'
import { hitsOthers } from '../judges/neighbours.ts'
import type { OutageFacts } from './outage-facts.ts'

/** Whether a fault takes running pods of a zone away. A cordon does not. */
export function takesZone(fault: AnyFault): boolean {
  return hitsOthers(fault) || ['zone-volume-stall', 'zonal-shift'].includes(fault.name)
}

/**
 * Refuses a fault while another zone is cordoned or away, as in a real outage, a zonal shift or an
 * upgrade. Together they would take a majority away.
 *
 * @param taken the zones that the run takes or has taken itself
 */
export function judgeOtherZones(facts: OutageFacts, taken: readonly string[]): Refusal[] {
  const zones = new Set([
    ...facts.target.zones.map(({ name }) => name),
    ...facts.nodes.flatMap((node) => zoneOfNode(node) ?? []),
  ])
  return [...zones].flatMap((zone) => {
    const problems = taken.includes(zone) ? [] : zoneProblems(zone, facts)
    if (problems.length === 0) return []
    return {
      check: 'other zones',
      text: `No other zone may be taken while ${zone} is impaired: ${firstFew(problems, 3)}.`,
      todo: 'Wait until kubectl get nodes shows its nodes Ready and not cordoned. If a run has died, npx zonefall cleanup brings them back.',
    }
  })
}

/** Single nodes come and go all the time. One counts only if it has a pod with a claim. */
function zoneProblems(zone: string, { nodes, pods, target }: OutageFacts): string[] {
  const all = nodes.filter((node) => zoneOfNode(node) === zone)
  if (all.length === 0) return ['it has no node any more']
  if (all.some((node) => hasTaint(node, ZONAL_SHIFT_TAINT))) return ['it is under a zonal shift']
  const names = target.zones.find(({ name }) => name === zone)?.nodes.map(({ name }) => name) ?? []
  const inScope = all.filter(({ metadata }) => names.includes(metadata?.name ?? ''))
  const isWhole = (inScope.length > 0 ? inScope : all).every((node) => stateOf(node) !== undefined)
  return all.flatMap((node) => {
    const [name, state] = [node.metadata?.name, stateOf(node)]
    if (state === undefined) return []
    if (isWhole) return `${name} is ${state}`
    const { metadata } =
      pods.find(
        ({ spec, status }) =>
          spec?.nodeName === name &&
          status?.phase !== 'Succeeded' &&
          spec?.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim),
      ) ?? {}
    return metadata
      ? `${name}, the node of ${metadata.namespace}/${metadata.name}, is ${state}`
      : []
  })
}

function stateOf(node: V1Node): 'not Ready' | 'cordoned' | undefined {
  const ready = node.status?.conditions?.find(({ type }) => type === 'Ready')
  if (ready && ready.status !== 'True') return 'not Ready'
  return node.spec?.unschedulable === true && !isMarked(node) ? 'cordoned' : undefined
}
