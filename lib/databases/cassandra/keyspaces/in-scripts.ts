import type { Configuration } from '../../../discovery/server-config/configuration.ts'
import { withoutComments } from '../../../discovery/server-config/in-text.ts'
import { SETUP_ROLES } from '../../../discovery/server-config/pod-config.ts'
import { expanded, nameIn, numbersIn } from '../../../discovery/server-config/variables.ts'

/** A keyspace as a script leaves it. */
export interface Keyspace {
  /** As CQL writes it, with quotes if it has any. It may contain a variable whose value is unknown. */
  readonly name: string
  /** In all datacenters together. */
  readonly copies: number
  readonly isSimple: boolean
}

/** Its `copies` are NaN if a number is unknown. */
interface Statement extends Keyspace {
  readonly isAlter: boolean
}

const STATEMENT =
  /\b(CREATE|ALTER)\s+KEYSPACE\s+(?:IF\s+(?:NOT\s+)?EXISTS\s+)?([^\s;]+)\s+WITH\s[^;{]{0,80}\{((?:[^{}]|\{[^{}]{0,100}\}){0,500})\}/gi
/** A variable that holds the whole map. */
const WHOLE_MAP = /(?<=\bWITH\s+replication\s*=\s*)\$[({]?(\w+)[)}]?/gi
const CLASS = /class['"]*\s*:\s*['"]*([^\s,'"]+)/
const COUNT = /:\s*['"]*(\d+|\$[^\s,'"]+)/g

/** The keyspaces of the CQL in scripts. Those whose numbers are unknown are left out. */
export function keyspacesIn(_all: string, workloads: readonly Configuration[]): Keyspace[] {
  const statements = workloads
    .flatMap(statementsIn)
    .toSorted((a, b) => Number(a.isAlter) - Number(b.isAlter))
  // One variable may stand for several keyspaces, so a later statement doesn't replace it.
  const last = new Map(
    statements.map((one) => [one.name.includes('$') ? JSON.stringify(one) : one.name, one]),
  )
  return [...last.values()]
    .filter(({ copies }) => copies > 0)
    .map(({ name, copies, isSimple }) => ({ name, copies, isSimple }))
}

/** Like `keyspacesIn`, but with each statement, and only from the CQL that a command gives to cqlsh. */
export function sentKeyspaces(_all: string, workloads: readonly Configuration[]): Keyspace[] {
  return workloads.flatMap((one) =>
    statementsIn({ text: sentCql(one), scriptVariables: one.scriptVariables }),
  )
}

function sentCql(config: Configuration): string {
  const direct = config.pods
    .flatMap(({ commands }) => commands)
    .filter(({ program }) => program === 'cqlsh')
  const inScripts = config
    .shellCommands(...SETUP_ROLES)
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
  // A script may write or copy the file first. Bitnami's entry point sends the files of that folder.
  const sendsFile =
    words.some((word) => /^(-f$|--file\b)|\.cql$/.test(word)) ||
    config.pods.some(
      ({ isBitnami, mountPaths }) =>
        isBitnami && mountPaths.includes('/docker-entrypoint-initdb.d'),
    )
  return sendsFile ? config.text : withoutComments(words.join('\n'))
}

function statementsIn({
  text,
  scriptVariables: variables,
}: Pick<Configuration, 'text' | 'scriptVariables'>): Statement[] {
  const matches = text
    .replaceAll('\\', '')
    .replaceAll(WHOLE_MAP, (reference) => expanded(reference, variables))
    .matchAll(STATEMENT)
  return Array.from(matches, ([, verb = '', name = '', replication = '']) => {
    const [, strategy = ''] = CLASS.exec(replication) ?? []
    return {
      name: nameIn(name, variables),
      copies: [...replication.replace(CLASS, '').matchAll(COUNT)].reduce(
        (sum, [, count = '']) => sum + (numbersIn(count, variables)[0] ?? Number.NaN),
        0,
      ),
      isSimple: nameIn(strategy, variables).includes('SimpleStrategy'),
      isAlter: verb.toUpperCase() === 'ALTER',
    }
  })
}
