import type { V1Node, V1NodeSelectorRequirement, V1Pod } from '@kubernetes/client-node'
import { z } from 'zod'
import type { Scope } from '../../../base/model/target.ts'
import {
  HOSTNAME_LABEL,
  JOINED_LABEL,
  NO_SCALE_UP,
  NODE_POOL_LABEL,
} from '../../kube/autoscalers.ts'
import type { ManifestObject } from '../manifest-object.ts'
import { isPodSpec, mapObjects } from './map-objects.ts'
import { operatorKindOf } from '../operator-objects.ts'
import { meets } from '../../kube/volume-affinity.ts'

const list = z.array(z.unknown()).optional()
const termSchema = z.looseObject({ matchExpressions: list, matchFields: list })
const affinitySchema = z.looseObject({
  nodeAffinity: z
    .looseObject({
      requiredDuringSchedulingIgnoredDuringExecution: z
        .looseObject({ nodeSelectorTerms: z.array(termSchema) })
        .nullish(),
    })
    .nullish(),
})

const metadataSchema = z.looseObject({ annotations: z.looseObject({}).nullish() })

type Placement = Pick<Scope, 'label' | 'autoscalers' | 'growing' | 'tolerated'>

/** A node must meet one of these lists to take pods of the run. Karpenter makes no such node. */
function alternativesOf({ label, autoscalers, growing }: Placement): V1NodeSelectorRequirement[][] {
  const isTied = label?.key === HOSTNAME_LABEL
  const avoidsKarpenter = autoscalers?.includes('Karpenter') && !isTied
  const present = [
    ...(label === undefined ? [] : [{ key: label.key, operator: 'In', values: [...label.values] }]),
    ...(avoidsKarpenter ? [{ key: NODE_POOL_LABEL, operator: 'DoesNotExist' }] : []),
  ]
  return isTied && growing ? [present, [{ key: JOINED_LABEL, operator: 'Exists' }]] : [present]
}

/** Whether the node affinity of the run's pods allows this node. */
export function takesRunPods({ metadata }: V1Node, scope: Placement): boolean {
  return alternativesOf(scope).some((all) => all.every((one) => meets(metadata?.labels ?? {}, one)))
}

/** The alternatives that a pod accepts as a node's labels, without what ties it to the run's present nodes. */
export function selectionOf({ spec }: V1Pod): V1NodeSelectorRequirement[][] {
  const always = Object.entries(spec?.nodeSelector ?? {}).map(([key, value]) => ({
    key,
    operator: 'In',
    values: [value],
  }))
  const required = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution
  const terms = (required?.nodeSelectorTerms ?? [{}]).map((term) => term.matchExpressions ?? [])
  const isJoined = ({ key }: V1NodeSelectorRequirement): boolean => key === JOINED_LABEL
  // Each term with that label has a twin with the host names.
  const untied = terms.filter((term) => term.some(isJoined))
  return (untied.length > 0 ? untied : terms).map((term) => [
    ...always,
    ...term.filter((one) => !isJoined(one)),
  ])
}

/** A pod's spec that also tolerates the taints that the consent allows. */
export function tolerating<Spec extends object>(
  spec: Spec,
  { tolerated: taints = [] }: Placement = {},
): Spec {
  const own: unknown = Reflect.get(spec, 'tolerations') ?? []
  return taints.length === 0 || !Array.isArray(own)
    ? spec
    : { ...spec, tolerations: [...own, ...taints] }
}

/** A pod's metadata that keeps Cluster Autoscaler from adding a node for it. */
export function withoutScaleUp<Metadata>(metadata: Metadata, scope: Placement = {}): Metadata {
  const { data } = metadataSchema.safeParse(metadata ?? {})
  if (data === undefined || !scope.autoscalers?.includes('Cluster Autoscaler')) return metadata
  return { ...metadata, annotations: { ...data.annotations, ...NO_SCALE_UP } }
}

/** A pod's spec that keeps it on the nodes in scope. Its own node affinity still applies. */
export function inScope<Spec extends { readonly affinity?: unknown }>(
  spec: Spec,
  scope: Placement = {},
): Spec {
  const alternatives = alternativesOf(scope)
  if (alternatives.flat().length === 0) return spec
  const { data: affinity } = affinitySchema.safeParse(spec.affinity ?? {})
  // The API server refuses such an affinity, and says what is wrong with it.
  if (affinity === undefined) return spec
  const { nodeAffinity } = affinity
  const own = nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms
  // A node needs to match only one term, so each term gets the expression.
  const nodeSelectorTerms =
    own?.flatMap((term) => {
      const { matchExpressions = [], matchFields = [] } = term
      // An empty term matches no node. With the expression it would match some.
      if (matchExpressions.length + matchFields.length === 0) return term
      return alternatives.map((more) => ({
        ...term,
        matchExpressions: [...matchExpressions, ...more],
      }))
    }) ?? alternatives.map((matchExpressions) => ({ matchExpressions }))
  const required = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } }
  return { ...spec, affinity: { ...affinity, nodeAffinity: { ...nodeAffinity, ...required } } }
}

/** Manifests whose pods stay on the nodes in scope, also those that a known operator makes. */
export function manifestsInScope(
  objects: readonly ManifestObject[],
  scope: Placement | undefined,
): readonly ManifestObject[] {
  if ((scope?.label ?? scope?.autoscalers ?? scope?.tolerated) === undefined) return objects
  const annotated = (item: object, field: string): object => {
    const metadata = withoutScaleUp<unknown>(Reflect.get(item, field), scope)
    return metadata === undefined ? item : { ...item, [field]: metadata }
  }
  const change = (item: object): object => {
    if (isPodSpec(item)) return tolerating(inScope(item, scope), scope)
    const isPod = 'spec' in item && item.spec instanceof Object && isPodSpec(item.spec)
    return isPod ? annotated(item, 'metadata') : item
  }
  return objects.map(({ object, origin }) => {
    const copy: typeof object & { spec?: object } = mapObjects(object, change)
    const { podMetadataField } = operatorKindOf(copy)
    if (podMetadataField !== undefined) {
      const spec: { affinity?: object } = inScope(copy.spec ?? {}, scope)
      // Such an object has its tolerations beside its node affinity.
      if (scope?.tolerated) spec.affinity = tolerating(spec.affinity ?? {}, scope)
      copy.spec = annotated(spec, podMetadataField)
    }
    return { object: copy, origin }
  })
}
