import type { V1Pod, V1Service } from '@kubernetes/client-node'
import { isSubset } from '../../cluster/manifests/workload/selectors.ts'

export interface PodsAndServices {
  readonly port: number
  readonly servers: readonly V1Pod[]
  /** Its proxies, sentinels and so on. */
  readonly others: readonly V1Pod[]
  readonly services: readonly V1Service[]
}

export function selects({ spec: { selector = {} } = {} }: V1Service, pod: V1Pod): boolean {
  return Object.keys(selector).length > 0 && isSubset(selector, pod.metadata?.labels ?? {})
}

/** The port of a Service that leads to this port of a pod. */
export function portTo(service: V1Service, pod: V1Pod, port: number): number | undefined {
  if (!selects(service, pod)) return undefined
  const names = declared(pod, port).map(({ name }) => name)
  return service.spec?.ports?.find((one) => [port, ...names].includes(one.targetPort ?? one.port))
    ?.port
}

function declared({ spec }: V1Pod, port: number): { readonly name?: string }[] {
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])]
    .flatMap(({ ports = [] }) => ports)
    .filter(({ containerPort }) => containerPort === port)
}

/** The pods with a helper's port: those that declare it, or else those that a Service leads to. */
export function helperPods(layout: PodsAndServices, port: number): V1Pod[] {
  const pods = [...(port === layout.port ? [] : layout.servers), ...layout.others]
  const declaring = pods.filter((pod) => declared(pod, port).length > 0)
  if (declaring.length > 0) return declaring
  return pods.filter((pod) => layout.services.some((one) => portTo(one, pod, port) !== undefined))
}
