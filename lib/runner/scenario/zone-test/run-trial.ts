import { isDeepStrictEqual } from 'node:util'
import { LONGEST_FAULT_MS } from '../../../base/model/headroom.ts'
import type { LoadFacts } from '../../../base/model/rate.ts'
import type { ReturnedZone } from '../../../verdict/judge/downtime.ts'
import type { ServiceWindow } from '../../../verdict/judge/outage.ts'
import type { Cause } from '../../../base/model/risk.ts'
import { type Displacement, troubleOf } from '../../../base/model/zone-trial.ts'
import { formatDuration } from '../../../base/std/text.ts'
import { listOf } from '../../../base/std/list-of.ts'
import { messageOf } from '../../../base/std/message-of.ts'
import type { Diagnosis, StuckPod, TrialCourse, TrialPlan } from '../../../verdict/trial/record.ts'
import {
  type ApplicationLook,
  isAnswered,
  isOverLimit,
  isSteady,
  lookAtApplication,
  serviceSoFar,
  type WatchedClients,
} from './steady-service.ts'
import { ROUND_SHARE } from '../../../traffic/workloads/sweep.ts'
import { withLaterRestarts } from './restarts.ts'
import type { Survivors } from './survivors.ts'
import { unsteadyBeforeFault } from './unsteady-before-fault.ts'
import type { EndState } from './tested-database.ts'
import type { Service, TrialHistory } from '../../../verdict/trial/trial-history.ts'

/** The cluster and its running clients. Times count from the clients' start. */
export interface TrialWorld {
  nowNs(): number
  sleep(ms: number): Promise<void>
  history(): TrialHistory
  /** The clients' busy time, and their stated rate. */
  facts?(): LoadFacts
  /** The application's clients. The trial waits for them too, but only the database can end it early. */
  readonly application?: WatchedClients | undefined
  story(text: string): void
  /** Waits for a stated rate too, and blames it if it is why service isn't steady. */
  untilCarried?(untilSteady: () => Promise<void>): Promise<void>
  /** Returns when the fault was seen to act. */
  inject(): Promise<{
    /** When it made the first change that the database can feel. */
    readonly beganNs: number
    /** Brings the zone back. Returns why the database isn't whole again, if it waited in vain. */
    heal(hasFailed: boolean): Promise<string | undefined>
    /** Waits until the servers that have rejoined have caught up, or says what has kept them away. */
    afterReturn?(hasRejoined: boolean): Promise<Pick<TrialCourse, 'catchUp' | 'probeKill'>>
  }>
  /** Causes the plan's second failure, while the zone is dark. */
  failAgain?(): Promise<SecondFailure>
  /**
   * Set if the trial searches for headroom. It makes no search if it has failed so far.
   *
   * @returns whether it has raised the rate
   */
  readonly searchHeadroom?: ((soFar: TrialCourse) => Promise<boolean>) | undefined
  unavailableData(): Promise<readonly Cause[]>
  diagnose(): Promise<readonly Diagnosis[]>
  lostServices(): Promise<readonly string[]>
  /** What has happened to the pods in the other zones since the fault began. */
  survivors?(): Promise<Survivors>
  /** Why the fault is being ended to protect a running database; undefined while it isn't. */
  harm?(): Cause | undefined
  /** How somebody else has ended the fault; undefined while it lasts. */
  endedEarly?(): string | undefined
  /** After the heal: the servers that take writes for separate clusters, if that is certain. */
  rivalPrimaries?(): readonly string[] | undefined
  /** Gets what is known when the heal begins. A run may not live to see the recovery. */
  healing?(course: TrialCourse): void
  /** Waits until no more writes can be rolled back. */
  settle?(state: EndState): Promise<void>
  /** Ends the load and reads every set once more. */
  stop(): Promise<void>
  /** Reads every set again, after `stop`. */
  readAgain(): Promise<void>
  /** Looks for the writes of the background load, after all other reads. */
  readBackground?(): Promise<void>
}

export interface SecondFailure {
  /** The pods that it has deleted. */
  readonly pods: readonly string[]
  /** Those that must serve again before the zone returns, and don't. */
  stuck(): Promise<readonly StuckPod[]>
}

/** Longer than the clients need to read every set in a load's first minutes. Later, the trial waits for those reads too. */
const TRIAL_STEADY_NS = 20e9
/** Enough before the fault and after the heal, when the servers have said that all is well. */
const CALM_NS = 5e9
/** No operation takes longer, including its way to us. */
const REPORTED_WITHIN_NS = 20e9
const MAX_DARK_NS = LONGEST_FAULT_MS * 1e6
/** The time that a deleted pod in another zone gets to end, and its successor to become Ready. */
const DISPLACED_WITHIN_NS = 5 * 60e9
const MAX_WARM_UP_MS = 120_000
const SERVED_WITHIN_MS = 60_000
/** After a failure, only the count of lost writes is worth a wait. */
const AFTER_FAILURE_MS = 20_000
/** The pause before stale last reads are repeated. The clients have replaced their connections then. */
const READ_AGAIN_AFTER_MS = 10_000
const MAX_READS_AGAIN = 6
const DIAGNOSE_EVERY_NS = 10e9
const STORY_EVERY_NS = 45e9

/**
 * Takes a zone away until the clients of the others are served steadily or the limit is over. Then
 * brings it back. `evaluateTrial` gives the verdict.
 *
 * @throws InconclusiveError if the clients aren't served before the fault
 */
export async function runTrial(
  world: TrialWorld,
  plan: TrialPlan,
): Promise<TrialCourse & { readonly thrown?: unknown }> {
  await warmUp(world, plan)
  const fault = await world.inject()
  const fromNs = fault.beganNs
  const first = await watchDarkZone(world, plan, fromNs)
  const second = first.hasFailed ? undefined : await world.failAgain?.()
  const held = second ? await watchSecondFailure(world, plan, fromNs, second) : first
  const {
    hasFailed: hasFailedInDark,
    isApplicationDown,
    ...seen
  } = await watchSearch(world, plan, held)
  let course: TrialCourse = {
    ...seen,
    ...(await world.survivors?.()),
    lostServices: await world.lostServices(),
  }
  try {
    world.healing?.(course)
    const notRejoined = await fault.heal(hasFailedInDark)
    const rivalPrimaries = world.rivalPrimaries?.()
    if (rivalPrimaries) course = { ...course, rivalPrimaries }
    const hasFailed = hasFailedInDark || rivalPrimaries !== undefined
    const returned = hasFailed ? {} : { returned: { zone: plan.zone, healedNs: world.nowNs() } }
    if (!hasFailed)
      course = { ...course, ...(await fault.afterReturn?.(notRejoined === undefined)) }
    const since = { fromNs: course.dark.untilNs, ...returned, isApplicationDown }
    const { untilNs } = await (hasFailed
      ? untilCalm(world, plan.others, AFTER_FAILURE_MS, since, isAnswered)
      : untilCalm(world, plan.others, plan.limitMs + TRIAL_STEADY_NS / 1e6, since))
    if (!hasFailed) {
      const { restarts = [] } = (await world.survivors?.()) ?? {}
      course = { ...course, restarts: withLaterRestarts(course.restarts ?? [], restarts) }
    }
    await world.settle?.({ mayHaveTwoPrimaries: plan.hasOneWriter && notRejoined !== undefined })
    const stoppedNs = world.nowNs()
    await world.stop()
    await repeatStaleReads(world, plan, { stoppedNs, hasFailed })
    await world.readBackground?.()
    const after = { fromNs: course.dark.untilNs, untilNs, steadyNs: CALM_NS }
    const rejoined = notRejoined === undefined ? {} : { notRejoined }
    return { ...course, after, ...returned, stoppedNs, ...rejoined }
  } catch (error) {
    return { ...course, error: messageOf(error), thrown: error }
  }
}

/**
 * Repeats the last reads while an old primary answers some of them. After a failure, one answer of
 * the current primary for each set is enough to count the lost writes.
 */
async function repeatStaleReads(
  world: TrialWorld,
  { zone, others }: TrialPlan,
  { stoppedNs, hasFailed }: { readonly stoppedNs: number; readonly hasFailed: boolean },
): Promise<void> {
  for (let round = 0; round < MAX_READS_AGAIN; round += 1) {
    const { endsStale, unreadSets } = world.history().missingAtEnd([zone, ...others], stoppedNs)
    if (!endsStale || (hasFailed && unreadSets === 0)) return
    if (round === 0) world.story('An old primary answered some of the last reads. Reading again.')
    await world.sleep(READ_AGAIN_AFTER_MS)
    await world.readAgain()
  }
}

/** Writes for longer than the goal `rpo`. Otherwise even the loss of everything would meet it. */
async function warmUp(world: TrialWorld, { zone, others, rpoMs }: TrialPlan): Promise<void> {
  const untilSteady = (): Promise<void> => untilServed(world, [zone, ...others])
  await (world.untilCarried?.(untilSteady) ?? untilSteady())
  await world.sleep(Math.min(rpoMs, MAX_WARM_UP_MS))
}

async function untilServed(world: TrialWorld, zones: readonly string[]): Promise<void> {
  const { isCalm, application } = await untilCalm(world, zones, SERVED_WITHIN_MS, {
    fromNs: Math.max(0, world.nowNs()),
  })
  if (isCalm) return
  throw application?.isSteady === false
    ? unsteadyBeforeFault(application.history, 'application')
    : unsteadyBeforeFault(world.history(), 'database')
}

/** Where the watched time begins, and the zone that counts too once it is back. */
interface Since {
  readonly fromNs: number
  readonly returned?: ReturnedZone
  /** Set if the application did not recover in the dark, so that it isn't worth a wait. */
  readonly isApplicationDown?: boolean | undefined
}

/** Waits until the clients are served steadily, for some seconds from now on. */
async function untilCalm(
  world: TrialWorld,
  zones: readonly string[],
  withinMs: number,
  { isApplicationDown, ...since }: Since,
  isEnough: typeof isSteady = isSteady,
): Promise<{ isCalm: boolean; untilNs: number; application: ApplicationLook | undefined }> {
  const beganNs = Math.max(0, world.nowNs())
  for (;;) {
    const { service, window, application } = await look(world, zones, {
      ...since,
      steadyNs: CALM_NS,
    })
    const waitedNs = window.untilNs - beganNs
    const isAwaited = application?.isSteady === false && !isApplicationDown
    const isCalm = waitedNs >= CALM_NS && isEnough(service, window) && !isAwaited
    if (isCalm || waitedNs > withinMs * 1e6 + 2 * CALM_NS)
      return { isCalm, untilNs: window.untilNs, application }
  }
}

type DarkCourse = Pick<
  TrialCourse,
  'dark' | 'settledNs' | 'unavailable' | 'diagnoses' | 'cutShort' | 'second'
> &
  Pick<Since, 'isApplicationDown'> & { hasFailed: boolean }

/** Waits for the restarted pods, and then until the clients are served steadily again. */
async function watchSecondFailure(
  world: TrialWorld,
  plan: TrialPlan,
  fromNs: number,
  failure: SecondFailure,
): Promise<DarkCourse> {
  const beganNs = world.nowNs()
  const deadlineNs = fromNs + Math.min(MAX_DARK_NS, (plan.deadline?.ms ?? Infinity) * 1e6)
  let isOverdue = false
  while (!isOverdue && world.nowNs() < deadlineNs && (await failure.stuck()).length > 0) {
    const { service } = await look(world, plan.others, { fromNs, steadyNs: TRIAL_STEADY_NS })
    isOverdue = isOverLimit(service, plan.limitMs) || world.nowNs() > beganNs + DISPLACED_WITHIN_NS
  }
  const isCutShort = !isOverdue && world.nowNs() >= deadlineNs
  const seen = await watchDarkZone(world, plan, fromNs)
  const { pods } = failure
  if (isCutShort) {
    const cutShort = plan.deadline?.reason ?? 'The fault had to end before the restart was over.'
    return { ...seen, cutShort, hasFailed: true, second: { pods, stuck: [] } }
  }
  // A pod without a readiness probe may have been Ready only between two crashes.
  const stuck = await failure.stuck()
  return { ...seen, hasFailed: seen.hasFailed || stuck.length > 0, second: { pods, stuck } }
}

/** The search comes after the hold, so it hides nothing. The database must then be served and read again. */
async function watchSearch(
  world: TrialWorld,
  plan: TrialPlan,
  held: DarkCourse,
): Promise<DarkCourse> {
  if (held.hasFailed || held.isApplicationDown) return held
  if (!(await world.searchHeadroom?.({ ...held, lostServices: [] }))) return held
  const again = await watchDarkZone(world, plan, held.dark.fromNs, world.nowNs() * ROUND_SHARE)
  return { ...again, ...(held.second && { second: held.second }) }
}

/** @param roundNs the time that the clients need to read each set, if the load is old */
async function watchDarkZone(
  world: TrialWorld,
  plan: TrialPlan,
  fromNs: number,
  roundNs = 0,
): Promise<DarkCourse> {
  const { zone, others, limitMs, holdMs, hasNoLimit, deadline } = plan
  // Answers from before the fault was seen to act prove nothing.
  const seenNs = world.nowNs()
  // EKS may apply a shift minutes after the call, and cached names hide it for a while.
  const heldFromNs = plan.fault === 'zonal-shift' ? seenNs : fromNs
  let earliestNs = Math.max(seenNs + TRIAL_STEADY_NS, heldFromNs + holdMs * 1e6)
  const isUnsettled = watchDisplaced(
    world,
    Math.min(earliestNs + DISPLACED_WITHIN_NS, fromNs + MAX_DARK_NS - 2 * TRIAL_STEADY_NS),
  )
  const unavailable = await world.unavailableData()
  let [diagnosedNs, storyNs, settledNs] = [seenNs, seenNs, seenNs]
  for (;;) {
    const { history, service, window, application } = await look(world, others, {
      fromNs,
      steadyNs: TRIAL_STEADY_NS,
    })
    const { untilNs } = window
    const end = { dark: window, settledNs, unavailable, diagnoses: [], hasFailed: true }
    if (unavailable.length > 0 || world.harm?.() || world.endedEarly?.()) return end
    const cutShort =
      deadline && world.nowNs() >= fromNs + deadline.ms * 1e6 ? deadline.reason : undefined
    if (hasNoLimit) {
      if (untilNs >= earliestNs) return { ...end, hasFailed: false }
      if (cutShort !== undefined) return { ...end, cutShort }
      continue
    }
    const isAllRead = (of: TrialHistory): boolean =>
      of.missingInDark(others, window, end.settledNs).unreadSets === 0
    const isServed = isSteady(service, window) && isAllRead(history)
    const isApplicationDown =
      application !== undefined && !(application.isSteady && isAllRead(application.history))
    const isLate =
      untilNs >
      Math.min(earliestNs + roundNs + limitMs * 1e6 + TRIAL_STEADY_NS, fromNs + MAX_DARK_NS)
    const isTooLate = isLate && !(isServed && isApplicationDown)
    if (isOverLimit(service, limitMs) || isTooLate) {
      return { ...end, diagnoses: await world.diagnose() }
    }
    const isAwaited = isApplicationDown && !isOverLimit(application.service, limitMs) && !isLate
    if (isServed && untilNs >= earliestNs && !isAwaited) {
      if (!(await isUnsettled())) return { ...end, hasFailed: false, isApplicationDown }
      settledNs = world.nowNs()
      earliestNs = settledNs + TRIAL_STEADY_NS
    }
    if (cutShort !== undefined) return { ...end, cutShort }
    const isWritten = history.acknowledged.some((write) => write.dueNs > untilNs - TRIAL_STEADY_NS)
    if (!isWritten && untilNs - diagnosedNs > DIAGNOSE_EVERY_NS) {
      const diagnoses = await world.diagnose()
      if (diagnoses.some(({ isFinal }) => isFinal)) return { ...end, diagnoses }
      diagnosedNs = world.nowNs()
    }
    if (untilNs - storyNs > STORY_EVERY_NS) {
      const served = isApplicationDown ? ONLY_DATABASE : 'Clients are served.'
      const state = isServed ? served : isWritten ? NOT_STEADY : 'Writes still fail.'
      const how = troubleOf(plan) === 'sick zone' ? 'sick' : 'away'
      world.story(
        `${zone} has been ${how} for ${formatDuration((untilNs - fromNs) / 1e6)}. ${state}`,
      )
      storyNs = untilNs
    }
  }
}

/**
 * A server that is being shut down still serves, so its loss shows only later.
 *
 * @returns a function that says whether a pod in another zone is away, or was replaced since its last call
 */
function watchDisplaced(world: TrialWorld, untilNs: number): () => Promise<boolean> {
  let known: readonly Displacement[] = []
  return async () => {
    const { displaced = [] } = (await world.survivors?.()) ?? {}
    const hasChanged = !isDeepStrictEqual(displaced, known)
    if (hasChanged && known.length === 0) {
      world.story(
        `The other zones have lost ${listOf(displaced.map(({ pod }) => pod))} too. The fault goes on until that has settled.`,
      )
    }
    known = displaced
    return (
      world.nowNs() < untilNs && (hasChanged || displaced.some(({ isReplaced }) => !isReplaced))
    )
  }
}

const ONLY_DATABASE = 'The database serves its clients, but the application does not.'
const NOT_STEADY = 'Clients get answers, but not steadily yet.'

/** Pauses, and then measures the service up to the last moment that the clients have reported. */
async function look(
  world: TrialWorld,
  zones: readonly string[],
  { returned, ...since }: Since & Pick<ServiceWindow, 'steadyNs'>,
): Promise<{
  history: TrialHistory
  service: Service
  window: ServiceWindow
  application: ApplicationLook | undefined
}> {
  // A look costs more as the history grows.
  await world.sleep(Math.max(1000, (world.nowNs() - since.fromNs) / 1e6 / 50))
  const nowNs = world.nowNs()
  const history = world.history()
  const givenUpNs = nowNs - REPORTED_WITHIN_NS
  const settledNs = (of: TrialHistory): number =>
    Math.min(
      of.settledNs(zones, givenUpNs, nowNs),
      returned
        ? of.settledNs([returned.zone], Math.max(givenUpNs, returned.healedNs), nowNs)
        : nowNs,
    )
  const calls = world.application && {
    history: world.application.history(),
    onlyReads: world.application.onlyReads,
    facts: world.application.facts?.(),
  }
  const untilNs = Math.min(settledNs(history), calls ? settledNs(calls.history) : nowNs)
  const window = { ...since, untilNs }
  const application = calls && lookAtApplication(calls, zones, window, returned)
  const service = serviceSoFar({ history, facts: world.facts?.() }, zones, window, returned)
  return { history, service, window, application }
}
