import type { V1Node, V1PodSpec, V1PodTemplateSpec } from '@kubernetes/client-node'
import type { CopyRecord } from '../../base/model/copy.ts'
import { isSelected, ZONE_LABEL, zoneOfNode } from '../../cluster/kube/volume-affinity.ts'
import { mayShareNode } from '../../cluster/scheduling/share-node.ts'
import { toleratesAll } from '../../cluster/scheduling/taints.ts'
import type { NodeIndex } from '../topology/node-index.ts'
import type { Part } from '../topology/parts.ts'

/** Each node of the lab gets these labels by itself. */
const SET_BY_LAB =
  /^((beta\.)?kubernetes\.io\/(hostname|os|arch)|topology\.(kubernetes\.io|ebs\.csi\.aws\.com)\/zone)$/

/** Few of the real nodes, on which all pods fit into their zones, and each selector still finds all its zones. */
export function modelNodes(parts: readonly Part[], index: NodeIndex): V1Node[] {
  return index.zones.flatMap((zone) => {
    const real = index.inZone(zone)
    const choiceOf = ({ template }: Part): V1Node[] =>
      real.filter((node) => isSelected(node, template))
    const chosen = new Map<V1Node, V1PodTemplateSpec[]>()
    for (const part of parts.toSorted((a, b) => choiceOf(a).length - choiceOf(b).length)) {
      const choice = choiceOf(part)
      for (const { template } of part.members.filter((member) => member.zone === zone)) {
        const own = index.named(template.spec?.nodeName)
        const fits = (node: V1Node): boolean =>
          choice.includes(node) &&
          (chosen.get(node) ?? []).every((other) => mayShareNode(template, other))
        const node = [...chosen.keys(), ...(own ? [own] : []), ...choice].find(fits)
        if (node) chosen.set(node, [...(chosen.get(node) ?? []), template])
      }
      if (choice[0] && !choice.some((node) => chosen.has(node))) chosen.set(choice[0], [])
    }
    // The clients need a node in each zone.
    return chosen.size > 0 ? [...chosen.keys()] : real.slice(0, 1)
  })
}

/** Groups nodes by the labels that the workloads ask about. */
export function poolsOf(nodes: readonly V1Node[], parts: readonly Part[]): CopyRecord['pools'] {
  const keys = new Set(parts.flatMap(({ template }) => nodeKeysOf(template)))
  const described = nodes.map((node) => ({
    zone: zoneOfNode(node) ?? '',
    labels: Object.fromEntries(
      Object.entries(node.metadata?.labels ?? {}).filter(
        ([key]) => keys.has(key) && !SET_BY_LAB.test(key),
      ),
    ),
  }))
  const pools = new Map<string, CopyRecord['pools'][number]>()
  for (const [first, ...others] of Map.groupBy(described, (one) => JSON.stringify(one)).values()) {
    if (!first) continue
    const pool = { labels: first.labels, nodesPerZone: others.length + 1 }
    const key = JSON.stringify(pool)
    pools.set(key, { ...pool, zones: [...(pools.get(key)?.zones ?? []), first.zone] })
  }
  return [...pools.values()]
}

function nodeKeysOf({ spec }: V1PodTemplateSpec): string[] {
  const below = (value: unknown, field: string): string[] =>
    typeof value === 'object' && value !== null
      ? Object.entries(value).flatMap(([key, inner]) =>
          key === field ? [String(inner)] : below(inner, field),
        )
      : []
  return [
    ...Object.keys(spec?.nodeSelector ?? {}),
    ...below(spec?.affinity?.nodeAffinity, 'key'),
    ...below([spec?.affinity, spec?.topologySpreadConstraints], 'topologyKey'),
  ]
}

/** The zones that only taints keep a workload's pods from moving to. The lab's nodes have no taints. */
export function taintedZonesOf({ members, template }: Part, index: NodeIndex): string[] {
  const movable = members.find(({ volumeZones }) => volumeZones?.length !== 1)
  if (!movable) return []
  return index.zones.filter((zone) => {
    const selected = index.inZone(zone).filter((node) => isSelected(node, template))
    const isOpen =
      members.some((one) => one.zone === zone) ||
      selected.some((node) => toleratesAll(movable.template, node))
    return selected.length > 0 && !isOpen
  })
}

/** Adds a node affinity. It returns false instead if that would loosen a required spread, which counts tainted nodes. */
export function keepOutOf(spec: Partial<V1PodSpec>, zones: readonly string[]): boolean {
  if (
    spec.topologySpreadConstraints?.some(
      (one) => one.whenUnsatisfiable === 'DoNotSchedule' && one.nodeTaintsPolicy !== 'Honor',
    )
  )
    return false
  const affinity = ((spec.affinity ??= {}).nodeAffinity ??= {})
  const required = (affinity.requiredDuringSchedulingIgnoredDuringExecution ??= {
    nodeSelectorTerms: [{}],
  })
  for (const term of required.nodeSelectorTerms) {
    term.matchExpressions = [
      ...(term.matchExpressions ?? []),
      { key: ZONE_LABEL, operator: 'NotIn', values: [...zones] },
    ]
  }
  return true
}
