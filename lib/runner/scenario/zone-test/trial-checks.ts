import {
  AvailabilityError,
  DataLossError,
  CheckFailedError,
  MissedGoalError,
} from '../../../base/model/errors.ts'
import { trialName, type ZoneTest } from '../../../base/model/zone-trial.ts'
import { type Goals, goalsEvidence, statedGoals } from '../../../verdict/goals.ts'
import { doubtsRaisedBy } from '../../../verdict/run/untried-risks.ts'
import type { TrialVerdict } from '../../../verdict/trial/evaluate-trial.ts'
import type { TrialFindings } from '../../../verdict/trial/findings.ts'
import type { RunOptions } from '../../run/records.ts'
import type { concludeAll, Findings } from '../checks.ts'

type Check = Parameters<typeof concludeAll>[1][number]

/** A trial's verdict as the checks of its scenario. */
export function checksOf({ test: { trial }, database, application }: TrialVerdict): Check[] {
  const hint = trial.causes.map(({ reason, fix }) => `${reason} ${fix}`).join('\n')
  const worded = (findings: TrialFindings): Findings => ({
    ...findings,
    // One trial. `evaluateTrial` has its own rules for what is enough.
    examined: 1,
    wrong: findings.wrong.map(({ text }) => text),
    unknown: findings.unknown.map(({ text }) => text),
    ...(hint !== '' && { hint }),
  })
  const checks: Check[] = [
    ['acknowledged writes are kept', DataLossError, worded(database.data)],
    ['clients are served', AvailabilityError, worded(database.service)],
  ]
  if (!application) return checks
  if (trial.application?.writes)
    checks.push(['the application keeps its writes', DataLossError, worded(application.data)])
  return [...checks, ['the application answers', AvailabilityError, worded(application.service)]]
}

/** Lists each stated goal with its figure. The trial's own checks fail or doubt those that are not met. */
export function goalChecks({ goals, headroom }: TrialVerdict, stated: Goals | undefined): Check[] {
  const found = statedGoals(stated).flatMap(([goal]) => goals[goal])
  return goalsEvidence([...found, ...headroom]).map(
    ({ check, verdict, summary, measures = [] }) => [
      check,
      MissedGoalError,
      {
        wrong: verdict === 'false' ? [summary] : [],
        unknown: verdict === 'unknown' ? [summary] : [],
        summary,
        measures,
      },
    ],
  )
}

/** A run of single trials gives no answer, so a trial itself must say what it did to a running database. */
export function raisedRiskChecks(
  test: ZoneTest,
  { asksZoneLoss, existing, accept = [] }: Pick<RunOptions, 'asksZoneLoss' | 'existing' | 'accept'>,
): Check[] {
  const doubts = !asksZoneLoss && existing && doubtsRaisedBy(test, accept)
  return doubts ? [['no new risk', CheckFailedError, { wrong: [], summary: '', ...doubts }]] : []
}

/** Why a running database must get no further fault after this trial; undefined if it may. */
export function reasonToStop(
  { trial, newRisks = [] }: ZoneTest,
  database: string,
  accept: readonly string[] = [],
): string | undefined {
  const risk = newRisks.find(({ id, isAccepted }) => !isAccepted && !accept.includes(id))
  const name = trialName(trial).replace(/^./, (letter) => letter.toLowerCase())
  return risk && `The run stops, because the ${name} left ${database} with the risk ${risk.id}.`
}
