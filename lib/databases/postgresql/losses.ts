import { firstFew } from '../../base/std/list-of.ts'
import type { StorageView } from '../../base/model/database-definition.ts'
import type { Loss } from '../../base/model/driver.ts'
import type { Hazard } from '../../base/model/hazards.ts'

export const LOGICAL_SLOTS: Hazard = {
  id: 'logical-slots',
  severity: 'high',
  isRunOnly: true,
  summary:
    'A standby of PostgreSQL lacks a logical replication slot, so a failover loses the slot.',
}

export interface Slots {
  readonly isStandby: boolean
  /** The logical replication slots that are permanent and can still be used. */
  readonly logicalSlots: readonly string[]
}

/** Those of Docker's image up to 17 and from 18 on, and of Bitnami, Spilo and Crunchy Data. */
export const USUAL_DIRECTORIES = [
  '/var/lib/postgresql/data',
  '/var/lib/postgresql/18/docker',
  '/bitnami/postgresql/data',
  '/home/postgres/pgdata',
  '/pgdata',
]

export function dataDirectories(variables: Readonly<Record<string, string>>): readonly string[] {
  const named = variables['PATRONI_POSTGRESQL_DATA_DIR'] ?? variables['PGDATA']
  // Kubernetes has yet to replace a `$(NAME)`.
  return named?.startsWith('/') && !named.includes('$(') ? [named] : USUAL_DIRECTORIES
}

/**
 * A slot outlives a failover only if the standby has it too. Failover slots, pg_failover_slots and
 * Patroni's permanent slots all make such a copy, so the copy counts and not the setting.
 */
export function losses({ servers }: StorageView<Slots>): Loss[] {
  const slots = servers.flatMap(({ details }) =>
    details?.isStandby ? [] : (details?.logicalSlots ?? []),
  )
  return servers.flatMap(({ pod, details }) => {
    const missing = slots.filter((slot) => !details?.logicalSlots.includes(slot))
    if (!details?.isStandby || missing.length === 0) return []
    return {
      id: LOGICAL_SLOTS.id,
      text: `The standby ${pod} lacks these logical replication slots: ${firstFew(missing, 5)}. After a failover, their consumers stop and miss changes.`,
      fix: "Synchronize the slots: with failover slots and sync_replication_slots from PostgreSQL 17 on, Patroni's permanent slots, or CloudNativePG's synchronizeLogicalDecoding.",
    }
  })
}
