import { type Risk, zonesOfRisk } from '../../base/model/risk.ts'
import type { ZoneTest } from '../../base/model/zone-trial.ts'

/** What the review before a trial has found. */
export type FirstReview = Pick<ZoneTest, 'risks' | 'primaryZones'>

/**
 * Whether a risk must be tried, whichever review has found it. A lesser risk counts too if a failover
 * or another placement would make it a high one.
 */
export function isSerious(risk: Risk, { primaryZones }: FirstReview): boolean {
  if (risk.severity === 'high' || risk.needsLuck === true) return true
  if (risk.needs?.workload !== undefined && risk.needs.primaryIn === undefined) return true
  // The runs of the releases name neither the zones that can have the primary nor what a risk needs.
  if (!primaryZones) return risk.id === 'operator-in-one-zone' && risk.severity === 'medium'
  return primaryZones.some((zone) => zone === risk.needs?.primaryIn)
}

/** The serious risks that the database did not have before. One that has only changed its zone is not new. */
export function newRisksIn(now: readonly Risk[], before: FirstReview): Risk[] {
  // An operator in one zone is the same risk wherever the primary goes.
  const seriousByKind = (risks: readonly Risk[]): Map<string, Risk[]> =>
    Map.groupBy(
      risks.filter((risk) => isSerious(risk, before)),
      ({ id, needs }) => needs?.workload ?? id,
    )
  const known = seriousByKind(before.risks)
  return [...seriousByKind(now)].flatMap(([kind, risks]) => {
    const earlier = known.get(kind) ?? []
    // A risk of lost writes is about the settings, however the primaries are divided among the zones.
    const isKnown = extentOf(risks) <= extentOf(earlier) || earlier[0]?.effect === 'data-loss'
    return isKnown ? [] : risks
  })
}

/** In how many places a risk is. The servers and the objects may both report one, with different severities. */
function extentOf(reports: readonly Risk[]): number {
  const zones = new Set(reports.flatMap((risk) => zonesOfRisk(risk) ?? []))
  const bySeverity = Map.groupBy(reports, ({ severity }) => severity)
  return Math.max(zones.size, ...[...bySeverity.values()].map(({ length }) => length))
}
