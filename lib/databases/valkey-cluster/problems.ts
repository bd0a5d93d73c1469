import { type ClusterNode, selfOf, type Server, shardsOf, type View } from './shards.ts'
import { SLOT_COUNT } from './slots.ts'

/** Why the servers are not one whole cluster. An election needs all of them to agree on the roles. */
export function problems({ servers }: View): string[] {
  const found = servers.flatMap((server) => problemOf(server, servers) ?? [])
  if (found.length > 0) return found
  const served = shardsOf({ servers })
    .flatMap(({ slots }) => slots)
    .reduce((sum, [first, last]) => sum + last - first + 1, 0)
  return served === SLOT_COUNT ? [] : [`The servers have ${served} of the ${SLOT_COUNT} slots.`]
}

function problemOf(server: Server, servers: readonly Server[]): string | undefined {
  const { pod, details } = server
  const nodes = details?.nodes ?? []
  const self = selfOf(server)
  if (self?.isResharding) return `${pod} is moving slots.`
  if (self?.primaryId === undefined && !self?.slots.length) {
    return `${pod} has no slots, and is no replica.`
  }
  const primary = servers.find((one) => selfOf(one)?.id === self.primaryId)
  if (primary && !selfOf(primary)?.slots.length) {
    return `${pod} replicates from ${primary.pod}, which has no slots.`
  }
  for (const other of servers) {
    const own = selfOf(other)
    const seen = nodes.find(({ id }) => id === own?.id)
    if (!own || !seen) return `${pod} doesn't know ${other.pod}.`
    if (isDown(seen)) return `${pod} marks ${other.pod} as ${seen.flags.join(',')}.`
    if (roleOf(seen) !== roleOf(own)) return `${pod} doesn't know the present role of ${other.pod}.`
  }
  // A node that is gone for good stays in the list, and does no harm unless it has slots.
  const stranger = nodes
    .filter((node) => !isDown(node) || node.slots.length > 0)
    .find(({ id }) => servers.every((one) => selfOf(one)?.id !== id))
  return (
    stranger && `${pod} counts ${stranger.address} as a member, which is none of the tested pods.`
  )
}

function isDown({ flags }: ClusterNode): boolean {
  return flags.some((flag) => ['fail', 'fail?', 'handshake', 'noaddr'].includes(flag))
}

function roleOf({ primaryId, slots }: ClusterNode): string {
  return primaryId ?? slots.join(' ')
}
