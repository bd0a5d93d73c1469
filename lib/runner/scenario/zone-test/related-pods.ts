import { existingPods } from '../../../discovery/existing/existing-pods.ts'
import type { Dependency, Topology } from '../../../base/model/topology.ts'
import type { PodRole, Roles } from '../../../base/model/zone-map.ts'
import { discover } from '../../../discovery/topology/discover.ts'
import { readCluster } from '../../../discovery/topology/read-cluster.ts'
import { readDetails } from '../../../discovery/topology/read-details.ts'
import type { ScenarioContext } from '../context.ts'

/** The names of the database's pods, and of those that it or its clients need. */
export async function relatedPods(context: ScenarioContext): Promise<string[]> {
  return (await relatedRoles(context)).map(({ name }) => name)
}

/** What the map of the zones shows of the workloads that a database needs. */
const MAPPED: Partial<Record<Dependency['role'], PodRole>> = {
  proxy: 'proxy',
  operator: 'operator',
  promoter: 'operator',
}

/** The same pods, with their roles. Only those with a role have their node, so that the map leaves out the DNS. */
export async function relatedRoles(context: ScenarioContext): Promise<Roles['pods']> {
  const { own, topologies } = await discoverRelated(context)
  const needed = topologies.flatMap(({ members, dependencies = [] }): Roles['pods'] => [
    ...members.map(({ name, node, votes }): Roles['pods'][number] => ({
      name,
      node,
      roles: votes.value > 0 ? ['voter'] : [],
    })),
    ...dependencies.flatMap(({ role, pods }) => {
      const mapped = MAPPED[role]
      return pods.map(({ name, node }) =>
        mapped ? { name, node, roles: [mapped] } : { name, roles: [] },
      )
    }),
  ])
  return [...own.map((name) => ({ name, roles: [] })), ...needed]
}

/** The names of the pods of each proxy in front of the database. */
export async function relatedProxies(context: ScenarioContext): Promise<string[][]> {
  return (await discoverRelated(context)).topologies
    .flatMap(({ dependencies = [] }) => dependencies.filter(({ role }) => role === 'proxy'))
    .map(({ pods }) => pods.map(({ name }) => name))
}

async function discoverRelated(
  context: ScenarioContext,
): Promise<{ own: string[]; topologies: Topology[] }> {
  const {
    run: { cluster },
    databaseNamespace: namespace,
  } = context
  const deployment = await context.deployment()
  const { found, owned } = deployment
  const pods = found ? await existingPods(cluster, found) : await deployment.pods()
  const own = pods.flatMap(({ metadata }) => metadata?.name ?? [])
  const view = await readDetails(cluster, await readCluster(cluster, namespace), namespace, {
    withWebhooks: false,
  })
  const topologies = discover(view, false)
    .filter((database) => database.namespace === namespace)
    // A second database in the user's manifests is usually a store that the first one needs.
    .filter(({ members }) => owned !== undefined || members.some(({ name }) => own.includes(name)))
    .map(({ topology }) => topology)
  return { own, topologies }
}
