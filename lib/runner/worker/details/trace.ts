import { AsyncLocalStorage } from 'node:async_hooks'
import { Console } from 'node:console'
import { Writable } from 'node:stream'
import { inspect } from 'node:util'
import type { ScenarioDetails } from '../../../base/model/scenario-details.ts'
import { hideSecrets } from '../../../base/std/known-secrets.ts'
import { boundText, cutLine } from '../../../base/std/text.ts'
import { diffOf } from './diff.ts'
import { framesOf, sourceAt } from '../../../base/std/source.ts'
import { withoutSecrets } from './without-secrets.ts'

const REQUEST_METHODS: ReadonlySet<string> = new Set(['query', 'command', 'exec'])
const CONSOLE_METHODS = ['log', 'info', 'warn', 'error', 'debug', 'dir', 'table'] as const
const MAX_PART = 16_000
const MAX_TIMED_OUTPUT = 30

const current = new AsyncLocalStorage<ScenarioTrace>()
/** Errors that say more about an error. As its `cause`, they would become part of the reason. */
const origins = new WeakMap<Error, readonly unknown[]>()
let isConsoleCaptured = false

/** The last entries of a log. */
class Tail {
  readonly #entries: { readonly text: string; times: number }[] = []
  readonly #limits: Readonly<Record<'entries' | 'length', number>>
  #dropped = 0

  constructor(limits: Readonly<Record<'entries' | 'length', number>>) {
    this.#limits = limits
  }

  add(text: string): void {
    const last = this.#entries.at(-1)
    if (last?.text === text) last.times += 1
    else this.#entries.push({ text, times: 1 })
    if (this.#entries.length > this.#limits.entries)
      this.#dropped += this.#entries.shift()?.times ?? 0
  }

  toString(): string {
    const lines = this.#entries.map(
      ({ text, times }) =>
        boundText(hideSecrets(text), this.#limits.length) + (times > 1 ? ` (${times} times)` : ''),
    )
    return [...(this.#dropped > 0 ? [`… ${this.#dropped} earlier ones`] : []), ...lines].join('\n')
  }
}

/** What a scenario's own code has sent and printed. */
export class ScenarioTrace {
  readonly requests = new Tail({ entries: 20, length: 600 })
  readonly output = new Tail({ entries: 200, length: 4000 })

  readonly #onOutput: (text: string) => void
  #printed = 0

  /** @param onOutput gets the first texts that the scenario prints, when it prints them */
  constructor(onOutput: (text: string) => void = () => {}) {
    this.#onOutput = onOutput
  }

  print(text: string): void {
    this.output.add(text)
    this.#printed += 1
    if (this.#printed <= MAX_TIMED_OUTPUT) this.#onOutput(cutLine(hideSecrets(text), 160))
  }

  run<Result>(body: () => Result): Result {
    return current.run(this, body)
  }

  /** Undefined if there is nothing to show. */
  details(thrown: { readonly error: unknown } | undefined): ScenarioDetails | undefined {
    const errors = relatedErrors(thrown?.error)
    const frame = errors.flatMap((error) => framesOf(error)).find(({ owner }) => owner === 'user')
    const parts = Object.entries({
      diff: errors.map((error) => quietly(() => diffOf(error))).find(Boolean),
      source: frame && sourceAt(frame),
      requests: thrown && String(this.requests),
      output: String(this.output),
    }).flatMap(([name, text]) =>
      text ? [[name, boundText(hideSecrets(text), MAX_PART)] as const] : [],
    )
    return parts.length === 0 ? undefined : Object.fromEntries(parts)
  }
}

/** Notes where an error came from: the assertion with its values, or the stack of the user's call. */
export function withOrigin<Thrown>(error: Thrown, origin: unknown): Thrown {
  if (error instanceof Error) origins.set(error, [...(origins.get(error) ?? []), origin])
  return error
}

function relatedErrors(error: unknown): unknown[] {
  const all = new Set([error])
  for (const one of all) {
    if (!(one instanceof Error)) continue
    const parts: unknown[] = one instanceof AggregateError ? one.errors : []
    for (const next of [...parts, one.cause, ...(origins.get(one) ?? [])]) all.add(next)
  }
  return [...all]
}

/** Notes a scenario's call of a fixture, if it is a query or a command. */
export function traceCall(method: string, args: readonly unknown[], place: string): void {
  if (!REQUEST_METHODS.has(method)) return
  // The options may hold a whole dump, or a pod with all that it knows.
  const shown = args
    .filter((arg, at) => at === 0 || Array.isArray(arg))
    .map((arg) =>
      quietly(() => inspect(withoutSecrets(arg), { breakLength: Infinity, compact: true })),
    )
  current.getStore()?.requests.add(`${method}(${shown.join(', ')})${place}`)
}

/** Copies the console's output to the trace of the running scenario. */
export function captureConsole(): void {
  if (isConsoleCaptured) return
  isConsoleCaptured = true
  const stdout = new Writable({
    write(chunk: Buffer, _encoding, done) {
      current.getStore()?.print(String(chunk).trimEnd())
      done()
    },
  })
  const copy = new Console({ stdout, colorMode: false })
  let isWithin = false
  for (const name of CONSOLE_METHODS) {
    const original = console[name].bind(console)
    console[name] = (...args: unknown[]): void => {
      // `table` calls `log`.
      if (isWithin || !current.getStore()) return Reflect.apply(original, console, args)
      isWithin = true
      quietly(() => {
        const safe = args.map((arg) => withoutSecrets(arg))
        for (const print of [copy[name].bind(copy), original]) Reflect.apply(print, undefined, safe)
      })
      isWithin = false
    }
  }
}

/** A user's value may have a getter that throws. Showing it must not change the verdict. */
function quietly<Result>(show: () => Result): Result | undefined {
  try {
    return show()
  } catch {
    return undefined
  }
}
