import type { Risk } from '../../model/risk.ts'

/** What is known about the zones before a fault. */
export interface ZoneOutlook {
  /** The zone of each of the database's pods. */
  readonly podZones: readonly string[]
  readonly primaryZone: string | undefined
  /** Whether an earlier outage has taken a primary. */
  readonly hasFailedOver: boolean
  readonly risks: readonly Risk[]
}

/**
 * Sorts zones, the most dangerous one first: by the risks of an outage, then the primary's, then by
 * the number of pods. After a failover the new primary's zone comes last, so that the loss of a
 * replica is tried too.
 */
export function byDanger(zones: readonly string[], outlook: ZoneOutlook): string[] {
  const { podZones, primaryZone, hasFailedOver, risks } = outlook
  const stops = (zone: string): number =>
    risks.filter((risk) => risk.effect === 'outage' && risk.zones?.includes(zone)).length
  const primary = (zone: string): number => (zone === primaryZone ? (hasFailedOver ? -1 : 1) : 0)
  const pods = (zone: string): number => podZones.filter((other) => other === zone).length
  return zones.toSorted(
    (a, b) =>
      stops(b) - stops(a) || primary(b) - primary(a) || pods(b) - pods(a) || a.localeCompare(b),
  )
}
