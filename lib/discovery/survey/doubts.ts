import { isCertain } from '../../base/model/fact.ts'
import { type Dependency, serversOf, type Topology, zonesOf } from '../../base/model/topology.ts'
import { isReady } from '../topology/quorum.ts'
import type { DiscoveredDatabase } from '../topology/discover.ts'
import { INSTANCE_LABEL } from '../topology/group.ts'
import { objectOf, sharedClaims } from '../topology/parts.ts'
import { labelsOf } from '../topology/settings.ts'
import { isOnePerZone } from '../topology/spread.ts'
import { aboutScripts } from './unread-scripts.ts'
import { shownSystem } from '../topology/which-system.ts'

/** Why it means little that no rule found a risk. */
export function doubtOf(subject: DiscoveredDatabase): string | undefined {
  return (
    aboutPods(subject) ??
    aboutExport(subject) ??
    aboutReplication(subject) ??
    aboutWorkloads(subject) ??
    aboutScripts(subject) ??
    aboutClaims(subject) ??
    aboutCluster(subject) ??
    aboutImage(subject)
  )
}

/** The pods of another database, such as a standby cluster, could hide a risk. */
function aboutWorkloads({ isUnsure, parts }: DiscoveredDatabase): string | undefined {
  if (!isUnsure) return undefined
  const [first, ...others] = parts.map((part) => labelsOf(part)[INSTANCE_LABEL])
  const advice =
    first !== undefined && others.every((one) => one === first)
      ? 'A run can tell.'
      : `If they are one, give their pods the same label ${INSTANCE_LABEL}, or let a run tell.`
  return `Its workloads (${parts.map(({ name }) => name).join(', ')}) may be separate databases. ${advice}`
}

/** A system that is only guessed may raise risks, but clears none. */
function aboutImage({ system, parts, around }: DiscoveredDatabase): string | undefined {
  if (!system || parts.every((part) => shownSystem(part, around))) return undefined
  return `zonefall doesn't know its image, which only looks like ${system.title}. A run can tell.`
}

function aboutClaims({ members, topology }: DiscoveredDatabase): string | undefined {
  if (!topology.isPlanned || zonesOf(members).length < 2) return undefined
  const [claim] = sharedClaims(members)
  return (
    claim && `Its pods share the claim ${claim}. If that volume is in one zone, they all run there.`
  )
}

function aboutPods({ parts, members, outlook, topology }: DiscoveredDatabase): string | undefined {
  if (parts[0].kind === 'DaemonSet')
    return "It is a DaemonSet, so the manifests don't show how many servers it has."
  if (members.length === 0)
    return parts[0].template.spec
      ? 'It is scaled to 0.'
      : 'An operator makes its pods. Survey the cluster where it runs.'
  const pending = members.filter(({ zone }) => zone === undefined)
  if (topology.isPlanned && pending[0] && isOnePerZone(pending[0]))
    return `Its anti-affinity allows one pod in each zone. With 3 zones, ${pending.length} of its ${members.length} pods can't start.`
  const [unplaced] = outlook.withoutZone
  return unplaced === undefined ? undefined : `The zone of ${unplaced} is unknown.`
}

export function aboutExport({ parts, around }: DiscoveredDatabase): string | undefined {
  if (!parts.some((part) => around.view.running?.has(objectOf(part)))) return undefined
  return 'The files have its running pods, but no Nodes, so their zones are unknown. Export the Nodes and the PersistentVolumes too.'
}

function aboutReplication(subject: DiscoveredDatabase): string | undefined {
  const { system, mode, members, voters, servers, outlook, topology, reading } = subject
  if (mode.decides === 'unknown' && members.length > 1) {
    if (reading.doubt !== undefined) return reading.doubt
    const lost = outlook.quorumLostWith
    const left =
      lost.length === 0
        ? 'A majority of pods is left without any one zone, but'
        : `No majority of pods is left without ${topology.isPlanned ? 'one zone' : lost.join(' or ')}, and`
    return `${left} failover is unknown: ${system ? "the objects don't show who would take over" : "zonefall doesn't know this system"}.`
  }
  if (mode.decides === 'majority' && voters.length === 0)
    return 'The pods that elect its leader were not found.'
  if (servers.length === 0) return 'The pods that have its data were not found.'
  return (
    (members.length > 1 ? aboutJoining(subject) : undefined) ??
    reading.doubt ??
    aboutCopies(topology)
  )
}

function aboutJoining({
  mode,
  modeSource,
  config,
  voters,
  guessedVotes,
  topology,
}: DiscoveredDatabase): string | undefined {
  if (mode.runsAlone?.(config)) return 'A setting lets each of its servers run alone.'
  const mustShow = topology.isPlanned || !mode.mayBeJoinedByHand
  const joined = mode.joinedBy && mustShow ? mode.joinedBy(config) : modeSource
  if (joined === undefined)
    return 'No setting was seen that makes its servers replicate. A run can tell.'
  if (joined === 'guess' && mode.decides !== 'fixed')
    return 'Only a script or a setting without effect suggests that its servers replicate. A run can tell.'
  return voters.some((one) => guessedVotes.includes(one))
    ? 'Only a script suggests which of its pods vote.'
    : undefined
}

function aboutCopies(topology: Topology): string | undefined {
  const servers = serversOf(topology)
  if (!topology.sharding || zonesOf(servers).length >= servers.length) return undefined
  const { isZoneAware, usesRacks } = topology.sharding
  const hasRacks = servers.every(({ rack }) => rack !== undefined)
  const signs = [isZoneAware, hasRacks ? usesRacks : undefined].filter((fact) => fact?.value)
  if (signs.some((fact) => fact && isCertain(fact))) return undefined
  return `Several pods share a zone, and ${signs.length > 0 ? 'only a script suggests' : 'nothing shows'} that the replicas of a key are kept in different zones. A run can tell.`
}

function aboutCluster({
  topology,
  proxies,
  reading,
  around,
}: DiscoveredDatabase): string | undefined {
  if (topology.isPlanned) return undefined
  const down = proxies.find(({ members }) => members.length > 0 && !members.some(isReady))
  if (down) return `Its proxy ${down.name} has no ready pod.`
  const isDown = ({ role, pods }: Dependency): boolean =>
    role === 'promoter' && !pods.some((pod) => pod.isReady)
  if (topology.dependencies?.some(isDown))
    return 'Only its operator promotes a standby, and no ready pod of the operator was seen.'
  const lacksVolumes = around.view.forbidden.includes('persistentvolumes')
  return reading.unreadDoubt ?? (lacksVolumes ? 'Its volumes may not be listed.' : undefined)
}
