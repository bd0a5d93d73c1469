import type { Cause } from '../../base/model/risk.ts'
import type { ZoneTest } from '../../base/model/zone-trial.ts'
import { checkCatchUp } from '../checkers/catch-up.ts'
import { judgeFilledRows } from '../checkers/filled-rows.ts'
import type { Checked } from '../checkers/limits.ts'
import { checkLoss, type Goal, nothingToCatchUp, ofApplication, unmeasured } from '../goals.ts'
import { fillingVolume, harmCauses, healedEarlyText, unwatchedVolumes } from '../harm.ts'
import { unlessOfBacklog } from '../headroom/leave-out.ts'
import { evaluateApplication } from './evaluate-application.ts'
import { evaluateClients } from './evaluate-clients.ts'
import { evaluateHeadroom } from './evaluate-headroom.ts'
import { findCauses } from './find-causes.ts'
import { type Checks, conclusionOf, type Doubt, type Problem } from './findings.ts'
import { pinnedWriterDoubts } from './pinned-writer.ts'
import type { TrialRecord } from './record.ts'
import { evaluateSecondFailure } from './second-failure.ts'
import { newRisksIn } from './serious-risks.ts'
import { TrialHistory } from './trial-history.ts'

/** What a trial adds to the answer, and the checks behind that. */
export interface TrialVerdict {
  readonly test: ZoneTest
  readonly database: Checks
  readonly application: Checks | undefined
  /** The figure of each goal. The checks have those that are not met. */
  readonly goals: Readonly<Record<Goal, readonly Checked[]>>
  /** The same for the goal `headroom`. */
  readonly headroom: readonly Checked[]
}

/** The one meaning of "survived", for all databases: docs/concepts/trials.md. */
export function evaluateTrial(record: TrialRecord): TrialVerdict {
  const { plan, hit, before, course, clients, volumes, after } = record
  const { zone, fault, towards, limitMs, hasNoLimit, secondFailure } = plan
  const { lostServices, notRejoined, harm, restarts = [], displaced = [] } = course
  const second = evaluateSecondFailure(record)
  const back = evaluateReturn(record)
  const room = evaluateHeadroom(record)
  const database = evaluateClients({
    plan,
    course,
    history: new TrialHistory(clients.operations, clients.readsMayLag, plan.hasOneWriter),
    earlierWrites: record.earlierWrites,
    load: clients.load,
    background: clients.background,
    clockUncertaintyNs: clients.end?.clockUncertaintyNs ?? Infinity,
    problems: [...second.wrong, ...back.wrong, ...room.wrong],
    doubts: [...doubtsAbout(record), ...second.unknown, ...back.unknown, ...room.unknown],
  })
  const application =
    record.application && evaluateApplication(record.application, record, database)
  const causes: Cause[] = [
    ...(harm ? harmCauses(harm, before.risks) : []),
    ...(course.probeKill ? [course.probeKill] : second.causes),
    ...(database.service.wrong.length > 0 ? record.gathered : []),
    ...findCauses(plan, database, course, before.risks),
    ...(application?.causes ?? []),
  ]
  const filled = record.filled && judgeFilledRows(record.filled)
  const unread = (filled?.unknown ?? []).map((text): Doubt => ({ kind: 'unread-writes', text }))
  // It comes last, because a trial that ends badly often has no such review.
  const unknown = [...database.data.unknown, ...unread, ...lastReviewDoubts(record)]
  const lost = (filled?.wrong ?? []).map((text): Problem => ({ kind: 'lost-filled-rows', text }))
  const wrong = [...database.data.wrong, ...lost]
  const checks = { service: database.service, data: { ...database.data, wrong, unknown } }
  const filling = fillingVolume(volumes)
  const trial = {
    zone,
    fault,
    ...(towards !== undefined && { towards }),
    ...(hasNoLimit && { hasNoLimit }),
    ...(secondFailure && { secondFailure }),
    ...(course.second && { secondPods: course.second.pods }),
    ...hit,
    ...(plan.isReturnKnown && { isReturnKnown: plan.isReturnKnown }),
    ...(restarts.length > 0 && { restarts }),
    ...(displaced.length > 0 && { displaced }),
    ...(filling && { filling }),
    ...(course.catchUp && !plan.isReturnKnown && { catchUp: course.catchUp }),
    ...database.row,
    ...conclusionOf(application ? [checks, application] : [checks]),
    ...(application && { application: application.row }),
    causes,
    limitMs,
    lostServices,
    ...(notRejoined !== undefined && { notRejoined }),
  }
  const conditions = [
    ...(application?.conditions ?? []),
    ...before.conditions,
    ...unwatchedVolumes(volumes),
  ]
  const newRisks = newRisksIn(after?.risks ?? [], before)
  const ofBoth = (goal: 'rtoMs' | 'p99Ms'): Checked[] => [
    ...database.limits[goal],
    ...(application?.limits[goal] ?? []).map(ofApplication),
  ]
  const [loss, itsLoss] = [database.row.loss, application?.row.loss]
  const goals = {
    rtoMs: ofBoth('rtoMs'),
    p99Ms: ofBoth('p99Ms'),
    rpoMs: [
      loss
        ? checkLoss(loss, plan.rpoMs)
        : unmeasured('rpoMs', plan.rpoMs, 'not all writes could be looked for'),
      ...(itsLoss ? [ofApplication(checkLoss(itsLoss, plan.rpoMs))] : []),
    ],
    catchUpMs: back.found,
  }
  const test = { ...before, trial, conditions, newRisks }
  return { test, database: checks, application, goals, headroom: room.found }
}

/** How the lost servers came back. */
function evaluateReturn(record: TrialRecord): {
  wrong: Problem[]
  unknown: Doubt[]
  found: Checked[]
} {
  const found = catchUpOf(record)
  const text = `A server did not start again after ${record.plan.zone} came back, because a probe killed it.`
  const killed = { verdict: 'false', text, measures: [] } as const
  const kills = record.course.probeKill ? [unlessOfBacklog(killed, record.clients.load)] : []
  const told = (wanted: Checked['verdict'], some: readonly Checked[]): string[] =>
    some.filter(({ verdict }) => verdict === wanted).map((one) => one.text)
  return {
    wrong:
      kills.length > 0
        ? told('false', kills).map((one) => ({ kind: 'not-rejoined', text: one }))
        : told('false', found).map((one) => ({ kind: 'not-caught-up', text: one })),
    unknown: told('unknown', [...kills, ...found]).map((one) => ({
      kind: 'still-behind',
      text: one,
    })),
    found,
  }
}

function catchUpOf({ plan, hit, course, clients }: TrialRecord): Checked[] {
  if (plan.isReturnKnown) return []
  if (course.catchUp)
    return checkCatchUp(course.catchUp, plan.catchUp).map((one) =>
      unlessOfBacklog(one, clients.load),
    )
  const { goalMs } = plan.catchUp ?? {}
  if (goalMs === undefined) return []
  if (hit.pods.length === 0) return [nothingToCatchUp(goalMs)]
  return [unmeasured('catchUpMs', goalMs, 'the trial did not see the servers return')]
}

function doubtsAbout({ course, clients, doubts, pinnedWriter }: TrialRecord): Doubt[] {
  const { harm, cutShort, error, dark } = course
  const doubt = (kind: Doubt['kind'], text: string | undefined): Doubt[] =>
    text === undefined ? [] : [{ kind, text }]
  return [
    ...doubt('harm', harm && healedEarlyText(harm)),
    ...doubt('cut-short', cutShort),
    ...doubt('broke-off', error),
    // The client in the lost zone knows the writes that were most at risk.
    ...(clients.end?.lostZones ?? []).flatMap((zone) =>
      doubt(
        'client-lost',
        `Our client in ${zone} did not come back, so its last writes are not known.`,
      ),
    ),
    ...doubts.flatMap((text) => doubt('review', text)),
    ...(pinnedWriter ? pinnedWriterDoubts(pinnedWriter, clients.operations, dark.fromNs) : []),
  ]
}

/** A database that did not rejoin can't be reviewed, and that is a risk of its own. */
function lastReviewDoubts({ after, course }: TrialRecord): Doubt[] {
  if (course.notRejoined !== undefined || after?.risks) return []
  const text = `The database was not reviewed after the trial. ${after?.error ?? ''}`.trim()
  return [{ kind: 'no-last-review', text }]
}
