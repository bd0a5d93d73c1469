import type { Fact } from './fact.ts'

/**
 * A database as plain data. `discover` fills it in from objects, and a trial from the answers of the
 * servers. A fact that is absent is unknown, or doesn't apply, and the rules about it stay silent.
 */
export interface Topology {
  /** For sentences. */
  readonly name: string
  /** Set if the pods don't exist yet, so that their zones are only assumed. */
  readonly isPlanned?: boolean
  readonly members: readonly TopologyMember[]
  readonly failover?: Failover | undefined
  readonly commits?: Fact<Commits> | undefined
  readonly writeQuorum?: Fact<WriteQuorum> | undefined
  readonly sharding?: Sharding | undefined
  readonly endpoints?: readonly Endpoint[]
  readonly dependencies?: readonly Dependency[]
}

export interface PlacedPod {
  /** Empty for a member that is only known to be missing. */
  readonly name: string
  /** Undefined if it is unknown. */
  readonly zone: string | undefined
  readonly isReady: boolean
  readonly node?: string | undefined
}

export interface TopologyMember extends PlacedPod {
  readonly hasData: boolean
  /** Its weight in an election. It is 0 for all members unless a majority decides. */
  readonly votes: Fact<number>
  /** Whether it can become the primary. */
  readonly mayLead: boolean
  readonly isPrimary: boolean
  readonly rack?: string | undefined
}

/** What a database's folder words for a rule. */
export interface Advice {
  readonly reason: string
  readonly fix: string
}

/**
 * Who may write. `majority`: more than half of the votes decide. `kubernetes`: the API server holds
 * the lock, so one server is enough. `copies`: two of the three copies of each key. `fixed`: only one
 * pod ever writes.
 */
export type Decider = 'majority' | 'kubernetes' | 'copies' | 'fixed' | 'unknown'

export interface Failover {
  readonly by: Fact<Decider>
  /** How to get a failover that any two zones can carry out. */
  readonly fix: string
  /** The votes that an election needs. Default: more than half of all. */
  readonly votesNeeded?: number | undefined
  /** Set if votes are needed only when the primary is lost. */
  readonly isOnlyForPrimary?: true
  /** The voters that must agree that the primary is down, if that is a setting of its own. */
  readonly quorum?:
    | Fact<{ readonly count: number; readonly voters: string; readonly fix: string }>
    | undefined
  /** Why nobody would be promoted. `isUnsure` is set if an unseen tool may still do it. */
  readonly obstacle?: Fact<Advice & { readonly isUnsure?: true }> | undefined
  readonly delay?:
    | Fact<{ readonly seconds: number; readonly setting: string; readonly fix: string }>
    | undefined
  /** The members whose settings let them take writes without a majority. */
  readonly writersWithoutMajority?: Fact<readonly string[]> | undefined
  /** Why the members without `mayLead` can't be elected, and how to change that. */
  readonly electability?: Advice | undefined
  /** Set if only a server that is sure to have all commits may take over. */
  readonly promotesOnlyCurrent?: boolean | undefined
}

/** What a write waits for before it is acknowledged. */
export interface Commits {
  /** How many other servers confirm it. */
  readonly confirmations: number
  /** The only servers whose confirmation counts. Default: all. */
  readonly confirmers?: readonly string[] | undefined
  /** Set if each new primary gets confirmers in other zones. */
  readonly followsPrimary?: boolean | undefined
  /** What the database calls such a server: `standby`, `replica`. */
  readonly replica: string
  /** Set if commits wait only for a while, as the end of "Commits …". Then none is sure to be confirmed. */
  readonly givesUp?: string | undefined
  /** The setting that decides, as a part of a sentence: `synchronous_commit is off`. */
  readonly setting?: string | undefined
  readonly fix: string
  /** Set if this is only the default, and each client can wait for more. */
  readonly clientsChoice?: Advice | undefined
  /** Why a failover can lose writes, although they wait now. */
  readonly loophole?: Advice | undefined
}

/** The servers that must be up, or writes stop. */
export interface WriteQuorum {
  /** With the primary. */
  readonly servers: number
  /** The only servers that count. Default: all. */
  readonly among?: readonly string[] | undefined
  /** Why so many are needed, as a sentence. */
  readonly reason: string
  readonly fix: string
  /** Set if only the clients that ask for this wait: `w: "majority"`. */
  readonly onlyWith?: string | undefined
}

/** For a database that keeps each key on some of its servers only. */
export interface Sharding {
  /** Whether it knows the zones of its servers, and puts the copies of a key into different ones. */
  readonly isZoneAware?: Fact<boolean> | undefined
  /** Whether it puts the copies of a key into different racks. */
  readonly usesRacks?: Fact<boolean> | undefined
  /** How to make each server's zone its rack. */
  readonly racksFix?: string | undefined
  /** Set if a key needs only one of its copies, and not a majority. */
  readonly isOneCopyEnough?: true
  /** The zones that can acknowledge some `writes` without another zone. */
  readonly unsafeWrites?: Fact<{
    readonly writes: string
    readonly zones: readonly string[]
    readonly fix: string
  }>
}

/** A Service that leads clients straight to servers. */
export interface Endpoint {
  readonly service: string
  readonly pods: readonly PlacedPod[]
  /** Whether it always leads to the same pod. */
  readonly isPinned: boolean
  /** Set if a proxy pins it, and not the Service itself. */
  readonly advice?: Advice | undefined
  /** What the clients use it for; absent if that is unknown. */
  readonly usedFor?: 'writes' | 'reads' | 'nothing'
  /** `Service/shop/db` */
  readonly object?: string
}

/** A workload that the database or its clients need. */
export interface Dependency {
  /** A `promoter` is an operator without which there is no failover. */
  readonly role: 'promoter' | 'operator' | 'proxy' | 'dns' | 'csi-controller'
  readonly name: string
  readonly pods: readonly PlacedPod[]
  /** False if its pods will be placed anew, and no required rule keeps them in different zones. */
  readonly staysSpread?: boolean
  /** Set for a proxy that a run's clients may go around, because they don't know its image. */
  readonly mayBeBypassed?: true
  /** How to run it in several zones. */
  readonly fix: string
  /** `Deployment/shop/router` */
  readonly object?: string
}

export function serversOf({ members }: Pick<Topology, 'members'>): TopologyMember[] {
  return members.filter(({ hasData }) => hasData)
}

export function primaryOf({ members }: Pick<Topology, 'members'>): TopologyMember | undefined {
  return members.find(({ isPrimary }) => isPrimary)
}

/** The known zones of pods, sorted. */
export function zonesOf(pods: readonly Pick<PlacedPod, 'zone'>[]): string[] {
  return [...new Set(pods.flatMap(({ zone }) => zone ?? []))].toSorted()
}

/** A server that has answered in a trial. By default it has data and no vote. */
export function answeringMember(
  { pod, zone }: { readonly pod: string; readonly zone: string },
  { votes = 0, ...role }: Partial<Omit<TopologyMember, 'votes'>> & { readonly votes?: number } = {},
): TopologyMember {
  const { hasData = true } = role
  const usual = { name: pod, zone, isReady: true, hasData, mayLead: hasData, isPrimary: false }
  return { ...usual, ...role, votes: { value: votes, source: 'server' } }
}
