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
/** With any of these options, HAProxy can notice that a server is lost. */
const WATCHES = /^(check|agent-check|track|resolvers)$/

const ADD_SERVERS =
  'List all servers there, with a check that only a server for these clients passes.'
const ADD_CHECK =
  'HAProxy uses a backup only after a check has failed. Add this before the servers:\ndefault-server check on-marked-down shutdown-sessions'

/** One route for each listener. If the text has none, all its backends are one route. */
export function haproxyRoutes(text: string): ProxyRoute[] {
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
      return routeTo(used, `${listener.kind} ${listener.name}`, portsOf(listener))
    })
    .filter(({ hosts }) => hosts.length > 0)
  return routes.length > 0 ? routes : [routeTo(backends, 'its backend')]
}

function routeTo(backends: readonly Section[], name: string, ports?: number[]): ProxyRoute {
  const servers = backends.flatMap(serversOf)
  const used = servers.filter(({ isUsed }) => isUsed)
  const fix = used.length < servers.length ? ADD_CHECK : ADD_SERVERS
  return { name, hosts: used.map(({ host }) => host), ports, fix }
}

function serversOf(backend: Section): { host: string; isUsed: boolean }[] {
  const usual = argumentsOf(backend, /^default-server$/).flat()
  const servers = [
    ...argumentsOf(backend, /^server$/),
    // A template has a count before its address.
    ...argumentsOf(backend, /^server-template$/).map((words) => words.slice(1)),
  ].map(([, address = '', ...options]) => ({
    host: address.replace(/:.*/, ''),
    isBackup: options.includes('backup'),
    isWatched: [...usual, ...options].some((word) => WATCHES.test(word)),
  }))
  const usesBackups = servers.every(({ isBackup, isWatched }) => isBackup || isWatched)
  return servers.map(({ host, isBackup }) => ({ host, isUsed: usesBackups || !isBackup }))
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
