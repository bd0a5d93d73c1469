import { guessed } from '../model/fact.ts'
import type { Variable } from './pod-config.ts'
import { assignmentsIn, resolved } from './variables.ts'

/** Guesses what the words of a script mean once its variables are put in. */
export class ScriptValues {
  readonly #script: string
  #variables: readonly Variable[] | undefined

  /** @param script the `text` of one workload's configuration, which also has its variables */
  constructor(script: string) {
    this.#script = script
  }

  /** The word's value, or the word itself if its value is unknown or if it has several. */
  name(word: string): string {
    const [only = word, ...others] = new Set(this.#valuesOf(word))
    return others.length === 0 && /^[\w."-]+$/.test(only) ? only : word
  }

  /** The whole numbers that the word may stand for, from the lowest to the highest. */
  numbers(word: string): number[] {
    return this.#valuesOf(word)
      .filter((value) => /^\d+$/.test(value))
      .map(Number)
      .toSorted((a, b) => a - b)
  }

  #valuesOf(text: string): string[] {
    this.#variables ??= assignmentsIn(withoutDefaultArguments(this.#script))
    return resolved(guessed(withoutDefaultArguments(text)), this.#variables).map(
      ({ value }) => value,
    )
  }
}

/** The default in `${2:-1}` says nothing about the calls of a function. */
function withoutDefaultArguments(text: string): string {
  return text.replaceAll(/\$\{(\d):?-[^{}]*\}/g, '$$$1')
}
