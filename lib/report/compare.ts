import { currentId } from '../model/aliases.ts'
import { PreflightError } from '../model/errors.ts'
import type { FaultNumbers } from '../model/fault-numbers.ts'
import type { ScenarioResult } from '../model/scenario.ts'
import type { RunSummary } from '../model/summary.ts'
import { outageText } from './fault-numbers.ts'
import { formatDuration } from './text.ts'

/** Times vary from run to run. A difference counts only if it exceeds both limits. */
const NOISE = { ms: 3000, share: 0.25 } as const

/** What two runs say about each other. */
export interface Comparison {
  readonly runId: string
  /** The id of the older run. */
  readonly against: string
  /** Number of scenarios that both runs have. With 0, nothing was compared. */
  readonly compared: number
  /**
   * What is worse than before, one sentence each: verdicts, lost writes, how long clients and the
   * database took to recover, what was not undone, and errors of the harness itself.
   */
  readonly worse: readonly string[]
  /** Why the runs are hard to compare, one sentence each. */
  readonly notes: readonly string[]
}

/**
 * Compares a run with an older one.
 *
 * @throws PreflightError if both are the same run
 */
export function compareRuns(before: RunSummary, now: RunSummary): Comparison {
  if (before.runId === now.runId) {
    throw new PreflightError(`Run ${now.runId} can't be compared with itself.`, {
      hint: 'Name an older run after --against. List the runs with: ls reports/',
    })
  }
  const both = now.results.flatMap((result) => {
    const other = before.results.find(({ id }) => currentId(id) === currentId(result.id))
    return other ? [[other, result] as const] : []
  })
  return {
    runId: now.runId,
    against: before.runId,
    compared: both.length,
    worse: [
      ...now.undoErrors,
      ...now.leaks,
      ...now.harnessErrors.map((error) => `The harness itself broke: ${error}`),
      ...both.flatMap(([other, result]) =>
        worse(other, result).map((text) => `${result.id}: ${text}`),
      ),
    ],
    notes: [
      ...before.harnessErrors.map((error) => `In ${before.runId}, the harness broke: ${error}`),
      ...onlyIn(before, now),
      ...onlyIn(now, before),
      ...differentBasis(before, now),
    ],
  }
}

/** The lines for the screen; the first one says whether anything got worse. */
export function comparisonLines(comparison: Comparison): string[] {
  const { runId, against, compared, worse, notes } = comparison
  const found =
    worse.length > 0
      ? ', got worse:'
      : compared === 0
        ? ': nothing was compared, because no scenario is in both'
        : `: nothing got worse in ${compared} ${compared === 1 ? 'scenario' : 'scenarios'}`
  return [`run ${runId} compared with ${against}${found}`, ...worse, ...notes]
}

/** Names the scenarios that another run lacks. */
function onlyIn(run: RunSummary, other: RunSummary): string[] {
  const ids = run.results.map(({ id }) => id)
  const own = ids.filter(
    (id) => !other.results.some((result) => currentId(result.id) === currentId(id)),
  )
  return own.length === 0 ? [] : [`Only in ${run.runId}: ${own.join(', ')}.`]
}

function differentBasis(before: RunSummary, now: RunSummary): string[] {
  const notes: string[] = []
  if (before.target.kind !== now.target.kind) {
    notes.push(`The target is ${now.target.kind}, and was ${before.target.kind}.`)
  }
  const [then, current] = [before.machine, now.machine]
  if (then && current && then.cores !== current.cores) {
    notes.push(`The machine has ${current.cores} cores, and had ${then.cores}.`)
  } else if (then && current && current.load > 2 * Math.max(then.load, current.cores)) {
    notes.push(`The load of the machine is ${current.load}, and was ${then.load}.`)
  }
  return notes
}

const RANKS = { pass: 0, skipped: 1, unknown: 2, fail: 3 } as const

function worse(before: ScenarioResult, now: ScenarioResult): string[] {
  const verdict =
    RANKS[now.outcome] > RANKS[before.outcome]
      ? [`${now.outcome}, was ${before.outcome}: ${now.reason ?? 'no reason was given'}`]
      : []
  const faults = (now.numbers ?? []).flatMap((fault, index) => {
    const other = before.numbers?.[index]
    return other ? worseFault(other, fault) : []
  })
  return [...verdict, ...faults]
}

function worseFault(before: FaultNumbers, now: FaultNumbers): string[] {
  const zones = now.zones.flatMap((zone) => {
    const other = before.zones.find((one) => one.zone === zone.zone)
    if (!other || outageText(zone) === undefined) return []
    if (zone.rtoMs === undefined && other.rtoMs !== undefined) {
      return [`clients in ${zone.zone} never got answers again, and did before`]
    }
    return slower(`clients in ${zone.zone} got no answer for`, other.rtoMs, zone.rtoMs)
  })
  const steadyMs = ({ phases }: FaultNumbers): number | undefined =>
    phases.find(({ phase }) => phase === 'steady-state')?.atMs
  const lost = (now.rpo?.lost ?? 0) - (before.rpo?.lost ?? 0)
  return [
    ...(lost > 0
      ? [`lost ${now.rpo?.lost} acknowledged writes, was ${before.rpo?.lost ?? 0}`]
      : []),
    ...zones,
    ...slower('steady state after', steadyMs(before), steadyMs(now)),
  ]
}

function slower(what: string, beforeMs: number | undefined, nowMs: number | undefined): string[] {
  if (beforeMs === undefined || nowMs === undefined) return []
  const isWorse = nowMs - beforeMs > Math.max(NOISE.ms, beforeMs * NOISE.share)
  return isWorse ? [`${what} ${formatDuration(nowMs)}, was ${formatDuration(beforeMs)}`] : []
}
