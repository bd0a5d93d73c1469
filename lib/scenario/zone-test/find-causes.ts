import { type Cause, mayApplyTo, type Risk } from '../../model/risk.ts'
import type { Restart } from '../../model/zone-trial.ts'
import type { TrialVerdict } from './judge-trial.ts'
import { restartCauses } from './restarts.ts'
import type { TrialCourse } from './run-trial.ts'

/**
 * Why a trial failed, the cause of lost data first. For an outage, what was seen while the zone was
 * dark counts more than the risks that were known before.
 */
export function findCauses(
  zone: string,
  { data, service, wasServedInDark }: Omit<TrialVerdict, 'row'>,
  { unavailable, diagnoses }: Pick<TrialCourse, 'unavailable' | 'diagnoses'>,
  risks: readonly Risk[],
  restarts: readonly Restart[] = [],
): Cause[] {
  const foreseen = (effect: Risk['effect']): Risk[] =>
    risks.filter((risk) => risk.effect === effect && mayApplyTo(risk, zone))
  const unlucky = diagnoses.some(({ id }) => id === 'no-failover')
    ? risks.filter((risk) => risk.needsLuck && mayApplyTo(risk, zone))
    : []
  const seen = [...unavailable, ...diagnoses, ...unlucky]
  // A container may end because the service has, but a probe that kills it comes first.
  const restarted = restartCauses(zone, restarts)
  const known = seen.length > 0 || wasServedInDark ? seen : foreseen('outage')
  const isKilled = restarts.some(({ byProbe }) => byProbe)
  const ofOutage = isKilled ? [...restarted, ...known] : [...known, ...restarted]
  return [
    ...(data.wrong.length > 0 ? foreseen('data-loss') : []),
    ...(service.wrong.length > 0 ? ofOutage : []),
  ].map(({ id, reason, fix }) => ({ id, reason, fix }))
}
