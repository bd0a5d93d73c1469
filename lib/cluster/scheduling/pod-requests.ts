import type { V1Container, V1ContainerStatus, V1Pod } from '@kubernetes/client-node'
import { quantityOf } from '../kube/quantity.ts'

/**
 * Amounts by resource. The unit is a thousandth of a processor for `cpu`, otherwise bytes or
 * pieces.
 */
export type Amounts = ReadonlyMap<string, number>

type Quantities = Readonly<Record<string, string>>

/** Amounts in processors, bytes or pieces, not rounded yet. */
type Exact = Map<string, number>

/**
 * The resources that a pod requests, as the scheduler counts them. They are the sum of containers
 * and sidecars. An init container counts instead if it needs more, together with the sidecars that
 * started before it. Requests for the whole pod replace that sum. The overhead of the runtime is
 * added. A limit replaces a missing request. While a running pod is being resized, the larger
 * amounts count. Rules: `PodRequests` in k8s.io/component-helpers/resource and `SetDefaults_Pod` in
 * kubernetes/pkg/apis/core/v1.
 *
 * @param pod a pod, or the template of one, in which the API server has not set any defaults yet
 */
export function requestsOf(pod: Pick<V1Pod, 'spec' | 'status'>): Amounts {
  const sum = ofContainers(pod)
  for (const [resource, amount] of ofWholePod(pod)) sum.set(resource, amount)
  add(sum, exact(pod.spec?.overhead))
  return new Map([...sum].map(([resource, amount]) => [resource, rounded(resource, amount)]))
}

/** Converts a quantity of a resource to the unit of `Amounts`, rounded up as the scheduler does. */
export function amountOf(resource: string, quantity = '0'): number {
  return rounded(resource, quantityOf(quantity))
}

function rounded(resource: string, amount: number): number {
  // A sum like 0.1 + 0.2 is slightly too large. That must not round it up.
  return Math.max(0, Math.ceil((resource === 'cpu' ? amount * 1000 : amount) - 1e-6))
}

function ofContainers(pod: Pick<V1Pod, 'spec' | 'status'>): Exact {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {}
  const statuses = new Map(
    [...containerStatuses, ...initContainerStatuses].map((status) => [status.name, status]),
  )
  const running = (container: V1Container): Exact => {
    const asked = ofContainer(container)
    const status = statuses.get(container.name)
    return status?.resources ? whileResized(pod, asked, status) : asked
  }
  const sum: Exact = new Map()
  for (const container of pod.spec?.containers ?? []) add(sum, running(container))
  const sidecars: Exact = new Map()
  const most: Exact = new Map()
  for (const container of pod.spec?.initContainers ?? []) {
    if (container.restartPolicy === 'Always') {
      const asked = running(container)
      add(sum, asked)
      add(sidecars, asked)
      raise(most, sidecars)
    } else {
      const asked = ofContainer(container)
      add(asked, sidecars)
      raise(most, asked)
    }
  }
  raise(sum, most)
  return sum
}

function ofContainer({ resources }: V1Container): Exact {
  return exact({ ...resources?.limits, ...resources?.requests })
}

/** The requests for the pod as a whole. They replace the sum of its containers. */
function ofWholePod({ spec, status }: Pick<V1Pod, 'spec' | 'status'>): Exact {
  const asked = exact(spec?.resources?.requests)
  const limits = exact(spec?.resources?.limits)
  if (asked.size + limits.size === 0) return asked
  const sum = [...ofContainers(spec ? { spec } : {})]
  const pages = sum.filter(([resource]) => isHugePages(resource) && !asked.has(resource))
  if (limits.size + pages.length > 0) {
    // If there is any limit, the API server sets the missing requests. It takes the sum of the
    // containers, or else the limit. For huge pages the limit comes first, because they can't be
    // overcommitted.
    const others = sum.filter(([resource]) => !isHugePages(resource))
    const preset = new Map([...pages, ...limits, ...others])
    for (const [resource, amount] of preset) {
      if (!asked.has(resource)) asked.set(resource, amount)
    }
  }
  const given = status?.resources
    ? whileResized({ status }, asked, {
        resources: status.resources,
        ...(status.allocatedResources ? { allocatedResources: status.allocatedResources } : {}),
      })
    : asked
  return new Map(
    [...asked.keys()]
      .filter((resource) => ['cpu', 'memory'].includes(resource) || isHugePages(resource))
      .map((resource) => [resource, given.get(resource) ?? 0]),
  )
}

/**
 * The amounts of a container or pod that is being resized: the largest of its request, its
 * allocated amount and its actual amount.
 */
function whileResized(
  { status }: Pick<V1Pod, 'status'>,
  asked: Exact,
  { resources, allocatedResources }: Pick<V1ContainerStatus, 'resources' | 'allocatedResources'>,
): Exact {
  const pending = status?.conditions?.find(({ type }) => type === 'PodResizePending')
  const most: Exact = pending?.reason === 'Infeasible' ? new Map() : new Map(asked)
  raise(most, exact(resources?.requests))
  raise(most, exact(allocatedResources))
  return most
}

function isHugePages(resource: string): boolean {
  return resource.startsWith('hugepages-')
}

function exact(quantities: Quantities = {}): Exact {
  return new Map(Object.entries(quantities).map(([name, text]) => [name, quantityOf(text)]))
}

function add(sum: Exact, more: Exact): void {
  for (const [resource, amount] of more) sum.set(resource, (sum.get(resource) ?? 0) + amount)
}

function raise(most: Exact, other: Exact): void {
  for (const [resource, amount] of other) {
    most.set(resource, Math.max(most.get(resource) ?? 0, amount))
  }
}
