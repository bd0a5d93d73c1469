import { STORY } from '../../../base/model/timeline.ts'
import { isSickZone, type ZoneTest } from '../../../base/model/zone-trial.ts'
import { formatDuration } from '../../../base/std/text.ts'
import type {
  TrialCourse,
  TrialPlan,
  TrialRecord,
  LastReview,
} from '../../../verdict/trial/record.ts'
import { evaluateTrial } from '../../../verdict/trial/evaluate-trial.ts'
import type { ScenarioContext } from '../context.ts'
import { lookForFilledRows } from '../fill/filled-database.ts'
import { notePrimary, noteRoles } from '../deployment/note-roles.ts'
import { podToPin } from './cut-off-client.ts'
import { lastReview } from './last-review.ts'
import { movedPodCauses, withMovedPods } from './moved-pods.ts'
import { lookAt, type Outlook } from './outlook.ts'
import { primaryInDark } from './primary-in-dark.ts'
import { relatedRoles } from './related-pods.ts'
import { runTrial, type TrialWorld } from './run-trial.ts'
import { prepareSecondFailure } from './second-failure.ts'
import { watchSurvivors } from './survivors.ts'
import type { TestedDatabase } from './tested-database.ts'
import { liveSite, type TrialSite } from './trial-site.ts'
import { howEndedEarly } from '../faults/fault-record.ts'

/** A trial that is about to begin. */
export interface Trial {
  readonly context: ScenarioContext
  readonly database: TestedDatabase
  readonly plan: TrialPlan
  readonly isLong: boolean
  readonly review: Outlook
  readonly before: Omit<ZoneTest, 'trial' | 'addresses'>
}

/**
 * Runs a trial, and collects what it sees. It decides nothing about the verdict.
 *
 * @param beforeHeal gets the record so far
 * @returns with the error that broke the trial off, if one did
 */
export async function recordTrial(
  trial: Trial,
  beforeHeal: (record: TrialRecord) => void,
): Promise<{ readonly record: TrialRecord; readonly thrown: unknown }> {
  const { context, database, plan, review } = trial
  const { timeline } = context.run
  const { site, known } = await openSite(trial)
  const doubts = [...(review.doubts ?? [])]
  const recordOf = (course: TrialCourse): TrialRecord => {
    const { harm, volumes = [] } = context.faultState.harmWatch ?? {}
    const cutShort = howEndedEarly(context.faultState.caused)
    return {
      ...known,
      ...clientsOf(site, course),
      doubts,
      volumes,
      course: { ...course, ...(harm && { harm }), ...(cutShort && { cutShort }) },
    }
  }
  const { searchHeadroom: search } = site
  const world: TrialWorld = {
    ...site,
    ...questionsInDark(trial),
    ...(await otherZones(trial, site)),
    harm: () => context.faultState.harmWatch?.harm,
    endedEarly: () => howEndedEarly(context.faultState.caused),
    searchHeadroom:
      search &&
      (async (course) =>
        evaluateTrial(recordOf(course)).test.trial.survived !== false && search(course)),
    rivalPrimaries: () => context.state.deployment?.memory.rivalPrimaries,
    healing: (course) => {
      const { primary, layouts } = review
      const name =
        primary &&
        primaryInDark(site.history(), plan.others, course.dark, { primary, pods: layouts.now.pods })
      if (name && plan.hasOneWriter) notePrimary(context, { name })
      beforeHeal(recordOf(course))
    },
    settle: async (state) => void doubts.push(...((await database.settle?.(context, state)) ?? [])),
  }
  const { thrown, ...course } = await timeline.span('step', { text: 'watch the clients' }, () =>
    runTrial(world, plan),
  )
  site.tellMissedReceipts?.(course)
  const record = { ...recordOf(course), earlierWrites: await site.earlierWrites(course) }
  // After a failure, the run's own database is deleted. Only a running one must be reviewed then too.
  const isKept = course.returned !== undefined || !(await context.deployment()).owned
  if (!isKept || course.error !== undefined || course.notRejoined !== undefined)
    return { record, thrown }
  const after = await timeline.span('step', { text: 'review the database again' }, () =>
    reviewAgain(trial, site),
  )
  const filled = await lookForFilledRows(context, database)
  return { record: { ...record, after, filled }, thrown }
}

/** Starts the clients, and announces the trial. */
async function openSite({ context, database, plan, isLong, review, before }: Trial): Promise<{
  readonly site: TrialSite
  readonly known: Pick<TrialRecord, 'plan' | 'hit' | 'before' | 'gathered' | 'pinnedWriter'>
}> {
  const { zone } = plan
  const pods = review.members.filter((member) => member.zone === zone).map(({ pod }) => pod)
  const primary = pods.find((pod) => pod === review.primary)
  const { addresses, ...prepared } = await database.prepareClients(context)
  const story = (text: string): void => context.run.timeline.emit({ kind: STORY, text })
  const pinnedPod = podToPin(plan, prepared, { pods, primary })
  const { isSharded } = database
  const site = await liveSite.open(context, {
    plan,
    database: prepared,
    isSharded,
    pinnedPod,
    story,
  })
  const named = pods.map((pod) => (pod === primary ? `${pod} (the primary)` : pod)).join(', ')
  story(`${zone} has ${named || 'no pod of the database'}. Clients write to ${addresses.writes}.`)
  if (isLong) {
    story(
      `This outage lasts ${formatDuration(plan.holdMs)}, past Kubernetes' evictions and the liveness probes. --quick leaves it out.`,
    )
  }
  const { nodes } = site
  const isProxied = prepared.access.application?.isProxied === true
  const known = {
    plan,
    hit: { pods, ...(primary && { primary }), nodes, ...(isLong && { isLong }) },
    before: { ...before, addresses },
    gathered: movedPodCauses({ zone, nodes }, review.layouts),
    ...(pinnedPod !== undefined && { pinnedWriter: { pod: pinnedPod, isProxied } }),
  }
  return { site, known }
}

/** Watches the surviving pods. Those that the trial's own second failure deletes are not displaced. */
async function otherZones(
  trial: Trial,
  site: TrialSite,
): Promise<Pick<TrialWorld, 'survivors' | 'failAgain'>> {
  const { context, plan } = trial
  const lostNodes = site.nodes
  const related = await relatedRoles(context)
  noteRoles(context, related)
  if (trial.review.primary !== undefined) notePrimary(context, { name: trial.review.primary })
  const survivors = await watchSurvivors(context.run.cluster, {
    namespace: context.databaseNamespace,
    database: related.map(({ name }) => name),
    application: site.application?.pods.map(({ pod }) => pod) ?? [],
    lostNodes,
  })
  if (!plan.secondFailure) return { survivors }
  const cause = await prepareSecondFailure({
    ...trial,
    lostNodes,
    story: (text) => site.story(text),
  })
  let deleted: readonly string[] = []
  return {
    failAgain: async () => {
      const failure = await cause()
      deleted = failure.pods
      return failure
    },
    survivors: async () => {
      const { restarts, displaced } = await survivors()
      return { restarts, displaced: displaced.filter(({ pod }) => !deleted.includes(pod)) }
    },
  }
}

function clientsOf(
  site: TrialSite,
  { stoppedNs }: TrialCourse,
): Pick<TrialRecord, 'clients' | 'application'> {
  const { application } = site
  const { records: operations, readsMayLag } = site.history()
  const hasEnded = stoppedNs !== undefined
  return {
    clients: {
      operations,
      readsMayLag,
      load: site.facts?.(),
      background: site.background?.(),
      ...(hasEnded && { end: site.clientsAtEnd() }),
    },
    application: application && {
      requests: application.requests,
      pods: application.pods,
      operations: application.history().records,
      load: application.facts?.(),
      ...(hasEnded && { end: application.clientsAtEnd() }),
    },
  }
}

/** What a trial asks the servers while a zone is dark. */
function questionsInDark({
  context,
  database,
  plan,
}: Trial): Pick<TrialWorld, 'unavailableData' | 'diagnose'> {
  const { zone } = plan
  // The databases' answers assume that the zone is gone.
  if (isSickZone(plan)) return { unavailableData: async () => [], diagnose: async () => [] }
  return {
    unavailableData: async () => (await database.unavailableData?.(context, zone)) ?? [],
    // A missing cause must not change the verdict. The span records the error.
    diagnose: () =>
      context.run.timeline
        .span('step', { text: 'ask the servers why clients are not served' }, async () => {
          return (await database.diagnose?.(context, zone)) ?? []
        })
        .catch(() => []),
  }
}

function reviewAgain(
  { context, database, review, before }: Trial,
  site: TrialSite,
): Promise<LastReview> {
  return lastReview(site, before, async () => {
    const { risks, layouts } = await lookAt(context, database)
    return risks.map((risk) =>
      withMovedPods(risk, context.run.target.zones, review.layouts.now, layouts.now),
    )
  })
}
