import type { Evidence, ScenarioResult } from './scenario.ts'
import type { TargetDescription } from './target.ts'

/** Whether a zone outage on this target freezes the nodes, in place of a power cut. */
export function freezesNodes({
  aws,
  freezesBecause,
}: Pick<TargetDescription, 'aws' | 'freezesBecause'>): boolean {
  return aws === undefined || freezesBecause !== undefined
}

/** Part of the result of every scenario whose zone outage was a freeze. */
export const FREEZE_EVIDENCE: Evidence = {
  check: 'freeze',
  verdict: 'true',
  summary:
    'The zone outage was a freeze, not a power cut: the loss of writes that are not synced to disk was not tested.',
}

export function wasFreeze({ evidence }: Pick<ScenarioResult, 'evidence'>): boolean {
  return evidence.some(({ check }) => check === FREEZE_EVIDENCE.check)
}
