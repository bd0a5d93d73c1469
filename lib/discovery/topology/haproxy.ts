/** Reads where HAProxy sends its clients. It stands in front of many systems. */
import { beforeComment, linesOf } from '../server-config/formats.ts'
import type { ProxyRoute } from './pitfalls.ts'

interface Section {
  readonly kind: string
  readonly name: string
  /** The words of each line. It begins with the lines of the last section `defaults`. */
  readonly lines: (readonly string[])[]
}

const SECTION = /^(global|defaults|frontend|backend|listen|resolvers|peers|ring)$/
/** With any of these options, HAProxy notices a lost server. `resolvers` needs DNS to drop its name. */
const WATCHES = /^(check|agent-check|track)$/
/** Checks that can ask a server for its role. */
const ASKS_ROLE = /\b(httpchk|tcp-check|external-check|agent-check)\b/

const ADD_SERVERS =
  'List all servers there, with a check that only a server for these clients passes.'
const ADD_CHECK = 'default-server check on-marked-down shutdown-sessions'

interface Server {
  readonly host: string
  readonly isBackup: boolean
  readonly isWatched: boolean
}

/**
 * One route for each listener. If the text has none, all its backends are one route.
 *
 * @param primaryCheck see `Pitfalls`
 */
export function haproxyRoutes(text: string, primaryCheck?: string): ProxyRoute[] {
  const missingCheck = ASKS_ROLE.test(text) ? undefined : primaryCheck
  const sections = sectionsOf(text)
  const backends = sections.filter(({ kind }) => kind === 'backend' || kind === 'listen')
  const routes = sections
    .filter(({ kind }) => kind === 'frontend' || kind === 'listen')
    .map((listener) => {
      const names = argumentsOf(listener, /^(default|use)_backend$/).map(([name = '']) => name)
      const isComputed = names.some((name) => /[%$]/.test(name))
      const used = backends.filter(
        (one) => one === listener || isComputed || names.includes(one.name),
      )
      const name = `${listener.kind} ${listener.name}`
      return { name, ports: portsOf(listener), ...choiceAmong(used, missingCheck) }
    })
    .filter(({ hosts }) => hosts.length > 0)
  return routes.length > 0
    ? routes
    : [{ name: 'its backend', ...choiceAmong(backends, missingCheck) }]
}

/** @param missingCheck the lines that would find the primary, unless the proxy has such a check */
function choiceAmong(
  backends: readonly Section[],
  missingCheck: string | undefined,
): Omit<ProxyRoute, 'name'> {
  const servers = backends.flatMap(serversOf)
  const [first, ...others] = servers.filter(({ isBackup }) => !isBackup)
  const hosts = servers.map(({ host }) => host)
  if (!first || new Set(hosts).size < 2) return { hosts, fix: ADD_SERVERS }
  if (missingCheck !== undefined && others.length === 0) {
    return {
      hosts: [first.host],
      why: 'It asks no server for its role, so it does not follow a failover.',
      fix: `Let HAProxy find the primary. Add a check such as this before the servers:\n${missingCheck}`,
    }
  }
  const stuck = backends
    .filter((backend) => !triesAnother(backend))
    .flatMap(serversOf)
    .find(({ isBackup, isWatched }) => !isBackup && !isWatched)
  if (!stuck) return { hosts, fix: ADD_SERVERS }
  return {
    hosts: [stuck.host],
    why: 'It has no check for that server, so it goes on choosing it when its zone is lost.',
    fix: `Add this before the servers:\n${ADD_CHECK}`,
  }
}

/** With `redispatch`, a connection that fails goes to another server, but not to a backup. A hash may choose the same one again. */
function triesAnother(backend: Section): boolean {
  const [balance = ''] = argumentsOf(backend, /^balance$/).at(-1) ?? []
  return (
    !/^(source|hash)$/.test(balance) &&
    argumentsOf(backend, /^option$/).some(([option]) => option === 'redispatch') &&
    serversOf(backend).filter(({ isBackup }) => !isBackup).length > 1
  )
}

function serversOf(backend: Section): Server[] {
  const usual = argumentsOf(backend, /^default-server$/).flat()
  return [
    ...argumentsOf(backend, /^server$/),
    // A template has a count before its address.
    ...argumentsOf(backend, /^server-template$/).map((words) => words.slice(1)),
  ].map(([, address = '', ...options]) => ({
    host: address.replaceAll(/["']|:(?![^{]*\}).*/g, ''),
    isBackup: options.includes('backup'),
    isWatched: [...usual, ...options].some((word) => WATCHES.test(word)),
  }))
}

function portsOf(listener: Section): number[] | undefined {
  const ports = argumentsOf(listener, /^bind$/)
    .flatMap(([addresses = '']) => addresses.split(','))
    .map((address) => Number(address.split(':').at(-1)))
  return ports.length > 0 && ports.every((port) => port > 0) ? ports : undefined
}

function argumentsOf({ lines }: Section, keyword: RegExp): string[][] {
  return lines.filter(([first = '']) => keyword.test(first)).map((words) => words.slice(1))
}

function sectionsOf(text: string): Section[] {
  // A script may append servers to a section of another file.
  const sections: Section[] = [{ kind: 'backend', name: '', lines: [] }]
  for (const line of linesOf(text)) {
    const words = beforeComment(line).split(/\s+/)
    const [kind = '', name = ''] = words
    if (SECTION.test(kind)) {
      const defaults = sections.findLast((one) => one.kind === 'defaults')?.lines ?? []
      sections.push({ kind, name, lines: kind === 'defaults' ? [] : [...defaults] })
    } else sections.at(-1)?.lines.push(words)
  }
  return sections
}
