import { z } from 'zod'
import { NO_FAILOVER, SLOW_FAILOVER } from '../../../discovery/rules/failover-rules.ts'
import { causeOf } from '../../../discovery/rules/findings.ts'
import { commitsFix } from '../commits.ts'
import type { Manager } from '../manager.ts'
import type { PatroniMember } from './members.ts'
import { missingSettings } from './missing-settings.ts'

/** Patroni also takes words and numbers for true. */
const flag = z
  .unknown()
  .optional()
  .transform((value) => /^(?:true|on|yes|1|quorum)$/i.test(String(value)))

const DEFAULT_TTL_SECONDS = 30

const settingsSchema = z.object({
  ttl: z.coerce.number().catch(DEFAULT_TTL_SECONDS),
  pause: flag,
  synchronous_mode: flag,
  synchronous_mode_strict: flag,
  synchronous_node_count: z.coerce.number().min(1).catch(1),
})

/** How many synchronous standbys Patroni will have with this configuration, if all are healthy. */
export function dueSynchronousStandbys(
  configuration: unknown,
  members: readonly PatroniMember[],
): number {
  const settings = settingsSchema.safeParse(configuration).data
  if (!settings?.synchronous_mode || settings.pause) return 0
  const eligible = members.filter(({ isLeader, mayBeSynchronous }) => !isLeader && mayBeSynchronous)
  return Math.min(settings.synchronous_node_count, eligible.length)
}

const WHERE = "Patroni's dynamic configuration (patronictl edit-config, or your operator's object)"

const PAUSED = causeOf(NO_FAILOVER, {
  reason: 'Patroni is paused, so it promotes no standby.',
  fix: 'End the maintenance mode:\npatronictl resume',
})

const UNEXPLAINED = causeOf(NO_FAILOVER, {
  reason: 'Patroni promoted no standby in time.',
  fix: 'The log of a standby says why. It must reach the store of the lock, have no tag nofailover, and lag by less than maximum_lag_on_failover. With synchronous_mode, it must have been the synchronous one: run one server in each zone.',
})

/** @param configuration Patroni's dynamic configuration; undefined if it could not be read */
export function patroniManager(
  configuration: unknown,
  members: readonly PatroniMember[] = [],
): Manager {
  const settings = settingsSchema.safeParse(configuration).data
  const { synchronous_mode: isOn = false, synchronous_mode_strict: isStrict = false } =
    settings ?? {}
  const synchronousFix: Manager['synchronousFix'] = ({ hasThreeZones, isLevelOff }) =>
    commitsFix(hasThreeZones, WHERE, missingSettings({ isOn, isStrict, isLevelOff }))
  if (!settings) return { synchronousFix, whyNotPromoted: () => UNEXPLAINED }
  const { ttl, pause } = settings
  const reason = isOn
    ? 'Without synchronous_mode_strict, commits stop waiting while no standby is healthy. They then exist in one zone only.'
    : 'Without synchronous_mode, Patroni may promote a standby that lacks acknowledged writes.'
  const slow = causeOf(SLOW_FAILOVER, {
    reason: `Patroni promoted no standby in time. It first waits ${ttl} s for the old primary's lock to expire.`,
    fix: `Allow more time with the goal rto, or set in ${WHERE}:\nttl: 30\nloop_wait: 10\nretry_timeout: 10`,
  })
  const noSync = members.flatMap(({ pod, isNoSync }) => (isNoSync && pod ? [pod] : []))
  return {
    synchronousFix,
    // Patroni lowers synchronous_node_count to the standbys that are left, in strict mode to 1.
    ...(isOn ? { requiredStandbys: Number(isStrict), takesAnyStandby: true } : {}),
    ...(isOn && noSync.length > 0 && { passesOver: { pods: noSync, setting: 'nosync: true' } }),
    promotesOnlyCurrent: isOn,
    ...(isOn && isStrict ? {} : { loophole: reason }),
    ...(pause ? { noFailover: PAUSED } : {}),
    whyNotPromoted: () => (pause ? PAUSED : ttl > DEFAULT_TTL_SECONDS ? slow : UNEXPLAINED),
  }
}
