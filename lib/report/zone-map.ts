import type { Zone } from '../base/model/target.ts'
import { concerns, type TimelineEvent } from '../base/model/timeline.ts'
import {
  type MappedZone,
  type PodRole,
  ROLES,
  rolesSchema,
  type ZoneMap,
} from '../base/model/zone-map.ts'
import { type FaultStory, ownPodsIn, type StoryOf } from './fault-story.ts'
import { declarationOf } from '../base/model/built-in-faults.ts'
import { isInjection } from '../base/model/fault-events.ts'

interface SeenPod {
  readonly name: string
  node?: string | undefined
  isDown?: boolean
  roles: readonly PodRole[]
}

/** The state of the cluster at one moment, as far as the timeline tells it. */
interface Seen {
  readonly pods: ReadonlyMap<string, SeenPod>
  readonly zones: readonly Zone[]
  readonly downNodes: ReadonlySet<string>
}

/**
 * The places of the nodes and pods before a fault, and just before its heal. If every pod was Ready
 * then, also at the moment when most was away.
 *
 * @param events the whole run's
 */
export function zoneMap(
  events: readonly TimelineEvent[],
  of: StoryOf,
  { startedAtMs, faults, moments, steadyAtMs, cleanUp, untilMs }: FaultStory,
): ZoneMap | undefined {
  const all = events
    .filter(
      (event) => concerns(event, of.scenario) && (event.scenario ?? of.scenario) === of.scenario,
    )
    .toSorted((a, b) => a.atMs - b.atMs)
  const isOwnPod = ownPodsIn(all)
  const ordered = all.filter(({ subject = '' }) => !isOwnPod(subject))
  const beforeFault = zonesOf(
    seenIn(
      ordered.filter(({ atMs }) => atMs < startedAtMs),
      of,
    ),
    [],
  )
  if (!beforeFault.some(({ nodes }) => nodes.some(({ pods }) => pods.length > 0))) return undefined
  // If a scenario ends during its fault, a clean-up heals it.
  const endMs = steadyAtMs === undefined ? (cleanUp?.fromMs ?? untilMs) : undefined
  const healMs = moments.find(({ phase }) => phase === 'heal-begun')?.atMs ?? endMs
  const worst = (): Pick<ZoneMap, 'atWorst'> =>
    worstMoment(ordered, of, beforeFault, [startedAtMs, endMs ?? steadyAtMs ?? untilMs])
  if (healMs === undefined) return { beforeFault, pending: [], ...worst() }
  const untilHeal = ordered.filter(({ atMs }) => atMs < healMs)
  const lost = faults
    .filter(
      ({ name, observed }) =>
        observed && observed.atMs < healMs && declarationOf(name)?.breaks === 'zone',
    )
    .flatMap(({ subject }) => subject.split(', '))
  const seen = seenIn(untilHeal, of)
  const beforeHeal = zonesOf(seen, lost)
  const isTelling = lost.length > 0 || podsAway(beforeFault, seen) > 0
  return { beforeFault, beforeHeal, pending: pendingIn(seen), ...(isTelling ? {} : worst()) }
}

/** The last of the moments with the most pods away and, among those, the most nodes down. */
function worstMoment(
  ordered: readonly TimelineEvent[],
  of: StoryOf,
  beforeFault: readonly MappedZone[],
  [fromMs, untilMs]: readonly [number, number],
): Pick<ZoneMap, 'atWorst'> {
  const changes = ordered.filter(({ kind }) => /^(pod|node|fault)\./.test(kind) || kind === ROLES)
  const moments = changes.flatMap(({ atMs }, at) => {
    if (atMs < fromMs || atMs >= untilMs) return []
    const seen = seenIn(changes.slice(0, at + 1), of)
    const nodes = seen.zones.flatMap((zone) => zone.nodes)
    const down = nodes.filter(({ name }) => seen.downNodes.has(name)).length
    return { atMs, seen, pods: podsAway(beforeFault, seen), down }
  })
  const worst = moments.toSorted((a, b) => a.pods - b.pods || a.down - b.down).at(-1)
  if (!worst || worst.pods + worst.down === 0) return {}
  const { atMs, seen } = worst
  return {
    atWorst: {
      atMs: Math.round(atMs - fromMs),
      zones: zonesOf(seen, []),
      pending: pendingIn(seen),
    },
  }
}

/** How many fewer pods are Ready than before the fault. A replacement may have another name. */
function podsAway(beforeFault: readonly MappedZone[], { pods }: Seen): number {
  const before = beforeFault.flatMap(({ nodes }) => nodes.flatMap((node) => node.pods))
  const ready = (some: readonly Pick<SeenPod, 'isDown'>[]): number =>
    some.filter(({ isDown }) => !isDown).length
  return Math.max(0, ready(before) - ready([...pods.values()]))
}

function pendingIn({ pods }: Seen): string[] {
  return [...pods.values()].flatMap(({ name, node }) => (node === undefined ? name : []))
}

function seenIn(events: readonly TimelineEvent[], { zones = [] }: StoryOf): Seen {
  const pods = new Map<string, SeenPod>()
  const downNodes = new Set<string>()
  const zoneOfNode = new Map(
    zones.flatMap(({ name, nodes }) => nodes.map((node) => [node.name, name])),
  )
  for (const event of events) {
    const { kind, subject = '', data = {} } = event
    const name = subject.slice(subject.indexOf('/') + 1)
    if (kind === ROLES) addRoles(pods, data)
    // A fault may move the primary, so only somebody who asks again can know it.
    else if (isInjection(event)) forgetPrimary(pods)
    else if (kind.startsWith('pod.')) changePod(pods, name, event)
    else if (kind === 'node.not-ready') downNodes.add(name)
    else if (kind === 'node.deleted') zoneOfNode.delete(name)
    else if (kind === 'node.ready') {
      downNodes.delete(name)
      if (typeof data['zone'] === 'string') zoneOfNode.set(name, data['zone'])
    }
  }
  const nodesIn = (zone: string): Zone['nodes'] =>
    [...zoneOfNode].flatMap(([name, own]) => (own === zone ? { name } : []))
  return { pods, downNodes, zones: zones.map(({ name }) => ({ name, nodes: nodesIn(name) })) }
}

function changePod(
  pods: Map<string, SeenPod>,
  name: string,
  { kind, data = {} }: TimelineEvent,
): void {
  if (kind === 'pod.deleted' || data['phase'] === 'Succeeded' || data['phase'] === 'Failed') {
    pods.delete(name)
    return
  }
  const pod = pods.get(name) ?? { name, roles: [] }
  if (kind === 'pod.created' || kind === 'pod.ready') pods.set(name, pod)
  if (typeof data['node'] === 'string' && data['node'] !== '') pod.node = data['node']
  if (kind !== 'pod.phase') pod.isDown = kind !== 'pod.ready'
}

function addRoles(pods: Map<string, SeenPod>, data: unknown): void {
  const told = rolesSchema.safeParse(data).data?.pods ?? []
  if (told.some(({ roles }) => roles.includes('primary'))) forgetPrimary(pods)
  for (const { name, roles, node } of told) {
    const known = pods.get(name)
    if (known) known.roles = [...new Set([...roles, ...known.roles])]
    else if (node !== undefined) pods.set(name, { name, roles, node })
  }
}

function forgetPrimary(pods: ReadonlyMap<string, SeenPod>): void {
  for (const pod of pods.values()) pod.roles = pod.roles.filter((role) => role !== 'primary')
}

/** @param lost as subjects: `zone/us-east-1a` */
function zonesOf({ pods, zones, downNodes }: Seen, lost: readonly string[]): MappedZone[] {
  const sorted = [...pods.values()].toSorted((a, b) =>
    a.name.localeCompare(b.name, 'en', { numeric: true }),
  )
  const onNode = Map.groupBy(sorted, ({ node }) => node)
  return zones.map(({ name: zone, nodes }) => ({
    zone,
    ...(lost.includes(`zone/${zone}`) && { isLost: true }),
    nodes: nodes.map(({ name: node }) => ({
      name: node,
      ...(downNodes.has(node) && { isDown: true }),
      pods: (onNode.get(node) ?? []).map(({ name, roles, isDown }) => ({
        name,
        roles,
        ...(isDown && { isDown }),
      })),
    })),
  }))
}
