import type { Fact } from '../../base/model/fact.ts'
import type { Failover, Topology } from '../../base/model/topology.ts'
import type { Member, Part } from './parts.ts'

/** What a database's folder has found in the objects. */
export interface Reading extends Pick<Topology, 'commits' | 'writeQuorum' | 'sharding'> {
  readonly failover?: Partial<Omit<Failover, 'by'>>
  readonly rackOf?: (member: Member) => string | undefined
  /** The votes of the members whose settings give them a weight. */
  readonly weights?: ReadonlyMap<Member, Fact<number>> | undefined
  /** Why the settings allow no "no risk found". */
  readonly doubt?: string | undefined
  /** The same, because of an object that the user may not read. */
  readonly unreadDoubt?: string | undefined
  /** Replaces that of the mode. */
  readonly assumes?: string | undefined
  /** Set if the operator makes PodDisruptionBudgets. Those in the list block drains on purpose. */
  readonly operatorBudgets?: readonly string[]
  readonly fixes?: Fixes
}

/** These replace the fixes that change a pod template, and the general ones. */
export interface Fixes {
  /** How to get servers into three zones. */
  readonly threeZones?: string
  /** How to keep servers in different zones. */
  readonly spread?: string
  /** How to get from one server to several. */
  readonly replicate?: string
  /** How to learn what a commit waits for. */
  readonly askCommits?: string
  readonly proxy?: (proxy: Part) => string | undefined
}
