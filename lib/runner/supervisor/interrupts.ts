import { isatty } from 'node:tty'
import { InconclusiveError, LabError } from '../../base/model/errors.ts'
import type { InterruptReason } from '../../base/model/summary.ts'

/**
 * Interval at which to check that the parent shell is alive, because its end counts as a SIGTERM.
 * npm starts a command in a shell. It sends SIGTERM to that shell, which ends without passing it on
 * (npm 11.19).
 */
const SHELL_CHECK_MS = 500
const SIGNALS = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const

/**
 * The effects of signals. The first one stops the scenarios, undoes the changes and reports. Only a
 * second Ctrl-C at a terminal stops at once, because only that certainly comes from a person: CI
 * systems send SIGINT and soon after it SIGTERM, and a shell that ends sends several SIGHUPs. A
 * time limit counts as an interrupt too.
 */
export class Interrupts {
  /** Whether a person may be present to press Ctrl-C. */
  readonly hasTerminal: boolean
  readonly #first = new AbortController()
  readonly #second = new AbortController()
  readonly #labIsBroken = new AbortController()
  #reason: InterruptReason | undefined
  #whyStopped: string | undefined
  #wasPressed = false

  constructor(hasTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor))) {
    this.hasTerminal = hasTerminal
  }

  /** Aborted at the first interrupt. */
  get first(): AbortSignal {
    return this.#first.signal
  }

  /** Aborted at the second Ctrl-C, and by `stopAtOnce`. */
  get second(): AbortSignal {
    return this.#second.signal
  }

  /** Aborted by `stopForBrokenLab`, with a LabError. */
  get labIsBroken(): AbortSignal {
    return this.#labIsBroken.signal
  }

  /** The reason of the first interrupt. A signal takes precedence over a time limit. */
  get reason(): InterruptReason | undefined {
    return this.#reason
  }

  /** The sentence that `stop` was given. */
  get whyStopped(): string | undefined {
    return this.#whyStopped
  }

  /** Has the effect of a first interrupt, for a reason that is found in the cluster. */
  stop(why: string): void {
    this.#whyStopped ??= why
    this.#first.abort(new InconclusiveError(why))
  }

  /** Like `stop`, but no undo follows: it would wait in vain, and no run takes a broken lab. */
  stopForBrokenLab(what: string): void {
    const error = new LabError(what)
    this.#labIsBroken.abort(error)
    this.#first.abort(error)
    this.stop(`The run was stopped, because ${what}.`)
  }

  interrupt(reason: InterruptReason): void {
    if (this.#reason === undefined || this.#reason === 'time-limit') this.#reason = reason
    this.#first.abort(new InterruptedError(reason))
    if (reason !== 'SIGINT') return
    if (this.#wasPressed && this.hasTerminal) this.#second.abort(new InterruptedError(reason))
    this.#wasPressed = true
  }

  /** Ends the run without an undo, because another run does that now. */
  stopAtOnce(error: Error): void {
    this.#first.abort(error)
    this.#second.abort(error)
  }

  /** Handles the process's signals. Call the returned function to stop that. */
  listen(onInterrupt: (reason: InterruptReason, isSecond: boolean) => void): () => void {
    const handle = (signal: (typeof SIGNALS)[number]): void => {
      this.interrupt(signal)
      onInterrupt(signal, this.second.aborted)
    }
    for (const signal of SIGNALS) process.on(signal, handle)
    const shell = process.ppid
    const check =
      process.env['npm_command'] === undefined
        ? undefined
        : setInterval(() => {
            if (process.ppid === shell) return
            clearInterval(check)
            // Timers run before signals. A closed terminal also sends SIGHUP, which is the true reason.
            setImmediate(() => handle('SIGTERM'))
          }, SHELL_CHECK_MS).unref()
    return () => {
      clearInterval(check)
      for (const signal of SIGNALS) process.off(signal, handle)
    }
  }
}

/** Thrown by operations that an interrupt has ended. */
export class InterruptedError extends Error {
  override readonly name = 'InterruptedError'
  readonly reason: InterruptReason

  constructor(reason: InterruptReason, message?: string) {
    super(
      message ?? (reason === 'time-limit' ? 'the time limit ran out' : `interrupted by ${reason}`),
    )
    this.reason = reason
  }
}
