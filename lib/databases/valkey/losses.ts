import type { Placed, StorageView } from '../../model/database-definition.ts'
import type { Loss } from '../../model/driver.ts'
import type { FaultName } from '../../model/scenario.ts'

/** A restart with a changed file alone would begin with an empty append-only file. */
export const TURN_ON =
  'Run CONFIG SET appendonly yes on each server, and then put appendonly yes into its configuration.'

export interface Persistence {
  /** Whether it has snapshots, but no append-only file. */
  readonly hasOnlySnapshots: boolean
}

/** Those of the official images and most charts, and of Bitnami's images. */
export const DATA_DIRECTORIES = ['/data', '/bitnami/redis/data', '/bitnami/valkey/data']

/** These faults restart no primary, or keep it away until Sentinel has replaced it. */
const LEAVE_TIME_FOR_FAILOVER: ReadonlySet<FaultName> = new Set([
  'cordon-zone',
  'pause-process',
  'zone-outage',
  'zone-partition',
])

/** Snapshots alone are enough only if a primary that has crashed comes back as a replica. */
export function losses({ servers, helpers, faults }: StorageView<Persistence>): Loss[] {
  const pods = servers.filter(({ details }) => details?.hasOnlySnapshots).map(({ pod }) => pod)
  const why = whyNoFailover(helpers['sentinel'] ?? [], faults)
  if (pods.length === 0 || why === undefined) return []
  return [
    {
      id: 'old-snapshot',
      text: `Only snapshots keep the data of ${pods.join(', ')}, and ${why}. A primary then returns with its last snapshot, and its replicas drop all later writes.`,
      fix: TURN_ON,
    },
  ]
}

function whyNoFailover(
  sentinels: readonly Placed[],
  faults: readonly FaultName[],
): string | undefined {
  if (sentinels.length === 0) return 'no Sentinel replaces a primary'
  for (const [zone, inZone] of Map.groupBy(sentinels, (sentinel) => sentinel.zone)) {
    if (inZone.length * 2 >= sentinels.length) return `Sentinel has no majority without ${zone}`
  }
  const quick = faults.find((fault) => !LEAVE_TIME_FOR_FAILOVER.has(fault))
  return quick && `after ${quick} a primary may be back before Sentinel has replaced it`
}
