import type { DatabaseView, Member } from '../../base/model/database-definition.ts'
import type { SlotRange } from './slots.ts'

export type Options = {
  /** The number of replicas that must confirm each write, by `WAIT`. */
  readonly wait: number
}

/** One line of `CLUSTER NODES`. */
export interface ClusterNode {
  readonly id: string
  readonly address: string
  /** Such as `myself`, `master`, `fail` and `nofailover`. */
  readonly flags: readonly string[]
  /** Of a replica. */
  readonly primaryId?: string
  readonly slots: readonly SlotRange[]
  /** Set if a slot is on its way to or from this node. Only the node itself says so. */
  readonly isResharding?: true
}

export interface Details {
  /** All nodes, as this server sees them. */
  readonly nodes: readonly ClusterNode[]
  /** Whether `min-replicas-to-write` is in force. */
  readonly limitsLoss: boolean
}

export type View = DatabaseView<Options, Details>
export type Server = Member<Details>

export interface Shard {
  /** For sentences: `the shard of valkey-0`. */
  readonly name: string
  readonly slots: readonly SlotRange[]
  readonly primary: Server
  readonly replicas: readonly Server[]
}

/** What a server says about itself. */
export function selfOf({ details }: Pick<Server, 'details'>): ClusterNode | undefined {
  return details?.nodes.find(({ flags }) => flags.includes('myself'))
}

export function mayTakeOver(replica: Server): boolean {
  return selfOf(replica)?.flags.includes('nofailover') === false
}

/** The shards of a healthy cluster, in the order of their slots. */
export function shardsOf({ servers }: Pick<View, 'servers'>): Shard[] {
  return servers
    .flatMap((primary): Shard[] => {
      const { id, slots = [] } = selfOf(primary) ?? {}
      if (slots.length === 0) return []
      const replicas = servers.filter((one) => selfOf(one)?.primaryId === id)
      return [{ name: `the shard of ${primary.pod}`, slots, primary, replicas }]
    })
    .toSorted((a, b) => (a.slots[0]?.[0] ?? 0) - (b.slots[0]?.[0] ?? 0))
}
