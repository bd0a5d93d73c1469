import type { DurabilityEvidence } from '../../../verdict/checkers/durability.ts'
import type { Judgement } from '../../../base/model/verdict.ts'

/**
 * Turns a judgement of durability into a measurement: the check passes if the size of the loss is
 * known. Ids that were lost, or that showed up late because replicas had lost them, are then a
 * number and no failure. Ids that show up twice, or that nobody inserted, are still wrong. The
 * verdict is unknown if some acknowledged ids were never looked for.
 */
export function measuredLoss(
  judgement: Judgement<DurabilityEvidence>,
  { minAcknowledged }: { readonly minAcknowledged: number },
): Judgement<DurabilityEvidence> {
  const { counts, lostAcknowledged } = judgement.evidence
  const { acknowledged, neverRead, ambiguous, duplicated, unexpected } = counts
  if (judgement.verdict !== 'false' || duplicated + unexpected > 0) return judgement
  const unknown = [
    ...(acknowledged < minAcknowledged
      ? [`${acknowledged} inserts were acknowledged; ${minAcknowledged} are needed.`]
      : []),
    ...(neverRead > 0
      ? [`${neverRead} acknowledged ${neverRead === 1 ? 'id was' : 'ids were'} never looked for.`]
      : []),
    ...(judgement.evidence.unreadSets
      ? ['Some of the last reads got no answer, so more writes may be lost.']
      : []),
    ...(ambiguous > 0 ? [`${ambiguous} ids were inserted more than once.`] : []),
  ]
  if (unknown.length > 0) return { ...judgement, verdict: 'unknown', summary: unknown.join(' ') }
  const lost = lostAcknowledged?.count ?? 0
  const summary =
    lost > 0
      ? judgement.summary
      : `None of ${acknowledged} acknowledged writes was lost. ${judgement.summary}`
  return { ...judgement, verdict: 'true', summary }
}
