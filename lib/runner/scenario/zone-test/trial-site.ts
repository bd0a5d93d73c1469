import { setTimeout as delay } from 'node:timers/promises'
import { isSickZone } from '../../../base/model/zone-trial.ts'
import type {
  TrialCourse,
  TrialPlan,
  EarlierWrites,
  ClientsAtEnd,
  ClientsFacts,
} from '../../../verdict/trial/record.ts'
import { awaitNodesUsable } from '../../../cluster/kube/node-state.ts'
import { setCount } from '../../../traffic/workloads/mix.ts'
import { Clients } from '../clients/clients.ts'
import { clientsAtEnd } from './clients-at-end.ts'
import type { ClientsDatabase } from '../clients/install-clients.ts'
import { untilCarried } from '../clients/until-carried.ts'
import type { ScenarioContext } from '../context.ts'
import { awaitRecovery } from '../faults/recovery.ts'
import { findEscaped } from '../faults/clear-existing.ts'
import { liveZone } from '../faults/fault-zones.ts'
import { openApplicationSite, type ApplicationSite } from './application-site.ts'
import { cutOffAccess } from './cut-off-client.ts'
import { markersOf } from '../clients/client-markers.ts'
import { KeptWrites } from '../clients/earlier-writes.ts'
import { tellMissedReceipts } from '../clients/missed-receipts.ts'
import { missedInTrial } from '../../../verdict/trial/evaluate-data.ts'
import type { TrialWorld } from './run-trial.ts'
import { servedServices } from './served-services.ts'
import { switchOver } from './switch-over.ts'
import { trialFault } from './trial-fault.ts'
import { TrialHistory } from '../../../verdict/trial/trial-history.ts'

/** The part of a trial that acts: its clients and its fault. A replay puts a recording in its place. */
export interface TrialSite extends Omit<TrialWorld, 'unavailableData' | 'diagnose' | 'settle'> {
  /** The nodes that the fault takes away; none in a sick zone. */
  readonly nodes: readonly string[]
  readonly application?: ApplicationSite
  /** What is known of the clients after `stop`. */
  clientsAtEnd(): ClientsAtEnd
  background?(): ClientsFacts['background']
  /** Gives the reports the lost writes of a team's load. */
  tellMissedReceipts?(course: TrialCourse): void
  /** Reads the sets of the earlier trials on this deployment. It is the site's last call. */
  earlierWrites(course: TrialCourse): Promise<EarlierWrites | undefined>
}

export interface SiteOptions {
  readonly plan: TrialPlan
  readonly database: ClientsDatabase
  readonly isSharded: boolean
  /** The pod that a writer in the cut-off zone stays with. */
  readonly pinnedPod: string | undefined
  readonly story: TrialWorld['story']
}

export const liveSite = {
  switchOver,

  /** Starts clients in every zone of the scenario's cluster. */
  async open(context: ScenarioContext, options: SiteOptions): Promise<TrialSite> {
    const { plan, database, isSharded, pinnedPod, story } = options
    const sets = setCount(isSharded, database)
    const { cluster } = context.run
    const deployment = await context.deployment()
    const access = { ...database.access, ...(await cutOffAccess(deployment, plan, pinnedPod)) }
    const clients = await Clients.prepare(context, { sets, isTrial: true }, { ...database, access })
    const { application: given } = deployment.access
    const application = given && (await openApplicationSite(context, given, plan))
    const markers = await markersOf(clients)
    context.faultState.returns = { markers }
    await clients.start()
    await application?.clients.startWith(clients)
    const lost = isSickZone(plan) ? [] : (await liveZone(context, plan.zone)).nodes
    const nodes = lost.map(({ name }) => name)
    const services = await servedServices(cluster, context.databaseNamespace)
    const kept = (deployment.memory.keptWrites ??= new KeptWrites())
    const history = (): TrialHistory =>
      new TrialHistory(clients.recordsSoFar(), clients.readsMayLag, plan.hasOneWriter)
    return {
      nodes,
      ...(application && { application }),
      nowNs: () => clients.nowNs(),
      sleep: (ms) => delay(ms),
      history,
      story,
      untilCarried: (untilSteady) => untilCarried(clients, untilSteady),
      inject: () => takeZoneAway(context, options, nodes, clients),
      lostServices: async () => {
        const left = await servedServices(cluster, context.databaseNamespace, nodes)
        return services.filter((name) => !left.includes(name))
      },
      async stop() {
        markers?.[Symbol.dispose]()
        context.faultState.returns = undefined
        await Promise.all([clients.stop(), application?.clients.stop()])
      },
      ...(context.run.options.searches?.includes(context.control.info.id) && {
        searchHeadroom: ({ dark }) =>
          clients.searchHeadroom(dark.fromNs + (plan.deadline?.ms ?? Infinity) * 1e6),
      }),
      readAgain: () => clients.readAgain(),
      readBackground: () => clients.readBackground(kept),
      facts: () => clients.loadFacts,
      background: () => clients.background,
      tellMissedReceipts: (course) => {
        // The application's clients count from the same moment.
        for (const one of [history(), ...(application ? [application.history()] : [])]) {
          const missed = missedInTrial({ plan, course, history: one })
          tellMissedReceipts(context, missed, clients.startedAtMs)
        }
      },
      earlierWrites: ({ stoppedNs = Infinity }) =>
        clients.lookForEarlierWrites(kept, history(), stoppedNs),
      clientsAtEnd: () => clientsAtEnd(clients.histories),
    }
  },
}

/** @param nodes those of the zone */
async function takeZoneAway(
  context: ScenarioContext,
  { plan, story }: SiteOptions,
  nodes: readonly string[],
  clients: Pick<Clients, 'nowNs'>,
): ReturnType<TrialWorld['inject']> {
  const { timeline, options } = context.run
  const { verb, what, cause } = trialFault(context, plan)
  story(`${verb} ${what}.`)
  const { application } = (await context.deployment()).access
  const subject = application ? "The database's clients are" : 'Clients are'
  const active = await cause()
  const record = context.faultState.caused.find(({ seen }) => seen?.handle === active)
  const { beganAtMs = 0 } = record ?? {}
  // Unless the database is seen whole again, the next scenario needs another deployment.
  context.state.isStale = true
  return {
    beganNs: Math.round(clients.nowNs() - (timeline.nowMs() - beganAtMs) * 1e6),
    heal: async (hasFailed) => {
      story(
        `${hasFailed || plan.hasNoLimit ? '' : `${subject} served steadily. `}Restoring ${what}.`,
      )
      const escaped =
        hasFailed || isSickZone(plan) ? undefined : await findEscaped(context, plan.zone, nodes)
      await active.heal({ waits: false })
      if (escaped) throw escaped
      const deployment = await context.deployment()
      if (hasFailed && !options.keepGoing && deployment.owned) return undefined
      const text = 'wait until the database is healthy again'
      // An operator may give a server with a new disk a new name.
      const back = (): Promise<unknown> =>
        plan.secondFailure === 'empty-disks'
          ? awaitNodesUsable(context.run.cluster, nodes)
          : active.recovered()
      return timeline.span('step', { text }, () =>
        awaitRecovery(context, deployment, back, record?.returning),
      )
    },
    afterReturn: async (hasRejoined) => {
      const { returning } = record ?? {}
      const [catchUp, probeKill] = hasRejoined
        ? [await returning?.caughtUp()]
        : [undefined, returning?.probeKill]
      return { ...(catchUp && { catchUp }), ...(probeKill && { probeKill }) }
    },
  }
}
