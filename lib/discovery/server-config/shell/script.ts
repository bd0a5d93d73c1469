/** A shell script as rules see it: the commands that can run, and what each of them depends on. */
import type { Fact } from '../../../base/model/fact.ts'

export interface Script {
  /** In their order, with those of the functions and files that it calls. Messages are left out. */
  readonly commands: readonly ShellCommand[]
  /** One line for each pipeline. A match in it is only a guess. */
  readonly text: string
  /** The names of the mounted files that it runs or loads. */
  readonly files: ReadonlySet<string>
  /** False if it has a syntax error, or is too large to follow. */
  readonly isUnderstood: boolean
}

/** Each test of `[`, `[[` and `case` is a command `test`, and the head of a loop is a command `for`. */
export interface ShellCommand extends Invocation {
  /** Without their quotes. Variables stay as they were written, except `"$@"`. */
  readonly words: readonly string[]
  /** With its quotes, redirections and here-documents. */
  readonly text: string
  readonly assignments: readonly Assignment[]
  /** The files that it is redirected from or to. */
  readonly redirects: readonly string[]
  /** Those of them that it reads. */
  readonly sources: readonly string[]
  /** Its here-documents. */
  readonly documents: readonly string[]
  /** The values that the variables in it may have. */
  readonly variables: readonly Binding[]
  /** The commands whose results it gets through a pipe, a substitution or a variable. */
  readonly inputs: readonly ShellCommand[]
  /** The call whose arguments it uses. */
  readonly call: ShellCommand | undefined
  readonly when: Condition
  readonly loop: Loop | undefined
  /** False within a condition, a loop or a subshell. */
  readonly isAlwaysRun: boolean
  /** Whether it is in a substitution. */
  readonly isCaptured: boolean
  /** Whether it only runs a function or a script, whose commands follow. */
  readonly isCall: boolean
  /** False in a function that only a trap or an unknown script may call. */
  readonly isReached: boolean
}

/** What a command starts, behind wrappers such as `exec`, and with the known variables put in. */
export interface Invocation {
  /** Without its folder. It is empty for a mere assignment. */
  readonly program: string
  readonly args: readonly string[]
}

export interface Assignment {
  readonly name: string
  readonly written: string
  /** With the known variables put in. */
  readonly value: string
}

/** One value of a variable. */
export interface Binding extends Fact<string> {
  readonly name: string
  readonly when: Condition
  /** Undefined if the container has set it. */
  readonly setBy?: ShellCommand | undefined
}

export interface Loop {
  /** When a round is followed by the next one. */
  repeats: Condition
}

/** Always, never, or a decision by the exit status of a command. */
export type Condition = boolean | Decision

export interface Decision {
  readonly id: number
  readonly command: ShellCommand
  /** Later commands have a higher rank, and are nearer to the root. */
  readonly rank: number
  readonly ifSucceeds: Condition
  readonly ifFails: Condition
}

/** A command and all whose results reach it. */
export function withInputs(command: ShellCommand): ShellCommand[] {
  const all = new Set([command])
  for (const one of all) for (const input of one.inputs) all.add(input)
  return [...all]
}

/** A command without quotes, and with the known variables put in. */
export function lineOf({ assignments, program, args, documents }: ShellCommand): string {
  const words = [...assignments.map(({ name, value }) => `${name}=${value}`), program, ...args]
  return [words.join(' ').trim(), ...documents].join('\n')
}
