import type { Cause } from '../../model/risk.ts'
import { ownFile } from '../../std/installation.ts'
import type { Placed } from '../sql-zones/placed.ts'

/** The program that promotes a standby, and its settings. PostgreSQL has none of its own. */
export interface Manager {
  /** The standbys that commits need even after it has reacted; absent if that is unknown. */
  readonly requiredStandbys?: number
  /** Whether it picks the standbys that confirm commits without regard to zones; absent if it picks none. */
  readonly takesAnyStandby?: boolean
  /** Whether it promotes only a standby that is sure to have all commits. */
  readonly promotesOnlyCurrent?: boolean
  /** How to let each commit wait for one standby in another zone. */
  readonly synchronousFix: string
  /** The lines to add to that fix if `synchronous_commit` is turned off. */
  readonly commitLevelFix: string
  /** Why a failover can lose writes although commits wait for a standby now. */
  readonly loophole?: Omit<Cause, 'id'>
  /** Why it would promote nobody, if its settings show that before a fault. */
  readonly noFailover?: Cause
  whyNotPromoted(zone: string, servers: readonly Placed[]): Cause
}

/** For repmgr, for operators that zonefall doesn't know, and for a fixed primary. */
export function otherManager({ hasRepmgr }: { readonly hasRepmgr: boolean }): Manager {
  return {
    synchronousFix:
      "Run 3 servers in 3 zones. In the settings of PostgreSQL:\nsynchronous_standby_names = 'ANY 1 (*)'",
    commitLevelFix: 'synchronous_commit = on',
    whyNotPromoted: (): Cause => ({
      id: 'no-failover',
      ...(hasRepmgr
        ? {
            reason: 'repmgr promoted no standby in time.',
            fix: 'The log of a standby says why. Check failover, reconnect_attempts and reconnect_interval in repmgr.conf, or allow more time with the goal rto.',
          }
        : {
            reason: 'Nobody promoted a standby in time. PostgreSQL never does that by itself.',
            fix: `Use Patroni or CloudNativePG, as ${ownFile('manifests/patroni-sync')} and ${ownFile('manifests/postgresql-sync')} do. If you have another tool for it, its log says what it waits for.`,
          }),
    }),
  }
}
