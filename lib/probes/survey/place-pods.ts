import { selects } from '../../scheduling/pod-neighbours.ts'
import { isZoneKey } from '../../kube/volume-affinity.ts'
import { ZONE_LABEL } from '../risks/fixes.ts'
import { allowsZone, namedZones } from './allowed-zones.ts'
import { databasesOf } from './databases.ts'
import type { Member } from './parts.ts'
import type { ClusterView } from './read-cluster.ts'
import { labelsOf } from './settings.ts'
import { Surroundings } from './surroundings.ts'

const ASSUMED_ZONES = ['zone-1', 'zone-2', 'zone-3']

/**
 * Labels each planned pod with a zone, as evenly as its rules allow. This is the best case: the
 * rule `no-zone-spread` says when nothing guarantees it. A pod that no zone can take gets none.
 */
export function placePods(view: ClusterView, zones?: readonly string[]): void {
  const around = new Surroundings(view)
  const databases = databasesOf(around)
  const taken = new Set(databases.flatMap(({ parts }) => parts))
  for (const { voters, servers, members } of databases) place(members, [voters, servers], zones)
  for (const part of around.workloads)
    if (!taken.has(part)) place(part.members, [part.members], zones)
}

/** @param roles groups of members, each of which is to be spread evenly */
function place(
  members: readonly Member[],
  roles: readonly (readonly Member[])[],
  known?: readonly string[],
): void {
  const named = [
    ...new Set(
      members.flatMap(({ template, volumeZones = [] }) => [
        ...namedZones(template),
        ...volumeZones,
      ]),
    ),
  ]
  const zones = known ?? [...named, ...ASSUMED_ZONES.slice(named.length)]
  const tallies = roles.map((role) => ({ role: new Set(role), counts: new Map<string, number>() }))
  const choices = members.map((member) => {
    const allowed = zones.filter(
      (zone) => allowsZone(member.template, zone) && (member.volumeZones?.includes(zone) ?? true),
    )
    return { member, allowed: staysTogether(member) ? allowed.slice(0, 1) : allowed }
  })
  for (const { member, allowed } of choices.toSorted(
    (a, b) => a.allowed.length - b.allowed.length,
  )) {
    const own = tallies.filter(({ role }) => role.has(member))
    const load = (zone: string): number =>
      own.reduce((sum, { counts }) => sum + (counts.get(zone) ?? 0), 0)
    const [zone] = allowed.toSorted((a, b) => load(a) - load(b))
    if (zone === undefined || member.pod?.metadata?.labels === undefined) continue
    member.pod.metadata.labels[ZONE_LABEL] = zone
    for (const { counts } of own) counts.set(zone, (counts.get(zone) ?? 0) + 1)
  }
}

/** Whether all pods of a workload must be on one node, beside one another, or beside one pod. */
function staysTogether(member: Member): boolean {
  const { nodeName, nodeSelector, affinity } = member.template.spec ?? {}
  if (nodeName || nodeSelector?.['kubernetes.io/hostname']) return true
  return (affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).some(
    ({ topologyKey, labelSelector }) =>
      (isZoneKey(topologyKey) || topologyKey === 'kubernetes.io/hostname') &&
      (selects(labelSelector, labelsOf(member)) ||
        labelSelector?.matchLabels?.['statefulset.kubernetes.io/pod-name'] !== undefined),
  )
}
