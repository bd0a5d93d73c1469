import { join } from 'node:path'
import { closeSync, openSync, readSync } from 'node:fs'
import {
  type ScenarioInfo,
  type ScenarioResult,
  scenarioResultSchema,
} from '../../base/model/scenario.ts'
import {
  NOTICE,
  PROGRESS,
  STORY,
  type TimelineEvent,
  timelineEventSchema,
} from '../../base/model/timeline.ts'
import { spanText } from '../../report/spans.ts'
import type { Reporter } from '../../report/reporter.ts'
import { fileStem } from '../project/collect.ts'
import { isErrno } from '../../base/std/errno.ts'
import { RUN_FILES } from '../run/run.ts'
import { LongWaits } from './long-waits.ts'
import type { TimeLeft } from './time-left.ts'

/** The workers' spans that are shown on the screen. */
const SHOWN_SPANS = new Set(['step', 'deploy', 'teardown', 'fault', 'heal'])

/** Passes everything that the workers write on to the reporter at once. */
export class LiveFeed {
  readonly #followers: readonly Follower[]
  readonly #scenarios: ReadonlyMap<string, ScenarioInfo>
  readonly #reporter: Reporter
  readonly #timeLeft: TimeLeft
  readonly #beganMs = performance.now()
  /** Id of the scenario that is running in each file, by the file's stem. */
  readonly #running = new Map<string, string>()
  /** The results of one look at the two files, to be reported in the order of their times. */
  #found: { readonly atMs: number; readonly tell: () => void }[] = []
  /** Files whose zone test has had a trial that did not pass, and whether its end was printed. */
  readonly #stopped = new Map<string, boolean>()
  readonly #waits = new LongWaits()
  #timer: NodeJS.Timeout | undefined

  constructor(
    dir: string,
    scenarios: readonly ScenarioInfo[],
    reporter: Reporter,
    timeLeft: TimeLeft,
  ) {
    this.#timeLeft = timeLeft
    this.#scenarios = new Map(scenarios.map((info) => [info.id, info]))
    this.#reporter = reporter
    this.#followers = [
      new Follower(join(dir, RUN_FILES.timeline), (value) => {
        const { data: event } = timelineEventSchema.safeParse(value)
        if (event?.source !== 'scenario') return
        this.#found.push({ atMs: event.atMs, tell: () => this.#onEvent(event) })
      }),
      new Follower(join(dir, RUN_FILES.results), (value) => {
        const { data: result } = scenarioResultSchema.safeParse(value)
        if (!result) return
        const atMs = result.startedAtMs + result.durationMs
        this.#found.push({ atMs, tell: () => this.#onResult(result) })
      }),
    ]
  }

  start(everyMs = 200): this {
    this.#reporter.status(this.#timeLeft.text(0))
    this.#timer = setInterval(() => this.#look(), everyMs)
    return this
  }

  /** Reports everything that has been written until now, and stops. */
  stop(): void {
    clearInterval(this.#timer)
    this.#look()
  }

  #look(): void {
    for (const follower of this.#followers) follower.look()
    const found = this.#found.toSorted((a, b) => a.atMs - b.atMs)
    this.#found = []
    for (const { tell } of found) tell()
    for (const wait of this.#waits.news(performance.now())) this.#reporter.progress(wait)
  }

  #onResult(result: ScenarioResult): void {
    this.#running.delete(fileStem(result.file))
    const { id, file, outcome, reason = '' } = result
    const isLeftOut =
      outcome === 'skipped' &&
      this.#stopped.has(file) &&
      !['unmet-need', 'declared'].includes(result.skip?.kind ?? '')
    this.#reporter.scenarioFinished(result, isLeftOut)
    if (isLeftOut) {
      if (!this.#stopped.get(file)) this.#reporter.message(`Skipping the other trials: ${reason}.`)
      this.#stopped.set(file, true)
    } else if (this.#scenarios.get(id)?.options.eachZone && ['fail', 'unknown'].includes(outcome)) {
      this.#stopped.set(file, false)
    }
    this.#timeLeft.end(result.id)
    this.#reporter.status(this.#timeLeft.text(performance.now() - this.#beganMs))
  }

  #onEvent(event: TimelineEvent): void {
    const scenario = this.#scenarios.get(event.scenario ?? '')
    if (event.kind === 'scenario.begin' && scenario) {
      this.#running.set(fileStem(scenario.file), scenario.id)
      this.#reporter.scenarioStarted(scenario)
    }
    const sentence = sentenceOf(event, scenario)
    if (sentence !== undefined) this.#reporter.message(sentence)
    // An event of a file's deployment has the file's stem. It is shown with the scenario that runs
    // in this file.
    const of = scenario?.id ?? this.#running.get(event.scenario ?? '')
    const whose = of === undefined ? {} : { scenario: of }
    if (of !== undefined) this.#waits.see(event, of, performance.now())
    if (event.kind === PROGRESS && event.text !== undefined) {
      this.#reporter.progress({ text: event.text, ...whose })
    }
    const [, span = '', edge = ''] = /^(.+)\.(begin|end)$/.exec(event.kind) ?? []
    if (!SHOWN_SPANS.has(span)) return
    const text = spanText(span, event)
    const id = typeof event.data?.['span'] === 'string' ? event.data['span'] : `${span} ${text}`
    const duration = event.data?.['durationMs']
    this.#reporter.step({
      id,
      text,
      state: edge === 'begin' ? 'begin' : event.data?.['ok'] === false ? 'fail' : 'end',
      ...whose,
      ...(typeof duration === 'number' ? { elapsedMs: duration } : {}),
    })
  }
}

/** What an event adds to the story of the run. The zone test tells its faults itself. */
function sentenceOf(event: TimelineEvent, scenario?: ScenarioInfo): string | undefined {
  const { kind, text, subject } = event
  if (kind === NOTICE || kind === STORY) return text
  if (scenario?.options.eachZone) return undefined
  if (kind === 'fault.injected') return `Fault: ${text}`
  return kind === 'heal.begin' && subject ? `Heal: ${spanText('heal', event)}.` : undefined
}

/**
 * Reads lines that other processes append to a file: each line once, and only when it is complete.
 * The owner calls `look` at intervals, because notifications of file systems may get lost or be
 * missing.
 */
class Follower {
  readonly #path: string
  readonly #onLine: (value: unknown) => void
  #offset = 0
  #rest = ''

  constructor(path: string, onLine: (value: unknown) => void) {
    this.#path = path
    this.#onLine = onLine
  }

  /** Passes on the lines that were appended since the last call. */
  look(): void {
    let fd: number
    try {
      fd = openSync(this.#path, 'r')
    } catch (error) {
      if (isErrno(error, 'ENOENT')) return
      throw error
    }
    try {
      const chunk = Buffer.alloc(1 << 16)
      for (;;) {
        const length = readSync(fd, chunk, 0, chunk.length, this.#offset)
        if (length === 0) break
        this.#offset += length
        // Latin-1 keeps every byte, even if the end of the chunk cuts a character in two.
        this.#rest += chunk.toString('latin1', 0, length)
      }
    } finally {
      closeSync(fd)
    }
    const lines = this.#rest.split('\n')
    this.#rest = lines.pop() ?? ''
    for (const line of lines) this.#pass(Buffer.from(line, 'latin1').toString('utf8'))
  }

  #pass(line: string): void {
    if (line.trim() === '') return
    let value: unknown
    try {
      value = JSON.parse(line)
    } catch {
      // A kill has cut the line off. Readers of the whole file count it.
      return
    }
    this.#onLine(value)
  }
}
