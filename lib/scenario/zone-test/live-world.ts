import { setTimeout as delay } from 'node:timers/promises'
import type { ActiveFault } from '../../faults/active-fault.ts'
import { STORY } from '../../model/timeline.ts'
import { until, WaitTimeoutError } from '../../std/poll.ts'
import type { Clients } from '../clients/clients.ts'
import { DATABASE_UP } from '../clients/phases.ts'
import type { ScenarioContext } from '../context.ts'
import { findProblems } from '../deployment/steady-state.ts'
import { liveZone } from '../faults/fault-zones.ts'
import { FaultsFixture } from '../faults/faults.ts'
import type { TrialPlan, TrialWorld } from './run-trial.ts'
import { servedServices } from './served-services.ts'
import type { TestedDatabase } from './tested-database.ts'
import { TrialHistory } from './trial-history.ts'

/** Lets a trial act on the scenario's cluster, with clients that have been started. */
export async function liveWorld(
  clients: Clients,
  database: TestedDatabase,
  { zone, fault }: TrialPlan,
): Promise<TrialWorld> {
  const { context } = clients
  const { cluster, target, timeline, options } = context.run
  const faults = new FaultsFixture(context)
  const nodes = (await liveZone(context, zone)).nodes.map(({ name }) => name)
  const services = await servedServices(cluster, target.namespace)
  const story = (text: string): void => timeline.emit({ kind: STORY, text })
  return {
    nowNs: () => clients.nowNs(),
    sleep: (ms) => delay(ms),
    history: () => new TrialHistory(clients.recordsSoFar(), clients.readsMayLag),
    story,
    inject: async () => {
      const isOutage = fault === 'zone-outage'
      const what = `the ${isOutage ? 'power' : 'network'} of ${zone}`
      story(`Cutting ${what}.`)
      const active = await (isOutage ? faults.zoneOutage(zone) : faults.partitionZone(zone))
      // Unless the database is seen whole again, the next scenario needs another deployment.
      context.state.isStale = true
      return {
        heal: async (hasFailed) => {
          story(`${hasFailed ? '' : 'Clients are served steadily. '}Restoring ${what}.`)
          await active.heal({ waits: false })
          if (hasFailed && !options.keepGoing) return undefined
          const text = 'wait until the database is whole again'
          return timeline.span('step', { text }, () => rejoin(context, active))
        },
      }
    },
    unavailableData: async () => (await database.unavailableData?.(context, zone)) ?? [],
    // A missing cause must not change the verdict. The span records the error.
    diagnose: () =>
      timeline
        .span('step', { text: 'ask the servers why clients are not served' }, async () => {
          return (await database.diagnose?.(context, zone)) ?? []
        })
        .catch(() => []),
    lostServices: async () => {
      const left = await servedServices(cluster, target.namespace, nodes)
      return services.filter((name) => !left.includes(name))
    },
    stop: () => clients.stop(),
  }
}

async function rejoin(context: ScenarioContext, fault: ActiveFault): Promise<string | undefined> {
  const deployment = await context.deployment()
  try {
    await fault.recovered()
    await until(
      { what: 'the database to be whole again', budget: 'ringUp', intervalMs: 1000 },
      async () => (await findProblems(context, deployment))?.join(' ') ?? true,
    )
  } catch (error) {
    if (!(error instanceof WaitTimeoutError)) throw error
    return String(error.lastSeen)
  }
  context.state.isStale = false
  const subject = deployment.database.facts.name
  context.run.timeline.emit({ kind: DATABASE_UP, subject, text: 'The database is whole again.' })
  return undefined
}
