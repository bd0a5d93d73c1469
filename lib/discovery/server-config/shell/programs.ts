/** What common programs do with their arguments. */
import { posix } from 'node:path'
import type { Invocation } from './script.ts'

/** Some entry points start a shell if their first argument is `shell`. */
const SHELL = /^(?:(?:ba|a|da)?sh|shell)$/
/** Programs that only start the next one: how many operands they have, and which options take a value. */
const WRAPPERS = new Map<string, { operands?: number; options?: RegExp }>([
  ['exec', { options: /^-a$/ }],
  ['env', { options: /^-[uC]$/ }],
  ['nohup', {}],
  ['tini', {}],
  ['dumb-init', {}],
  ['numactl', { options: /^-[imNCp]$/ }],
  ['timeout', { operands: 1, options: /^-[sk]$/ }],
  ['gosu', { operands: 1 }],
  ['su-exec', { operands: 1 }],
])

export const DECLARES = /^(export|local|readonly|declare|typeset)$/
/** They succeed, or else the container is broken anyway. */
export const SUCCEEDS =
  /^(|true|:|cd|echo|printf|sleep|set|ulimit|umask|export|local|readonly|declare)$/
/** They set the variables that they name. */
export const SETS_VARIABLES = /^(read|mapfile|readarray|getopts|unset|let|local|declare)$/

export function withoutWrappers(words: readonly string[]): readonly string[] {
  const [first = ''] = words
  if (first === '--' || /^\w+=/.test(first)) return withoutWrappers(words.slice(1))
  const wrapper = WRAPPERS.get(posix.basename(first))
  if (!wrapper) return words
  let at = 1
  while (words[at]?.startsWith('-')) at += wrapper.options?.test(words[at] ?? '') ? 2 : 1
  return withoutWrappers(words.slice(at + (wrapper.operands ?? 0)))
}

export function isEntryPoint(word: string): boolean {
  return /(^|docker-)entrypoint(\.sh)?$/.test(posix.basename(word))
}

export function invocationOf(words: readonly string[]): Invocation {
  const [first = '', ...args] = withoutWrappers(words)
  return { program: /^-|\s/.test(first.trim()) ? first : posix.basename(first.trim()), args }
}

/** Whether it only prints its arguments. Images bring libraries with functions such as `info`. */
export function prints({ program, args }: Invocation): boolean {
  if (program === 'cat' || program === 'tee')
    return args.every((one) => one.startsWith('-') || isLog(one))
  return /^(echo|printf|:|logger|log|debug|info|warn|error)$/.test(program) && args[0] !== '-v'
}

/** Whether it makes a shell end at the first command that fails. */
export function endsAtErrors({ program, args }: Invocation): boolean {
  return (
    (program === 'set' || SHELL.test(program)) && args.some((word) => /^(-\w*e|errexit)/.test(word))
  )
}

export function isLog(file: string): boolean {
  return /^([12-]|\/dev\/(null|std(out|err)|termination-log)|\/proc\/1\/fd\/[12])$|\.log$/.test(
    file,
  )
}

export interface CalledScript {
  readonly source: string
  readonly file?: string
  readonly args: readonly string[]
  /** Whether it runs in the shell of its caller. */
  readonly isLoaded: boolean
}

/** The shell code that a command runs, if it is inline or in one of these files. */
export function calledScript(
  { program, args }: Invocation,
  files: ReadonlyMap<string, string>,
): CalledScript | undefined {
  const inFile = (
    [path = '', ...rest]: readonly string[],
    isLoaded = false,
  ): CalledScript | undefined => {
    const file = posix.basename(path.trim())
    const source = files.get(file)
    return source === undefined ? undefined : { source, file, args: rest, isLoaded }
  }
  if (program === '.' || program === 'source') return inFile(args, true)
  if (program === 'eval')
    return /^[$`]/.test(args[0] ?? '')
      ? undefined
      : { source: args.join(' '), args: [], isLoaded: true }
  if (isShellFile(program, files.get(program) ?? '') && files.has(program))
    return inFile([program, ...args])
  if (isEntryPoint(program)) return calledScript(invocationOf(args), files)
  if (!SHELL.test(program)) return undefined
  const at = args.findIndex(
    (word, i) => !/^[-+]/.test(word) && !/^[-+]\w*o$/i.test(args[i - 1] ?? ''),
  )
  const source = args[at]
  if (source === undefined) return undefined
  const isInline = args.slice(0, at).some((word) => /^-\w*c/.test(word))
  if (isInline) return { source, args: args.slice(at + 2), isLoaded: false }
  return inFile(args.slice(at))
}

export function isShellFile(name: string, text: string): boolean {
  return /^\s*#!/.test(text) ? /^\s*#!.*\b(ba|a|da)?sh\b/.test(text) : /\.(ba)?sh$/.test(name)
}
