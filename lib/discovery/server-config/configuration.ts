import { bestSource, type Fact, guessed, type Source } from '../../base/model/fact.ts'
import { withoutComments } from './in-text.ts'
import { assignedIn, type PodConfig, type ScriptRole, type Variable } from './pod-config.ts'
import { type Dialect, Settings } from './settings.ts'
import type { ShellCommand } from './shell/script.ts'

/** What the pods of one or more workloads say about their servers. It may hold passwords. */
export class Configuration {
  readonly pods: readonly PodConfig[]
  readonly #settings = new Map<Dialect, Settings>()
  #text: string | undefined

  constructor(pods: readonly PodConfig[]) {
    this.pods = pods
  }

  /** The parsed flags, variables and files of one program. */
  settings(dialect: Dialect): Settings {
    const settings = this.#settings.get(dialect) ?? new Settings(this.pods, dialect)
    this.#settings.set(dialect, settings)
    return settings
  }

  /** Whether a label with such a key has such a value. Ask only for keys that have a known meaning. */
  hasLabel(key: RegExp, value: RegExp = /^/): boolean {
    return this.pods.some(({ labels }) =>
      Object.entries(labels).some((label) => key.test(label[0]) && value.test(label[1])),
    )
  }

  /** The value of a label with such a key. */
  label(key: RegExp): string | undefined {
    const labels = this.pods.flatMap((pod) => Object.entries(pod.labels))
    return labels
      .filter((label) => key.test(label[0]))
      .toSorted(([a], [b]) => a.localeCompare(b))[0]?.[1]
  }

  hasImage(name: RegExp): boolean {
    return this.pods.some(({ images }) => images.some((one) => name.test(one)))
  }

  hasContainer(name: RegExp): boolean {
    return this.pods.some(({ containers }) => containers.some((one) => name.test(one)))
  }

  hasWorkload(name: RegExp): boolean {
    return this.pods.some(({ workload }) => name.test(workload))
  }

  hasFile(name: RegExp): boolean {
    return this.pods.some(({ files }) => files.some((one) => name.test(one.name)))
  }

  /**
   * The values of the variables with such a name and such a value.
   *
   * @param dialect that of the file into which the image writes them, which a mounted one may replace
   */
  variables(name: RegExp, value: RegExp = /^/, dialect: Dialect = {}): Fact<string>[] {
    return this.pods.flatMap((pod) =>
      pod.variables
        .filter((one) => name.test(one.name) && value.test(one.value))
        .map((one) => (dialect.ignoresVariables?.(pod) ? guessed(one.value) : one)),
    )
  }

  /** Whether a container starts such a program, with such an argument if one is given. */
  runs(program: RegExp, argument?: RegExp): Source | undefined {
    const commands = this.pods.flatMap((pod) => pod.commands)
    return bestSource(
      commands.filter(
        (one) =>
          program.test(one.program) && (!argument || one.value.some((word) => argument.test(word))),
      ),
    )
  }

  /** The commands of the scripts that have one of these roles. */
  shellCommands(...roles: readonly ScriptRole[]): ShellCommand[] {
    return this.pods
      .flatMap(({ shellScripts }) => shellScripts)
      .flatMap(({ role, commands }) => (roles.includes(role) ? commands : []))
  }

  /** The variables of the pods, and those that any of their scripts sets. They are only for guesses. */
  get scriptVariables(): Variable[] {
    return this.pods.flatMap((pod) => [...pod.variables, ...assignedIn(pod)])
  }

  /** Whether a script, a file or a variable has such a text. That is never more than a guess. */
  mentions(text: RegExp): 'guess' | undefined {
    return text.test(this.text) ? 'guess' : undefined
  }

  /** All scripts, files and variables, without comments, messages, probes and `preStop` hooks. It is only for guesses. */
  get text(): string {
    return (this.#text ??= this.pods
      .flatMap(({ scripts, files, variables }) => [
        ...variables.map(({ name, value }) => `${name}=${withoutComments(value)}`),
        ...scripts,
        ...files.map((file) => withoutComments(file.text)),
      ])
      .join('\n'))
  }
}
