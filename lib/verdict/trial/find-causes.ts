import { type Cause, mayApplyTo, type Risk } from '../../base/model/risk.ts'
import { isSickZone, type ZoneTrial } from '../../base/model/zone-trial.ts'
import { causeOf } from '../../discovery/rules/findings.ts'
import { FOUNDS_SECOND_CLUSTER } from '../../discovery/rules/member-rules.ts'
import type { ClientsVerdict } from './evaluate-clients.ts'
import type { TrialCourse } from './record.ts'
import { restartCauses, displacementCauses } from './survivors.ts'

const SECOND_CLUSTER = causeOf(FOUNDS_SECOND_CLUSTER, {
  reason: 'A server founded a cluster of its own, instead of joining the others.',
  fix: 'Look for the setting, script or hook that founds the cluster. Let it act only at the very first start.',
})

/**
 * Why a trial failed, the cause of lost data first. For an outage, what was seen while the zone was
 * dark counts more than the risks that were known before.
 */
export function findCauses(
  plan: Pick<ZoneTrial, 'zone' | 'fault'>,
  { data, service, wasServedInDark }: Omit<ClientsVerdict, 'row' | 'limits'>,
  { unavailable, diagnoses, restarts = [], displaced = [], rivalPrimaries }: TrialCourse,
  risks: readonly Risk[],
): Cause[] {
  const { zone } = plan
  const foreseen = (effect: Risk['effect']): Risk[] =>
    risks.filter((risk) => risk.effect === effect && mayApplyTo(risk, zone))
  const unlucky = diagnoses.some(({ id }) => id === 'no-failover')
    ? risks.filter((risk) => risk.needsLuck && mayApplyTo(risk, zone))
    : []
  const seen = [...unavailable, ...diagnoses, ...unlucky]
  // The risks of an outage are about a zone that is gone.
  const known = seen.length > 0 || wasServedInDark || isSickZone(plan) ? seen : foreseen('outage')
  const losses = data.wrong.length > 0 ? foreseen('data-loss') : []
  const isForeseen = losses.some(({ id }) => id === FOUNDS_SECOND_CLUSTER.id)
  const found = [
    ...(rivalPrimaries && !isForeseen ? [SECOND_CLUSTER] : []),
    ...losses.filter(({ severity }) => severity !== 'low'),
    ...(service.wrong.length > 0 ? known : []),
    // An unlikely loss mostly follows from the outage, such as a restart without a failover.
    ...losses.filter(({ severity }) => severity === 'low'),
  ]
  const hasFailed = data.wrong.length + service.wrong.length > 0
  const restarted = hasFailed && !isSickZone(plan) ? restartCauses(zone, restarts) : []
  // A container may end because the service has, but whatever kills it comes first.
  const isKilled = restarts.some(({ byProbe, isOutOfMemory }) => byProbe || isOutOfMemory)
  return [
    ...(hasFailed ? displacementCauses(zone, displaced) : []),
    ...(isKilled ? [...restarted, ...found] : [...found, ...restarted]),
  ].map(({ id, reason, fix }) => ({ id, reason, fix }))
}
