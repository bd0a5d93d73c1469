import { z } from 'zod'
import type { Cause } from '../../../model/risk.ts'
import type { Manager } from '../manager.ts'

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
})

const WHERE = "Patroni's dynamic configuration (patronictl edit-config, or your operator's object)"
const FIXES = {
  synchronousFix: `Run 3 servers in 3 zones, and set in ${WHERE}:\nsynchronous_mode: true\nsynchronous_mode_strict: true`,
  commitLevelFix: "postgresql:\n  parameters:\n    synchronous_commit: 'on'",
} as const

const PAUSED: Cause = {
  id: 'no-failover',
  reason: 'Patroni is paused, so it promotes no standby.',
  fix: 'End the maintenance mode:\npatronictl resume',
}

const UNEXPLAINED: Cause = {
  id: 'no-failover',
  reason: 'Patroni promoted no standby in time.',
  fix: 'The log of a standby says why. It must reach the store of the lock, have no tag nofailover, and lag by less than maximum_lag_on_failover. With synchronous_mode, it must have been the synchronous one: run one server in each zone.',
}

/** @param configuration Patroni's dynamic configuration; undefined if it could not be read */
export function patroniManager(configuration: unknown): Manager {
  const settings = settingsSchema.safeParse(configuration).data
  if (!settings) return { ...FIXES, whyNotPromoted: () => UNEXPLAINED }
  const { ttl, pause, synchronous_mode: isOn, synchronous_mode_strict: isStrict } = settings
  const reason = isOn
    ? 'Without synchronous_mode_strict, commits stop waiting while no standby is healthy. They then exist in one zone only.'
    : 'Without synchronous_mode, Patroni may promote a standby that lacks acknowledged writes.'
  const slow: Cause = {
    id: 'slow-failover',
    reason: `Patroni promoted no standby in time. It first waits ${ttl} s for the old primary's lock to expire.`,
    fix: `Allow more time with the goal rto, or set in ${WHERE}:\nttl: 30\nloop_wait: 10\nretry_timeout: 10`,
  }
  return {
    ...FIXES,
    // Patroni lowers synchronous_node_count to the standbys that are left, in strict mode to 1.
    ...(isOn ? { requiredStandbys: Number(isStrict), takesAnyStandby: true } : {}),
    promotesOnlyCurrent: isOn,
    ...(isOn && isStrict ? {} : { loophole: { reason, fix: FIXES.synchronousFix } }),
    ...(pause ? { noFailover: PAUSED } : {}),
    whyNotPromoted: () => (pause ? PAUSED : ttl > DEFAULT_TTL_SECONDS ? slow : UNEXPLAINED),
  }
}
