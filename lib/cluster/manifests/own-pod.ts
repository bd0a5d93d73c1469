import type {
  V1Container,
  V1ObjectMeta,
  V1Pod,
  V1PodSpec,
  V1SecurityContext,
} from '@kubernetes/client-node'
import type { PodSettings } from '../../base/model/pod-settings.ts'
import type { PullRules } from '../../base/model/target.ts'
import { quantityOf } from '../kube/quantity.ts'
import { withPulls } from './transform/pulls.ts'

/** The user's settings for the pods that zonefall makes itself. A target has both fields. */
export interface PodRules {
  readonly pulls?: PullRules | undefined
  readonly ownPods?: PodSettings | undefined
}

/** What the Pod Security level `restricted` demands of a container. */
export const RESTRICTED: V1SecurityContext = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  runAsNonRoot: true,
  runAsUser: 1000,
  seccompProfile: { type: 'RuntimeDefault' },
}

/** Policies often demand these fields. The requests are tiny, so that a pod fits on a full node. */
const RESOURCES = { requests: { cpu: '1m', memory: '16Mi' }, limits: { memory: '512Mi' } }

/** One of zonefall's own pods, with the user's settings. */
export function ownPod<Metadata extends V1ObjectMeta>(
  metadata: Metadata,
  spec: Readonly<V1PodSpec>,
  { pulls = {}, ownPods = {} }: PodRules,
): V1Pod & { metadata: Metadata } {
  const containers = spec.containers.map((one) => withLimits(withResources(one, ownPods), ownPods))
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: withMetadata(metadata, ownPods),
    spec: withPulls({ ...spec, containers }, pulls),
  }
}

/** Adds the labels and annotations of the settings. They replace none that the pod has. */
export function withMetadata<Metadata extends Readonly<V1ObjectMeta>>(
  metadata: Metadata,
  { labels, annotations }: PodSettings,
): Metadata {
  return {
    ...metadata,
    ...(labels && { labels: { ...labels, ...metadata.labels } }),
    ...(annotations && { annotations: { ...annotations, ...metadata.annotations } }),
  }
}

function withResources(
  container: Readonly<V1Container>,
  { resources: given }: PodSettings,
): V1Container {
  const { requests, limits = RESOURCES.limits } = container.resources ?? {}
  const memory = given?.requests?.['memory'] ?? '0'
  const isAboveLimit = quantityOf(memory) > quantityOf(limits['memory'] ?? memory)
  return {
    ...container,
    resources: {
      requests: { ...RESOURCES.requests, ...requests, ...given?.requests },
      limits: { ...limits, ...(isAboveLimit && { memory }), ...given?.limits },
    },
  }
}

/** A lower limit on CPU would slow a client or a server, which looks like downtime. */
const DEMANDED = { cpu: '1', memory: '1Gi' }

/** Adds the limits that the namespace demands and the container lacks. */
export function withLimits(
  container: Readonly<V1Container>,
  { demandedLimits = [] }: PodSettings,
): V1Container {
  const [requests, limits] = [
    { ...container.resources?.requests },
    { ...container.resources?.limits },
  ]
  const lacking = demandedLimits.filter((resource) => limits[resource] === undefined)
  for (const resource of lacking) {
    // Without a request, the container would ask for its whole limit.
    const request = (requests[resource] ??= RESOURCES.requests[resource])
    const isHigher = quantityOf(request) > quantityOf(DEMANDED[resource])
    limits[resource] = isHigher ? request : DEMANDED[resource]
  }
  return lacking.length === 0 ? container : { ...container, resources: { requests, limits } }
}
