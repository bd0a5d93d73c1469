import { AsyncLocalStorage } from 'node:async_hooks'
import type { TimelineEvent } from '../../base/model/timeline.ts'
import { randomLetters } from '../../base/std/ids.ts'
import { NdjsonAppender } from '../../base/std/ndjson.ts'
import type { WaitSink } from '../../base/std/poll.ts'
import { redactData } from '../../base/std/redact.ts'
import { messageOf } from '../../base/std/message-of.ts'

/** An event from its source. `atMs`, `source` and `scenario` have defaults. */
export type NewTimelineEvent = Omit<TimelineEvent, 'atMs' | 'source'> &
  Partial<Pick<TimelineEvent, 'atMs' | 'source'>>

const currentScenario = new AsyncLocalStorage<string>()

/** Attributes all events and journal entries made inside `fn` to a scenario. */
export function inScenario<T>(id: string, fn: () => Promise<T>): Promise<T> {
  return currentScenario.run(id, fn)
}

/** The scenario that this code runs in; undefined outside a scenario. */
export function scenarioOfContext(): string | undefined {
  return currentScenario.getStore()
}

/**
 * Writes `timeline.ndjson`. `emit` never throws, because a lost event is better than a lost run.
 */
export class Timeline implements WaitSink {
  readonly #file: NdjsonAppender
  readonly #startedAtEpochMs: number
  readonly #source: TimelineEvent['source']
  #lost = 0

  constructor(path: string, startedAtEpochMs: number, source: TimelineEvent['source']) {
    this.#file = new NdjsonAppender(path)
    this.#startedAtEpochMs = startedAtEpochMs
    this.#source = source
  }

  /** Milliseconds since the start of the run, on a clock that never jumps within a process. */
  nowMs(): number {
    const epochMs = performance.timeOrigin + performance.now()
    return Math.round((epochMs - this.#startedAtEpochMs) * 10) / 10
  }

  emit(event: NewTimelineEvent): void {
    const scenario = event.scenario ?? scenarioOfContext()
    try {
      this.#file.append(
        {
          atMs: this.nowMs(),
          source: this.#source,
          ...(scenario === undefined ? {} : { scenario }),
          ...redactData(event),
        },
        { durable: false },
      )
    } catch (error) {
      this.#lost += 1
      if (this.#lost === 1) {
        console.error(`The timeline can't be written, events are being lost: ${String(error)}`)
      }
    }
  }

  /**
   * Writes `<kind>.begin`, runs `fn`, and writes `<kind>.end` with its result and duration. Both
   * events have the same `data.span`.
   */
  async span<T>(
    kind: string,
    about: Pick<TimelineEvent, 'scenario' | 'subject' | 'text' | 'faultId'>,
    fn: () => Promise<T>,
  ): Promise<T> {
    const span = randomLetters(8)
    const startedMs = this.nowMs()
    const end = (data: Record<string, unknown>): void =>
      this.emit({
        kind: `${kind}.end`,
        ...about,
        data: { span, durationMs: Math.round(this.nowMs() - startedMs), ...data },
      })
    this.emit({ kind: `${kind}.begin`, ...about, data: { span } })
    try {
      const value = await fn()
      end({ ok: true })
      return value
    } catch (error) {
      end({ ok: false, error: messageOf(error) })
      throw error
    }
  }

  close(): void {
    this.#file.close()
  }
}
