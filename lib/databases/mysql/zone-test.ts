import { hostOf } from '../../kube/workload.ts'
import { InconclusiveError } from '../../model/errors.ts'
import type { ScenarioContext } from '../../scenario/context.ts'
import type { TestedDatabase } from '../../scenario/zone-test/tested-database.ts'
import { applicationRoute, type ApplicationRoute } from '../sql-zones/application-route.ts'
import { askBriefly } from '../sql-zones/ask-briefly.ts'
import { LATEST_SHARE } from '../sql/load-schema.ts'
import { outside, type Placed, placedServers } from '../sql-zones/placed.ts'
import { makeTablesEverywhere } from './clients.ts'
import { connectionWith } from './connections.ts'
import { readServer, readServers } from './database.ts'
import { commitWait, semisyncStatus } from './driver/semisync.ts'
import { commitsWait, groupRisks, nobodyPromoted, notExpelled, replicaRisks } from './risks.ts'

/** MySQL in the test of each zone. */
export const mysqlZoneTest: TestedDatabase = {
  isSharded: false,

  async review(context) {
    const deployment = await context.deployment()
    const { servers, primary, hasOneWriter, isGroup, route } = await inspect(context)
    const risks = isGroup
      ? groupRisks(servers, deployment.workload)
      : replicaRisks(
          primary,
          servers.filter((server) => server !== primary),
          await commitWait(await connectionWith(context, deployment, primary.pod)),
        )
    return {
      ...(hasOneWriter ? { primary: primary.pod } : {}),
      risks: [...risks, ...route.risks],
      conditions: route.conditions,
    }
  },

  async prepareClients(context) {
    const { primary, route } = await inspect(context)
    await makeTablesEverywhere(context, primary.pod, [])
    const { access, addresses } = route
    return { access: { system: 'mysql', ...access }, latestShare: LATEST_SHARE, addresses }
  },

  async diagnose(context, zone) {
    const deployment = await context.deployment()
    const servers = await placedServers(deployment)
    const left = outside(zone, servers)
    // The connections of the review are still open, also if a server accepts no more.
    const asked = left.map(({ pod }) =>
      askBriefly(pod, async () => {
        const connection = await connectionWith(context, deployment, pod)
        return { ...(await readServer(connection)), semisync: await semisyncStatus(connection) }
      }),
    )
    const views = (await Promise.all(asked)).filter((view) => view !== undefined)
    const members = views.flatMap((view) => view.members)
    if (members.length > 0) {
      const risks = groupRisks(servers, deployment.workload)
      const hit = risks.filter(({ zones }) => zones?.includes(zone))
      if (hit.length > 0)
        return hit.map(({ id, reason, fix }) => ({ id, reason, fix, isFinal: true }))
      const waits = members.some(({ state, isPrimary }) => isPrimary && state === 'UNREACHABLE')
      return waits ? [notExpelled(zone)] : []
    }
    const writer = views.find(({ facts }) => !facts.isReadOnly)
    if (writer) return (writer.semisync?.waiting ?? 0) > 0 ? [commitsWait(writer.pod)] : []
    return left.length > 0 && views.length === left.length ? [nobodyPromoted(left)] : []
  },
}

interface Inspection {
  readonly servers: readonly Placed[]
  /** The first of the servers that take writes. */
  readonly primary: Placed
  readonly hasOneWriter: boolean
  readonly isGroup: boolean
  readonly route: ApplicationRoute
}

async function inspect(context: ScenarioContext): Promise<Inspection> {
  const deployment = await context.deployment()
  const views = await readServers(context, deployment)
  const writers = views.filter(({ facts }) => !facts.isReadOnly).map(({ pod }) => pod)
  const servers = await placedServers(deployment)
  const primary = servers.find(({ pod }) => writers.includes(pod))
  if (!primary) throw new InconclusiveError('No server takes writes.')
  const isGroup = views.some(({ members }) => members.length > 0)
  const { sets } = deployment.workload
  // If the replicas have their own StatefulSet, it is the last one.
  const { governingService: all } = sets.at(-1) ?? sets[0]
  const otherwise = { writesTo: isGroup ? all : hostOf({ sets }, primary.pod), readsFrom: all }
  const route = await applicationRoute(context, { writers, otherwise })
  return { servers, primary, hasOneWriter: writers.length === 1, isGroup, route }
}
