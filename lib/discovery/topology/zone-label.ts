/** Kubernetes gives a pod the zone of its node as a label only from 1.35 on. */
import type { V1Container, V1EnvVar, V1PodTemplateSpec } from '@kubernetes/client-node'
import { lacksPodZoneLabels } from '../../base/model/kubernetes-version.ts'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import type { Part } from './parts.ts'
import type { ClusterView } from './read-cluster.ts'
import type { Configuration } from '../server-config/configuration.ts'
import { expanded } from '../server-config/variables.ts'

export const ZONE_FIELD = `metadata.labels['${ZONE_LABEL}']`

const isZone = ({ valueFrom }: V1EnvVar): boolean => valueFrom?.fieldRef?.fieldPath === ZONE_FIELD

/** Into a variable, or into a file. */
export function readsZoneLabel({ template: { spec } }: Part): boolean {
  return JSON.stringify(spec ?? {}).includes(ZONE_FIELD)
}

/** Live pods decide, because one that is older than an upgrade lacks it, and a webhook may add it. */
export function lacksZoneLabel({ members }: Part, view: ClusterView): boolean {
  if (view.isPlanned) return lacksPodZoneLabels(view.kubernetes ?? '')
  return members.some(({ pod }) => pod?.spec?.nodeName && !pod.metadata?.labels?.[ZONE_LABEL])
}

/** Its template, with the value that a variable really gets if Kubernetes doesn't set that label. */
export function withRealZone(part: Part, view: ClusterView): V1PodTemplateSpec {
  const { spec, metadata = {} } = part.template
  if (!spec || !lacksZoneLabel(part, view) || !readsZoneLabel(part)) return part.template
  const value = (part.kind === 'StatefulSet' && metadata.labels?.[ZONE_LABEL]) || ''
  const resolve = (containers: readonly V1Container[] = []): V1Container[] =>
    containers.map(({ env = [], ...rest }) => ({
      ...rest,
      env: env.map((one) => (isZone(one) ? { name: one.name, value } : one)),
    }))
  const [containers, initContainers] = [resolve(spec.containers), resolve(spec.initContainers)]
  return { metadata, spec: Object.assign({}, spec, { containers, initContainers }) }
}

/** Whether a value surely has that label in it. A `$(NAME)` that Kubernetes has left stays as it is. */
export function holdsZone(value: string, config: Configuration): boolean {
  // An init container may hand it over in a file.
  const [, file = ''] = /\$\(cat (\S+)\)/.exec(value) ?? []
  const writers = config.shellCommands('start').filter(({ redirects }) => redirects.includes(file))
  if (writers.some((one) => one.variables.some((read) => read.value.includes(ZONE_FIELD))))
    return true
  const variables = config.pods.flatMap((pod) => pod.variables)
  return !/\$\(\w+\)/.test(value) && expanded(value, variables).includes(ZONE_FIELD)
}
