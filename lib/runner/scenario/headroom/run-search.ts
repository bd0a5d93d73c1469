import { type Headroom, type Search, SEARCH_MS, type Step } from '../../../base/model/headroom.ts'
import type { Counted } from '../../../base/model/rate.ts'
import { formatDuration } from '../../../base/std/text.ts'
import { limitsReached } from '../../../base/wording/server-limits.ts'
import { MOST_LATE } from '../../../verdict/checkers/limits.ts'
import { concludeSearch } from '../../../verdict/headroom/bracket.ts'
import {
  judgeStep,
  reportedIn,
  shareLacking,
  type StepScope,
} from '../../../verdict/headroom/judge-step.ts'
import { isLate, TELLING_NS } from '../../../verdict/judge/carried.ts'
import type { LoadRecord } from '../../../verdict/judge/cases.ts'
import { countOf } from '../../../verdict/judge/counting.ts'
import { STEADY_NS } from '../../../verdict/judge/downtime.ts'
import { lengthOf, SECOND_NS, type Span } from '../../../verdict/judge/span.ts'
import { durationMsOf, LEAD_IN_MS, type NextStep, nextStep } from './next-step.ts'

/** Running clients during a fault. Times count from their start. */
export interface SearchSite {
  nowNs(): number
  sleep(ms: number): Promise<void>
  /** Its newest stale reads are marked. */
  load(): LoadRecord
  /** The part of `load` that is cheap to get. */
  background(): readonly Counted[]
  /**
   * Adds to the stated rate for this time, in place of the surge before.
   *
   * @returns false if a client may not have got the order
   */
  surge(perSecond: number, span: Span): Promise<boolean>
  /** Ends it at once, and takes its connections away. It answers like `surge`. */
  endSurge(): Promise<boolean>
  hasFaultEnded(): boolean
  story(text: string): void
}

/** A bound of a search, and the sentence for a search that ends there. */
export interface Bound {
  readonly value: number
  readonly why: string
}

export interface SearchPlan extends Pick<Headroom, 'lostZones' | 'statedRate' | 'p99LimitMs'> {
  /** Those whose clients send the load. */
  readonly zones: readonly string[]
  readonly goalPerSecond?: number | undefined
  readonly highestPerSecond: Bound
  /** By then, the database must have been seen at its stated rate again. */
  readonly endNs: Bound
  /** The time that the clients' connections leave for each write, at this rate of all zones. */
  msForAWrite(ratePerSecond: number): number
}

/** The clients get an order this long before its start. */
const HEAD_START_NS = 1.5e9
/** By then, each prompt answer has been reported. */
const PROMPT_REPORTED_NS = 3e9
/** By then, each operation has ended and been reported. */
const ALL_REPORTED_NS = 7.4e9
/** For so long after an overload, bad service is still put down to it. */
const RECOVERY_NS = 60e9
/** The return to the stated rate, and the seconds by which that is judged. */
const RETURN_NS = TELLING_NS + 15e9
/** A look reads the whole history. On the lab, it takes its CPU time from the database that it waits for. */
const LOOK_EVERY_MS = 3000
/** A confirmation is given up when it has so many times the late operations that it may have in all. */
const HOPELESS = 3
/** Connections that are in use for more of the time make operations wait. */
const POOL_FULL = 0.75

const OUT_OF_TIME = `The search had used its ${formatDuration(SEARCH_MS)}.`
const FAULT_ENDED = 'The fault ended during the search.'
const UNREACHED = 'One of our clients could not be told the next rate.'
const NOT_RECOVERED = `After a higher rate, the database did not carry the stated one again within ${formatDuration(RECOVERY_NS / 1e6)}.`

/**
 * Raises the rate in steps until a limit breaks, confirms the last good rate, and goes back to the stated one.
 *
 * @param keep gets the search, also if it is broken off
 */
export async function runSearch(
  site: SearchSite,
  plan: SearchPlan,
  keep: (search: Search) => void,
): Promise<void> {
  const ownEnd = { value: site.nowNs() + SEARCH_MS * 1e6, why: OUT_OF_TIME }
  const endNs = plan.endNs.value < ownEnd.value ? plan.endNs : ownEnd
  await new RunningSearch(site, { ...plan, endNs }).run(keep)
}

class RunningSearch {
  readonly #site: SearchSite
  readonly #plan: SearchPlan
  readonly #steps: Step[] = []
  /** From when on the database was last seen to serve the stated rate, or has had its time for that. */
  #backAtNs = 0

  constructor(site: SearchSite, plan: SearchPlan) {
    this.#site = site
    this.#plan = plan
  }

  async run(keep: (search: Search) => void): Promise<void> {
    const site = this.#site
    const { lostZones, statedRate, p99LimitMs } = this.#plan
    const calm = await this.#untilCalm(-Infinity)
    const fromNs = calm.untilNs
    const stated = this.#judge({ ratePerSecond: statedRate }, fromNs - TELLING_NS, fromNs)
    const isUnsure = !calm.isCalm && stated.verdict === 'true'
    this.#steps.push(
      isUnsure ? { ...stated, verdict: 'unknown', why: 'Service was not steady.' } : stated,
    )
    this.#backAtNs = fromNs
    let whyEnded = 'The search was broken off.'
    try {
      whyEnded = await this.#takeSteps()
    } finally {
      const about = { lostZones, statedRate, ...(p99LimitMs !== undefined && { p99LimitMs }) }
      const found = concludeSearch(this.#steps, whyEnded)
      // The downtime that follows needs its reason, even if the figure doesn't.
      const isUntold = whyEnded === NOT_RECOVERED && !found.why.includes(whyEnded)
      const why = isUntold ? `${found.why} ${whyEnded}` : found.why
      keep({ fromNs, untilNs: this.#backAtNs, headroom: { ...about, ...found, why } })
    }
    if (this.#backAtNs === fromNs) return
    await site.endSurge()
    await this.#until(this.#backAtNs + TELLING_NS + PROMPT_REPORTED_NS)
  }

  /** @returns why it has taken no more */
  async #takeSteps(): Promise<string> {
    const site = this.#site
    const { highestPerSecond: highest, goalPerSecond, endNs } = this.#plan
    for (;;) {
      if (site.hasFaultEnded()) return FAULT_ENDED
      const leftMs = (endNs.value - RETURN_NS - site.nowNs()) / 1e6
      const next = nextStep(this.#steps, { highestPerSecond: highest.value, goalPerSecond, leftMs })
      if (next === 'done') return highest.why
      if (next === 'out of time') return endNs.why
      const { untilNs, step } = await this.#take(next)
      if (step) this.#steps.push(step)
      if (step) site.story(storyOf(step))
      this.#backAtNs = untilNs
      if (step?.verdict === 'true') continue
      const calm = await this.#untilCalm(untilNs)
      this.#backAtNs = Math.max(untilNs, calm.untilNs - STEADY_NS)
      if (site.hasFaultEnded()) return FAULT_ENDED
      if (!step) return UNREACHED
      if (!calm.isCalm) return NOT_RECOVERED
    }
  }

  /** @returns no step if its order did not get through, or if the fault has ended meanwhile */
  async #take(next: NextStep): Promise<{ untilNs: number; step?: Step }> {
    const site = this.#site
    const beginNs = wholeSecondAfter(site.nowNs() + HEAD_START_NS)
    const span = { fromNs: beginNs, untilNs: beginNs + durationMsOf(next) * 1e6 }
    const judged = this.#scope(next.ratePerSecond, beginNs + LEAD_IN_MS * 1e6, span.untilNs)
    const isTold = await site.surge(next.ratePerSecond - this.#plan.statedRate, span)
    if (isTold) await this.#until(span.untilNs, () => this.#isHopeless(judged))
    const cutNs = Math.floor(site.nowNs() / SECOND_NS) * SECOND_NS
    const isEnded = cutNs < span.untilNs && (await site.endSurge())
    const untilNs = isEnded ? Math.min(span.untilNs, wholeSecondAfter(site.nowNs())) : span.untilNs
    if (!isTold) return { untilNs }
    const sent = { ...judged, untilNs: Math.min(cutNs, span.untilNs) }
    await this.#until(sent.untilNs + ALL_REPORTED_NS)
    if (site.hasFaultEnded()) return { untilNs }
    return { untilNs, step: this.#judge(next, sent.fromNs, sent.untilNs) }
  }

  #isHopeless(judged: StepScope): boolean {
    if (this.#site.nowNs() < judged.fromNs + TELLING_NS) return false
    const reported = reportedIn(
      { logged: [], background: this.#site.background(), busy: [] },
      judged,
    )
    const allowed = (MOST_LATE * judged.ratePerSecond * lengthOf(judged)) / SECOND_NS
    return countOf(reported.filter(isLate)) > HOPELESS * allowed
  }

  #judge(next: NextStep, fromNs: number, untilNs: number): Step {
    const plan = this.#plan
    const scope = this.#scope(next.ratePerSecond, fromNs, untilNs)
    const step = { ...next, ...judgeStep(this.#site.load(), scope, plan.p99LimitMs) }
    const { medianMs = 0 } = this.#steps[0] ?? {}
    const isPoolFull = medianMs > POOL_FULL * plan.msForAWrite(next.ratePerSecond)
    if (step.verdict !== 'false' || !isPoolFull || limitsReached(step.servers).length > 0)
      return step
    const why = `Our clients have too few connections for that rate, because an operation takes ${formatDuration(medianMs)}.`
    return { ...step, verdict: 'unknown', why }
  }

  /**
   * Waits until the stated rate has been served promptly for some seconds after this time.
   *
   * @returns with the end of those seconds
   */
  async #untilCalm(afterNs: number): Promise<{ isCalm: boolean; untilNs: number }> {
    const site = this.#site
    const { statedRate, endNs } = this.#plan
    const reportedNs = (): number => wholeSecondAfter(site.nowNs() - PROMPT_REPORTED_NS - SECOND_NS)
    let untilNs = reportedNs()
    const isCalm = (): boolean => {
      untilNs = reportedNs()
      if (untilNs - STEADY_NS < afterNs) return false
      const scope = this.#scope(statedRate, untilNs - STEADY_NS, untilNs)
      const reported = reportedIn(site.load(), scope)
      const lacking = shareLacking(
        reported.filter((one) => !isLate(one)),
        scope,
      )
      return lacking <= MOST_LATE && !reported.some((one) => 'stale' in one)
    }
    const byNs = Math.min(site.nowNs() + RECOVERY_NS, endNs.value - TELLING_NS)
    const wasCalm = await this.#until(byNs, isCalm, LOOK_EVERY_MS)
    return { isCalm: wasCalm, untilNs }
  }

  /** Waits until this time, or until the fault ends. It says whether something else has come true before. */
  async #until(ns: number, isTrue: () => boolean = () => false, everyMs = 1000): Promise<boolean> {
    const site = this.#site
    for (;;) {
      if (isTrue()) return true
      const leftNs = ns - site.nowNs()
      if (leftNs <= 0 || site.hasFaultEnded()) return false
      await site.sleep(Math.min(everyMs, Math.ceil(leftNs / 1e6)))
    }
  }

  #scope(ratePerSecond: number, fromNs: number, untilNs: number): StepScope {
    return { zones: this.#plan.zones, ratePerSecond, fromNs, untilNs }
  }
}

function wholeSecondAfter(ns: number): number {
  return Math.ceil(ns / SECOND_NS) * SECOND_NS
}

function storyOf({ ratePerSecond, isConfirmation, verdict, why = '', p99Ms = 0 }: Step): string {
  const rate = `${ratePerSecond.toLocaleString('en-US')} operations a second`
  if (verdict !== 'true')
    return `${rate} were not ${verdict === 'false' ? 'carried' : 'proven'}. ${why}`
  return `${rate} were carried${isConfirmation ? ' for a minute' : ''}, with a p99 of ${formatDuration(p99Ms)}.`
}
