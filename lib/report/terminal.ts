import { join } from 'node:path'
import type { ScenarioResult } from '../base/model/scenario.ts'
import { briefly } from './brief.ts'
import { resultLines, summaryLines } from './terminal-lines.ts'
import { type LineStyle, markedLines, paint } from './terminal-text.ts'
import { type LiveLine, LiveRegion, type TerminalStream } from './terminal-live.ts'
import { cleanLine, formatDuration } from '../base/std/text.ts'
import type { Reporter } from './reporter.ts'

export interface ReporterOptions {
  readonly stream: TerminalStream
  /** Whether to redraw lines; default: the stream is a terminal, not a dumb one, and not in CI. */
  readonly isTTY?: boolean
  /** Default: as `isTTY`, unless NO_COLOR is set (https://no-color.org). */
  readonly color?: boolean
  /** `story`: a log leaves out the steps. `steps`: a terminal keeps all of them, as a log does. */
  readonly detail?: 'story' | 'steps'
}

/** A scenario or a step that still runs. */
interface Ongoing {
  readonly text: string
  readonly beganMs: number
  /** Id of the scenario itself, or of the step's scenario. */
  readonly scenario?: string
  readonly isStep: boolean
  /** Set for a step of a scenario when it has ended: it stays in view until the scenario ends. */
  readonly tookMs?: number
  /** The progress of a step. */
  readonly progress?: string
}

/**
 * On a terminal, finished lines stay, and running ones are redrawn below with their time. A
 * scenario's own steps are removed when it ends, unless they failed. Elsewhere, each event is one
 * line with the time since the start, without control characters. The explanation of a verdict
 * follows it on indented lines.
 */
export function createReporter(options: ReporterOptions): Reporter {
  const { stream, detail } = options
  const { isTTY, color } = terminalMode(options)
  // If the reader goes away (`| head`), the run must not end, because it has to undo its changes.
  stream.on('error', () => {})
  const verbose = detail === 'steps'
  if (isTTY && !verbose) return terminalReporter(stream, color)
  const log = logReporter(stream, { color, columns: undefined, verbose })
  return detail === 'story' ? briefly(log) : log
}

/** Whether to redraw lines and to use colours: as the options say, or else by their defaults. */
export function terminalMode(
  { stream, ...options }: ReporterOptions,
  { CI = '', TERM, NO_COLOR = '' }: NodeJS.ProcessEnv = process.env,
): { readonly isTTY: boolean; readonly color: boolean } {
  const isTerminal = 'isTTY' in stream && stream.isTTY === true && TERM !== 'dumb'
  const isTTY = options.isTTY ?? (isTerminal && (CI === '' || CI === 'false'))
  return { isTTY, color: options.color ?? (isTTY && NO_COLOR === '') }
}

function terminalReporter(stream: TerminalStream, color: boolean): Reporter {
  const ongoing = new Map<string, Ongoing>()
  const told = new Set<string>()
  let status: readonly LiveLine[] = []
  const live = new LiveRegion(stream, () => [
    ...inGroups([...ongoing.values()]).flatMap(liveLines),
    ...status,
  ])
  // Read each time, because a terminal may be resized.
  const style = (): LineStyle => ({ color, columns: stream.columns ?? 80 })
  const goesOn = (scenario: string): boolean => ongoing.has(`scenario ${scenario}`)

  const tellResult = (result: ScenarioResult): string[] => {
    told.add(result.id)
    return resultLines(result, style())
  }
  return {
    step({ id, text, state, elapsedMs, scenario }) {
      const key = `step ${id}`
      if (state === 'begin') {
        const of = scenario !== undefined && goesOn(scenario) ? { scenario } : {}
        ongoing.set(key, { text, beganMs: performance.now(), isStep: true, ...of })
        return live.print([])
      }
      const began = ongoing.get(key)
      ongoing.delete(key)
      const tookMs = elapsedMs ?? (began && performance.now() - began.beganMs)
      if (state === 'end' && began?.scenario !== undefined && goesOn(began.scenario)) {
        ongoing.set(`done ${id} ${began.beganMs}`, { ...began, text, tookMs: tookMs ?? 0 })
        return live.print([])
      }
      const [mark, colour] = state === 'end' ? (['✔', 'green'] as const) : (['✘', 'red'] as const)
      const look = { indent: began ? indentOf(began) : 0, mark: colour }
      return live.print(markedLines(mark, text + tookText(tookMs), style(), look))
    },
    progress({ id, text, scenario }) {
      const step = [...ongoing].findLast(([key, item]) =>
        id === undefined
          ? item.isStep && item.tookMs === undefined && item.scenario === scenario
          : key === `step ${id}`,
      )
      if (step) ongoing.set(step[0], { ...step[1], progress: text })
      live.print([])
    },
    scenarioStarted({ id, title }) {
      const beganMs = performance.now()
      ongoing.set(`scenario ${id}`, { text: title, beganMs, isStep: false, scenario: id })
      live.print([])
    },
    scenarioFinished(result, isQuiet) {
      ongoing.delete(`scenario ${result.id}`)
      for (const [key, { scenario, tookMs }] of ongoing) {
        if (scenario === result.id && tookMs !== undefined) ongoing.delete(key)
      }
      const lines = tellResult(result)
      live.print(isQuiet ? [] : lines)
    },
    status(text) {
      status = [{ text, indent: 0 }]
      live.print([])
    },
    message(text) {
      live.print(markedLines('', text, style()))
    },
    finish(summary, reportDir = join('reports', summary.runId)) {
      ongoing.clear()
      status = []
      const late = summary.results.filter(({ id }) => !told.has(id)).flatMap(tellResult)
      live.print([...late, '', ...summaryLines(summary, reportDir, style())])
      live.stop()
    },
  }
}

function logReporter(stream: TerminalStream, style: LineStyle): Reporter {
  const startedMs = performance.now()
  const ongoing = new Map<string, number>()
  const running = new Set<string>()
  const told = new Set<string>()
  /** If several scenarios run at once, each step is printed with its file. */
  const withFile = (text: string, scenario?: string): string =>
    scenario === undefined || running.size < 2
      ? text
      : `${scenario.slice(0, scenario.lastIndexOf('/'))}: ${text}`
  const write = (lines: readonly string[]): void => {
    stream.write(lines.map((line) => `${line}\n`).join(''))
  }
  /** `    12.3s  done    boot three machines (4.3 s)` */
  const line = (word: string, text: string): string => {
    const clock = `${((performance.now() - startedMs) / 1000).toFixed(1)}s`.padStart(8)
    return `${paint(clock, 'dim', style)}  ${word.padEnd(7)} ${cleanLine(text)}`
  }
  const tellResult = (result: ScenarioResult): string[] => {
    told.add(result.id)
    const words = { pass: 'PASS', fail: 'FAIL', unknown: 'UNKNOWN', skipped: 'SKIP' } as const
    const [, ...details] = resultLines(result, style)
    const why = result.outcome === 'skipped' ? ` (${result.reason ?? 'no reason was given'})` : ''
    const took = result.outcome === 'skipped' ? '' : ` (${formatDuration(result.durationMs)})`
    return [line(words[result.outcome], `${result.id}: ${result.title}${took}${why}`), ...details]
  }
  return {
    step({ id, text, state, elapsedMs, scenario }) {
      const shown = withFile(text, scenario)
      if (state === 'begin') {
        ongoing.set(id, performance.now())
        return write([line('begin', shown)])
      }
      const beganMs = ongoing.get(id)
      ongoing.delete(id)
      const tookMs = elapsedMs ?? (beganMs === undefined ? undefined : performance.now() - beganMs)
      return write([line(state === 'end' ? 'done' : 'FAILED', shown + tookText(tookMs))])
    },
    progress({ text, scenario }) {
      write([line('', `  ${withFile(text, scenario)}`)])
    },
    scenarioStarted({ id, title }) {
      running.add(id)
      write([line('begin', `${id}: ${title}`)])
    },
    scenarioFinished(result, isQuiet) {
      running.delete(result.id)
      const lines = tellResult(result)
      if (!isQuiet) write(lines)
    },
    status: (text) => write([line('', text)]),
    message: (text) => write([line('', text)]),
    finish(summary, reportDir = join('reports', summary.runId)) {
      const late = summary.results.filter(({ id }) => !told.has(id)).flatMap(tellResult)
      write([...late, ...summaryLines(summary, reportDir, style)])
    },
  }
}

/** The number of finished steps that stay in view for each scenario, if several run at once. */
const DONE_OF_SEVERAL = 2

/**
 * Each scenario with its steps below it, in the order in which they began; everything else comes
 * last.
 */
function inGroups(ongoing: readonly Ongoing[]): Ongoing[] {
  const groups = Map.groupBy(ongoing, ({ scenario }) => scenario ?? '')
  const rest = groups.get('') ?? []
  groups.delete('')
  const shown = [...groups.values()].map((group) => {
    if (groups.size < 2) return group
    const old = group.filter(({ tookMs }) => tookMs !== undefined).slice(0, -DONE_OF_SEVERAL)
    return group.filter((item) => !old.includes(item))
  })
  return [...shown.flat(), ...rest]
}

function indentOf({ isStep, scenario }: Ongoing): number {
  return isStep && scenario !== undefined ? 2 : 0
}

function liveLines(item: Ongoing): LiveLine[] {
  const { text, beganMs, tookMs, progress } = item
  const [indent, done] = [indentOf(item), tookMs !== undefined]
  const elapsed = tookText(tookMs ?? performance.now() - beganMs).trim()
  const below = progress === undefined || done ? [] : [{ text: progress, indent: indent + 2 }]
  return [{ text, indent, elapsed, done }, ...below]
}

function tookText(ms: number | undefined): string {
  return ms === undefined ? '' : ` (${formatDuration(ms)})`
}
