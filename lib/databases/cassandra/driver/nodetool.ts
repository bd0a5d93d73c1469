import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { execInPod, probeInPod } from '../../../cluster/kube/streams/exec.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { ipAddressIn } from '../../../base/std/ip-address.ts'
import { messageOf } from '../../../base/std/message-of.ts'

/** A pod that runs a Cassandra node. */
export interface CassandraPod {
  readonly namespace: string
  readonly name: string
  readonly container: string
}

/** A member of the ring as one node sees it. */
export interface RingMember {
  readonly address: string
  readonly up: boolean
  readonly state: 'normal' | 'leaving' | 'joining' | 'moving'
  readonly hostId: string
  readonly rack: string
}

const STATES = { N: 'normal', L: 'leaving', J: 'joining', M: 'moving' } as const

const QUESTIONS = new Set(['status', 'getendpoints'])
const REPEATABLE = new Set([...QUESTIONS, 'repair', 'disablehandoff', 'enablehandoff'])

/**
 * Runs nodetool in a pod.
 *
 * @throws InconclusiveError when it fails; its words are in the message
 */
export async function nodetool(
  cluster: Cluster,
  pod: CassandraPod,
  command: readonly string[],
  timeoutMs?: number,
): Promise<string> {
  const exec = REPEATABLE.has(command[0] ?? '') ? probeInPod : execInPod
  const { stdout, stderr, exitCode } = await exec(cluster, {
    namespace: pod.namespace,
    pod: pod.name,
    container: pod.container,
    // Its JVM computes for seconds. If CPU is short, that would show as the server's downtime.
    command: [...(QUESTIONS.has(command[0] ?? '') ? ['nice'] : []), 'nodetool', ...command],
    ...(timeoutMs === undefined ? {} : { timeoutMs }),
  })
  if (exitCode === 0) return stdout
  const words = (stderr.trim() || stdout.trim()).split('\n').slice(-3).join(' ')
  throw new InconclusiveError(
    `nodetool ${command.join(' ')} in pod ${pod.name} ended with exit code ${exitCode}: ${words}`,
  )
}

/**
 * Makes a node hand its data back and leave, however few nodes remain. From 4.0 on, that needs
 * `--force` if a keyspace asks for more copies than that, as Cassandra's own do in a small ring.
 */
export async function leaveRing(
  cluster: Cluster,
  pod: CassandraPod,
  timeoutMs: number,
): Promise<string> {
  // Nothing is asked first: a node that has not joined yet must be stopped before it does.
  try {
    return await nodetool(cluster, pod, ['decommission'], timeoutMs)
  } catch (error) {
    if (!messageOf(error).includes('forceful decommission')) throw error
    return nodetool(cluster, pod, ['decommission', '--force'], timeoutMs)
  }
}

/** The ring as a pod's node sees it. */
export async function readRing(cluster: Cluster, pod: CassandraPod): Promise<RingMember[]> {
  const members = parseStatus(await nodetool(cluster, pod, ['status']))
  if (members.length === 0) {
    throw new InconclusiveError(`nodetool status in pod ${pod.name} lists no member.`)
  }
  return members
}

/**
 * The members in the output of `nodetool status`, in its order. It reads the output of 3.11, 4 and
 * 5.
 */
export function parseStatus(output: string): RingMember[] {
  const members: RingMember[] = []
  for (const line of output.split('\n')) {
    const match = MEMBER.exec(line)
    if (!match) continue
    const [, up, state, address = '', hostId = '', rack = ''] = match
    members.push({
      address: ipAddressIn(address) ?? address,
      up: up === 'U',
      state: STATES[state === 'L' || state === 'J' || state === 'M' ? state : 'N'],
      hostId,
      rack,
    })
  }
  return members
}

/** `UN  10.1.0.2  103.81 KiB  32  100.0%  6f2c…  Rack1`; load and ownership may be `?`. */
const MEMBER = /^([UD])([NLJM])\s+(\S+)\s.*\s([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\s+(\S+)/

/** The largest load in the output of `nodetool status`, in bytes. It leaves out what is only in memory. */
export function parseLargestLoad(output: string): number | undefined {
  const loads = Array.from(
    output.matchAll(/^[UD][NLJM]\s+\S+\s+([\d.,]+) (bytes|[KMGT])/gm),
    ([, amount = '', unit = '']) =>
      Math.round(Number(amount.replace(',', '.')) * 1024 ** ('KMGT'.indexOf(unit) + 1)),
  )
  return loads.length === 0 ? undefined : Math.max(...loads)
}

/** Addresses of the replicas of a key, from `nodetool getendpoints`. */
export async function readEndpoints(
  cluster: Cluster,
  pod: CassandraPod,
  keyspace: string,
  table: string,
  key: string,
): Promise<string[]> {
  return parseEndpoints(await nodetool(cluster, pod, ['getendpoints', keyspace, table, key]))
}

/** The addresses in the output of `nodetool getendpoints`. Versions 4 and 5 may add a port. */
export function parseEndpoints(output: string): string[] {
  return output
    .split(/\s+/)
    .flatMap((word) => ipAddressIn(word) ?? [])
    .toSorted()
}
