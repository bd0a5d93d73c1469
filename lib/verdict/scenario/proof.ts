import type { Evidence } from '../../base/model/scenario.ts'
import type { Verdict } from '../../base/model/verdict.ts'
import { listOf } from '../../base/std/list-of.ts'

/** A fault whose injection has begun. Times are on the run's clock. */
export interface CausedFault {
  readonly name: string
  /** The line of the scenario that caused it: `orders.scenario.ts:12`. */
  readonly place?: string | undefined
  readonly beganAtMs: number
  /** When it was seen to take effect; absent if it never was. */
  readonly seenAtMs?: number
}

/** What a scenario has said that it would do, what it did, and what it saw. */
export interface ScenarioFacts {
  /** Where it is declared. */
  readonly place?: string | undefined
  readonly declaredFaults: readonly string[]
  readonly faults: readonly CausedFault[]
  readonly evidence: readonly Evidence[]
}

export interface Proof {
  readonly verdict: Verdict
  /** Absent if the verdict is true. */
  readonly reason?: string
  /** What to write instead. */
  readonly hint?: string
}

type Gap = Required<Pick<Proof, 'reason' | 'hint'>>

/**
 * Decides on a scenario that has ended without an error. Any false evidence refutes it. It is proven
 * only if all evidence is true, and its checks have looked at something, and at the right time.
 */
export function judgeProof(facts: ScenarioFacts): Proof {
  for (const verdict of ['false', 'unknown'] as const) {
    const item = facts.evidence.find((one) => one.verdict === verdict)
    if (item) return { verdict, reason: item.summary }
  }
  const checks = facts.evidence.filter(({ examined }) => examined !== undefined)
  const gap =
    missingFault(facts) ??
    emptyCheck(checks) ??
    oldReads(checks, facts.faults) ??
    missingCheck(checks, facts)
  return gap ? { verdict: 'unknown', ...gap } : { verdict: 'true' }
}

/** The evidence for the reports. A check that proves nothing is unknown there, and has no figures. */
export function asJudged(facts: Pick<ScenarioFacts, 'evidence' | 'faults'>): Evidence[] {
  return facts.evidence.map((item) => {
    if (item.verdict !== 'true' || item.examined === undefined) return item
    const gap = emptyCheck([item]) ?? oldReads([item], facts.faults)
    const { data: _data, measures: _measures, ...rest } = item
    return gap ? { ...rest, verdict: 'unknown', summary: gap.reason } : item
  })
}

function missingFault({ place, declaredFaults, faults }: ScenarioFacts): Gap | undefined {
  const unseen = faults.find(({ seenAtMs }) => seenAtMs === undefined)
  if (unseen) {
    return {
      reason: `The fault ${faultText(unseen)} was not seen to take effect, and the scenario went on.`,
      hint: "Await the fault, and don't catch its error.",
    }
  }
  if (declaredFaults.length === 0 || faults.length > 0) return undefined
  return {
    reason: `The scenario${at(place)} declares ${listOf(declaredFaults)}, but injected no fault.`,
    hint: "Is a list empty, or a condition false? If the fault doesn't apply here, call skip(reason). If the scenario needs none, remove it from faults.",
  }
}

function emptyCheck(checks: readonly Evidence[]): Gap | undefined {
  const empty = checks.find(({ examined = 0 }) => !(examined > 0))
  return (
    empty && {
      reason: `The check ${checkText(empty)} had nothing to look at. ${empty.summary}`,
      hint: 'Give it at least one row, key or pod. Is a list empty, or has a filter matched nothing?',
    }
  )
}

function oldReads(checks: readonly Evidence[], faults: readonly CausedFault[]): Gap | undefined {
  for (const check of checks) {
    const { lookedAtMs = Infinity, atMs = Infinity, isAboutThePast } = check
    const later = faults.find(({ beganAtMs }) => lookedAtMs < beganAtMs && beganAtMs < atMs)
    if (!later || isAboutThePast) continue
    return {
      reason: `The check ${checkText(check)} judged what was read before the fault ${faultText(later)}.`,
      hint: 'Make the check before that fault, or let the clients run through it. To look for lost writes of clients that have stopped, await clients.readAgain() after the fault.',
    }
  }
  return undefined
}

function missingCheck(
  checks: readonly Evidence[],
  { place, faults }: ScenarioFacts,
): Gap | undefined {
  if (checks.length === 0) {
    return {
      reason: `The scenario ended without a single check.${place ? ` It is declared at ${place}.` : ''}`,
      hint: "Assert its title with expect() or check(). Waiting, writing and measuring don't count.",
    }
  }
  const lastLookMs = Math.max(...checks.map(({ lookedAtMs, atMs = 0 }) => lookedAtMs ?? atMs))
  const unchecked = faults.findLast(({ seenAtMs = Infinity }) => lastLookMs < seenAtMs)
  return (
    unchecked && {
      reason: `No check looked after the fault ${faultText(unchecked)} had taken effect.`,
      hint: 'After the fault, read again and assert what you find, for instance with await expect(rows).toReadBack(…).',
    }
  )
}

function faultText({ name, place }: CausedFault): string {
  return `${name}${at(place)}`
}

function checkText({ check, place }: Evidence): string {
  return `"${check}"${at(place)}`
}

function at(place: string | undefined): string {
  return place === undefined ? '' : ` (${place})`
}
