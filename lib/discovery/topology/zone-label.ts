/** Kubernetes gives a pod the zone of its node as a label only from 1.35 on. */
import type { V1Container, V1EnvVar, V1PodTemplateSpec } from '@kubernetes/client-node'
import { lacksPodZoneLabels } from '../../base/model/kubernetes-version.ts'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import type { Part } from './parts.ts'
import type { ClusterView } from './read-cluster.ts'

export const ZONE_FIELD = `metadata.labels['${ZONE_LABEL}']`

const isZone = ({ valueFrom }: V1EnvVar): boolean => valueFrom?.fieldRef?.fieldPath === ZONE_FIELD

export function readsZoneLabel({ template: { spec } }: Part): boolean {
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].some(({ env }) =>
    env?.some(isZone),
  )
}

/** Live pods decide, because one that is older than an upgrade lacks it, and a webhook may add it. */
export function lacksZoneLabel({ members }: Part, view: ClusterView): boolean {
  if (view.isPlanned) return lacksPodZoneLabels(view.kubernetes ?? '')
  return members.some(({ pod }) => pod?.spec?.nodeName && !pod.metadata?.labels?.[ZONE_LABEL])
}

/** Its template, with the value that a variable really gets if Kubernetes doesn't set that label. */
export function withRealZone(part: Part, view: ClusterView): V1PodTemplateSpec {
  const { spec, metadata } = part.template
  if (!spec || !readsZoneLabel(part) || !lacksZoneLabel(part, view)) return part.template
  const value = (part.kind === 'StatefulSet' && metadata?.labels?.[ZONE_LABEL]) || ''
  const resolve = (containers: readonly V1Container[] = []): V1Container[] =>
    containers.map(({ env = [], ...rest }) => ({
      ...rest,
      env: env.map((one) => (isZone(one) ? { name: one.name, value } : one)),
    }))
  const [containers, initContainers] = [resolve(spec.containers), resolve(spec.initContainers)]
  return { ...part.template, spec: { ...spec, containers, initContainers } }
}
