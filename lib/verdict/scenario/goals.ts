import { DEFAULT_RTO_MS } from '../../base/model/zone-trial.ts'
import { listOf } from '../../base/std/list-of.ts'
import { checkCatchUp } from '../checkers/catch-up.ts'
import { type Checked, checkDowntime, checkP99, checkRate } from '../checkers/limits.ts'
import { lossSpanMs } from '../checkers/loss.ts'
import { GROUPS } from '../judge/operation-groups.ts'
import { badBeforeFault } from '../checkers/steady-service.ts'
import {
  checkLoss,
  type Goal,
  LOAD_NOT_CARRIED,
  nothingToCatchUp,
  ofApplication,
  statedGoals,
  unmeasured,
  UNMEASURED_GOALS,
} from '../goals.ts'
import { checkHeadroom, headroomIn } from '../headroom/goal.ts'
import { isLostInSearch, LOST_IN_SEARCH, unlessOfBacklog } from '../headroom/leave-out.ts'
import type { LoadScope } from '../judge/carried.ts'
import { STEADY_NS } from '../judge/downtime.ts'
import { type FaultWindow, faultWindows } from './fault-windows.ts'
import type { CausedFault } from './proof.ts'
import type { ScenarioDemands, ScenarioLoad, ScenarioRecord } from './record.ts'

export interface GoalFinding extends Checked {
  readonly showsLoss?: true
  /** The setting that has asked for it, such as `goals.rto`. */
  readonly setting?: string
}

type Facts = Pick<ScenarioRecord, 'demands' | 'loads' | 'faults'>

/** Judges each stated goal, and a stated rate, for each fault of a scenario. */
export function judgeGoals(record: Facts): GoalFinding[] {
  const { demands, loads, faults } = record
  if (faults.length === 0) return []
  const measured = loads.flatMap((one) => {
    const found = [...judgeService(one, demands), ...setBy('goals.rpo', judgeLoss(one, record))]
    return [
      ...found.map((finding) => (one.subject === 'application' ? ofApplication(finding) : finding)),
      ...setBy(
        demands.catchUp?.goalMs === undefined ? undefined : 'goals.catchUp',
        (one.held?.catchUps ?? [])
          .flatMap((catchUp) => checkCatchUp(catchUp, demands.catchUp))
          .map((checked) => unlessOfBacklog(checked, one.load)),
      ),
    ]
  })
  return [
    ...measured,
    ...setBy('goals.headroom', judgeHeadroom(record)),
    ...statedGoals(demands.goals).flatMap((goal) => notMeasured(record, ...goal)),
  ]
}

function judgeHeadroom({ loads, demands: { headroom: factor, accept } }: Facts): Checked[] {
  if (factor === undefined) return []
  const [headroom] = loads.flatMap(({ load }) => headroomIn(load) ?? [])
  const why = 'underLoad held no fault with steady service at the stated rate'
  const found = checkHeadroom(headroom, factor, why)
  if (headroom) return [found]
  if (accept?.includes(UNMEASURED_GOALS)) return [{ ...found, verdict: 'true' }]
  return [{ ...found, text: `${found.text} To allow that, set accept: ['${UNMEASURED_GOALS}'].` }]
}

function setBy(setting: string | undefined, found: readonly GoalFinding[]): GoalFinding[] {
  return found.map((one) => ({ ...one, ...(setting && { setting }) }))
}

function judgeService(
  record: ScenarioLoad,
  { goals = {}, accept = [] }: ScenarioDemands,
): GoalFinding[] {
  const { load, phases } = record
  const { rtoMs, p99Ms } = goals
  const hasRate = load.statedRate !== undefined && !accept.includes(LOAD_NOT_CARRIED)
  return faultWindows(record, rtoMs ?? DEFAULT_RTO_MS).flatMap((window) => {
    const ofLoads = (check: (scope: FaultWindow['loads'][number]) => Checked[]): Checked[] =>
      window.loads.flatMap((scope) => check(scope).map((one) => unlessTooShort(scope, one)))
    const latency = (limitMs: number): Checked[] => {
      const all = ofLoads((scope) => checkP99(load, scope, limitMs, scope))
      return all.length > 0 ? all : [nobodySent('p99Ms', limitMs)]
    }
    const found = [
      ...(rtoMs === undefined ? [] : setBy('goals.rto', downtimeIn(record, window, rtoMs))),
      ...(p99Ms === undefined ? [] : setBy('goals.p99', latency(p99Ms))),
      ...(hasRate
        ? setBy(
            'rate',
            ofLoads((scope) => [checkRate(load, scope, scope)]),
          )
        : []),
    ]
    // As for a matcher, nothing can be put down to the fault then.
    const own = load.logged.filter((one) => window.spared.includes(one.zone) && !one.background)
    return found.map((finding): GoalFinding => {
      const bad = badBeforeFault(own, phases, undefined, finding.verdict !== 'true')
      return bad.length === 0 ? finding : asDoubt(finding, bad.join(' '))
    })
  })
}

function downtimeIn({ load }: ScenarioLoad, window: FaultWindow, limitMs: number): Checked[] {
  const found = GROUPS.flatMap((kind) => checkDowntime(load, window.downtime[kind], kind, limitMs))
  return window.spared.length > 0 && found.length > 0
    ? found
    : [...found, nobodySent('rtoMs', limitMs)]
}

function nobodySent(goal: Goal, limitMs: number): Checked {
  return unmeasured(goal, limitMs, 'no client that the fault has spared sent anything')
}

/** A few seconds of a fault can break a limit on its load, but can't meet one. */
function unlessTooShort(scope: LoadScope, found: Checked): Checked {
  const { fromNs, untilNs, mayLastUntilNs = untilNs } = scope
  if (found.verdict !== 'true' || mayLastUntilNs - fromNs >= STEADY_NS) return found
  return asDoubt(
    found,
    'The clients saw under 5 s of the fault, which is too little to judge their load.',
  )
}

function asDoubt({ measures }: Checked, text: string): Checked {
  return { verdict: 'unknown', text, measures: measures.map(({ holds: _holds, ...rest }) => rest) }
}

/** The span of a loss ends with the fault that has caused it. That may be any between the lost writes and their count. */
function judgeLoss(record: ScenarioLoad, { demands, faults }: Facts): GoalFinding[] {
  const { loss, startedAtMs, phases } = record
  const { rpoMs } = demands.goals ?? {}
  if (rpoMs === undefined || !loss) return []
  if (!loss.count)
    return [unmeasured('rpoMs', rpoMs, `the loss is not known. ${loss.summary.replace(/\.$/, '')}`)]
  const { counts, lostAcknowledged: lost } = loss.count
  if (lost && isLostInSearch(lost, record.load)) {
    const lostMs = lost.lastAtMs - lost.firstAtMs
    const none = checkLoss({ acknowledged: counts.acknowledged, lost: lost.count, lostMs }, 0)
    return [{ ...none, text: `${none.text} ${LOST_IN_SEARCH}`, showsLoss: true }]
  }
  const laterMs = faults
    .map(({ beganAtMs }) => beganAtMs - startedAtMs)
    .filter((ms) => ms >= (phases.at(-1)?.untilNs ?? 0) / 1e6 && ms < loss.readAtMs - startedAtMs)
  const faultsMs = [...faultWindows(record, 0).map(({ fromNs }) => fromNs / 1e6), ...laterMs]
  const lastMs = faultsMs.at(-1) ?? loss.readAtMs - startedAtMs
  const firstMs = faultsMs.find((ms) => ms >= (lost?.firstAtMs ?? 0)) ?? lastMs
  const judged = (faultMs: number): Checked => {
    const lostMs = lost ? lossSpanMs(lost, faultMs) : 0
    return checkLoss({ acknowledged: counts.acknowledged, lost: lost?.count ?? 0, lostMs }, rpoMs)
  }
  const [best, worst] = [judged(firstMs), judged(lastMs)]
  if (best.verdict === worst.verdict) return [{ ...worst, showsLoss: true }]
  return [
    asDoubt(
      worst,
      `${worst.text} They meet the goal if an earlier fault has lost them, so give each fault a load of its own.`,
    ),
  ]
}

const NEEDS: Readonly<Record<Goal, string>> = {
  rtoMs: 'no clients saw the start of',
  p99Ms: 'no clients saw the start of',
  rpoMs: 'no clients that were writing looked for their writes after',
  catchUpMs: 'only underLoad watches the servers return, and it did not see the end of',
}

/** Each stated goal must have been measured for each fault. */
function notMeasured({ loads, faults, demands }: Facts, goal: Goal, limitMs: number): Checked[] {
  const measures = (one: ScenarioLoad, fault: CausedFault): boolean => {
    const { startedAtMs, phases, loss, held: { catchUps, bodyEndedNs = Infinity } = {} } = one
    const atNs = (fault.beganAtMs - startedAtMs) * 1e6
    if (atNs <= 0) return false
    if (goal === 'rpoMs') return (loss?.readAtMs ?? 0) > fault.beganAtMs
    const ran = phases.some(({ name, untilNs }) => name === 'during' && atNs < untilNs)
    return ran && (goal !== 'catchUpMs' || (catchUps !== undefined && atNs <= bodyEndedNs))
  }
  const unseen = faults.filter((fault) => !loads.some((one) => measures(one, fault)))
  if (unseen.length === 0) {
    const isIdle = goal === 'catchUpMs' && loads.every(({ held }) => !held?.catchUps?.length)
    return isIdle ? [nothingToCatchUp(limitMs)] : []
  }
  const names = listOf([...new Set(unseen.map(({ name }) => name))])
  const found = unmeasured(goal, limitMs, `${NEEDS[goal]} the fault ${names}`)
  if (demands.accept?.includes(UNMEASURED_GOALS)) return [{ ...found, verdict: 'true' }]
  const advice = `Inject it under underLoad, or set accept: ['${UNMEASURED_GOALS}'].`
  return [{ ...found, text: `${found.text} ${advice}` }]
}
