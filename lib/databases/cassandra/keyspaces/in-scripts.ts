import { isCertain } from '../../../base/model/fact.ts'
import type { Configuration } from '../../../discovery/server-config/configuration.ts'
import { withoutComments } from '../../../discovery/server-config/in-text.ts'
import {
  codeOf,
  type ConfigFile,
  type PodConfig,
  SETUP_ROLES,
  skipsEntryPoint,
} from '../../../discovery/server-config/pod-config.ts'
import { expanded, nameIn, numbersIn } from '../../../discovery/server-config/variables.ts'

/** A keyspace as a script leaves it. */
export interface Keyspace {
  /** As CQL writes it, with quotes if it has any. It may contain a variable whose value is unknown. */
  readonly name: string
  /** In all datacenters together. */
  readonly copies: number
  readonly isSimple: boolean
  /** The keys that have a number of copies: datacenters, or `replication_factor`. */
  readonly keys: readonly string[]
  /** The number of each key. */
  readonly counts: readonly number[]
}

/** Its `copies` are NaN if a number is unknown. */
export interface Statement extends Keyspace {
  readonly isAlter: boolean
}

/** CQL ignores the case of a name, unless it is in quotes. */
export const storedName = (name: string): string => /^"(.*)"$/.exec(name)?.[1] ?? name.toLowerCase()

const STATEMENT =
  /\b(CREATE|ALTER)\s+(?:KEYSPACE|SCHEMA(?=[^;]{0,200}replication\s*=))\s+(?:IF\s+(?:NOT\s+)?EXISTS\s+)?([^\s;]+)\s+WITH\s[^;{]{0,80}\{((?:[^{}]|\{[^{}]{0,100}\}){0,500})\}/gi
const START = /\b(?:CREATE|ALTER)\s+KEYSPACE\s+(?:IF\s+(?:NOT\s+)?EXISTS\s+)?\S+\s+WITH\s/i
/** A variable that holds the whole map. */
const WHOLE_MAP = /(?<=\bWITH\s+replication\s*=\s*)\$[({]?(\w+)[)}]?/gi
const CLASS = /class['"]*\s*:\s*['"]*([^\s,'"]+)/
const COUNT = /:\s*['"]*(\d+|\$[^\s,'"]+)/g
const KEY = /([^\s,'":]+)['"]*\s*:\s*['"]*[\d$]/g
const SERVER_IMAGE = /^(cassandra|scylladb)$/

const TEXT_OR_COMMENT = /'[^']*'|\$\$[^]*?\$\$|\/\*[^]*?\*\/|(?:--|\/\/|^[ \t]*#).*/gm
export const VERB: RegExp = /\b(CREATE|ALTER|DROP)\s+(?:KEYSPACE|SCHEMA)\b/i

/** It also leaves out the texts that quote a statement. */
export function withoutCqlComments(cql: string): string {
  return cql.replaceAll(TEXT_OR_COMMENT, (text) =>
    text.startsWith("'") && !VERB.test(text) ? text : ' ',
  )
}

/** Cassandra refuses a statement if the one before it lacks its semicolon. */
export function wellBegun(cql: string): string[] {
  return cql.split(';').filter((statement) => VERB.exec(statement.trim())?.index === 0)
}

/** Also true if zonefall can't read the statement. */
export function hasKeyspaces(workload: Configuration): boolean {
  return START.test(workload.text) || statementsIn(workload).length > 0
}

export function hasKnownCopies({ copies, counts }: Statement): boolean {
  return counts.length > 0 && !Number.isNaN(copies)
}

/** The statements in the CQL that a command or an image may give to cqlsh. */
export function sentKeyspaces(_all: string, workloads: readonly Configuration[]): Statement[] {
  return workloads.flatMap((one) =>
    statementsIn({ text: sentCql(one), scriptVariables: one.scriptVariables }),
  )
}

/** Whether the number of copies is known in each statement about a keyspace. */
export function showsAllCopies(workload: Configuration): boolean {
  const statements = statementsIn(workload)
  const count = workload.text.match(/\b(CREATE|ALTER)\s+(KEYSPACE|SCHEMA)\b/gi)?.length
  return statements.length === count && statements.every(({ copies }) => copies > 0)
}

function sentCql(config: Configuration): string {
  const direct = config.pods
    .flatMap(({ commands }) => commands)
    .filter(({ program }) => program === 'cqlsh')
  const initFiles = config.pods.flatMap(initFilesOf)
  const runsMounted =
    !config.hasImage(SERVER_IMAGE) || initFiles.some(({ name }) => name.endsWith('.sh'))
  const inScripts = config
    .shellCommands(...SETUP_ROLES.filter((role) => role !== 'mounted' || runsMounted))
    .filter(({ program, isReached }) => isReached && program === 'cqlsh')
    .flatMap((one) => [one, ...one.inputs, ...(one.call ? [one.call] : [])])
  const words = [
    ...direct.flatMap(({ value }) => value),
    ...inScripts.flatMap(({ args, documents, redirects, variables }) => [
      ...args,
      ...documents,
      ...redirects,
      ...variables.map(({ value }) => value),
    ]),
  ]
  // A script may write or copy the file first.
  const sendsFile = words.some((word) => /^(-f$|--file\b)|\.cql$/.test(word))
  if (sendsFile) return config.text
  const ofImage = initFiles.filter(({ name }) => name.endsWith('.cql')).map(codeOf)
  return [withoutComments(words.join('\n')), ...ofImage].join('\n')
}

/** The files that Bitnami's entry point finds, also in subfolders. Docker's image looks for none. */
export function initFilesOf(pod: PodConfig): ConfigFile[] {
  const isServer = pod.isBitnami && pod.images.some((image) => SERVER_IMAGE.test(image))
  const isOff = pod.variables.some(
    (one) =>
      one.name.endsWith('_IGNORE_INITDB_SCRIPTS') &&
      /^(1|yes|true)$/i.test(one.value) &&
      isCertain(one),
  )
  if (!isServer || isOff || skipsEntryPoint(pod, /^cassandra$/)) return []
  return [...pod.filesByPath]
    .filter(([path]) => path.startsWith('/docker-entrypoint-initdb.d/'))
    .map(([name, text]) => ({ name, text }))
}

export function statementsIn({
  text,
  scriptVariables: variables,
}: Pick<Configuration, 'text' | 'scriptVariables'>): Statement[] {
  const matches = text
    .replaceAll('\\', '')
    .replaceAll(WHOLE_MAP, (reference) => expanded(reference, variables))
    .matchAll(STATEMENT)
  return Array.from(matches, ([, verb = '', name = '', replication = '']) => {
    const [, strategy = ''] = CLASS.exec(replication) ?? []
    const counts = Array.from(
      replication.replace(CLASS, '').matchAll(COUNT),
      ([, count = '']) => numbersIn(count, variables)[0] ?? Number.NaN,
    )
    return {
      name: nameIn(name, variables),
      counts,
      copies: counts.reduce((sum, count) => sum + count, 0),
      isSimple: nameIn(strategy, variables).includes('SimpleStrategy'),
      keys: Array.from(replication.replace(CLASS, '').matchAll(KEY), ([, key = '']) =>
        nameIn(key, variables),
      ),
      isAlter: verb.toUpperCase() === 'ALTER',
    }
  })
}
