import { CheckFailedError, InconclusiveError, MissedGoalError } from '../../base/model/errors.ts'
import type { Evidence } from '../../base/model/scenario.ts'
import { listOf } from '../../base/std/list-of.ts'
import { goalsEvidence } from '../goals.ts'
import { judgeGoals } from './goals.ts'
import { asJudged, judgeProof, type ScenarioFacts } from './proof.ts'
import type { Ended, ErrorSource, ScenarioRecord, VerdictFields } from './record.ts'
import { type Found, judgeUnasked } from './unasked.ts'

export interface ScenarioVerdict {
  readonly fields: VerdictFields
  /** Set if one of the scenario's errors has decided. */
  readonly source?: ErrorSource
  /** The scenario's own, and then the judge's. */
  readonly evidence: readonly Evidence[]
}

type Reason = Ended & { readonly source?: ErrorSource }

/**
 * The one verdict on a scenario. Any failure fails it, and any doubt keeps it from passing.
 *
 * @param found the costly part, for a caller that judges a record again with more evidence
 */
export function judgeScenario(
  record: ScenarioRecord,
  found: readonly Found[] = judgeLoads(record),
): ScenarioVerdict {
  const { body, cleanUp, spoiled } = record.errors
  const proof = proofOf(record)
  const reasons: Reason[] = [
    ...(body ? [{ ...body, source: 'body' as const }] : []),
    ...(cleanUp ? [{ ...cleanUp, source: 'cleanUp' as const }] : []),
    // A check stays refuted if the body has caught its error.
    ...(body && proof.outcome !== 'fail' ? [] : [proof]),
    // What a skipped scenario has left unmeasured was not asked for.
    ...found
      .map(reasonOf)
      .filter(({ outcome }) => body?.outcome !== 'skipped' || outcome === 'fail'),
  ]
  const evidence = [...asJudged(record), ...found.map((one) => one.evidence)]
  if (!spoiled || record.trial?.survived === false) return verdictOf(decisive(reasons), evidence)
  const loss = reasons.find(({ showsLoss }) => showsLoss)
  if (loss) return verdictOf(loss, evidence)
  return verdictOf({ ...spoiled, source: 'spoiled' }, evidence.map(withoutBlame))
}

/** What the loads show beside the scenario's own checks: unasked harm, and the goals. */
export function judgeLoads(
  record: Pick<ScenarioRecord, 'loads' | 'demands' | 'faults' | 'trial'>,
): Found[] {
  if (record.trial) return []
  const goals = judgeGoals(record)
  const missed = goals.filter(({ verdict }) => verdict === 'false')
  const showsLoss = missed.some((one) => one.showsLoss)
  const settings = [...new Set(missed.flatMap(({ setting }) => setting ?? []))]
  const ofGoals = goalsEvidence(goals).map((evidence) => ({
    evidence,
    errorClass: MissedGoalError.name,
    ...(settings.length > 0 && {
      hint: `The run has missed what you have set as ${listOf(settings)}.`,
    }),
    showsLoss,
  }))
  return [...judgeUnasked(record), ...ofGoals]
}

/** The outcome by a scenario's own evidence; see `judgeProof`. */
export function proofOf(facts: ScenarioFacts): VerdictFields {
  const { verdict, ...why } = judgeProof(facts)
  if (verdict === 'true') return { outcome: 'pass' }
  return {
    outcome: verdict === 'false' ? 'fail' : 'unknown',
    errorClass: verdict === 'false' ? CheckFailedError.name : InconclusiveError.name,
    ...why,
  }
}

function reasonOf({ evidence: { verdict, summary }, errorClass, hint, showsLoss }: Found): Reason {
  if (verdict === 'true') return { outcome: 'pass' }
  if (verdict === 'unknown')
    return { outcome: 'unknown', errorClass: InconclusiveError.name, reason: summary }
  return {
    outcome: 'fail',
    errorClass,
    reason: summary,
    ...(hint && { hint }),
    ...(showsLoss && { showsLoss }),
  }
}

/** A defect of the harness comes first, because all else may follow from it. */
function decisive(reasons: readonly Reason[]): Reason {
  const first = (outcome: Reason['outcome']): Reason | undefined =>
    reasons.find((one) => one.outcome === outcome)
  const defect = reasons.find(({ foreign, source }) => foreign && source === 'body')
  return defect ?? first('fail') ?? first('unknown') ?? first('skipped') ?? { outcome: 'pass' }
}

function verdictOf(reason: Reason, evidence: readonly Evidence[]): ScenarioVerdict {
  const { source, showsLoss: _showsLoss, ...fields } = reason
  return { fields, ...(source && { source }), evidence }
}

/** A check that has failed without its fault says nothing about the database. */
function withoutBlame(one: Evidence): Evidence {
  return one.verdict === 'false' ? { ...one, verdict: 'unknown' } : one
}
