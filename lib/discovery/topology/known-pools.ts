import type { V1NodeSelectorRequirement, V1NodeSelectorTerm, V1Pod } from '@kubernetes/client-node'
import { z } from 'zod'
import { listAt, textAt } from '../../base/std/fields.ts'
import { NODE_POOL_LABEL } from '../../cluster/kube/autoscalers.ts'
import { isZoneOrIdKey, meets } from '../../cluster/kube/volume-affinity.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { toleratesAll } from '../../cluster/scheduling/taints.ts'
import { requiredOf } from './allowed-zones.ts'
import { eksctlPools, isClusterConfig, mostZonesOf } from './eksctl-pools.ts'
import type { KnownPool } from './pool.ts'

/** Nodes outside of any pool have these too. */
const OF_ANY_NODE = /^([\w.]+\.)?kubernetes\.io\//

export const requirementSchema = z.object({
  key: z.string(),
  operator: z.string(),
  values: z.array(z.coerce.string()).default([]),
})

const taintSchema = z.object({
  key: z.string(),
  value: z.string().exactOptional(),
  effect: z.string(),
})

const nodePoolSchema = z.object({
  apiVersion: z.string().startsWith('karpenter.sh/'),
  kind: z.literal('NodePool'),
  spec: z.object({
    template: z.object({
      metadata: z
        .object({ labels: z.record(z.string(), z.coerce.string()).default({}) })
        .prefault({}),
      spec: z.object({
        requirements: z.array(requirementSchema).default([]),
        taints: z.array(taintSchema).catch([]),
      }),
    }),
  }),
})

/** Whether a label has one value for each zone, such as `zone`, `az` or a zone's id. */
export function followsZone(key: string): boolean {
  return /(^|[/._-])(az|(availability)?zone(-?id)?)$/i.test(key)
}

/** The NodePools of Karpenter and the node groups of eksctl among these objects. */
export function knownPools(objects: readonly ManifestObject[]): KnownPool[] {
  return [...karpenterPools(objects), ...objects.flatMap(eksctlPools)]
}

/** Whether an object defines nodes that no known pool describes, or keeps all nodes in fewer than three zones. */
export function mayLimitNodes(one: ManifestObject): boolean {
  const { kind = '' } = one.object
  if (isClusterConfig(one)) return mostZonesOf(one) < 3
  if (/^(Node(Group|Pool)|InstanceGroup|Machine(Deployment|Pool|Set)|Provisioner)$/i.test(kind))
    return karpenterPools([one]).length === 0
  const subnets = kind.endsWith('NodeClass') ? listAt(one.object, 'spec.subnetSelectorTerms') : []
  return subnets.length > 0 && subnets.length < 3 && subnets.every((term) => textAt(term, 'id'))
}

export function karpenterPools(objects: readonly ManifestObject[]): KnownPool[] {
  return objects.flatMap(({ object, origin }) => {
    const template = nodePoolSchema.safeParse(object).data?.spec.template
    if (!template) return []
    const { requirements, taints } = template.spec
    const chosen = requirements.flatMap(({ key, operator, values }) =>
      operator === 'In' ? values.map((value) => [key, value] as const) : [],
    )
    const fixed = { ...template.metadata.labels, [NODE_POOL_LABEL]: object.metadata.name }
    return {
      name: object.metadata.name,
      origin,
      taints,
      labels: [...Object.entries(fixed), ...chosen],
      zones: requirements.filter(({ key }) => followsZone(key)),
    }
  })
}

/** For each alternative of a pod's node selection, the pools that it asks for. Empty if it asks for no known one. */
export function poolsOf(pod: V1Pod, pools: readonly KnownPool[]): KnownPool[][] {
  const has = ({ labels }: KnownPool, demand: V1NodeSelectorRequirement): boolean =>
    labels.some(([key, value]) => key === demand.key && meets({ [key]: value }, demand))
  const isDefined = ({ key, operator, values = [] }: V1NodeSelectorRequirement): boolean =>
    operator === 'Exists'
      ? pools.some((pool) => has(pool, { key, operator }))
      : operator === 'In' &&
        values.every((value) => pools.some((pool) => has(pool, { key, operator, values: [value] })))
  return requiredOf(pod, choosesNodes).map((term) => {
    const demands = term.filter(isDefined)
    return demands.length === 0
      ? []
      : pools.filter(
          (pool) => demands.every((one) => has(pool, one)) && toleratesAll(pod, { spec: pool }),
        )
  })
}

/** Whether a pod asks for nodes with a label that only some pools give them. */
export function selectsNodes(pod: V1Pod): boolean {
  return requiredOf(pod, choosesNodes).every((term) => term.some(demandsLabel))
}

/** The labels of pools that a pod asks for, for a message. */
export function selectionOf(pod: V1Pod): string {
  const labels = requiredOf(pod, choosesNodes)
    .flat()
    .filter(demandsLabel)
    .map(({ key, values }) => (values ? `${key}=${values.join(' or ')}` : key))
  return [...new Set(labels)].join(', ')
}

/**
 * The pools that may take a pod in some cluster, if they have fewer than three zones there and `tieToPools` doesn't
 * show that. It ties no pod that selects nothing, counts no nodes, and joins the pools of all clusters.
 */
export function narrowPoolsOf(pod: V1Pod, pools: readonly KnownPool[]): KnownPool[] {
  const selected = poolsOf(pod, pools).flat()
  const open = selectsNodes(pod)
    ? selected
    : pools.filter((pool) => toleratesAll(pod, { spec: pool }))
  const countNamed = (some: readonly KnownPool[]): number => {
    const named = some.map(zonesOfPool)
    return named.every(Boolean) ? new Set(named.flat()).size : Infinity
  }
  const applied = Math.min(3, selected.length > 0 ? countNamed(selected) : Infinity)
  const clusters = new Set(open.flatMap(({ cluster }) => cluster ?? []))
  return (clusters.size > 0 ? [...clusters] : [undefined]).flatMap((name) => {
    const some = open.filter(({ cluster = name }) => cluster === name)
    const most = some.reduce((sum, { mostZones = Infinity }) => sum + mostZones, 0)
    return Math.min(countNamed(some), most) < applied ? some : []
  })
}

function demandsLabel({ operator }: V1NodeSelectorRequirement): boolean {
  return operator === 'In' || operator === 'Exists'
}

function choosesNodes(key: string): boolean {
  return !OF_ANY_NODE.test(key) && !isZoneOrIdKey(key)
}

/** Gives a planned pod the zones of its pools as a node affinity, so that every rule sees them. */
export function tieToPools(pod: V1Pod, pools: readonly KnownPool[]): void {
  const asked = poolsOf(pod, pools)
  if (!pod.spec || asked.flat().every(({ zones }) => zones.length === 0)) return
  const { affinity } = pod.spec
  const terms =
    affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms
  const nodeSelectorTerms = (terms ?? [{}]).flatMap(
    (term, at): V1NodeSelectorTerm[] | V1NodeSelectorTerm =>
      asked[at]?.length
        ? asked[at].map(({ zones }) => ({
            matchExpressions: [...(term.matchExpressions ?? []), ...zones],
          }))
        : term,
  )
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } }
  pod.spec.affinity = Object.assign({}, affinity, { nodeAffinity })
}

/** The names or ids of a pool's zones. Only `In` names any, so it is undefined for a pool without that. */
export function zonesOfPool({ zones }: KnownPool): string[] | undefined {
  return zones
    .filter(({ operator }) => operator === 'In')
    .map(({ key, values = [] }) =>
      values.filter((value) =>
        zones.every((one) => one.key !== key || meets({ [key]: value }, one)),
      ),
    )
    .toSorted((a, b) => a.length - b.length)[0]
}

/** Whether a pool has fewer than three zones. */
export function isNarrow(pool: KnownPool): boolean {
  return (zonesOfPool(pool)?.length ?? Infinity) < 3
}

/** Whether it has fewer than three, or may have because it excludes some. */
export function mayBeNarrow(pool: KnownPool): boolean {
  const excludes = pool.zones.some(({ operator }) => operator === 'NotIn')
  return zonesOfPool(pool) === undefined ? excludes : isNarrow(pool)
}
