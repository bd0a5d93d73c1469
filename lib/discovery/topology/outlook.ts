import type { V1Pod } from '@kubernetes/client-node'
import type { Layout } from './layout.ts'
import { whyNoOtherNode } from './other-node.ts'
import type { Member, Part } from './parts.ts'
import { isQuorum, isReady } from './quorum.ts'
import type { Surroundings } from './surroundings.ts'

/**
 * How well a database survives the loss of a zone or a node. All texts are names, unless the field
 * says otherwise.
 */
export interface Outlook {
  readonly namespace: string
  /** The name of its only part, or of the Service that all parts name as theirs. */
  readonly name: string
  /** The kind of its parts: `StatefulSet`, `Deployment`, or that of an operator's object. */
  readonly kind: string
  /** There are several if each rack or zone has a StatefulSet of its own. */
  readonly parts: readonly string[]
  /** Of all parts together. */
  readonly replicas: number
  /**
   * The number of pods in each zone. A pod without a node counts for the zone of its volumes or its
   * node selector.
   */
  readonly podsByZone: Readonly<Record<string, number>>
  /** Pods whose zone is unknown. */
  readonly withoutZone: readonly string[]
  readonly notReady: readonly PodProblem[]
  /** Whether the ready pods are a quorum; see `isQuorum`. */
  readonly hasQuorumNow: boolean
  /** Zones whose loss takes the quorum. */
  readonly quorumLostWith: readonly string[]
  /** The same, as long as the pods that aren't ready are missing. */
  readonly quorumLostWithNow: readonly string[]
  /** The zone to which their node selector or affinity ties all pods; null without such a tie. */
  readonly tiedTo: string | null
  /** Pods that wait until their zone is back, because a volume of theirs is there. */
  readonly waitForZone: readonly string[]
  /** Pods that can't start anywhere, because their volumes are in different zones or in a wrong one. */
  readonly volumesApart: readonly PodProblem[]
  /** Claims without a volume. */
  readonly unboundClaims: readonly string[]
  /** Pods that no other node can take if theirs is lost. */
  readonly withoutOtherNode: readonly PodProblem[]
  /** Whether a missing pod may have to wait until another one is ready; see `Part`. */
  readonly isOrdered: boolean
  /** Disruption budgets because of which no ready pod can be evicted now. */
  readonly drainBlockedBy: readonly string[]
}

/** The consequence of `isOrdered`, as a sentence without its full stop. */
export const IN_ORDER =
  "While one pod waits, a deleted pod with a higher ordinal isn't recreated (podManagementPolicy: OrderedReady)"

export interface PodProblem {
  readonly pod: string
  /** Part of a sentence. */
  readonly why: string
}

/** The facts about the pods and volumes of a database. */
export function outlookOf(database: Layout, around: Surroundings): Outlook {
  const { namespace, name, kind, parts, members } = database
  const ties = new Set(members.map(({ tiedTo }) => tiedTo))
  const [tiedTo = null] = ties.size === 1 ? ties : []
  return {
    namespace,
    name,
    kind,
    parts: namesOf(parts),
    replicas: members.length,
    ...judgeZones(database),
    tiedTo,
    waitForZone: namesOf(members.filter(({ volumeZones }) => volumeZones?.length === 1)),
    volumesApart: members.flatMap((member) => {
      const why = whyApart(member)
      return why === undefined ? [] : [{ pod: member.name, why }]
    }),
    unboundClaims: members.flatMap(({ unboundClaims }) => unboundClaims),
    withoutOtherNode: members.flatMap(({ name: member, pod, volumes }) => {
      const why = pod && whyNoOtherNode(pod, volumes, around.nodes)
      return why === undefined ? [] : [{ pod: member, why }]
    }),
    isOrdered: parts.some((part) => part.isOrdered),
    drainBlockedBy: budgetsAgainst(members, around),
  }
}

function whyApart({ volumeZones, tiedTo }: Member): string | undefined {
  if (volumeZones?.length === 0) return 'no zone has all its volumes'
  return volumeZones === undefined || tiedTo === null || volumeZones.includes(tiedTo)
    ? undefined
    : `its volumes are in ${volumeZones.join(' or ')}, but its node selector or affinity wants ${tiedTo}`
}

function judgeZones(
  database: Layout,
): Pick<
  Outlook,
  | 'podsByZone'
  | 'withoutZone'
  | 'notReady'
  | 'hasQuorumNow'
  | 'quorumLostWith'
  | 'quorumLostWithNow'
> {
  const { parts, members } = database
  const placed = Map.groupBy(members, ({ zone }) => zone)
  const zones = [...placed.keys()].filter((zone) => zone !== undefined).toSorted()
  return {
    podsByZone: Object.fromEntries(zones.map((zone) => [zone, placed.get(zone)?.length ?? 0])),
    withoutZone: namesOf(placed.get(undefined) ?? []),
    notReady: parts.flatMap((part) => {
      const missing = part.members.filter((member) => !isReady(member))
      return missing.map((member) => ({ pod: member.name, why: whyMissing(member, part, missing) }))
    }),
    hasQuorumNow: isQuorum(database, isReady),
    quorumLostWith: zones.filter((lost) => !isQuorum(database, ({ zone }) => zone !== lost)),
    quorumLostWithNow: zones.filter(
      (lost) => !isQuorum(database, (member) => isReady(member) && member.zone !== lost),
    ),
  }
}

function whyMissing({ name, pod }: Member, part: Part, [first]: readonly Member[]): string {
  if (pod) return whyNotReady(pod)
  return part.isOrdered && first && first.name !== name
    ? `it isn't created while ${first.name} waits`
    : "it doesn't exist"
}

function whyNotReady(pod: V1Pod): string {
  if (pod.metadata?.deletionTimestamp !== undefined) return 'it is being deleted'
  const { conditions = [], containerStatuses = [] } = pod.status ?? {}
  const unscheduled = conditions.find(
    ({ type, status }) => type === 'PodScheduled' && status === 'False',
  )
  const waiting = containerStatuses.flatMap(({ state }) => state?.waiting?.reason ?? [])
  // The scheduler's next sentences are about evicting other pods to make room.
  return unscheduled?.message?.split('. ')[0] ?? waiting[0] ?? 'not ready'
}

/** Eviction refuses a pod whose budget is used up, and one that has more than one budget. */
function budgetsAgainst(members: readonly Member[], around: Surroundings): string[] {
  const blocking = members.flatMap(({ pod }) => {
    const own = pod ? around.budgetsOf(pod) : []
    return own.length > 1 ? own : own.filter(({ status }) => status?.disruptionsAllowed === 0)
  })
  return [...new Set(blocking.map(({ metadata }) => metadata?.name ?? ''))].toSorted()
}

function namesOf(those: readonly { readonly name: string }[]): string[] {
  return those.map(({ name }) => name)
}
