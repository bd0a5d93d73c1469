import { totalCopies } from './replication.ts'
import { coordinatorsOf, datacentersOf, type TokenRing, type Usage, zonesOf } from './token-ring.ts'

/** Each client uses the datacenter that has copies and the most nodes in the client's zone. */
export function clientDatacenters(
  ring: TokenRing,
  { replication }: Usage,
): { datacenter?: string; datacenterByZone?: Record<string, string> } {
  const nodes = coordinatorsOf(ring, replication)
  const [only, ...others] = datacentersOf({ nodes }).keys()
  if (only !== undefined && others.length === 0) return { datacenter: only }
  const entries = zonesOf({ nodes }).map((zone) => {
    const local = datacentersOf({ nodes: nodes.filter((node) => node.zone === zone) })
    const [name] = [...local].reduce((a, b) => (b[1].length > a[1].length ? b : a))
    return [zone, name] as const
  })
  return { datacenterByZone: Object.fromEntries(entries) }
}

/** Whether each read meets a replica of each acknowledged write. If not, a missing row may only be late. */
export function readsSeeWrites({ replication, level }: Usage): boolean {
  if (level === 'QUORUM' || level === 'EACH_QUORUM' || level === 'ALL') return true
  if (level === 'LOCAL_QUORUM') return typeof replication === 'number' || replication.size === 1
  return 2 * { ONE: 1, LOCAL_ONE: 1, TWO: 2, THREE: 3 }[level] > totalCopies(replication)
}
