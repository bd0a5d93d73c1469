import { isHighLossRisk, type Risk } from '../../../base/model/risk.ts'

/** What is known about the zones before a fault. */
export interface ZoneOutlook {
  /** The zones with a usable node. */
  readonly zones: readonly string[]
  /** The zone of each of the database's pods. */
  readonly podZones: readonly string[]
  readonly primaryZone: string | undefined
  /** The zones into which a failover can put the primary. */
  readonly primaryZones: readonly string[]
  readonly risks: readonly Risk[]
}

/** A trial that has run. */
export interface EarlierTrial {
  readonly zone: string
  readonly isOutage: boolean
  readonly hadPrimary: boolean
}

/** The next outage. */
export interface Turn {
  readonly zone: string
  /** The primary must first move into one of these zones. Empty: it stays. */
  readonly primaryTo: readonly string[]
  /** Whether this is the last outage of a zone with pods, and so the long one. */
  readonly isLast: boolean
}

export interface TurnOptions {
  readonly canSwitchOver: boolean
  readonly quick?: boolean | undefined
  /** The value of `--zone`. */
  readonly zone?: string | undefined
}

/**
 * Sorts zones, the most dangerous one first: by the risks of an outage, then the primary's, then by
 * the number of pods. After a failover the new primary's zone comes last.
 */
export function byDanger(outlook: ZoneOutlook, hasFailedOver: boolean): string[] {
  const primary = (zone: string): number =>
    zone === outlook.primaryZone ? (hasFailedOver ? -1 : 1) : 0
  return sortZones(outlook.zones, outlook, primary)
}

/** The zone to cut off: the primary's, unless writes are at risk only in another one. */
export function zoneToPartition({ primaryZone, risks }: ZoneOutlook): string | undefined {
  const losses = risks.filter(({ effect }) => effect === 'data-loss')
  if (primaryZone === undefined) return losses[0]?.zones?.[0]
  const risky = losses.filter((risk) => isHighLossRisk(risk)).flatMap(({ zones = [] }) => zones)
  return risky.includes(primaryZone) ? primaryZone : (risky[0] ?? primaryZone)
}

/**
 * Each zone that can have the primary is lost with the primary in it. The zone whose partition has
 * done that already is lost with a replica, so that this case is tried too. `--quick` leaves it out.
 */
export function nextOutage(
  outlook: ZoneOutlook,
  earlier: readonly EarlierTrial[],
  { canSwitchOver, quick = false, zone: asked }: TurnOptions,
): Turn | undefined {
  const { zones, podZones, primaryZone, primaryZones } = outlook
  const trialsOf = (zone: string): EarlierTrial[] => earlier.filter((one) => one.zone === zone)
  const needsPrimary = (zone: string): boolean =>
    primaryZones.includes(zone) && !trialsOf(zone).some(({ hadPrimary }) => hadPrimary)
  // An operator that the failover doesn't need is no reason to lose its zone a second time.
  const serious = {
    ...outlook,
    risks: outlook.risks.filter(({ severity, needs }) => severity !== 'low' || !needs?.workload),
  }
  const isLeftOut = (zone: string): boolean =>
    quick && asked === undefined && trialsOf(zone).length > 0 && outageRisks(zone, serious) === 0
  const left = zones
    .filter((zone) => zone === (asked ?? zone) && !isLeftOut(zone))
    .filter((zone) => !trialsOf(zone).some(({ isOutage }) => isOutage))
  // Without a switchover, only another failover can bring the primary to the zones that need it.
  const wantsFailover = !canSwitchOver || earlier.every(({ hadPrimary }) => !hadPrimary)
  const rank = (zone: string): number =>
    zone === primaryZone && (needsPrimary(zone) || wantsFailover) ? 2 : Number(needsPrimary(zone))
  // A zone has only one outage, so an operator's zone waits for a failover to bring the primary there.
  const waits = (zone: string): number =>
    Number(
      !canSwitchOver &&
        zone !== primaryZone &&
        needsPrimary(zone) &&
        outlook.risks.some(({ needs }) => needs?.workload && needs.primaryIn === zone),
    )
  const [zone, ...later] = sortZones(left, outlook, rank).toSorted((a, b) => waits(a) - waits(b))
  if (zone === undefined) return undefined
  const wanted = primaryZones.filter((other) => (other === zone) === needsPrimary(zone))
  const stays = !canSwitchOver || wanted.some((other) => other === primaryZone)
  return {
    zone,
    primaryTo: stays ? [] : wanted,
    isLast: !later.some((other) => podZones.includes(other)),
  }
}

function sortZones(
  zones: readonly string[],
  outlook: ZoneOutlook,
  rank: (zone: string) => number,
): string[] {
  const risks = (zone: string): number => outageRisks(zone, outlook)
  const pods = (zone: string): number => outlook.podZones.filter((other) => other === zone).length
  return zones.toSorted(
    (a, b) => risks(b) - risks(a) || rank(b) - rank(a) || pods(b) - pods(a) || a.localeCompare(b),
  )
}

function outageRisks(zone: string, { risks }: ZoneOutlook): number {
  return risks.filter(
    ({ effect, zones, needs }) =>
      (effect === 'outage' && zones?.includes(zone)) || needs?.primaryIn === zone,
  ).length
}
