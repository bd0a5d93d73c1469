import type { Redirection, SyntaxNode } from 'unbash'
import { guessed, isCertain, parsed } from '../../../base/model/fact.ts'
import { withoutComments } from '../in-text.ts'
import { Conditions, guardsOf } from './conditions.ts'
import { DECLARES, invocationOf, isLog, prints, SETS_VARIABLES, SUCCEEDS } from './programs.ts'
import { Scope } from './scope.ts'
import type { Assignment, Binding, Condition, Loop, ShellCommand } from './script.ts'
import { resultOf } from './tests.ts'
import { codeOfWord, expansionsIn, textOf, valueOf } from './words.ts'

const MAX_COMMANDS = 5000

/** Where in a script a command is. */
export interface Place {
  readonly scope: Scope
  /** The arguments of its function or script; undefined if they are unknown. */
  readonly frame: { args: readonly string[] | undefined; readonly call?: ShellCommand }
  readonly loop?: Loop
  /** The commands whose output it reads. */
  readonly stdin?: readonly ShellCommand[]
  readonly isOutputUsed?: boolean
  readonly isPiped?: boolean
  readonly isInSubshell?: boolean
  readonly isCaptured?: boolean
  /** Set if the text of another command contains it. */
  readonly isInWord?: boolean
  readonly isUnreached?: boolean
}

export interface SimpleCommand {
  readonly words: readonly SyntaxNode[]
  readonly prefix?: readonly SyntaxNode[]
  readonly redirects?: readonly Redirection[]
}

export interface Step {
  readonly command: { -readonly [Key in keyof ShellCommand]: ShellCommand[Key] }
  readonly place: Place
  isMessage: boolean
}

/** Records the commands that a walk through a script meets, and their effects on variables. */
export class Trace {
  readonly logic = new Conditions()
  readonly steps: Step[] = []
  /** When the script gets to the present place. */
  here: Condition = true

  start(variables: ReadonlyMap<string, string> | undefined): Place {
    return { scope: new Scope(this.logic, variables), frame: { args: undefined } }
  }

  commandsSince(start: number): ShellCommand[] {
    return this.steps.slice(start).map(({ command }) => command)
  }

  valueOf(node: SyntaxNode, { scope, frame: { args } }: Place, chosen?: Binding): string {
    return valueOf(node, (name) => {
      if (name === chosen?.name) return isCertain(chosen) ? chosen.value : undefined
      if (name === '@' || name === '*') return args?.join(' ')
      if (!/^[1-9]\d*$/.test(name)) return scope.only(name, this.here)
      // An unknown argument may stand for several words.
      return args?.[Number(name) - 1] ?? (args?.every((one) => !/[$\s]/.test(one)) ? '' : undefined)
    })
  }

  /** The place of the commands that have these redirections. */
  redirected<T extends Place>(redirects: readonly Redirection[], place: T): T {
    const output = redirects.findLast(
      ({ operator, descriptor }) =>
        operator.includes('>') && (descriptor?.type !== 'FileDescriptor' || descriptor.value === 1),
    )
    if (output?.type !== 'Redirect' || !output.target) return place
    return { ...place, isOutputUsed: !isLog(this.valueOf(output.target, place)) }
  }

  /** @param substituted the commands of its substitutions */
  add(simple: SimpleCommand, place: Place, substituted: readonly ShellCommand[]): Step {
    if (this.steps.length > MAX_COMMANDS) throw new RangeError('The script has too many commands.')
    const { words, prefix = [], redirects = [] } = simple
    const { names, changed } = expansionsIn([...prefix, ...words, ...redirects])
    const values = [...names].map((name) => place.scope.get(name, this.here))
    const targets = (type: string, operator = ''): string[] =>
      redirects.flatMap((one) => {
        const target = one.type === 'HereDoc' ? one.body : one.target
        const isWanted = one.type === type && one.operator.startsWith(operator)
        return isWanted && target ? [this.valueOf(target, place)] : []
      })
    const call = [...names].some((name) => /^[1-9@*]/.test(name)) ? place.frame.call : undefined
    const command: Step['command'] = {
      ...invocationOf(
        words.flatMap((word) => passedBy(word, place) ?? this.#fieldsOf(word, place)),
      ),
      words: words.flatMap((word) => passedBy(word, place) ?? valueOf(word)),
      text: textOfCommand(simple),
      assignments: [...prefix, ...words].flatMap((node) => this.#assignmentsOf(node, place)),
      redirects: targets('Redirect'),
      sources: targets('Redirect', '<'),
      documents: [...targets('HereDoc').map(withoutComments), ...targets('HereString')],
      variables: values.flat(),
      inputs: [
        ...(place.stdin ?? []),
        ...substituted,
        ...values.flatMap((all) => this.#originsOf(all)),
        ...(call?.inputs ?? []),
      ],
      call,
      when: this.here,
      loop: place.loop,
      isAlwaysRun: this.here === true && !place.loop && !place.isInSubshell && !place.isUnreached,
      isCaptured: place.isCaptured === true,
      isCall: false,
      isReached: !place.isUnreached,
    }
    const isMessage =
      prints(command) && !place.isOutputUsed && changed.size === 0 && command.redirects.every(isLog)
    const step = { command, place, isMessage }
    this.steps.push(step)
    this.#apply(command, changed, place)
    return step
  }

  /** Ends the local variables of a call. A call that only prints is a message. */
  endCall(call: Step, start: number, before: Scope): void {
    const body = this.steps
      .slice(start)
      .filter(({ place }) => place.isCaptured === call.place.isCaptured)
    const locals = body.filter(
      ({ command, place }) => command.program === 'local' && place.frame.call === call.command,
    )
    const names = locals.flatMap(({ command }) =>
      command.args.map((word) => word.split('=')[0] ?? ''),
    )
    for (const name of [...names, ...call.command.assignments.map((one) => one.name)])
      call.place.scope.restore(name, before)
    call.isMessage =
      body.some(({ isMessage }) => isMessage) &&
      body.every(
        ({ isMessage, command }) =>
          isMessage || /^(local|shift|exit|return|test)$/.test(command.program),
      )
    if (call.isMessage) for (const one of locals) one.isMessage = true
  }

  /** When a command succeeds. A test of a variable is decided for each value that is known. */
  statusOf({ words }: SimpleCommand, { command, place }: Step): Condition {
    if (SUCCEEDS.test(command.program) && command.redirects.every(isLog)) return true
    const unknown = this.logic.successOf(command)
    const { variables } = command
    const varying = variables.find(({ name }) => place.scope.only(name, this.here) === undefined)
    if (!varying) return resultOf([command.program, ...command.args]) ?? unknown
    return variables
      .filter(({ name }) => name === varying.name)
      .reduce<Condition>((status, one) => {
        const result = resultOf(words.map((word) => this.valueOf(word, place, one)))
        return this.logic.choose(one.when, result ?? unknown, status)
      }, false)
  }

  /** A variable without quotes may stand for several words. */
  #fieldsOf(word: SyntaxNode, place: Place): string[] {
    const value = this.valueOf(word, place)
    const isSplit = /^\$\{?\w+\}?$|\[@\]/.test(textOf(word)) && !/\$[({]/.test(value)
    return isSplit ? value.trim().split(/\s+/) : [value]
  }

  #assignmentsOf(node: SyntaxNode, place: Place): Assignment[] {
    if (node.type !== 'Assignment') return []
    const { name, append, index, value } = node
    const before = append || index ? `\${${name}}${value.type === 'Word' ? '' : ' '}` : ''
    return [{ name, written: before + valueOf(value), value: before + this.valueOf(value, place) }]
  }

  /** The commands that have set a variable, or have chosen among its values. */
  #originsOf(values: readonly Binding[]): ShellCommand[] {
    const setters = values.flatMap(({ setBy }) => setBy ?? [])
    if (values.length < 2) return setters
    const common = new Set(guardsOf(this.here))
    const guards = guardsOf(...values.map(({ when }) => when))
    return [...setters, ...guards.filter((one) => !common.has(one))]
  }

  #apply(command: ShellCommand, changed: ReadonlySet<string>, { scope, frame, loop }: Place): void {
    const { program, args, assignments } = command
    const names = args.flatMap((word) => /^\w+/.exec(word)?.[0] ?? [])
    const setsNames = SETS_VARIABLES.test(program) || (program === 'printf' && args[0] === '-v')
    for (const name of [...changed, ...(setsNames ? names : [])])
      scope.set(name, guessed(`$${name}`), this.here, command)
    for (const { name, value } of program === '' || DECLARES.test(program) ? assignments : []) {
      const values = value === '$?' ? scope.get('?', this.here) : [{ value, when: true }]
      for (const one of values)
        scope.set(name, parsed(one.value), this.logic.and(this.here, one.when), command)
    }
    if (program === 'export') for (const name of names) scope.exported.add(name)
    if (program === 'shift' || (program === 'set' && !/^[-+]\w/.test(args[0] ?? ''))) {
      const isSure = this.here === frame.call?.when && loop === frame.call.loop
      const next = program === 'shift' ? frame.args?.slice(Number(args[0] ?? 1)) : undefined
      frame.args = isSure ? next : undefined
    }
  }
}

/** The arguments for which `"$@"` or `"${@:2}"` stands. */
function passedBy(word: SyntaxNode, { frame }: Place): readonly string[] | undefined {
  const match = /^"?\$(?:@|\{@(?::([1-9]))?\})"?$/.exec(textOf(word))
  return match ? frame.args?.slice(Number(match[1] ?? 1) - 1) : undefined
}

function textOfCommand({ words, prefix = [], redirects = [] }: SimpleCommand): string {
  const line = [
    ...[...prefix, ...words].map((word) => codeOfWord(textOf(word))),
    ...redirects.flatMap((one) =>
      one.type !== 'HereDoc' && one.target ? `${one.operator} ${textOf(one.target)}` : [],
    ),
  ]
  const documents = redirects.flatMap((one) => (one.type === 'HereDoc' ? one.body.text : []))
  return [line.join(' ').trim(), ...documents.map(withoutComments)].join('\n')
}
