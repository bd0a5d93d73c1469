import type { StorageView } from '../../base/model/database-definition.ts'
import type { Loss } from '../../base/model/driver.ts'
import { OLD_SNAPSHOT } from '../../base/model/hazards.ts'

/** A restart with a changed file alone would begin with an empty append-only file. */
export const TURN_ON =
  'Run CONFIG SET appendonly yes on each server, and then put appendonly yes into its configuration.'

export interface Persistence {
  /** Whether it has snapshots, but no append-only file. */
  readonly hasOnlySnapshots: boolean
}

/** Those of the official images and most charts, and of Bitnami's images. */
export const DATA_DIRECTORIES = ['/data', '/bitnami/redis/data', '/bitnami/valkey/data']

/** Sentinel is no protection: it may fail, and any fault may end before it has replaced the primary. */
export function losses({ servers }: StorageView<Persistence>): Loss[] {
  const pods = servers.filter(({ details }) => details?.hasOnlySnapshots).map(({ pod }) => pod)
  if (pods.length === 0) return []
  return [
    {
      id: OLD_SNAPSHOT.id,
      text: `Only snapshots keep the data of ${pods.join(', ')}. A primary that is back before a failover has only its last snapshot, and its replicas drop all later writes.`,
      fix: TURN_ON,
    },
  ]
}
