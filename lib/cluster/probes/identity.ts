import type { Placement } from './placement.ts'

/** The identity of a database node, which outlives the pod that runs it. */
export interface Identity {
  readonly name: string
  /** UID of the pod object: each new pod with the same name has another one. */
  readonly uid: string
  readonly ip: string | undefined
  readonly claims: readonly string[]
  readonly volumeIds: readonly string[]
  /** Cassandra's own id for the node; absent if it wasn't asked. */
  readonly hostId?: string
}

/** The expected properties of a pod that came back. */
export interface IdentityOptions {
  /** The pod's name, and the names of its claims. */
  readonly sameName?: boolean
  /** The very same volume behind the same claims. */
  readonly sameVolume?: boolean
  /** The same member of the ring, not a new one under the old name. */
  readonly sameHostId?: boolean
  /** Notes in the evidence if the address is the old one, which the VPC CNI may give out again. */
  readonly newAddress?: boolean
}

/** The identity of a pod, from its placement. */
export function identityOf(placement: Placement, hostId?: string): Identity {
  return {
    name: placement.pod,
    uid: placement.uid,
    ip: placement.ip,
    claims: placement.volumes.map(({ claim }) => claim).toSorted(),
    volumeIds: placement.volumes
      .map(({ volumeId, volume }) => volumeId ?? volume ?? '?')
      .toSorted(),
    ...(hostId === undefined ? {} : { hostId }),
  }
}

/**
 * Compares the pod that came back with the earlier one.
 *
 * @returns the differences from the expectation, what could not be compared, and notes; all sentences
 */
export function compareIdentity(
  before: Identity,
  after: Identity,
  options: IdentityOptions,
): { readonly differences: string[]; readonly unknown: string[]; readonly notes: string[] } {
  const differences: string[] = []
  const unknown: string[] = []
  const notes: string[] = []
  const { name } = before
  if (options.sameName === true) {
    if (name !== after.name) differences.push(`Pod ${name} came back as ${after.name}.`)
    if (before.claims.join() !== after.claims.join()) {
      differences.push(
        `${name} had the claims ${before.claims.join()}, now ${after.claims.join()}.`,
      )
    }
  }
  if (options.sameVolume === true) {
    const [was, is] = [before.volumeIds.join(), after.volumeIds.join()]
    if (was === '' || is === '') unknown.push(`Pod ${name} has no volume.`)
    else if (was !== is) differences.push(`${name} was on volume ${was} and is on ${is}.`)
  }
  if (options.sameHostId === true) {
    if (before.hostId === undefined || after.hostId === undefined) {
      unknown.push(`The host id of ${name} is not known.`)
    } else if (before.hostId !== after.hostId) {
      differences.push(`${name} was host ${before.hostId} and is ${after.hostId}: another member.`)
    }
  }
  if (options.newAddress === true) {
    if (before.ip === undefined || after.ip === undefined) {
      unknown.push(`The address of ${name} is not known.`)
    } else if (before.ip === after.ip) {
      notes.push(`${name} got its old address again, so a change of address was not tested.`)
    }
  }
  return { differences, unknown, notes }
}
