import { isDeepStrictEqual } from 'node:util'
import type {
  V1NodeSelectorRequirement,
  V1NodeSelectorTerm,
  V1Pod,
  V1PodAffinityTerm,
  V1PodSpec,
  V1StorageClass,
} from '@kubernetes/client-node'
import { z } from 'zod'
import { requirementSchema } from '../topology/known-pools.ts'
import {
  findStorageClass,
  storageClassOf,
  allowedZonesOf,
  isClass,
} from '../../cluster/kube/storage-class.ts'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { isPodSpec, mapObjects } from '../../cluster/manifests/transform/map-objects.ts'
import { isKubernetesOwn } from '../../cluster/manifests/without-nulls.ts'
import { selects } from '../../cluster/scheduling/pod-neighbours.ts'
import { withOperatorsWork } from '../recognition/operators-work.ts'
import { asStatefulSet, foreseenPods } from '../topology/foreseen-pods.ts'
import { identityOf, podsAtOnce } from '../topology/planned-pods.ts'
import { controllerLabels, NAMESPACE_LABEL } from '../topology/rule-scope.ts'

/** The equal pods of one workload. */
export interface WantedPods {
  /** `StatefulSet ring` */
  readonly owner: string
  readonly count: number
  /** The labels in which its pods differ. */
  readonly labelsOfOne?: (index: number) => Readonly<Record<string, string>> | undefined
  /** The zones that the classes of its claims allow are part of its node affinity. */
  readonly pod: V1Pod & { readonly spec: V1PodSpec }
}

const WORKLOADS = new Set([
  'StatefulSet',
  'Deployment',
  'ReplicaSet',
  'ReplicationController',
  'Job',
])

const strings = z.record(z.string(), z.coerce.string())
const claimSchema = z.object({
  metadata: z.object({ annotations: strings.optional() }).default({}),
  spec: z.object({ storageClassName: z.string().optional() }).default({}),
})
const templateSchema = z.object({
  metadata: z.object({ labels: strings.default({}) }).prefault({}),
  spec: z.custom<V1PodSpec>((value) => value instanceof Object && isPodSpec(value)),
})
const workloadSchema = z.object({
  replicas: z.int().default(1),
  parallelism: z.int().default(1),
  completions: z.int().default(Infinity),
  template: templateSchema,
  volumeClaimTemplates: z.array(claimSchema).default([]),
})

/** The pods that these objects need nodes for. A DaemonSet takes the nodes that there are. */
export function wantedPods(objects: readonly ManifestObject[]): WantedPods[] {
  const all = withOperatorsWork(objects).map(({ object }) => object)
  const classes = all.filter(isClass)
  const makers = new Map(
    all.flatMap((object) =>
      (foreseenPods(object, all)?.outlines ?? []).flatMap((outline) =>
        [outline, ...(outline.proxies ?? [])]
          .flatMap(({ groups }) => groups)
          .map((group) => [asStatefulSet(group, object.metadata), object] as const),
      ),
    ),
  )
  const namespaces = [...new Set(all.flatMap(({ metadata }) => metadata.namespace ?? []))]
  const foreseen = hintsIn([...makers.keys()])
  return [...makers.keys(), ...all].flatMap((object) => {
    const owner = `${(makers.get(object) ?? object).kind} ${object.metadata.name}`
    const written: unknown = Reflect.get(object, 'spec')
    if (!isKubernetesOwn(object.apiVersion)) return guessPods(owner, written, foreseen)
    const isPod = object.kind === 'Pod'
    const { data } = workloadSchema.safeParse(isPod ? { template: object } : written)
    if (!data || data.replicas < 1 || !(isPod || WORKLOADS.has(object.kind ?? ''))) return []
    const { metadata, spec } = data.template
    const labels = {
      ...metadata.labels,
      ...controllerLabels(object.kind ?? '', object.metadata.name),
    }
    const mounted = new Set(spec.volumes?.map((one) => one.persistentVolumeClaim?.claimName))
    const claims = all
      .filter((one) => one.kind === 'PersistentVolumeClaim' && mounted.has(one.metadata.name))
      .flatMap((one) => claimSchema.safeParse(one).data ?? [])
    const used = [...data.volumeClaimTemplates, ...claims].flatMap(
      (claim) => findStorageClass(storageClassOf(claim), classes) ?? [],
    )
    return {
      owner,
      count: object.kind === 'Job' ? podsAtOnce(data) : data.replicas,
      labelsOfOne: (index: number) => identityOf(object, `${object.metadata.name}-${index}`, index),
      pod: {
        metadata: { labels },
        spec: inZonesOf(
          used,
          inOneNamespace(spec, object.metadata.namespace === undefined ? undefined : namespaces),
        ),
      },
    }
  })
}

/**
 * A run puts all objects into one namespace. A term about other namespaces then selects no pod.
 *
 * @param used the namespaces of the objects; undefined if this one names none, so that any may be meant
 */
function inOneNamespace(spec: V1PodSpec, used: readonly string[] | undefined): V1PodSpec {
  return mapObjects(spec, (item) => {
    if (!isTerm(item)) return item
    const { namespaces = [], namespaceSelector, ...term } = item
    const applies =
      used === undefined ||
      (namespaces.length === 0 && namespaceSelector === undefined) ||
      used.some(
        (name) =>
          namespaces.includes(name) || selects(namespaceSelector, { [NAMESPACE_LABEL]: name }),
      )
    return applies ? term : { ...term, labelSelector: undefined }
  })
}

function isTerm(item: object): item is V1PodAffinityTerm {
  return 'topologyKey' in item
}

function inZonesOf(classes: readonly V1StorageClass[], spec: V1PodSpec): V1PodSpec {
  const limits = classes
    .map((one) => ({ key: ZONE_LABEL, operator: 'In', values: allowedZonesOf(one) }))
    .filter(({ values }) => values.length > 0)
  if (limits.length === 0) return spec
  const nodeSelectorTerms = termsOf(spec).map(({ matchFields = [], matchExpressions = [] }) => ({
    matchFields,
    matchExpressions: [...matchExpressions, ...limits],
  }))
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } }
  return Object.assign({}, spec, { affinity: Object.assign({}, spec.affinity, { nodeAffinity }) })
}

function termsOf({ affinity }: V1PodSpec): V1NodeSelectorTerm[] {
  return (
    affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [
      {},
    ]
  )
}

/** One of the pods of a workload, with its own labels. */
export function podOf({ pod, labelsOfOne }: WantedPods, index: number): WantedPods['pod'] {
  const labels = { ...pod.metadata?.labels, ...labelsOfOne?.(index) }
  return { metadata: { labels }, spec: pod.spec }
}

export function podsOf(wanted: WantedPods): WantedPods['pod'][] {
  return Array.from({ length: wanted.count }, (_, index) => podOf(wanted, index))
}

/** What the pods demand of a node's labels. The node must meet one of these lists. */
export function demandsOf({ pod: { spec } }: WantedPods): V1NodeSelectorRequirement[][] {
  const selected = Object.entries(strings.catch({}).parse(spec.nodeSelector)).map(
    ([key, value]) => ({
      key,
      operator: 'In',
      values: [value],
    }),
  )
  return termsOf(spec).map(({ matchExpressions = [] }) => [...selected, ...matchExpressions])
}

const quantities = z
  .record(z.string(), z.coerce.string().regex(/^[\d.]+([mkMGT]|[KMGT]i)?$/))
  .default({})
const hintsSchema = z.object({
  nodeSelector: strings.optional().catch(undefined),
  nodeSelectorTerms: z
    .array(z.object({ matchExpressions: z.array(requirementSchema) }))
    .optional()
    .catch(undefined),
  resources: z.object({ requests: quantities, limits: quantities }).optional().catch(undefined),
})

/** The size that is assumed for a database whose operator zonefall can't foresee. */
const USUAL_SERVERS = 3

type Hints = z.infer<typeof hintsSchema>

/** Operators have their own fields, but nearly all keep Kubernetes' names for these three. */
function hintsIn(written: unknown): Hints[] {
  const found: Hints[] = []
  mapObjects(written, (item) => {
    found.push(hintsSchema.parse(item))
    return item
  })
  return found
}

/** @param foreseen those of servers that are counted already. An object may also describe proxies */
function guessPods(owner: string, written: unknown, foreseen: readonly Hints[]): WantedPods[] {
  const isNew = (hints: Hints): boolean =>
    hintsSchema
      .keyof()
      .options.some(
        (key) => hints[key] && !foreseen.some((one) => isDeepStrictEqual(one[key], hints[key])),
      )
  return hintsIn(written)
    .filter(isNew)
    .flatMap(({ nodeSelector = {}, nodeSelectorTerms, resources }) => {
      const { cpu = '0', memory = '0' } = { ...resources?.limits, ...resources?.requests }
      const hasRequests = cpu !== '0' || memory !== '0'
      if (!hasRequests && !nodeSelectorTerms && Object.keys(nodeSelector).length === 0) return []
      const nodeAffinity = nodeSelectorTerms
        ? { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } }
        : {}
      const containers = [{ name: 'server', resources: { requests: { cpu, memory } } }]
      return {
        owner,
        count: USUAL_SERVERS,
        pod: { spec: { containers, nodeSelector, affinity: { nodeAffinity } } },
      }
    })
}
