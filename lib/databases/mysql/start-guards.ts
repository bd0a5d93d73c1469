/** How the checks of a start script end for a server that returns with its data, while the others run. */
import { guardsOf, type Outcome, prevents } from '../../discovery/server-config/shell/conditions.ts'
import {
  lineOf,
  type ShellCommand,
  withInputs,
} from '../../discovery/server-config/shell/script.ts'
import { expanded } from '../../discovery/server-config/variables.ts'

const CLIENT = /^(mysql|mariadb)(-?admin)?$/
const NETWORK_TOOL =
  /^(getent|nslookup|dig|host|ping|nc|ncat|peer-finder|peer-list|kubectl|curl|wget)$/
/** Their success says nothing about other servers. */
const NEEDS_READING = /^(dig|peer-finder|peer-list|kubectl|curl|wget)$/
const ITSELF =
  /localhost|127\.0\.0\.1|0\.0\.0\.0|::1\b|\$\{?HOSTNAME\b(?!%)|\$\(hostname|podIP|POD_IP|metadata\.name\)/
const FIRST_POD = /-0(?![\w-])/
/** Their result depends only on their arguments and their input. */
const LOCAL_TOOL =
  /^(|test|\(\(|for|read|e?grep|sed|awk|expr|cat|ls|cp|mv|rm|mkdir|touch|chown|chmod|echo|printf|:|command|which|id|return|exit)$/
const DATA_FOLDER = /^\/(var\/lib\/mysql|bitnami\/(mariadb|mysql))\b/
const DATA_FILE =
  /^(?!\/(etc|run|tmp|var\/(run|log))\/).*\/(grastate\.dat|ibdata1|mysql(\.ibd|\/)?)$/

/**
 * @param mounts the paths of the pod's volumes
 * @param isMarkedSafe whether a script sets `safe_to_bootstrap`
 */
export function outcomesOnReturn(
  commands: readonly ShellCommand[],
  mounts: readonly string[],
  isMarkedSafe: boolean,
): (guard: ShellCommand) => Outcome {
  const requests = commands.filter(asksPeers)
  return (guard) => {
    if (asksPeers(guard)) return findsPeers(guard) ? 'succeeds' : 'unclear'
    // Of the rounds of a loop, that one counts which asks another server.
    const inputs = withInputs(guard)
    const head =
      guard.loop &&
      commands.find(
        ({ loop, isCaptured }) => loop === guard.loop && isCaptured === guard.isCaptured,
      )
    for (const request of head && inputs.includes(head)
      ? requests.filter(({ loop }) => loop)
      : []) {
      if (prevents(guard, 'fails', request.when)) return 'succeeds'
      if (prevents(guard, 'succeeds', request.when)) return 'fails'
    }
    const {
      program,
      args: [flag = '', operand = ''],
    } = guard
    const ofAnswer = outcomeOfAnswer(guard, inputs)
    if (ofAnswer) return ofAnswer
    if (program === 'test' && /^-[adefrs]$/.test(flag))
      return outcomeOfFile(operand, commands, mounts)
    if (program === 'test' && /^-[nz]$/.test(flag)) {
      const [only, ...others] = inputs
        .slice(1)
        .filter((one) => !/^(|local|true|cut|awk|tr)$/.test(one.program))
      const hasOutput = only && (only.program === 'ls' ? readsData(only) : findsPeers(only))
      if (hasOutput && others.length === 0) return flag === '-n' ? 'succeeds' : 'fails'
    }
    const [, mark] = /^grep (?:-[qsEFx]+ )*\^?safe_to_bootstrap:\W*([01])/.exec(lineOf(guard)) ?? []
    if (mark !== undefined) return isMarkedSafe ? 'either' : mark === '0' ? 'succeeds' : 'fails'
    const isKnown = [LOCAL_TOOL, CLIENT, NETWORK_TOOL].some((names) => names.test(program))
    return isKnown && !inputs.some((one) => asksPeers(one) || readsData(one)) ? 'either' : 'unclear'
  }
}

/** A member of the group answers ONLINE, and a server that returns has transactions. */
function outcomeOfAnswer(
  guard: ShellCommand,
  inputs: readonly ShellCommand[],
): Outcome | undefined {
  const queries = inputs.filter(({ program }) => CLIENT.test(program))
  const asks = (about: RegExp): ShellCommand[] => queries.filter((one) => about.test(lineOf(one)))
  const line = lineOf(guard)
  const seeksOnline = /^(grep( -[qwxiEF]+)*|test \S*\$.* ==?) \S*\bONLINE\b\S*$/.test(line)
  if (seeksOnline && asks(/member_state/i).some(findsPeers)) return 'succeeds'
  const [, flag] = /^test -([nz]) /.exec(line) ?? []
  const isOwnHistory =
    queries.length === 1 &&
    !queries.some(asksPeers) &&
    asks(/@@(global\.)?gtid_executed/i).length > 0
  return flag && isOwnHistory ? (flag === 'n' ? 'succeeds' : 'fails') : undefined
}

function asksPeers({ program, args, redirects }: ShellCommand): boolean {
  const asks =
    NETWORK_TOOL.test(program) ||
    (CLIENT.test(program) && args.some((word) => /^(-h|--host)/.test(word))) ||
    redirects.some((file) => file.startsWith('/dev/tcp/'))
  return (
    asks &&
    ![...args, ...redirects].some((word) =>
      ITSELF.test(word.replace(/\$\((?!hostname|status|metadata)[^]*/, '')),
    )
  )
}

/** The first pod gets no answer if it asks only for the first pod. */
function findsPeers(command: ShellCommand): boolean {
  const { program, args, redirects } = command
  return (
    asksPeers(command) &&
    !NEEDS_READING.test(program) &&
    ![...args, ...redirects].some((word) => FIRST_POD.test(word))
  )
}

function readsData({ program, args, redirects }: ShellCommand): boolean {
  return (
    !/^(cp|mv|rm|mkdir|touch|chown|chmod|echo|printf)$/.test(program) &&
    !(program === 'sed' && args.some((word) => word.startsWith('-i'))) &&
    [...args, ...redirects].some((word) => DATA_FOLDER.test(word) || DATA_FILE.test(word))
  )
}

function outcomeOfFile(
  file: string,
  commands: readonly ShellCommand[],
  mounts: readonly string[],
): Outcome {
  const path = expanded(file, [])
  const removes = ({ program, args }: ShellCommand): boolean =>
    /^(rm|mv)$/.test(program) && args.includes(file)
  const writers = commands.filter(
    ({ program, args, redirects }) =>
      redirects.includes(file) || (program === 'touch' && args.includes(file)),
  )
  // A clean shutdown removes gvwstate.dat.
  if (path.endsWith('/gvwstate.dat')) return 'either'
  if (DATA_FILE.test(path)) return commands.some(removes) ? 'unclear' : 'succeeds'
  if (DATA_FOLDER.test(path))
    return writers.length > 0 && !commands.some(removes) ? 'succeeds' : 'unclear'
  // An init container may leave its decision in a file.
  const reasons = writers.flatMap(({ when }) => guardsOf(when)).flatMap(withInputs)
  if (reasons.some((one) => asksPeers(one) || readsData(one))) return 'unclear'
  const mayLast = path.includes('$') || mounts.some((mount) => path.startsWith(mount))
  return mayLast && !/^\/(etc|run|tmp)\//.test(path) ? 'unclear' : 'either'
}

/** How a check ends that looks for data before the first start. */
export function onEmptyDisk(guard: ShellCommand): Outcome | undefined {
  const [, flag] = /^test -([adefrsnz]) /.exec(lineOf(guard)) ?? []
  if (flag === undefined || !withInputs(guard).some(readsData)) return undefined
  return flag === 'z' ? 'succeeds' : 'fails'
}

/** How a check ends that asks whether this is the first pod. */
export function ofOrdinal(guard: ShellCommand, pod: string): Outcome | undefined {
  const [, sign, set = ''] =
    /^test .*\$.* (==?|-eq|!=|-ne|-gt) (?:([\w-]+)-|\S*-)?0$/.exec(lineOf(guard)) ?? []
  const isOfName = withInputs(guard).some((one) =>
    /hostname|metadata\.name|ordinal/i.test(one.text),
  )
  if (sign === undefined || !isOfName) return undefined
  return /^(=|-eq)/.test(sign) === pod.endsWith(`${set}-0`) ? 'succeeds' : 'fails'
}
