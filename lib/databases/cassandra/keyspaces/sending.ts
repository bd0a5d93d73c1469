/** Whether the scripts of pods, or a script's file, send a statement to Cassandra. */
import { posix } from 'node:path'
import { Configuration } from '../../../discovery/server-config/configuration.ts'
import { type PodConfig, podConfigOf } from '../../../discovery/server-config/pod-config.ts'
import { requestsOf } from '../../../discovery/server-config/requests.ts'
import {
  type Condition,
  type ShellCommand,
  withInputs,
} from '../../../discovery/server-config/shell/script.ts'
import { ON_REQUEST_LABEL } from '../../../discovery/topology/planned-pods.ts'
import { CASSANDRA_CLIENTS } from '../clients.ts'
import type { Certainty } from './evaluate.ts'
import {
  initFilesOf,
  sentKeyspaces,
  type Statement,
  statementsIn,
  wellBegun,
  withoutCqlComments,
} from './in-scripts.ts'

/** A script waits until these succeed, or it fails. Any other command may decide either way. */
const SUCCEEDS = /^(cqlsh|nodetool|nc|nslookup|getent|sleep|echo|cat|cd|set|true|:)$/

const WITH_VALUE =
  /^(-[efkup]|--(execute|file|keyspace|username|password|cqlversion|cqlshrc|credentials|\w+-timeout))$/

export interface Sending {
  readonly sending: Certainty
  /** Its place among the statements that its workload certainly sends, or -1. */
  readonly order: number
}

/** @returns the answer for a statement of one of these workloads */
export function sendingAmong(
  workloads: readonly Configuration[],
): (statement: Statement, workload: Configuration) => Sending {
  const sent = sentKeyspaces('', workloads)
  const [sentKeys, sentNames] = [new Set(sent.map(keyOf)), new Set(sent.map(({ name }) => name))]
  const orders = new Map(
    workloads.map((one) => [one, new Map(certainIn(one).map((each, at) => [keyOf(each), at]))]),
  )
  return (statement, workload) => {
    const order = orders.get(workload)?.get(keyOf(statement)) ?? -1
    // One variable may stand for several keyspaces.
    if (statement.name.includes('$')) return { sending: 'none', order }
    if (order >= 0) return { sending: 'certain', order }
    // If nothing is seen to send this keyspace at all, another program does, and may send all of it.
    const maySend = sentKeys.has(keyOf(statement)) || !sentNames.has(statement.name)
    return { sending: maySend ? 'possible' : 'none', order }
  }
}

/** The same for the statements of a shell script, as if a pod ran it. */
export function sendingInScript(script: string): (text: string) => Certainty {
  const spec = { containers: [{ name: 'script', command: ['bash', '-c', script] }] }
  const config = new Configuration([podConfigOf('', { spec }, () => undefined)])
  const [sendingOf, { scriptVariables }] = [sendingAmong([config]), config]
  return (text) => {
    const [statement] = statementsIn({ text, scriptVariables })
    return statement ? sendingOf(statement, config).sending : 'possible'
  }
}

function keyOf({ name, isAlter, isSimple, keys, counts }: Statement): string {
  return JSON.stringify([name, isAlter, isSimple, keys, counts])
}

function certainIn(config: Configuration): Statement[] {
  if (config.hasWorkload(/^CronJob\//) || config.hasLabel(ON_REQUEST_LABEL)) return []
  const text = config.pods.flatMap(certainTextsOf).map(withoutCqlComments).join(';\n')
  return statementsIn({ text: wellBegun(text).join(';'), scriptVariables: config.scriptVariables })
}

function certainTextsOf(pod: PodConfig): string[] {
  const scripts = pod.shellScripts.filter(
    ({ role, isUnderstood }) => isUnderstood && (role === 'start' || role === 'postStart'),
  )
  const calls = scripts
    .flatMap(({ commands }) => commands)
    .filter(({ program }) => program === 'cqlsh')
  // With two hosts, a statement may be for another ring.
  if (new Set(calls.map(hostOf)).size > 1) return []
  const said = requestsOf({ ...pod, shellScripts: scripts, codeFiles: [] }, CASSANDRA_CLIENTS)
    .filter(({ isReached, when }) => isReached && when.every((one) => mustHold(one)))
    .flatMap(({ text }) => text ?? [])
  const patterns = calls
    .filter(({ isReached, when }) => isReached && mustHold(when))
    .flatMap((command) => withInputs(command))
    .flatMap(({ args, sources }) => [...args, ...sources])
    .map((word) => word.replace(/^--file=/, ''))
  const named = [...pod.filesByPath]
    .filter(([path]) => patterns.some((one) => !/\s/.test(one) && posix.matchesGlob(path, one)))
    .map(([name, text]) => ({ name, text }))
  const files = [...named, ...initFilesOf(pod).filter(({ name }) => name.endsWith('.cql'))]
  return [...said, ...files.toSorted((a, b) => (a.name < b.name ? -1 : 1)).map(({ text }) => text)]
}

function hostOf({ args }: ShellCommand): string | undefined {
  return args.find((word, at) => !word.startsWith('-') && !WITH_VALUE.test(args[at - 1] ?? ''))
}

/** Whether a condition holds in each run of the script that goes well. */
function mustHold(condition: Condition, known = new Map<Condition, boolean>()): boolean {
  if (typeof condition === 'boolean') return condition
  const { command, ifSucceeds, ifFails } = condition
  const holds =
    known.get(condition) ??
    (mustHold(ifSucceeds, known) && (succeeds(command) || mustHold(ifFails, known)))
  known.set(condition, holds)
  return holds
}

function succeeds({ program, args }: ShellCommand): boolean {
  return SUCCEEDS.test(program) || (program === 'for' && !args.some((word) => word.includes('$')))
}
