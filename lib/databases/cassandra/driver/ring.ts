import type { RingMember } from './nodetool.ts'
import type { KnownNode } from './pod-session.ts'

/**
 * One node's view of the ring, from its tables or from `nodetool status`. Only the latter knows
 * states.
 */
export interface RingView<Member = RingMember> {
  /** The pod that was asked. */
  readonly asked: string
  readonly members: readonly Member[]
}

type Named = Pick<KnownNode, 'address' | 'hostId' | 'rack'>

/** Whether each of these nodes knows exactly these addresses. */
export function knowJust(views: readonly RingView<Named>[], addresses: readonly string[]): boolean {
  const expected = addresses.toSorted().join()
  return views.every(
    ({ members }) =>
      expected ===
      members
        .map(({ address }) => address)
        .toSorted()
        .join(),
  )
}

/**
 * Problems of a ring that should consist of exactly these nodes, all up and normal, in the view of
 * every node that was asked. Empty when all is well.
 *
 * @param expected address by pod
 */
export function ringProblems(
  views: readonly RingView[],
  expected: ReadonlyMap<string, string>,
): string[] {
  const problems: string[] = []
  const known = new Set(expected.values())
  for (const { asked, members } of views) {
    for (const [pod, address] of expected) {
      const member = members.find((item) => item.address === address)
      if (!member) problems.push(`${asked} doesn't know ${pod} (${address}).`)
      else if (!isUpNormal(member)) {
        problems.push(`${asked} sees ${pod} (${address}) ${describe(member)}.`)
      }
    }
    for (const member of members.filter(({ address }) => !known.has(address))) {
      problems.push(`${asked} knows ${member.address}, ${describe(member)}, which no pod has.`)
    }
  }
  const hasLostItself = ({ asked, members }: RingView): boolean =>
    members.length > 0 &&
    members.every(({ address }) => known.has(address) && address !== expected.get(asked))
  return views.some(hasLostItself) ? [...problems, SAME_TOKENS] : problems
}

/** From Cassandra 4 on, a new node's tokens follow from the ring that it finds (CASSANDRA-16364). */
const SAME_TOKENS =
  'A node that is missing from its own ring has no tokens. From Cassandra 4 on, nodes that join at the same time can take the same ones. If these did, deploy again and start the pods one at a time.'

/**
 * Reasons why it isn't true that every asked node sees a member as down. The member is given by its
 * host id.
 */
export function notSeenDown(views: readonly RingView[], hostId: string): string[] {
  return views.flatMap(({ asked, members }) => {
    const member = members.find((item) => item.hostId === hostId)
    if (!member) return [`${asked} doesn't know the host ${hostId} at all.`]
    return member.up ? [`${asked} sees ${member.address} ${describe(member)}.`] : []
  })
}

/**
 * Nodes that are known in a wrong rack. The rack of each pod's node must have the name of the pod's
 * zone, in the view of every node that was asked. Empty when all is well.
 *
 * @param pods name and zone by address
 */
export function foreignRacks(
  views: readonly RingView<Named>[],
  pods: ReadonlyMap<string, { readonly pod: string; readonly zone: string | undefined }>,
): string[] {
  const told = views.flatMap(({ asked, members }) =>
    [...pods].flatMap(([address, { pod, zone }]) => {
      const rack = members.find((item) => item.address === address)?.rack
      if (rack === undefined) return [`${asked} doesn't know ${pod} (${address}).`]
      return rack === zone ? [] : [`${pod} is in rack ${rack}, not in its zone ${zone ?? '?'}.`]
    }),
  )
  return [...new Set(told)]
}

/** Host id of the member at an address, if all views that know the address agree. */
export function hostIdAt(views: readonly RingView<Named>[], address: string): string | undefined {
  const ids = new Set(
    views.flatMap(({ members }) =>
      members.filter((item) => item.address === address).map(({ hostId }) => hostId),
    ),
  )
  return ids.size === 1 ? [...ids][0] : undefined
}

/** A node that keeps a row: its address as the ring knows it, and its pod if it has one. */
export interface Replica {
  readonly address: string
  readonly pod: string | undefined
}

/**
 * The nodes at addresses that one node has named, sorted by address.
 *
 * @param members as that node knows them
 * @param hostIds by pod
 */
export function replicasAt(
  addresses: readonly string[],
  members: readonly Named[],
  hostIds: ReadonlyMap<string, string>,
): Replica[] {
  return addresses.toSorted().map((address) => {
    const hostId = members.find((member) => member.address === address)?.hostId
    return { address, pod: [...hostIds].find(([, id]) => id === hostId)?.[0] }
  })
}

/**
 * Nodes that expect another node at a pod's address. Pods on one machine can swap their addresses.
 *
 * @param hostIds by pod
 */
export function confusedNodes(
  views: readonly RingView<Named>[],
  pods: readonly { readonly pod: string; readonly ip?: string | undefined }[],
  hostIds: ReadonlyMap<string, string>,
): string[] {
  return views.flatMap(({ asked, members }) =>
    pods.flatMap(({ pod, ip }) => {
      const own = hostIds.get(pod)
      const member = members.find(({ address }) => address === ip)
      if (own === undefined || member === undefined || member.hostId === own) return []
      return [
        `${asked} takes ${pod} (${member.address}) for the host ${member.hostId}, not ${own}.`,
      ]
    }),
  )
}

function isUpNormal({ up, state }: RingMember): boolean {
  return up && state === 'normal'
}

function describe({ up, state }: RingMember): string {
  return `${up ? 'up' : 'down'} and ${state}`
}
