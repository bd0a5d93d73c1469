import { type Fact, guessed, isCertain } from '../../base/model/fact.ts'
import { type Entry, parseFlags, type Parser } from './formats.ts'
import { valuesInText, withoutComments, writtenBy } from './in-text.ts'
import { assignedIn, type PodConfig, type Variable } from './pod-config.ts'
import { wordsIn } from './shell/words.ts'
import { resolved } from './variables.ts'

/** The ways in which one server program takes its settings. */
export interface Dialect {
  /** Matches the names of its files, and of variables that hold a whole file. */
  readonly files?: RegExp
  /** Matches where it looks for them. A file elsewhere is a guess, unless the pod names its folder. */
  readonly paths?: RegExp
  readonly parse?: Parser
  /** Matches the programs, and the images, whose flags are its settings. */
  readonly programs?: RegExp
  /** Matches the prefix of the variables that are settings: `/^KAFKA_/`. */
  readonly variables?: RegExp
  /** Set if only the image's entry point reads these variables, and the programs don't. */
  readonly needsEntryPoint?: true
  /** Whether the pod makes its image ignore these variables, as a mounted file may. They are then guesses. */
  readonly ignoresVariables?: (pod: PodConfig) => boolean
  /** Matches the variables that hold more flags. */
  readonly flagVariables?: RegExp
  /** The settings that a pod's scripts send to the running server. */
  readonly statements?: (pod: PodConfig) => readonly Variable[]
  /** Set if the server itself puts variables into its files. */
  readonly expandsFiles?: true
  /** Matches the names of files in another format, which count only for a setting that no field has. */
  readonly baseFiles?: RegExp
  /** Matches what only looks like a setting in a script or a variable. It needs the flag `g`. */
  readonly ignoredText?: RegExp
  /** Matches a prefix of names that means nothing, such as MySQL's `loose-`. */
  readonly ignoredPrefix?: RegExp
  /** Matches the settings that add up. Of any other, only the last one in a file counts. */
  readonly repeatable?: RegExp
  /** Set if names are paths. The last part of a path then counts as a guess in any other place. */
  readonly isNested?: true
}

interface Setting extends Fact<string> {
  readonly name: string
  /** The values that it may have once the pod's variables are put in. */
  readonly meanings: readonly Fact<string>[]
}

interface Unparsed {
  readonly text: string
  readonly variables: readonly Variable[]
  readonly isBase: boolean
}

/** A variable, the output of a command, or a gap in a template. */
const UNKNOWN = /^[["' ]*(?:[$`]|[%<@]\w|\{\{|__|[A-Z]+_[A-Z_]+$)/

/**
 * The settings of a server. A setting may have several values, because files, workloads and scripts
 * can disagree: choose with `riskiest`. Names ignore case, and `-`, `_`, `.` and a blank are the same.
 */
export class Settings {
  readonly #dialect: Dialect
  readonly #settings: Setting[] = []
  readonly #unparsed: Unparsed[] = []
  /** An image's own entry point may turn any variable into the setting after which it is named. */
  readonly #otherVariables: Setting[] = []

  constructor(pods: readonly PodConfig[], dialect: Dialect) {
    this.#dialect = dialect
    for (const pod of pods) this.#add(pod)
  }

  /** As they were written. */
  values(name: string): Fact<string>[] {
    return this.#find(name).map(({ value, source }) => ({ value, source }))
  }

  /** With the values of the variables that the pod shows. */
  resolved(name: string): Fact<string>[] {
    return this.#find(name).flatMap(({ meanings }) => meanings)
  }

  /** Says so if the pod sets one of these settings to a value that it doesn't show. */
  doubtAbout(...names: readonly string[]): string | undefined {
    const name = names.find((one) => this.resolved(one).some(({ value }) => UNKNOWN.test(value)))
    return name && `The objects don't show the value of ${this.#lastPartOf(name)}.`
  }

  /** Leaves out values that are no number. If the setting decides, ask `doubtAbout` too. */
  numbers(name: string): Fact<number>[] {
    return this.resolved(name).flatMap(({ value, source }) =>
      /^\d+\b/.test(value) ? [{ value: Number.parseInt(value, 10), source }] : [],
    )
  }

  /** Leaves out values that are neither on nor off. */
  booleans(name: string): Fact<boolean>[] {
    return this.resolved(name).flatMap(({ value, source }) => {
      const isOn = /^(?:on|true|yes|1)\b/i.test(value)
      return isOn || /^(?:off|false|no|0)\b/i.test(value) ? [{ value: isOn, source }] : []
    })
  }

  /** The settings whose names match. These names are in lower case, with dots: `group.replication.group.name`. */
  matching(names: RegExp): Fact<string>[] {
    return this.#settings.filter(({ name }) => names.test(name))
  }

  /** The value on which all parsed fields agree, or else all guesses. It contains no unknown variable. */
  only(name: string): Fact<string> | undefined {
    const all = this.#find(name)
    const best = all.some(isCertain) ? all.filter(isCertain) : all
    const [first, ...others] = best.flatMap(({ meanings }) => meanings)
    const isClear =
      !first?.value.includes('$') && others.every(({ value }) => value === first?.value)
    return isClear ? first : undefined
  }

  #find(name: string): Setting[] {
    const last = this.#lastPartOf(name)
    const [wanted, ending] = [this.#normalize(name), `.${this.#normalize(last)}`]
    const fields = this.#settings.flatMap((one) => {
      if (one.name === wanted) return [one]
      return this.#dialect.isNested && `.${one.name}`.endsWith(ending) ? [asGuess(one)] : []
    })
    const hasField = this.#settings.some((one) => one.name.endsWith(ending) && isCertain(one))
    const guesses = this.#unparsed
      .filter(({ isBase }) => !isBase || !hasField)
      .flatMap(({ text, variables }) =>
        valuesInText(last, text).map((value) => settingOf(wanted, guessed(value), variables)),
      )
    // A single word, such as `pause`, ends too many names.
    const named = /[-_. ]/.test(last)
      ? this.#otherVariables.filter((one) => `.${one.name}`.endsWith(ending))
      : []
    return [...fields, ...guesses, ...named]
  }

  #lastPartOf(name: string): string {
    return this.#dialect.isNested ? (name.split('.').at(-1) ?? '') : name
  }

  #add(pod: PodConfig): void {
    const { files, scripts } = pod
    const dialect = this.#dialect
    const { parse, programs, variables: prefix, ignoredText = /^$/g } = dialect
    const given = new Set(pod.variables.map(({ name }) => name))
    const local = assignedIn(pod).filter(({ name }) => !given.has(name))
    const variables = [...pod.variables, ...local]
    const addText = (text: string, name = ''): void => {
      const isBase = dialect.baseFiles?.test(name) ?? false
      this.#unparsed.push({ text: writtenBy(text).replaceAll(ignoredText, ''), variables, isBase })
    }
    const read = (entries: readonly Entry[], source: Setting['source']): Setting[] =>
      this.#lastOfEach(
        entries.map(([name, value]) =>
          settingOf(this.#normalize(name), { value, source }, variables),
        ),
      )
    const own = pod.variables.filter(({ name }) => `${name}=`.search(ignoredText) < 0)
    const documents = [...files, ...own.map(({ name, value }) => ({ name, text: value }))]
    const inFiles = documents
      .flatMap(({ name, text }) => {
        const entries = dialect.files?.test(name) ? parse?.(text) : undefined
        if (entries === undefined) addText(withoutComments(text), name)
        return read(entries ?? [], entries && isMislaid(text, pod, dialect) ? 'guess' : 'field')
      })
      // It takes a script to fill in a template.
      .map((one) =>
        dialect.expandsFiles || !one.value.includes('$')
          ? one
          : Object.assign(one, { meanings: asGuess(one).meanings }),
      )
    const areIgnored = dialect.ignoresVariables?.(pod)
    const inVariables = own.flatMap(({ name, value, source }) =>
      prefix?.test(name)
        ? read([[name.replace(prefix, ''), value]], areIgnored ? 'guess' : source)
        : [],
    )
    for (const { name, value } of own.filter((one) => !prefix?.test(one.name)))
      this.#otherVariables.push(...read([[name, value]], 'guess'))
    const started = pod.commands.filter((one) => !one.isInit && programs?.test(one.program))
    const inFlags = [
      ...own
        .filter(({ name }) => dialect.flagVariables?.test(name))
        .map(({ value, source }) => ({
          value: wordsIn(value),
          source,
        })),
      ...started,
    ].flatMap(({ value, source }) => read(parseFlags(value), source))
    const belowFlags =
      dialect.needsEntryPoint && started.length > 0
        ? [...inFiles, ...inVariables]
        : this.#override(inFiles, inVariables)
    this.#settings.push(...this.#override(belowFlags, inFlags))
    for (const { name, value, source } of dialect.statements?.(pod) ?? [])
      this.#settings.push(...read([[name, value]], source))
    for (const script of scripts) addText(script)
  }

  #override(lower: readonly Setting[], higher: readonly Setting[]): Setting[] {
    const replaced = new Set(
      higher
        .filter(({ meanings }) =>
          meanings.every((one) => isCertain(one) && !one.value.includes('$')),
        )
        .map(({ name }) => name)
        .filter((name) => !this.#dialect.repeatable?.test(name)),
    )
    return [...lower.filter(({ name }) => !replaced.has(name)), ...higher]
  }

  #lastOfEach(all: readonly Setting[]): Setting[] {
    return [...Map.groupBy(all, ({ name }) => name)].flatMap(([name, same]) =>
      this.#dialect.repeatable?.test(name) ? same : same.slice(-1),
    )
  }

  #normalize(name: string): string {
    return name
      .replace(this.#dialect.ignoredPrefix ?? /^/, '')
      .toLowerCase()
      .replaceAll(/[-_ ]/g, '.')
  }
}

function isMislaid(text: string, pod: PodConfig, { paths }: Dialect): boolean {
  const own = [...pod.filesByPath].flatMap(([path, one]) => (one === text ? path : []))
  if (!paths || own.length === 0 || own.some((path) => paths.test(path))) return false
  const said = JSON.stringify([pod.commands, pod.scripts, pod.variables, pod.files])
  return !own.some((path) => said.includes(path.replace(/(?!^)\/[^/]*$/, '')))
}

function settingOf(name: string, fact: Fact<string>, variables: readonly Variable[]): Setting {
  return { name, ...fact, meanings: resolved(fact, variables) }
}

function asGuess({ name, value, meanings }: Setting): Setting {
  return { name, ...guessed(value), meanings: meanings.map((one) => guessed(one.value)) }
}
