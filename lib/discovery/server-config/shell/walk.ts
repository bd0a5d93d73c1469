import type * as Bash from 'unbash'
import { parse } from 'unbash'
import { guessed, parsed } from '../../../base/model/fact.ts'
import { type CalledScript, calledScript, endsAtErrors, invocationOf, prints } from './programs.ts'
import type { Condition, Loop } from './script.ts'
import { literal, type Test, testOfCommand, testOfExpression } from './tests.ts'
import { type Place, type SimpleCommand, type Step, Trace } from './trace.ts'
import { expansionsIn, variablesSetIn } from './words.ts'

/** When `exit`, `return`, `break` or `continue` is taken, and when that is a failure. */
interface Jump {
  taken: Condition
  failed: Condition
}

interface Context extends Place {
  readonly jumps?: Readonly<Record<string, Jump>>
  /** The functions and scripts that it is in. */
  readonly stack?: readonly unknown[]
  /** Set if the container ends after it. */
  readonly isLast?: boolean
}

type LoopNode = Bash.For | Bash.Select | Bash.ArithmeticFor | Bash.While
type Branch = () => Condition

/** Follows each branch of unbash's tree, and one round of each loop. Its methods return when a node succeeds. */
export class Walk {
  readonly trace = new Trace()
  readonly files = new Set<string>()
  /** The scripts that it has entered. */
  readonly sources = new Set<string>()
  hasErrors = false
  readonly #logic = this.trace.logic
  readonly #mounted: ReadonlyMap<string, string>
  readonly #functions = new Map<string, Bash.Function>()
  readonly #uncalled = new Set<Bash.Function>()
  #loadsUnknownCode = false

  constructor(mounted: ReadonlyMap<string, string>) {
    this.#mounted = mounted
  }

  /** @param code a command line, or a script whose caller is unknown */
  run(code: readonly string[] | string, variables?: ReadonlyMap<string, string>): void {
    const context = { ...this.trace.start(variables), isLast: true }
    if (typeof code === 'string') this.#until('exit', context, (inner) => this.#source(code, inner))
    else this.#simple({ words: code.map(literal) }, context)
    for (const { name, body } of this.#uncalled) {
      const mayBeCalled = this.trace.steps.some(
        ({ command: { program, args }, isMessage }) =>
          !isMessage &&
          (program.includes('$') || args.join(' ').split(/[\s;]/).includes(name.value)),
      )
      this.trace.here = true
      if (mayBeCalled || this.#loadsUnknownCode || typeof code === 'string')
        this.#node(body, { ...this.trace.start(undefined), isUnreached: true })
    }
  }

  #source(source: string, context: Context): Condition {
    this.sources.add(source)
    return this.#node(parse(source), context)
  }

  #node(node: Bash.SyntaxNode, context: Context): Condition {
    if (this.trace.here === false) return true
    // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others are no commands
    switch (node.type) {
      case 'Script':
        this.hasErrors ||= (node.errors?.length ?? 0) > 0
        return this.#list(node.commands, context)
      case 'CompoundList':
        return this.#list(node.commands, context)
      case 'BraceGroup':
        return this.#node(node.body, context)
      case 'Subshell':
      case 'Coproc':
        return this.#subshell(node.body, { ...context, isInSubshell: true })
      case 'Redirected': {
        const { redirects, command } = node
        const stdin = [this.#record({ words: [], redirects }, context).command]
        return this.#node(command, { ...this.trace.redirected(redirects, context), stdin })
      }
      case 'Function':
        // Of two definitions, a condition may choose either.
        this.#loadsUnknownCode ||= this.trace.here !== true && this.#functions.has(node.name.value)
        this.#functions.set(node.name.value, node)
        if (!context.isUnreached) this.#uncalled.add(node)
        return true
      case 'AndOr':
        return this.#andOr(node, context)
      case 'Pipeline':
        return this.#pipeline(node, context)
      case 'If':
        return this.#if([node, ...node.elif], node.else, context)
      case 'Case':
        return this.#case(node.word, node.items, context)
      case 'For':
      case 'Select':
      case 'ArithmeticFor':
      case 'While':
        return this.#loop(node, { ...context, isLast: false })
      case 'TestCommand':
        return this.#test(testOfExpression(node.expression), context)
      case 'ArithmeticCommand':
        return this.#simple({ prefix: [node], words: ['((', node.body].map(literal) }, context)
      case 'Command': {
        const test = testOfCommand(node)
        if (test) return this.#test(test, context)
        const { name, args, redirects } = node
        const prefix = node.prefix.filter(({ type }) => type === 'Assignment')
        const words = name ? [name, ...args] : []
        return this.#simple({ prefix, words, redirects }, this.trace.redirected(redirects, context))
      }
      default:
        return true
    }
  }

  #list(statements: readonly Bash.Statement[], outer: Context): Condition {
    let context = outer
    let status: Condition = true
    for (const [at, { command, background }] of statements.entries()) {
      const isLast = context.isLast === true && at === statements.length - 1
      if (background) this.#subshell(command, context)
      status = background ? true : this.#node(command, { ...context, isLast })
      context.scope.setStatus(status, this.trace.here)
      if (command.type === 'Command' && command.name?.value === 'exec')
        context = this.trace.redirected(command.redirects, context)
    }
    return status
  }

  #branch(test: Condition, yes: Branch, no: Branch): Condition {
    const before = this.trace.here
    this.trace.here = this.#logic.and(before, test)
    const [ifYes, afterYes] = [yes(), this.trace.here]
    this.trace.here = this.#logic.and(before, this.#logic.not(test))
    const ifNo = no()
    this.trace.here = this.#logic.or(afterYes, this.trace.here)
    return this.#logic.choose(test, ifYes, ifNo)
  }

  #join(status: Condition, operator: string, next: Branch): Condition {
    return operator === '&&'
      ? this.#branch(status, next, () => false)
      : this.#branch(status, () => true, next)
  }

  #andOr({ commands, operators }: Bash.AndOr, context: Context): Condition {
    // If a step before the last `&&` of a container fails, the container fails too.
    const areSteps = context.isLast === true && !operators.includes('||')
    return commands.reduce<Condition>(
      (status, node, at) =>
        this.#join(status, operators[at - 1] ?? '&&', () => {
          const own = this.#node(node, { ...context, isLast: areSteps && at === operators.length })
          context.scope.setStatus(own, this.trace.here)
          const isProgram =
            node.type === 'Command' &&
            !testOfCommand(node) &&
            !this.#functions.has(node.name?.value ?? '')
          return (areSteps && isProgram) || own
        }),
      true,
    )
  }

  #if(
    [first, ...others]: readonly (Bash.If | Bash.Elif)[],
    otherwise: Bash.If['else'],
    context: Context,
  ): Condition {
    if (!first) return otherwise ? this.#node(otherwise, context) : true
    return this.#branch(
      this.#node(first.clause, { ...context, isLast: false }),
      () => this.#node(first.then, context),
      () => this.#if(others, otherwise, context),
    )
  }

  #case(word: Bash.Word, [item, ...others]: readonly Bash.CaseItem[], context: Context): Condition {
    if (!item) return true
    // A branch that falls through to the next one is not followed.
    this.hasErrors ||= item.terminator?.endsWith('&') === true
    const operands = item.pattern.map((pattern) => ({ words: [word, literal('='), pattern] }))
    return this.#branch(
      item.pattern.some(({ text }) => text === '*') ||
        this.#test({ operator: '||', operands }, context),
      () => this.#node(item.body, context),
      () => this.#case(word, others, context),
    )
  }

  #test(test: Test, context: Context): Condition {
    if (this.trace.here === false) return true
    if ('not' in test) return this.#logic.not(this.#test(test.not, context))
    if ('words' in test) return this.#simple({ words: [literal('test'), ...test.words] }, context)
    return test.operands.reduce<Condition>(
      (status, one) => this.#join(status, test.operator, () => this.#test(one, context)),
      test.operator === '&&',
    )
  }

  #pipeline({ commands, prefixes }: Bash.Pipeline, outer: Context): Condition {
    const context = { ...outer, isLast: false }
    const onlyPrints = (node: Bash.CommandNode): boolean =>
      node.type === 'Command' &&
      !this.trace.redirected(node.redirects, context).isOutputUsed &&
      prints(
        invocationOf(
          [node.name ?? [], node.args].flat().map((one) => this.trace.valueOf(one, context)),
        ),
      )
    let { stdin = [] } = context
    let status: Condition = true
    for (const [at, node] of commands.entries()) {
      const start = this.trace.steps.length
      const rest = commands.slice(at + 1)
      const pipe = rest.length > 0 && { isPiped: true, isOutputUsed: !rest.every(onlyPrints) }
      status =
        commands.length === 1
          ? this.#node(node, context)
          : this.#subshell(node, { ...context, stdin, ...pipe })
      stdin = this.trace.commandsSince(start)
    }
    const isNegated = prefixes.filter(({ type }) => type === 'Negation').length % 2 === 1
    return isNegated ? this.#logic.not(status) : status
  }

  #loop(node: LoopNode, outer: Context): Condition {
    const loop: Loop = { repeats: true }
    const changed = variablesSetIn(node, this.#functions)
    const before = outer.scope.copy('all')
    // Only the first round finds the values from before the loop.
    outer.scope.doubt((name) => changed.has(name))
    if (changed.has('@')) outer.frame.args = undefined
    const status = this.#until('break', { ...outer, loop }, (context) => {
      const round: Branch = () => {
        const own = this.#until('continue', context, (inner) => this.#node(node.body, inner))
        loop.repeats = this.trace.here
        return own
      }
      return this.#branch(this.#entersLoop(node, context), round, () => true)
    })
    outer.scope.trust(before, changed)
    return status
  }

  #entersLoop(node: LoopNode, context: Context): Condition {
    if (node.type === 'While') {
      const status = this.#node(node.clause, context)
      return node.kind === 'while' ? status : this.#logic.not(status)
    }
    if (node.type === 'ArithmeticFor') {
      const prefix = [node.initialize, node.test, node.update].filter((one) => one !== undefined)
      return this.#simple({ prefix, words: [literal('for')] }, context)
    }
    const { name, wordlist = [literal('$@')] } = node
    const { command } = this.#record(
      { words: [literal('for'), name, literal('in'), ...wordlist] },
      context,
    )
    context.scope.set(name.value, guessed(`$${name.value}`), this.trace.here, command)
    return command.args.slice(2).some((word) => /^\w/.test(word)) || this.#logic.successOf(command)
  }

  /** Runs a body that the command `name` leaves. */
  #until(name: string, context: Context, body: (inner: Context) => Condition): Condition {
    const jump: Jump = { taken: false, failed: false }
    const status = body({ ...context, jumps: { ...context.jumps, [name]: jump } })
    this.trace.here = this.#logic.or(this.trace.here, jump.taken)
    return this.#logic.choose(jump.failed, false, this.#logic.or(jump.taken, status))
  }

  #jump(name: string, status: Condition, { jumps }: Context): void {
    const jump = jumps?.[name] ?? (name === 'return' ? jumps?.['exit'] : undefined)
    if (!jump) return
    const { here } = this.trace
    jump.failed = this.#logic.choose(
      here,
      this.#logic.or(jump.failed, this.#logic.not(status)),
      jump.failed,
    )
    // A container that fails is started until it gets past this check, so the check guards nothing.
    if (name === 'exit' && this.#logic.and(here, status) === false) return
    jump.taken = this.#logic.or(jump.taken, here)
    this.trace.here = false
  }

  #subshell(node: Bash.SyntaxNode, context: Context): Condition {
    const inner = { ...context, scope: context.scope.copy('all'), jumps: {}, isLast: false }
    return this.#until('exit', inner, (one) => this.#node(node, one))
  }

  #record(simple: SimpleCommand, context: Context): Step {
    const start = this.trace.steps.length
    const inner = {
      isOutputUsed: true,
      isPiped: false,
      isInSubshell: true,
      isCaptured: true,
      isInWord: true,
    }
    const { prefix = [], words, redirects = [] } = simple
    let status: Condition = true
    for (const script of expansionsIn([...prefix, ...words, ...redirects]).scripts)
      status = this.#subshell(script, { ...context, ...inner })
    const step = this.trace.add(simple, context, this.trace.commandsSince(start))
    if (words.length === 0) context.scope.setStatus(status, this.trace.here)
    return step
  }

  #simple(simple: SimpleCommand, context: Context): Condition {
    const step = this.#record(simple, context)
    const { program, args, words, redirects } = step.command
    if (words.length === 0 && redirects.length === 0) return context.scope.status
    if (/^(exit|return|break|continue)$/.test(program)) {
      const [code = '$?'] = /^(exit|return)$/.test(program) ? args : ['0']
      const known = /^\d+$/.test(code) ? code === '0' : this.#logic.successOf(step.command)
      this.#jump(program, code === '$?' ? context.scope.status : known, context)
      return true
    }
    const status = this.#call(step, context) ?? this.trace.statusOf(simple, step)
    if (words[0] === 'exec' && program !== '') this.#jump('exit', status, context)
    return status
  }

  /** Follows a command into its function or script; undefined if it has none. */
  #call(step: Step, outer: Context): Condition | undefined {
    const { command } = step
    const { stack = [], scope } = outer
    const defined = this.#functions.get(
      command.words[0]?.includes('$') ? command.program : (command.words[0] ?? ''),
    )
    const script = defined ? undefined : calledScript(command, this.#mounted)
    const code = defined ?? script?.source
    if (code === undefined && /^(\.|source|eval)$/.test(command.program)) {
      this.#loadsUnknownCode = true
      // An image's library leaves the pod's variables alone, but a file of variables doesn't.
      if (!/^[^$]*\.sh$/.test(command.args[0] ?? '')) scope.doubt(() => true)
    }
    // It may be a function of a library that was not read.
    if (code === undefined && this.#loadsUnknownCode && command.program.includes('_'))
      scope.doubt((name) => !scope.exported.has(name))
    if (code === undefined || stack.includes(code)) return undefined
    command.isCall = true
    const before = scope.copy('all')
    for (const { name, value } of command.assignments) {
      scope.set(name, parsed(value), this.trace.here, command)
      scope.exported.add(name)
    }
    const start = this.trace.steps.length
    const frame = { args: script?.args ?? command.args, call: command }
    const context = { ...outer, stack: [...stack, code], frame, isInWord: false, isPiped: false }
    let status: Condition = true
    if (script)
      status = this.#script(
        script,
        command,
        script.isLoaded && script.args.length === 0 ? { ...context, frame: outer.frame } : context,
      )
    if (defined) {
      this.#uncalled.delete(defined)
      status = this.#until('return', context, (inner) => this.#node(defined.body, inner))
    }
    this.trace.endCall(step, start, before)
    step.isMessage &&= !script
    return status
  }

  #script(
    { source, file, args, isLoaded }: CalledScript,
    call: Step['command'],
    context: Context,
  ): Condition {
    if (file === undefined) call.text = [call.program, ...args].join(' ')
    else this.files.add(file)
    const body = (inner: Context): Condition => this.#source(source, inner)
    if (isLoaded) return this.#until('return', context, body)
    const isLast = context.isLast === true || call.words[0] === 'exec'
    const isInSubshell = context.isInSubshell === true || !isLast
    const scope = context.scope.copy('exported')
    const start = this.trace.steps.length
    const status = this.#until('exit', { ...context, scope, jumps: {}, isLast, isInSubshell }, body)
    const mayEndEarly = [call, ...this.trace.commandsSince(start)].some(endsAtErrors)
    return mayEndEarly ? this.#logic.and(status, this.#logic.successOf(call)) : status
  }
}
