import { AvailabilityError } from '../../../base/model/errors.ts'
import { until } from '../../../base/std/poll.ts'
import type { OperationGroup } from '../../../verdict/checkers/operation-groups.ts'
import { STEADY_NS } from '../../../verdict/checkers/steady-service.ts'
import { watchCalls } from '../../worker/stray-calls.ts'
import { conclude } from '../checks.ts'
import { awaitHealthy } from '../queries/database-expectations.ts'
import type { Clients } from './clients.ts'
import { OTHER_GROUP } from './clients-limits.ts'
import { sparedZones } from './spared-zones.ts'

export interface UnderLoadOptions {
  /** Says that the `writes`, the `reads` or both (`true`) may be down until the heal. */
  readonly downUntilHeal?: OperationGroup | boolean
  /** Limits each wait for steady service; default 160. */
  readonly waitSeconds?: number
}

/** Injects faults. It may check and heal them too. */
export type LoadBody = (clients: Clients) => Promise<unknown>

/** Waits for steady service before the body, before each heal, and once the database is whole again. */
export async function underLoad(
  clients: Clients,
  body: LoadBody,
  { downUntilHeal = false, waitSeconds }: UnderLoadOptions,
): Promise<Clients> {
  const { context } = clients
  const { faultState } = context
  const limit = waitSeconds === undefined ? {} : { timeoutSeconds: waitSeconds }
  const steadyUnderFault = async (): Promise<void> => {
    const zones = sparedZones(clients, 'now')
    const of = typeof downUntilHeal === 'string' ? { of: OTHER_GROUP[downUntilHeal] } : {}
    if (downUntilHeal !== true && zones.length > 0)
      return clients.untilSteady({ zones, ...of, ...limit })
    const untilNs = Math.max(0, ...(clients.phases().at(-1)?.seenNs ?? [])) + STEADY_NS
    return until(
      { what: 'the clients to feel the fault', budget: 'clientsSteady' },
      () => clients.nowNs() >= untilNs || 'not yet',
    )
  }
  clients.downUntilHeal = downUntilHeal
  watchCalls(clients)
  await clients.start()
  await clients.untilSteady(limit)
  const earlier = [...faultState.caused]
  const { beforeHeal } = faultState
  faultState.beforeHeal = () => Promise.all([beforeHeal?.(), steadyUnderFault()])
  try {
    await body(clients)
    for (const fault of faultState.caused.slice(earlier.length).toReversed())
      if (fault.awaitsHeal) await fault.seen?.handle.heal()
  } finally {
    faultState.beforeHeal = beforeHeal
  }
  // The database can't be whole under a fault that began before this call.
  const mayBeWhole = earlier.every(({ awaitsHeal }) => !awaitsHeal)
  const text = 'wait until the database is whole again'
  const health =
    mayBeWhole && (await context.run.timeline.span('step', { text }, () => awaitHealthy(context)))
  const zones = sparedZones(clients, 'now')
  // The check of the replicas ends the load.
  if (clients.isRunning && zones.length > 0) await clients.untilSteady({ zones, ...limit })
  await clients.stop()
  // Only a failure is evidence, so that a scenario without a matcher doesn't pass.
  if (health && health.wrong.length > 0)
    conclude(context.control, 'database is healthy', AvailabilityError, health)
  return clients
}
