import { setTimeout as delay } from 'node:timers/promises'
import { STORY } from '../../model/timeline.ts'
import type { Clients } from '../clients/clients.ts'
import { awaitRecovery } from '../deployment/recovery.ts'
import { findEscaped } from '../faults/clear-existing.ts'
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
  const { cluster, timeline, options } = context.run
  const faults = new FaultsFixture(context)
  const nodes = (await liveZone(context, zone)).nodes.map(({ name }) => name)
  const services = await servedServices(cluster, context.databaseNamespace)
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
          const escaped = hasFailed ? undefined : await findEscaped(context, zone, nodes)
          await active.heal({ waits: false })
          if (escaped) throw escaped
          const deployment = await context.deployment()
          if (hasFailed && !options.keepGoing && deployment.owned) return undefined
          const text = 'wait until the database is whole again'
          return timeline.span('step', { text }, () =>
            awaitRecovery(context, deployment, () => active.recovered()),
          )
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
      const left = await servedServices(cluster, context.databaseNamespace, nodes)
      return services.filter((name) => !left.includes(name))
    },
    stop: () => clients.stop(),
  }
}
