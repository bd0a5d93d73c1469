import { type Hazard, SHARED_HAZARDS } from '../../../base/model/hazards.ts'
import { allSystems } from '../../topology/catalog.ts'
import type { DiscoveredDatabase } from '../../topology/discover.ts'
import { objectOf } from '../../topology/parts.ts'
import type { ShownLoss } from '../../topology/storage.ts'
import { storingServers, volumesOf } from './storing-servers.ts'
import { volumeLoss } from './volume-losses.ts'

/** In manifests, the pods of any other kind are a sketch of what an operator will make. */
const WRITTEN_KINDS = new Set(['StatefulSet', 'Deployment', 'Pod'])

/** The one list of hazards. A user's driver may report further ones. */
export function allHazards(): Hazard[] {
  return [...SHARED_HAZARDS, ...allSystems().flatMap(({ storage }) => storage?.hazards ?? [])]
}

/** What a fault could destroy in a database, as far as its objects show it, with the objects to change. */
export function shownLosses(database: DiscoveredDatabase): (ShownLoss & { object: string })[] {
  const { system, around, topology } = database
  return storingServers(database)
    .filter(({ part }) => !topology.isPlanned || WRITTEN_KINDS.has(part.kind))
    .flatMap((server) =>
      [
        volumeLoss(server, volumesOf(server.part, around), system?.storage) ?? [],
        system?.storage?.losses?.(server, database) ?? [],
      ]
        .flat()
        .map((loss) => ({ ...loss, object: objectOf(server.part) })),
    )
}
