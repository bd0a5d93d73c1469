import {
  type Hazard,
  LEAVES_CLUSTER,
  NO_VOLUME,
  SHARED_HAZARDS,
} from '../../../base/model/hazards.ts'
import { requestsOf } from '../../server-config/requests.ts'
import { allSystems } from '../../topology/catalog.ts'
import type { DiscoveredDatabase } from '../../topology/discover.ts'
import type { Outline } from '../../topology/outline.ts'
import { objectOf } from '../../topology/parts.ts'
import type { ShownLoss } from '../../topology/storage.ts'
import { storingServers, volumesOf } from './storing-servers.ts'
import { volumeLoss } from './volume-losses.ts'

/** In manifests, the pods of any other kind are a sketch of what an operator will make. */
const WRITTEN_KINDS = new Set([
  'StatefulSet',
  'Deployment',
  'ReplicaSet',
  'ReplicationController',
  'Pod',
])

/** The one list of hazards. A user's driver may report further ones. */
export function allHazards(): Hazard[] {
  return [...SHARED_HAZARDS, ...allSystems().flatMap(({ storage }) => storage?.hazards ?? [])]
}

/** What a fault could destroy in a database, as far as its objects show it, with the objects to change. */
export function shownLosses(database: DiscoveredDatabase): (ShownLoss & { object: string })[] {
  const { system, around, topology } = database
  if (around.view.database) return ofOutline(around.view.database.outline, database)
  const ofServers = storingServers(database).flatMap((server) => {
    const hasMounts = !topology.isPlanned || WRITTEN_KINDS.has(server.part.kind)
    const ofVolumes = hasMounts
      ? volumeLoss(server, volumesOf(server.part, around), system?.storage)
      : undefined
    return [ofVolumes ?? [], system?.storage?.losses?.(server, database, around) ?? []]
      .flat()
      .map((loss) => ({ ...loss, object: objectOf(server.part) }))
  })
  return [...ofServers, ...leavingHooks(database)]
}

/** The pods of an outline have no mounts to look at. */
function ofOutline(
  { groups }: Outline,
  { name, parts }: DiscoveredDatabase,
): (ShownLoss & { object: string })[] {
  if (!groups.some(({ isEphemeral, role }) => isEphemeral && role?.hasData !== false)) return []
  const text = `${name} keeps its data on an emptyDir. A server that is replaced comes back without that data.`
  const fix =
    'Back the data up. Then write persistentVolumeClaim in place of emptyDir in volumeSpec.'
  return [{ id: NO_VOLUME.id, severity: 'high', text, fix, object: objectOf(parts[0]) }]
}

/** Any container of any member counts, also that of a voter without data. */
function leavingHooks({
  system,
  parts,
  members,
  around,
}: DiscoveredDatabase): (ShownLoss & { object: string })[] {
  return (members.length > 1 ? parts : []).flatMap((part) => {
    const leaving = around
      .configOf(part)
      .pods.flatMap((pod) => requestsOf(pod, system?.clients ?? []))
      .filter(({ role, isReached }) => role === 'preStop' || (role === 'start' && !isReached))
      .find(({ client, text = '' }) => client.leaves?.test(text))
    if (!leaving) return []
    return {
      id: LEAVES_CLUSTER.id,
      severity: 'medium',
      text: `When a pod of ${part.name} is deleted or evicted, it can take a server out of the cluster, with ${leaving.label}. That server may never rejoin with its data.`,
      fix: 'Remove that command from the preStop hook or the trap. Run it by hand before you scale down.',
      object: objectOf(part),
    }
  })
}
