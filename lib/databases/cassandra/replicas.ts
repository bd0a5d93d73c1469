import { InconclusiveError, PreflightError } from '../../base/model/errors.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import { type PodHandle, podHandles } from '../../runner/scenario/pods/pod-handle.ts'
import { readEndpoints } from './driver/nodetool.ts'
import { type Replica, replicasAt } from './driver/ring.ts'
import { hostIdsByPod } from './host-ids.ts'
import type { KeyReplicas } from './quorum-forecast.ts'
import { anySession, sessionWith } from './sessions.ts'

/** The nodes that keep each row, by its partition key, from the driver's map of the ring. */
export async function replicasByToken(
  context: ScenarioContext,
  keyspace: string,
  keys: readonly string[],
): Promise<ReadonlyMap<string, readonly Replica[]>> {
  // A new session is needed. The driver keeps the ring as it was when it connected, and pods may
  // have changed.
  await using session = await anySession(context, { isNew: true })
  const nodes = await session.nodes()
  const ids = await hostIdsByPod(context, await context.deployment())
  const addressOf = (id: string): string =>
    nodes.find(({ hostId }) => hostId === id)?.address ?? `host ${id}`
  return new Map(
    [...(await session.replicas(keyspace, keys))].map(([key, hostIds]) => [
      key,
      replicasAt(hostIds.map(addressOf), nodes, ids),
    ]),
  )
}

/** The nodes that keep a row, from `nodetool getendpoints` in the pod `asked`. It starts a JVM. */
export async function replicasByNodetool(
  context: ScenarioContext,
  asked: string,
  { keyspace, table, key }: Readonly<Record<'keyspace' | 'table' | 'key', string>>,
): Promise<readonly Replica[]> {
  const deployment = await context.deployment()
  const target = deployment.execTarget(asked)
  const addresses = await readEndpoints(context.run.cluster, target, keyspace, table, key)
  const nodes = await (await sessionWith(context, asked)).nodes()
  return replicasAt(addresses, nodes, await hostIdsByPod(context, deployment))
}

/** nodetool's script splits its arguments at spaces, expands patterns, and takes `-…` for an option. */
const WORD_FOR_NODETOOL = /^(?!-)[^\s*?[]+$/

/**
 * The pods that keep a row, as `nodetool getendpoints` names them.
 *
 * @throws InconclusiveError if one of the nodes is in no pod now
 */
export async function podsWithRow(
  context: ScenarioContext,
  row: Readonly<Record<'keyspace' | 'table' | 'key', string>>,
  asked?: string,
): Promise<PodHandle[]> {
  for (const field of ['keyspace', 'table', 'key'] as const) {
    if (typeof row?.[field] === 'string' && WORD_FOR_NODETOOL.test(row[field])) continue
    throw new PreflightError(
      `endpoints() needs the ${field} as text that nodetool can take: without spaces, *, ?, [ or a leading dash.`,
    )
  }
  const deployment = await context.ownDeployment()
  const members = await deployment.members()
  const pod = asked ?? members.find(({ ready }) => ready)?.pod
  if (pod === undefined) throw new InconclusiveError('No Cassandra pod is ready to be asked.')
  const replicas = await replicasByNodetool(context, pod, row)
  const found = members.filter((member) => replicas.some((one) => one.pod === member.pod))
  if (found.length > 0 && found.length === replicas.length) {
    return podHandles(context, deployment, found)
  }
  const addresses = replicas.map(({ address }) => address).join(', ')
  throw new InconclusiveError(
    `Key ${row.key} belongs to ${addresses || 'nobody'}; ${found.length} of them are pods.`,
  )
}

/**
 * The places of each key's copies: the pods that keep it, and their zones.
 *
 * @throws InconclusiveError if they can't be told for a key
 */
export async function keyReplicas(
  context: ScenarioContext,
  keyspace: string,
  keys: readonly string[],
): Promise<readonly KeyReplicas[]> {
  const placements = await (await context.deployment()).placements()
  return [...(await replicasByToken(context, keyspace, keys))].map(([key, replicas]) => {
    const found = placements.filter(
      ({ pod, zone }) => replicas.some((replica) => replica.pod === pod) && zone !== undefined,
    )
    if (found.length === 0 || found.length !== replicas.length) {
      const addresses = replicas.map(({ address }) => address).join(', ')
      throw new InconclusiveError(
        `Key ${key} belongs to ${addresses || 'nobody'}; ${found.length} of them are pods in a zone.`,
      )
    }
    return { key, pods: found.map(({ pod }) => pod), zones: found.map(({ zone }) => zone ?? '?') }
  })
}
