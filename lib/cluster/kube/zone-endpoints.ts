import type { V1Endpoint, V1EndpointSlice, V1Pod, V1Service } from '@kubernetes/client-node'
import type { Cluster } from './client/cluster.ts'
import { isPodReady } from './pod-state.ts'

const SERVICE_NAME = 'kubernetes.io/service-name'

/** The slices that Kubernetes makes from the selectors of a namespace's Services. */
export async function readSlices(
  { discovery }: Cluster,
  namespace: string,
): Promise<V1EndpointSlice[]> {
  const labelSelector = 'endpointslice.kubernetes.io/managed-by=endpointslice-controller.k8s.io'
  return (await discovery.listNamespacedEndpointSlice({ namespace, labelSelector })).items
}

/** The names of the Services with a ready endpoint in a zone. */
export interface ServicesInZone {
  /** Those that have one in another zone too. */
  readonly spread: readonly string[]
  readonly onlyThere: readonly string[]
}

export function servicesInZone(slices: readonly V1EndpointSlice[], zone: string): ServicesInZone {
  const there = [...readyEndpoints(slices)].filter(([, all]) =>
    all.some((one) => one.zone === zone),
  )
  const { spread = [], onlyThere = [] } = Object.groupBy(there, ([, all]) =>
    all.every((one) => one.zone === zone) ? 'onlyThere' : 'spread',
  )
  return { spread: spread.map(([name]) => name), onlyThere: onlyThere.map(([name]) => name) }
}

/** The Ready pods that a Service selects and doesn't lead to, each as `POD in SERVICE`. */
export function missingEndpoints(
  slices: readonly V1EndpointSlice[],
  services: readonly V1Service[],
  pods: readonly V1Pod[],
): string[] {
  const ready = readyEndpoints(slices)
  return services.flatMap(({ metadata: { name = '' } = {}, spec }) => {
    const endpoints = ready.get(name)
    const selector = Object.entries(spec?.selector ?? {})
    if (!endpoints || selector.length === 0) return []
    return pods
      .filter((pod) => isPodReady(pod) && pod.metadata?.deletionTimestamp === undefined)
      .filter(({ metadata }) => selector.every(([key, value]) => metadata?.labels?.[key] === value))
      .filter(
        ({ metadata }) => !endpoints.some(({ targetRef }) => targetRef?.uid === metadata?.uid),
      )
      .map(({ metadata }) => `${metadata?.name} in ${name}`)
  })
}

/** By the name of their Service, which may have several slices. */
function readyEndpoints(slices: readonly V1EndpointSlice[]): Map<string, V1Endpoint[]> {
  const byService = Map.groupBy(slices, ({ metadata }) => metadata?.labels?.[SERVICE_NAME] ?? '')
  return new Map(
    [...byService].map(([name, own]) => [
      name,
      own
        .flatMap(({ endpoints }) => endpoints ?? [])
        .filter(({ conditions }) => conditions?.ready !== false),
    ]),
  )
}
