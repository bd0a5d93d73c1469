import { isHighLossRisk, type Risk } from '../../model/risk.ts'
import type { TrialPlan } from './run-trial.ts'

/**
 * Why a partition that loses nothing is no proof: the servers' settings allow a loss there. Behind a
 * proxy, it is luck whether a client still reaches the cut-off primary.
 */
export function doubtsOfLuck(
  { zone, fault, rpoMs }: Pick<TrialPlan, 'zone' | 'fault' | 'rpoMs'>,
  risks: readonly Risk[],
): string[] {
  if (fault !== 'zone-partition' || rpoMs > 0) return []
  return risks
    .filter((risk) => isHighLossRisk(risk))
    .filter(({ zones }) => zones?.includes(zone))
    .map(({ reason }) => `Only luck can keep all writes in this partition. ${reason}`)
}
