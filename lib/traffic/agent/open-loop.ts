import type {
  OperationAnswer,
  OperationRecord,
  PlannedOperation,
} from '../../base/model/operation.ts'
import { OPERATION_DEADLINE_MS } from '../driver/client/access.ts'
import { type Agenda, firstDueAt, type Takeover } from '../workloads/agenda.ts'
import type { ClientStatus } from './protocol.ts'

/** The clock and the functions that an open loop works with. */
export interface OpenLoopOptions {
  /** Nanoseconds since the workload's start. */
  readonly nowNs: () => number
  readonly run: (operation: PlannedOperation) => Promise<OperationAnswer>
  readonly onRecord: (record: OperationRecord) => void
}

/** A timer that waits longer than this is set again: Node's longest is 24 days. */
const LONGEST_TIMER_MS = 60_000
/** Each takes a few kilobytes. Further operations wait in the agenda, which takes none. */
const MOST_IN_FLIGHT = 5000
/** The time for which an operation that is given up keeps its place, so that its record is written meanwhile. */
const GIVING_UP_MS = 100

/**
 * One client. It sends each operation when it is due, no matter how the earlier ones ended, and
 * reports how each one ended. If the process stood still and an operation couldn't be sent in time,
 * it is sent as soon as possible. Its latency still counts from the time when it was due.
 */
export class OpenLoop {
  readonly #options: OpenLoopOptions
  readonly #counts = { ok: 0, fail: 0, info: 0 }
  readonly #inFlight = new Set<Promise<void>>()
  #agenda: Agenda
  /** All operations with a lower index were sent or skipped. */
  #passed: number
  /** The first one says from where this process has sent. */
  #takeovers: Takeover[] = []
  #timer: NodeJS.Timeout | undefined
  #isStopped = true
  /** Set from when too many operations are in flight, until none is overdue. */
  #isHeldBack = false

  constructor(agenda: Agenda, options: OpenLoopOptions) {
    this.#agenda = agenda
    this.#passed = agenda.firstIndex
    this.#options = options
  }

  /** Goes on with later operations of the same process. Those that a stop has left unsent stay unsent. */
  replace(agenda: Agenda): void {
    const { process, firstIndex, endIndex } = agenda
    if (firstIndex < endIndex && firstIndex < this.#agenda.endIndex) {
      throw new RangeError(
        `Operation ${firstIndex} of ${process} is not after ${this.#agenda.endIndex - 1}, its last one.`,
      )
    }
    this.#agenda = agenda
    this.#passed = firstIndex
    this.#isHeldBack = false
  }

  /** Skips the operations that were due earlier: a process that died may have sent them. */
  skipUntil(dueNs: number): void {
    this.#passed = Math.max(this.#passed, firstDueAt(this.#agenda, dueNs))
  }

  /** From now on, it also sends its part of these zones' operations, and of no others. It must be running. */
  takeOver(away: readonly string[]): void {
    const fromIndex = Math.max(this.#passed, firstDueAt(this.#agenda, this.#options.nowNs()))
    this.#takeovers.push({ fromIndex, away })
    this.start()
  }

  /** Begins to send, or continues. */
  start(): void {
    clearTimeout(this.#timer)
    this.#isStopped = false
    if (this.#takeovers.length === 0) this.#takeovers.push({ fromIndex: this.#passed, away: [] })
    const { nowNs } = this.#options
    for (let index = this.#next(); index !== undefined; index = this.#next()) {
      const waitNs = this.#agenda.dueNs(index) - nowNs()
      if (waitNs > 0) {
        this.#isHeldBack = false
        const waitMs = Math.min(Math.ceil(waitNs / 1e6), LONGEST_TIMER_MS)
        this.#timer = setTimeout(() => this.start(), waitMs)
        return
      }
      if (this.#inFlight.size >= MOST_IN_FLIGHT) {
        this.#isHeldBack = true
        return
      }
      this.#passed = index + 1
      const { isOneByOne } = this.#agenda
      const operation = this.#agenda.operation(index)
      const sent = this.#send(isOneByOne ? { ...operation, dueNs: nowNs() } : operation).finally(
        () => {
          this.#inFlight.delete(sent)
          if ((isOneByOne || this.#isHeldBack) && !this.#isStopped) this.start()
        },
      )
      this.#inFlight.add(sent)
      if (isOneByOne) return
    }
  }

  /** Sends nothing more; resolves when all sent operations have ended. */
  async stop(): Promise<void> {
    clearTimeout(this.#timer)
    this.#isStopped = true
    await Promise.all(this.#inFlight)
  }

  status(): ClientStatus {
    const next = this.#next()
    return {
      process: this.#agenda.process,
      ...(next === undefined ? {} : { nextDueNs: this.#agenda.dueNs(next) }),
      counts: { ...this.#counts },
      inFlight: this.#inFlight.size,
      passed: this.#passed,
      takeovers: this.#takeovers,
    }
  }

  #next(): number | undefined {
    for (let index = this.#passed; index < this.#agenda.endIndex; index = this.#agenda.after(index))
      if (this.#agenda.has(index, this.#takeovers)) return index
    return undefined
  }

  async #send(operation: PlannedOperation): Promise<void> {
    const { nowNs, run, onRecord } = this.#options
    const { process, zone } = this.#agenda
    const sentNs = nowNs()
    const isTooLate = this.#isHeldBack && sentNs - operation.dueNs > OPERATION_DEADLINE_MS * 1e6
    const answer = await (isTooLate ? giveUp() : run(operation))
    this.#counts[answer.outcome] += 1
    onRecord({ ...operation, process, zone, sentNs, doneNs: nowNs(), ...answer })
  }
}

function giveUp(): Promise<OperationAnswer> {
  const answer = { outcome: 'fail', error: 'no free connection in time' } as const
  return new Promise((resolve) => setTimeout(() => resolve(answer), GIVING_UP_MS))
}
