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
  readonly isLong: boolean
}

/** The next outage. */
export interface Turn {
  readonly zone: string
  /** The primary must first move into one of these zones. Empty: it stays. */
  readonly primaryTo: readonly string[]
  /** Whether it lasts past the evictions, unless the run has `--quick`. */
  readonly isLong: boolean
}

export interface TurnOptions {
  readonly canSwitchOver: boolean
  readonly quick?: boolean | undefined
  /** The value of `--zone`. */
  readonly zone?: string | undefined
}

/**
 * Sorts zones, the most dangerous one first: by the risks of an outage, then the primary's, then by
 * the number of pods.
 */
export function byDanger(outlook: ZoneOutlook): string[] {
  return sortZones(outlook.zones, outlook, (zone) => Number(zone === outlook.primaryZone))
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
 *
 * An outage is long if its zone has a risk that shows late. Without such a zone, the last but one outage
 * of a zone with pods is long, so that the last one tries what the evictions have left behind.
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
  const order = sortZones(left, outlook, rank).toSorted((a, b) => waits(a) - waits(b))
  const [first] = order
  if (first === undefined) return undefined
  const withPods = order.filter((other) => podZones.includes(other))
  const isLongDue =
    !quick &&
    !earlier.some(({ isLong }) => isLong) &&
    withPods.length <= 2 &&
    (withPods[0] ?? first) === first
  // A failover meets more of that damage, so the more dangerous zone follows if nothing is lost by its wait.
  const [, second] = withPods
  const canWait =
    second !== undefined &&
    earlier.length > 0 &&
    !needsPrimary(second) &&
    outageRisks(first, outlook) === outageRisks(second, outlook)
  const zone = isLongDue && canWait ? second : first
  const isLate = outlook.risks.some((risk) => risk.needs?.darkMs && risk.zones?.includes(zone))
  const wanted = primaryZones.filter((other) => (other === zone) === needsPrimary(zone))
  const stays = !canSwitchOver || wanted.some((other) => other === primaryZone)
  // One switchover can serve this outage and the next.
  const soon = wanted.filter((other) => needsPrimary(other))
  return {
    zone,
    primaryTo: stays ? [] : soon.length > 0 ? soon : wanted,
    isLong: isLate || isLongDue,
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
