import { z } from 'zod'
import { InconclusiveError } from '../../model/errors.ts'
import type { ScenarioContext } from '../../scenario/context.ts'
import type { TestedDatabase } from '../../scenario/zone-test/tested-database.ts'
import { applicationRoute, type ApplicationRoute } from '../sql-zones/application-route.ts'
import { askBriefly } from '../sql-zones/ask-briefly.ts'
import { LATEST_SHARE } from '../sql/load-schema.ts'
import { outside, placedServers } from '../sql-zones/placed.ts'
import { makeTablesEverywhere } from './clients.ts'
import { connectionWith } from './connections.ts'
import { readRoles } from './database.ts'
import { commitWait, waitingCommits } from './driver/commit-wait.ts'
import { addLabStandby } from './lab-standby.ts'
import { operatorZones } from './operator.ts'
import { type ClusterState, outageCauses, standbyRisks } from './risks.ts'

const LAB_OPERATOR =
  "The lab's CloudNativePG operator ran in two zones. Yours must too: by default it has one pod, and nobody promotes a standby while that is away."

/** PostgreSQL with CloudNativePG in the test of each zone. */
export const postgresqlZoneTest: TestedDatabase = {
  isSharded: false,

  async review(context) {
    const deployment = await context.deployment()
    await addLabStandby(context)
    const roles = await readRoles(context, deployment)
    const servers = await placedServers(deployment)
    const primary = servers.find(({ pod }) => pod === roles.primary)
    if (!primary) throw new InconclusiveError('There is not exactly one primary.')
    const wait = await commitWait(await connectionWith(context, deployment, primary.pod))
    const { risks, conditions } = await routeTo(context, primary.pod)
    return {
      primary: primary.pod,
      risks: [...standbyRisks(primary, servers, wait, await readCluster(context)), ...risks],
      conditions: [...(context.run.target.kind === 'lab' ? [LAB_OPERATOR] : []), ...conditions],
    }
  },

  async prepareClients(context) {
    const { access, addresses } = await routeTo(context, await makeTablesEverywhere(context, []))
    return { access: { system: 'postgresql', ...access }, latestShare: LATEST_SHARE, addresses }
  },

  async diagnose(context, zone) {
    const deployment = await context.deployment()
    const servers = await placedServers(deployment)
    const state = await readCluster(context)
    const left = outside(zone, servers)
    const asked = left.find(({ pod }) => pod === state.primary) ?? left[0]
    if (!asked) return []
    // The connection of the review is still open, also if the server accepts no more.
    const answer = await askBriefly(asked.pod, async () => {
      const connection = await connectionWith(context, deployment, asked.pod)
      return { ...(await commitWait(connection)), waiting: await waitingCommits(connection) }
    })
    const cluster = answer?.disabledBy === undefined ? state : { ...state, requiredStandbys: 0 }
    const waiting = answer?.waiting ?? 0
    const zones = await operatorZones(context.run.cluster)
    return outageCauses({ zone, servers, cluster, waiting, operatorZones: zones })
  },
}

const poolerSchema = z.object({ spec: z.object({ type: z.string().default('rw') }) })

async function routeTo(context: ScenarioContext, primary: string): Promise<ApplicationRoute> {
  const [{ statefulSet: cluster }] = (await context.deployment()).workload.sets
  return applicationRoute(context, {
    writers: [primary],
    otherwise: { writesTo: `${cluster}-rw`, readsFrom: `${cluster}-rw` },
    async refine(entrance) {
      const pooler = entrance.selector['cnpg.io/poolerName']
      if (pooler === undefined) return entrance
      const { spec } = poolerSchema.parse(await readObject(context, 'Pooler', pooler))
      return { ...entrance, purpose: spec.type === 'rw' ? 'writes' : 'reads' }
    },
  })
}

const synchronousSchema = z.object({
  number: z.number(),
  dataDurability: z.string().optional(),
  failoverQuorum: z.boolean().optional(),
})
const clusterSchema = z.object({
  spec: z.object({
    failoverDelay: z.number().default(0),
    postgresql: z.object({ synchronous: synchronousSchema.optional() }).optional(),
  }),
  status: z.object({ currentPrimary: z.string().optional(), phase: z.string().default('') }),
})

async function readCluster(context: ScenarioContext): Promise<ClusterState> {
  const [{ statefulSet: name }] = (await context.deployment()).workload.sets
  const { spec, status } = clusterSchema.parse(await readObject(context, 'Cluster', name))
  const { number = 0, dataDurability, failoverQuorum = false } = spec.postgresql?.synchronous ?? {}
  return {
    name,
    requiredStandbys: dataDurability === 'preferred' ? 0 : number,
    hasFailoverQuorum: failoverQuorum,
    failoverDelaySeconds: spec.failoverDelay,
    primary: status.currentPrimary,
    phase: status.phase,
  }
}

async function readObject(context: ScenarioContext, kind: string, name: string): Promise<unknown> {
  const metadata = { name, namespace: (await context.deployment()).workload.namespace }
  return context.run.cluster.objects.read({ apiVersion: 'postgresql.cnpg.io/v1', kind, metadata })
}
