import type { RecoveryPoint } from '../base/model/fault-numbers.ts'
import type { Evidence, Measure } from '../base/model/scenario.ts'
import { worst } from '../base/model/verdict.ts'
import { formatDuration } from '../base/std/text.ts'
import { inApplication } from '../base/wording/outage-text.ts'
import type { Checked } from './checkers/limits.ts'
import { meetsRpo } from './checkers/loss.ts'

/** Limits that a user sets for every fault, in addition to the checks of the scenarios. */
export interface Goals {
  /** The longest downtime of the writes, and of the reads. */
  readonly rtoMs?: number
  /** Acknowledged writes from this time before the fault may be lost. 0: none. */
  readonly rpoMs?: number
  readonly p99Ms?: number
  readonly catchUpMs?: number
  /** So many times the stated rate must be carried. It applies to the faults in which a search is made. */
  readonly headroom?: number
}
/** The goals that are times. */
export type Goal = Exclude<keyof Goals, 'headroom'>

/** The `check` of the evidence that lists the goals. */
export const GOALS_EVIDENCE = 'goals'

/** In the setting `accept`, this allows a goal that nothing can measure for a fault. */
export const UNMEASURED_GOALS = 'unmeasured-goals'

/** In the setting `accept`, this allows a returned server to stay behind, unless there is the goal `catchUp`. */
export const NOT_CAUGHT_UP = 'not-caught-up'

/** In the setting `accept`, this allows over 1 % of failed and slow operations at the end of a fault. */
export const LOAD_NOT_CARRIED = 'load-not-carried'

const WORDS: Readonly<Record<Goal, { readonly name: string; readonly what: string }>> = {
  rtoMs: { name: 'rto', what: 'downtime' },
  rpoMs: { name: 'rpo', what: 'loss of acknowledged writes' },
  p99Ms: { name: 'p99', what: 'p99' },
  catchUpMs: { name: 'catchUp', what: 'time to catch up' },
}

/** The goals that are stated, with their limits. */
export function statedGoals(goals: Goals = {}): (readonly [Goal, number])[] {
  return (['rtoMs', 'rpoMs', 'p99Ms', 'catchUpMs'] as const).flatMap((goal) => {
    const limitMs = goals[goal]
    return limitMs === undefined ? [] : [[goal, limitMs] as const]
  })
}

/** @param why completes "was not measured, because" */
export function unmeasured(goal: Goal, limitMs: number, why: string): Checked {
  const text = `The goal ${WORDS[goal].name} was not measured, because ${why}.`
  return { verdict: 'unknown', text, measures: [measureOf(goal, limitMs, 'not measured')] }
}

/** The goal `catchUp`, after a fault that has hit no server. */
export function nothingToCatchUp(limitMs: number): Checked {
  const measure = { ...measureOf('catchUpMs', limitMs, 'no server was away'), holds: true }
  return {
    verdict: 'true',
    text: 'No server was away, so none had to catch up.',
    measures: [measure],
  }
}

/** The goal `rpo`. */
export function checkLoss(loss: RecoveryPoint, rpoMs: number): Checked {
  const { acknowledged, lost, lostMs } = loss
  const holds = meetsRpo(loss, rpoMs)
  const count = `${lost.toLocaleString('en-US')} of ${acknowledged.toLocaleString('en-US')}`
  const age = lost === 0 ? '' : `, up to ${formatDuration(lostMs)} old`
  const measure = { ...measureOf('rpoMs', rpoMs, count + age), holds }
  const text = `${count} acknowledged writes ${lost === 1 ? 'was' : 'were'} lost${age} (limit: ${measure.limit}).`
  return { verdict: holds ? 'true' : 'false', text, measures: [measure] }
}

function measureOf(goal: Goal, limitMs: number, value: string): Measure {
  const time = formatDuration(limitMs)
  const ofLoss = limitMs === 0 ? 'none' : `only from the last ${time}`
  return {
    of: 'all zones',
    what: WORDS[goal].what,
    value,
    limit: goal === 'rpoMs' ? ofLoss : `at most ${time}`,
  }
}

/** Lists each goal with its figure. The summary has those that decide. */
export function goalsEvidence(found: readonly Checked[]): Evidence[] {
  if (found.length === 0) return []
  const verdict = worst(found.map((one) => one.verdict))
  const texts = found.filter((one) => one.verdict === verdict).map(({ text }) => text)
  const measures = found.flatMap((one) => one.measures)
  return [{ check: GOALS_EVIDENCE, verdict, summary: [...new Set(texts)].join(' '), measures }]
}

/** Makes a finding about clients one about those of the application. */
export function ofApplication<One extends Checked>(found: One): One {
  const { text, measures } = found
  return {
    ...found,
    text: inApplication(text),
    measures: measures.map((one) => ({ ...one, what: `${one.what} in the application` })),
  }
}
