import { existingPods } from '../../../discovery/existing/existing-pods.ts'
import type { Topology } from '../../../base/model/topology.ts'
import { discover } from '../../../discovery/topology/discover.ts'
import { readCluster } from '../../../discovery/topology/read-cluster.ts'
import { readDetails } from '../../../discovery/topology/read-details.ts'
import type { ScenarioContext } from '../context.ts'

/** The names of the database's pods, and of those that it or its clients need. */
export async function relatedPods(context: ScenarioContext): Promise<string[]> {
  const { own, topologies } = await discoverRelated(context)
  const needed = topologies.flatMap(({ members, dependencies = [] }) =>
    [members, ...dependencies.map((one) => one.pods)].flat(),
  )
  return [...own, ...needed.map(({ name }) => name)]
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
