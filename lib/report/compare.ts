import { currentId } from '../base/model/aliases.ts'
import { PreflightError } from '../base/model/errors.ts'
import type { RunSummary } from '../base/model/summary.ts'
import { basisOf } from './history/basis.ts'
import {
  bySubject,
  exceeds,
  type Figure,
  figureText,
  isMeasuredAlike,
  lacksBadSeconds,
  type Observation,
  observe,
  otherMethodNote,
  withoutWaits,
  worseVerdict,
} from './history/figures.ts'
import { NOISE } from './history/trend.ts'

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
 * Compares a run with an older one. The last parameter has the target and options of each.
 *
 * @throws PreflightError if both are the same run
 */
export function compareRuns(
  before: RunSummary,
  now: RunSummary,
  [basisBefore, basisNow]: readonly [string, string] = [basisOf(before), basisOf(now)],
): Comparison {
  if (before.runId === now.runId) {
    throw new PreflightError(`Run ${now.runId} can't be compared with itself.`, {
      hint: 'Name an older run after --against. List the runs with: ls reports/',
    })
  }
  const both = now.results.filter((result) =>
    before.results.some(({ id }) => currentId(id) === currentId(result.id)),
  )
  const isAlike = basisBefore === basisNow
  const results = compareResults(before, now, isAlike)
  return {
    runId: now.runId,
    against: before.runId,
    compared: both.length,
    worse: [
      ...now.undoErrors,
      ...now.leaks,
      ...now.harnessErrors.map((error) => `zonefall itself failed: ${error}`),
      ...results.worse,
    ],
    notes: [
      ...before.harnessErrors.map(
        (error) => `In ${before.runId}, zonefall itself failed: ${error}`,
      ),
      ...onlyIn(before, now),
      ...onlyIn(now, before),
      ...(isAlike
        ? []
        : [
            `Times were not compared, because the options differ: ${basisNow}; before: ${basisBefore}.`,
          ]),
      ...results.notes,
      ...differentMachine(before, now),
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

function differentMachine(before: RunSummary, now: RunSummary): string[] {
  const notes: string[] = []
  const [then, current] = [before.machine, now.machine]
  if (then && current && then.cores !== current.cores) {
    notes.push(`The machine has ${current.cores} cores, and had ${then.cores}.`)
  } else if (then && current && current.load > 2 * Math.max(then.load, current.cores)) {
    notes.push(`The load of the machine is ${current.load}, and was ${then.load}.`)
  }
  return notes
}

/** What got worse in each scenario. */
function compareResults(
  before: RunSummary,
  now: RunSummary,
  isAlike: boolean,
): Pick<Comparison, 'worse' | 'notes'> {
  const byStops = lacksBadSeconds([...before.results, ...now.results])
  const subjectsOf = ({ results }: RunSummary): Map<string, Observation> =>
    bySubject(results.map((result) => observe(result, results, byStops)))
  const earlier = subjectsOf(before)
  const worse: string[] = []
  const notes: string[] = []
  for (const [subject, seen] of subjectsOf(now)) {
    // A test of each zone that never came to a fault has no subject but its scenarios' ids.
    const other = earlier.get(subject) ?? earlier.get(subject.slice(0, subject.lastIndexOf('/')))
    if (!other) {
      const isBad = seen.outcome === 'fail' || seen.outcome === 'unknown'
      const isNew = ![...earlier.keys()].some((id) => id.startsWith(`${subject}/`))
      if (isBad)
        worse.push(
          `${subject}: ${seen.outcome}, ${isNew ? 'in its first run' : 'had no trial before'}`,
        )
      continue
    }
    worse.push(...worseVerdict(other, seen).map((text) => `${subject}: ${text}`))
    for (const figure of seen.figures.filter(({ unit }) => isAlike || unit === 'writes')) {
      const base = other.figures.find(({ id }) => id === figure.id)
      const found = worseFigure(base, figure).map((text) => `${subject}: ${text}`)
      if (base && !isMeasuredAlike(base, figure)) notes.push(...found.map(otherMethodNote))
      else worse.push(...found)
    }
  }
  return { worse, notes }
}

function worseFigure(earlier: Figure | undefined, measured: Figure): string[] {
  const { now, before } = withoutWaits(measured, earlier ? [earlier] : [])
  const lostBefore = now.unit === 'writes' ? { ...now, value: 0 } : undefined
  const base: Figure | undefined = before[0] ?? lostBefore
  if (!base || base.isOpen) return []
  const isWorse = now.isOpen ?? exceeds(now, base.value, NOISE)
  return isWorse ? [`${now.what} ${figureText(now)}, was ${figureText(base)}`] : []
}
