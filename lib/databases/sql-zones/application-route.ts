import { isPodReady } from '../../kube/pod-state.ts'
import { zoneOfNode } from '../../kube/volume-affinity.ts'
import { InconclusiveError } from '../../model/errors.ts'
import type { ZoneTest } from '../../model/zone-trial.ts'
import type { ScenarioContext } from '../../scenario/context.ts'
import type { Deployment } from '../../scenario/deployment/deployment.ts'
import { pollOrLast } from '../../std/poll.ts'
import { chooseEntrances, type ChosenEntrances } from './choose-entrances.ts'
import { entranceRisks } from './entrance-risks.ts'
import { type Entrance, entrancesOf, isBehind, serviceHost } from './entrances.ts'
import { routeConditions } from './route-conditions.ts'
import { LATEST_SHARE } from '../sql/load-schema.ts'
import { OPERATION_DEADLINE_MS, type SqlAccess } from '../sql/operation-client.ts'
import type { Placed } from '../../model/database-definition.ts'

/** How an application reaches the database, and what that means for the answer. */
export interface ApplicationRoute extends Pick<ZoneTest, 'addresses' | 'conditions' | 'risks'> {
  readonly access: SqlAccess
  /** The share of the reads that go where writes go; 0 if all do. */
  readonly latestShare: number
}

interface RouteOptions {
  /** The pods that take writes. */
  readonly writers: readonly string[]
  /** The host to use if no Service fits; empty if there is none. */
  readonly otherwise: string
  /** Adds what the database knows about an entrance. */
  readonly refine?: (entrance: Entrance) => Promise<Entrance>
}

type Choice = ChosenEntrances & Pick<RouteOptions, 'otherwise'>

/** An application doesn't get another address after a failover, so the first choice stays. */
const choices = new WeakMap<Deployment, Choice>()

/**
 * Finds the route in the cluster, and waits until its proxies are Ready.
 *
 * @throws InconclusiveError if they don't get Ready, or if the settings name an unknown Service
 */
export async function applicationRoute(
  context: ScenarioContext,
  options: RouteOptions,
): Promise<ApplicationRoute> {
  const deployment = await context.deployment()
  const { namespace, port } = deployment.workload
  const choice = choices.get(deployment) ?? (await choose(context, deployment, options))
  choices.set(deployment, choice)
  const { writes, reads, otherwise } = choice
  const proxies = [writes, reads].flatMap((one) => (one && one.leadsTo !== 'servers' ? [one] : []))
  const searches = writes === undefined && !otherwise.includes('.')
  const podsBehind = await awaitProxies(context, namespace, proxies)
  return {
    access: {
      writesTo: serviceHost(writes ?? { service: otherwise }, namespace),
      ...(reads && { readsFrom: serviceHost(reads, namespace) }),
      port: writes?.port ?? port,
      deadlineMs: OPERATION_DEADLINE_MS,
      application: { readPort: reads?.port ?? port, isProxied: proxies.length > 0 },
    },
    latestShare: reads ? LATEST_SHARE : 0,
    addresses: { writes: writes?.name ?? otherwise, reads: (reads ?? writes)?.name ?? otherwise },
    conditions: [
      ...routeConditions(choice),
      ...(searches
        ? [`Clients tried each address of ${otherwise} until a server took writes.`]
        : []),
    ],
    risks: entranceRisks(choice, podsBehind),
  }
}

async function choose(
  { run: { cluster } }: ScenarioContext,
  deployment: Deployment,
  { writers, otherwise, refine }: RouteOptions,
): Promise<Choice> {
  const { namespace, port } = deployment.workload
  const servers = (await deployment.pods()).map(({ metadata }) => metadata?.name ?? '')
  const { items } = await cluster.core.listNamespacedService({ namespace })
  const services = items.filter(
    ({ metadata }) => deployment.found?.services.includes(metadata?.name ?? '') ?? true,
  )
  const needsSlices = services.some(({ spec }) => !spec?.selector && spec?.clusterIP)
  const slices = needsSlices
    ? (await cluster.discovery.listNamespacedEndpointSlice({ namespace })).items
    : []
  const { items: pods } = await cluster.core.listNamespacedPod({ namespace })
  const found = entrancesOf({ services, slices, pods, servers, port })
  const all = refine ? await Promise.all(found.map((one) => refine(one))) : found
  const chosen = chooseEntrances(all, { servers, writers }, deployment.access)
  if (!chosen.writes && otherwise === '') {
    throw new InconclusiveError(
      `No Service in ${namespace} leads only to servers that take writes.`,
      {
        hint: 'Name the Service of your applications in the setting writesTo.',
      },
    )
  }
  return { ...chosen, otherwise }
}

/** @returns the pods that are then behind an entrance */
async function awaitProxies(
  { run: { cluster } }: ScenarioContext,
  namespace: string,
  proxies: readonly Entrance[],
): Promise<(entrance: Entrance) => Placed[]> {
  const { items: nodes } = await cluster.core.listNode()
  const zones = new Map(nodes.map((node) => [node.metadata?.name, zoneOfNode(node)]))
  let podsBehind: (entrance: Entrance) => (Placed & { readonly isReady: boolean })[] = noPods
  const [late] = await pollOrLast(
    { what: 'the pods of the proxy to be Ready', budget: 'podReady' },
    async () => {
      const { items } = await cluster.core.listNamespacedPod({ namespace })
      podsBehind = ({ selector, pods }) =>
        items.flatMap((pod) => {
          const zone = zones.get(pod.spec?.nodeName)
          const name = pod.metadata?.name ?? ''
          const isListed = Object.keys(selector).length > 0 || pods.includes(name)
          if (zone === undefined || !isListed || !isBehind(selector, pod)) return []
          return [{ pod: name, zone, isReady: isPodReady(pod) }]
        })
      return proxies.flatMap((proxy) => {
        const pods = podsBehind(proxy)
        return pods.length > 0 && pods.every(({ isReady }) => isReady) ? [] : [proxy.service]
      })
    },
    ({ length }) => length === 0,
  )
  if (late === undefined) return podsBehind
  throw new InconclusiveError(`The pods behind the Service ${late} did not get Ready.`, {
    hint: 'If your applications use another Service, name it in the settings writesTo and readsFrom.',
  })
}

const noPods = (): never[] => []
