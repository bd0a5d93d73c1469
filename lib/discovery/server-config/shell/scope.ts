import { type Fact, guessed, isCertain, parsed } from '../../../base/model/fact.ts'
import type { Conditions } from './conditions.ts'
import type { Binding, Condition, ShellCommand } from './script.ts'

/** Stands for any exit status but 0. */
export const FAILED = '$(failed)'
const MAX_LENGTH = 20_000

/** The variables of one shell, each with the conditions under which it has its values. */
export class Scope {
  /** When the last command has succeeded. */
  status: Condition = true
  readonly exported: Set<string>
  readonly #logic: Conditions
  readonly #bindings = new Map<string, readonly Binding[]>()

  constructor(logic: Conditions, given: ReadonlyMap<string, string> = new Map()) {
    this.#logic = logic
    this.exported = new Set(given.keys())
    for (const [name, value] of given) this.set(name, parsed(value), true)
  }

  /** For a subshell, or for another process, which gets only what is exported. */
  copy(what: 'all' | 'exported'): Scope {
    const copy = new Scope(this.#logic)
    copy.status = this.status
    for (const name of this.exported) copy.exported.add(name)
    for (const [name, all] of this.#bindings)
      if (what === 'all' || this.exported.has(name)) copy.#bindings.set(name, all)
    return copy
  }

  /** An unknown value is the variable itself: `$name`. */
  get(name: string, here: Condition): Binding[] {
    const all =
      name === '?'
        ? [
            { name, ...parsed('0'), when: this.status },
            { name, ...parsed(FAILED), when: this.#logic.not(this.status) },
          ]
        : (this.#bindings.get(name) ?? [{ name, ...guessed(`$${name}`), when: true }])
    return all.filter(({ when }) => this.#logic.and(here, when) !== false)
  }

  only(name: string, here: Condition): string | undefined {
    const [first, ...others] = this.get(name, here)
    return first && isCertain(first) && others.length === 0 ? first.value : undefined
  }

  set(name: string, fact: Fact<string>, here: Condition, setBy?: ShellCommand): void {
    const elsewhere = this.#logic.not(here)
    const left = this.get(name, elsewhere).map((one) =>
      Object.assign({}, one, { when: this.#logic.and(one.when, elsewhere) }),
    )
    const bounded = fact.value.length > MAX_LENGTH ? guessed(`$${name}`) : fact
    this.#bindings.set(name, [...left, { name, ...bounded, when: here, setBy }])
  }

  setStatus(status: Condition, here: Condition): void {
    this.status = this.#logic.choose(here, status, this.status)
  }

  restore(name: string, earlier: Scope): void {
    this.#bindings.set(name, earlier.get(name, true))
  }

  /** Takes back `doubt` for the values that these variables have kept. */
  trust(earlier: Scope, names: Iterable<string>): void {
    for (const name of names) {
      const sources = new Map(earlier.get(name, true).map(({ setBy, source }) => [setBy, source]))
      const all = this.get(name, true).map((one) =>
        Object.assign({}, one, { source: sources.get(one.setBy) ?? one.source }),
      )
      this.#bindings.set(name, all)
    }
  }

  /** Turns values into guesses, because something may have changed them. */
  doubt(isAffected: (name: string) => boolean): void {
    for (const [name, all] of this.#bindings) {
      if (isAffected(name))
        this.#bindings.set(
          name,
          all.map((one) => Object.assign({}, one, guessed(one.value))),
        )
    }
  }
}
