import type { Risk } from './risk.ts'

/** The zones that can hold a primary and this many other servers. */
export function crowdedZones(
  servers: readonly { readonly zone: string }[],
  others: number,
): string[] {
  const zones = servers.map(({ zone }) => zone)
  return [...new Set(zones)]
    .filter((zone) => zones.filter((one) => one === zone).length > others)
    .toSorted()
}

/** The risk of commits that reach another zone only while the primary stays out of these zones. */
export function switchoverRisks(zones: readonly string[], fix: string): Risk[] {
  if (zones.length === 0) return []
  const reason = `After a switchover to ${zones.join(' or ')}, commits may need only servers in the primary's own zone. A failover can then lose acknowledged writes.`
  return [{ id: 'async-commits', severity: 'high', zones, effect: 'data-loss', reason, fix }]
}
