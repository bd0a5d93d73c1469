/** What the scripts of a pod say to a database through its client programs. */
import { posix } from 'node:path'
import { withoutComments } from './in-text.ts'
import type { PodConfig, ScriptRole } from './pod-config.ts'
import { parseScript } from './shell.ts'
import { invocationOf, prints } from './shell/programs.ts'
import type { Binding, Condition, ShellCommand } from './shell/script.ts'

/** A program with which scripts talk to the servers. */
export interface Client {
  readonly program: RegExp
  /** For a client that takes statements. Without it, its arguments are the request. */
  readonly language?: {
    /** Matches the start of the option whose value has the statements. */
    readonly option: RegExp
    /** Matches the names of files with statements. An image may run any that is mounted. */
    readonly files: RegExp
    /** Rewrites a text so that only its statements end with a semicolon. */
    readonly delimit?: (text: string) => string
  }
  /** Matches the options that take the next argument as their value. */
  readonly options?: RegExp
  /** Whether a request can't change what the loss of a zone does, or the rules take it into account. */
  readonly understands: (request: Request & { readonly text: string }, place: Place) => boolean
  /** Matches the requests that only ask or back up, so that any script may send them. */
  readonly asks?: RegExp
  /** Matches the libraries with which a script in another language talks to the servers. */
  readonly libraries?: RegExp
  /** Matches the requests that take a server out of its cluster for good. */
  readonly leaves?: RegExp
}

export interface Place {
  readonly pod: PodConfig
  /** Whether the pod is one of the database's, and the request counts as a setting of its servers. */
  readonly setsUpServer: boolean
}

/** One statement, or one call of a tool. It may hold passwords. */
export interface Request {
  /** Undefined if the objects don't show it. */
  readonly text: string | undefined
  readonly client: Client
  /** The program or the file, and the first word of the request. It is safe to print. */
  readonly label: string
  readonly role: ScriptRole
  /** It is sent if all of these hold. */
  readonly when: readonly Condition[]
  readonly isReached: boolean
}

type Said = Pick<Request, 'text' | 'when'>

/** They run the command in their last arguments, perhaps as another user. So does `kubectl exec`. */
const LAUNCHER = /^(sudo|su|runuser|flock|chroot|xargs|trap|retry\w*)$/
/** They take the names of programs, and run none. Any other program may be a launcher too. */
const NAMES_PROGRAMS = /^(for|test|which|type|cp|mv|ln|chmod|install|apk|apt(-get)?|yum|\w*dnf)$/
const STATEMENT = /(?:'[^']*'|"[^"]*"|\$\$[^]*?\$\$|[^;])+/g
const VARIABLE = /\$(?:\{(\w+)\}|(\w+))/
const MAX_VARIANTS = 64

/** The requests of a pod's start scripts, hooks and mounted files. Probes are left out. */
export function requestsOf(pod: PodConfig, clients: readonly Client[]): Request[] {
  const inScripts = pod.shellScripts
    .filter(({ role }) => role !== 'probe')
    .flatMap(({ role, commands }) =>
      commands.flatMap((command) => requestsIn(command, role, { pod, clients, commands })),
    )
  const inFiles = clients.flatMap((client) =>
    pod.codeFiles
      .filter(({ name }) => client.language?.files.test(name))
      .flatMap(({ name, text }) =>
        statementsIn({ text, when: [] }, client).map((said): Request => {
          const label = `${firstWordOf(said.text)} in ${name}`.trim()
          return { ...said, client, label, role: 'mounted', isReached: true }
        }),
      ),
  )
  return [...inScripts, ...inFiles]
}

interface Around {
  readonly pod: PodConfig
  readonly clients: readonly Client[]
  /** All commands of the script. */
  readonly commands: readonly ShellCommand[]
}

function requestsIn(command: ShellCommand, role: ScriptRole, around: Around): Request[] {
  const { args, isCall, isReached } = command
  if (isCall) return []
  // Such as `$(which mysql)`, or `mysql -p${PASSWORD}` from a variable.
  const isExpanded = command.program.startsWith('$') || !command.words.includes(command.program)
  const names =
    isExpanded && command.program.includes('$') && command.program.toLowerCase().match(/\w[\w-]*/g)
  const clientOf = (name: string): Client | undefined =>
    around.clients.find((one) => one.program.test(name))
  const program = (names || []).find(clientOf) ?? command.program
  const client = clientOf(program)
  if (!client) {
    // Elsewhere, a client's name without a request is that of a user, a host or a folder.
    return launchedBy(command, around)
      .flatMap((inner) => requestsIn(inner, program === 'trap' ? 'preStop' : role, around))
      .filter(({ text }) => isLauncher(command) || text)
  }
  const operands = operandsOf(args, client)
  const said = client.language
    ? inputOf(command, client.language, around).flatMap((one) => statementsIn(one, client))
    : withValues({ text: operands.join(' '), when: [] }, command.variables)
  // The word after an unknown option may be a password.
  const mayBeValue = !client.language && args[args.indexOf(operands[0] ?? '') - 1]?.startsWith('-')
  return said.map(({ text, when }) => {
    const label = mayBeValue ? program : `${program} ${firstWordOf(text)}`.trim()
    return { text, client, label, role, isReached, when: [command.when, ...when] }
  })
}

/** The arguments that are no options. */
export function operandsOf(args: readonly string[], { options }: Client): string[] {
  return args.filter((word, at) => !word.startsWith('-') && !options?.test(args[at - 1] ?? ''))
}

function isLauncher({ program, args }: ShellCommand): boolean {
  return LAUNCHER.test(program) || (/^(kubectl|oc)$/.test(program) && args.includes('--'))
}

function launchedBy(command: ShellCommand, { clients }: Around): ShellCommand[] {
  const { program, args, when } = command
  if (NAMES_PROGRAMS.test(program) || prints(command)) return []
  const start = args.includes('--') ? args.indexOf('--') + 1 : 0
  const at = args.findIndex(
    (word, index) =>
      index >= start &&
      !/^-[ug]$/.test(args[index - 1] ?? '') &&
      args[index + 1] !== '-c' &&
      clients.some((client) => client.program.test(posix.basename(word))),
  )
  if (at >= 0) return [{ ...command, ...invocationOf(args.slice(at)) }]
  return args
    .filter((word) => isLauncher(command) && /\s/.test(word))
    .flatMap((script) => parseScript(script).commands)
    .map((inner) => Object.assign({}, inner, { when }))
}

const UNSEEN: Said = { text: undefined, when: [] }

/** The texts that a client gets from its option, a here-document, a file or a pipe. */
function inputOf(
  command: ShellCommand,
  { option, files }: NonNullable<Client['language']>,
  { pod, commands }: Around,
): Said[] {
  const { args, call } = command
  const inOption = args.flatMap((word, at) =>
    option.test(word) ? word.replace(option, '') || (args[at + 1] ?? '') : [],
  )
  const given = [command, call ?? []]
    .flat()
    .flatMap(({ documents, variables }, at) =>
      [...(at === 0 ? inOption : []), ...documents].flatMap((text) =>
        withValues({ text, when: [] }, variables),
      ),
    )
  const followed = new Set<string>()
  const ofFile = (path: string): Said[] => {
    if (followed.has(path)) return []
    followed.add(path)
    const writers = commands.filter(
      ({ redirects, sources }) => redirects.includes(path) && !sources.includes(path),
    )
    if (writers.length > 0) return writers.flatMap(outputOf)
    const matches = path.includes('*')
      ? [...pod.filesByPath.keys()].filter((one) => posix.matchesGlob(one, path))
      : [path]
    // The statements of a mounted file count anyway.
    const isMounted = (one: string): boolean =>
      files.test(one) && pod.codeFiles.some(({ name }) => name === posix.basename(one))
    return matches.length > 0 && matches.every(isMounted) ? [] : [UNSEEN]
  }
  const readBy = (reader: ShellCommand, named: readonly string[]): Said[] => {
    const paths = [...named, ...reader.sources].filter((path) => path !== '/dev/null')
    if (paths.length > 0) return paths.flatMap((word) => pathsOf(word, reader)).flatMap(ofFile)
    const piped = reader.inputs.filter(
      (one) => one.isCaptured === reader.isCaptured && one.assignments.length === 0 && !one.isCall,
    )
    return piped.length > 0 ? piped.flatMap(outputOf) : [UNSEEN]
  }
  const outputOf = (writer: ShellCommand): Said[] => {
    const { program, documents, when, variables } = writer
    const operands = writer.args.filter((word) => !/^-(-|\w+)$/.test(word))
    if (!/^(echo|printf|cat|envsubst)$/.test(program)) return [UNSEEN]
    if (program === 'envsubst' && documents.length === 0) return readBy(writer, [])
    if (program === 'cat' && documents.length === 0) return readBy(writer, operands)
    const printed = program === 'printf' ? formatted(operands) : operands.join(' ')
    const text = [...documents, printed.replaceAll('\\n', '\n')].join('\n')
    return withValues({ text, when: [when] }, variables)
  }
  const named = args
    .filter((word) => !/\s/.test(word) && pathsOf(word, command).some((one) => files.test(one)))
    .map((word) => word.replace(/^-.*=/, ''))
  return given.length > 0 && named.length === 0 ? given : [...given, ...readBy(command, named)]
}

/** The variable of a `for` loop stands for each word of its list. */
function pathsOf(word: string, { variables }: ShellCommand): string[] {
  const values = variables.filter(({ name }) => word === `$${name}` || word === `\${${name}}`)
  if (values.length === 0) return [word]
  return values.flatMap(({ setBy }) => (setBy?.program === 'for' ? setBy.args.slice(2) : word))
}

/** What `printf` prints. It repeats its format until no argument is left. */
function formatted([format = '', ...values]: readonly string[]): string {
  const left = [...values]
  const text = format.replaceAll(/%[-\d.]*[a-z]/g, () => left.shift() ?? '')
  return left.length > 0 && left.length < values.length ? text + formatted([format, ...left]) : text
}

/** One variant for each value that the variables in a text may have. Unknown ones stay as they are. */
function withValues(
  { text, when }: Said & { readonly text: string },
  bindings: readonly Binding[],
): (Said & { readonly text: string })[] {
  const match = VARIABLE.exec(text)
  if (!match) return [{ text, when }]
  const known = bindings.filter(({ name }) => name === (match[1] ?? match[2]))
  const values = known.flatMap(({ value, when: own, setBy }) =>
    withValues({ text: value, when: [own] }, setBy?.variables ?? []),
  )
  const rests = withValues({ text: text.slice(match.index + match[0].length), when }, bindings)
  const fits = values.length > 0 && values.length * rests.length <= MAX_VARIANTS
  return (fits ? values : [{ text: match[0], when: [] }]).flatMap((value) =>
    rests.map((rest) => ({
      text: text.slice(0, match.index) + value.text + rest.text,
      when: [...value.when, ...rest.when],
    })),
  )
}

function statementsIn({ text, when }: Said, { language }: Client): Said[] {
  if (text === undefined) return [{ text, when }]
  const code = withoutComments(text)
  return ((language?.delimit?.(code) ?? code).match(STATEMENT) ?? [])
    .map((one) => one.replaceAll(/\s+/g, ' ').trim())
    .filter((one) => one !== '')
    .map((one) => ({ text: one, when }))
}

function firstWordOf(text = ''): string {
  return /^[a-z-]+/i.exec(text)?.[0] ?? ''
}
