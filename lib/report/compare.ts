import { currentId } from '../base/model/older-formats/scenario-ids.ts'
import { PreflightError } from '../base/model/errors.ts'
import type { RunSummary } from '../base/model/summary.ts'
import { listOf } from '../base/std/list-of.ts'
import { type Bases, basesOf, type Basis } from './history/basis.ts'
import { changesOf, stillCounts, versionNotes } from './history/changes.ts'
import {
  exceeds,
  type Figure,
  figureText,
  kindOf,
  marginsOf,
  withoutWaits,
} from './history/figure.ts'
import {
  bySubject,
  lacksBadSeconds,
  leftOutSentences,
  type Observation,
  observe,
  worseVerdict,
} from './history/figures.ts'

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
  /** Set if a figure was not compared, because the runs differ in an option that affects it. */
  readonly hasOtherOptions: boolean
}

type Seen = Observation & { readonly basis: Basis }
type Findings = Pick<Comparison, 'worse' | 'notes' | 'hasOtherOptions'>

/**
 * Compares a run with an older one. The last parameter has the target and options of each.
 *
 * @throws PreflightError if both are the same run
 */
export function compareRuns(
  before: RunSummary,
  now: RunSummary,
  bases: readonly [Bases, Bases] = [basesOf(before), basesOf(now)],
): Comparison {
  if (before.runId === now.runId) {
    throw new PreflightError(`Run ${now.runId} can't be compared with itself.`, {
      hint: 'Name an older run after --against. List the runs with: ls reports/',
    })
  }
  const both = now.results.filter((result) =>
    before.results.some(({ id }) => currentId(id) === currentId(result.id)),
  )
  const results = compareResults(before, now, bases)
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
      ...results.notes,
      ...differentMachine(before, now),
    ],
    hasOtherOptions: results.hasOtherOptions,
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
  [basesBefore, basesNow]: readonly [Bases, Bases],
): Findings {
  const byStops = lacksBadSeconds([...before.results, ...now.results])
  const subjectsOf = ({ results }: RunSummary, bases: Bases): Map<string, Seen> =>
    bySubject(results.map((one) => ({ ...observe(one, results, byStops), basis: bases(one.id) })))
  const earlier = subjectsOf(before, basesBefore)
  const worse: string[] = []
  const notes: string[] = []
  let hasOtherOptions = false
  for (const [subject, seen] of subjectsOf(now, basesNow)) {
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
    const found = compareFigures(other, seen)
    const named = (text: string): string => `${subject}: ${text}`
    worse.push(...[...worseVerdict(other, seen), ...found.worse].map(named))
    notes.push(...found.notes.map(named), ...versionNotes([other.basis], seen.basis))
    hasOtherOptions ||= found.hasOtherOptions
  }
  return { worse, notes: [...new Set(notes)], hasOtherOptions }
}

function compareFigures(before: Seen, now: Seen): Findings {
  const worse: string[] = []
  const notes = [...leftOutSentences(before), ...leftOutSentences(now)]
  let hasOtherOptions = false
  for (const figure of now.figures) {
    const noLoss = kindOf(figure) === 'loss' ? { ...figure, value: 0 } : undefined
    const base = before.figures.find(({ id }) => id === figure.id) ?? noLoss
    if (!base) continue
    const changes = changesOf({ figure: base, basis: before.basis }, { figure, basis: now.basis })
    const found = worseFigure(base, figure)
    if (stillCounts(figure, changes)) worse.push(...found)
    else {
      const reason = listOf(changes.map(({ text }) => text))
      notes.push(
        `Some figures were not compared, because ${reason}.`,
        ...found.map((text) => `${text}. The change may explain that.`),
      )
      hasOtherOptions ||= changes.some(({ isUpgrade }) => !isUpgrade)
    }
  }
  return { worse, notes, hasOtherOptions }
}

function worseFigure(earlier: Figure, measured: Figure): string[] {
  const { now, before } = withoutWaits(measured, [earlier])
  const [base] = before
  if (!base || base.isOpen) return []
  const { slow, gross, hasSpikes } = marginsOf(now)
  const isWorse = now.isOpen ?? exceeds(now, base, hasSpikes ? gross : slow)
  return isWorse ? [`${now.what} ${figureText(now)}, was ${figureText(base)}`] : []
}
