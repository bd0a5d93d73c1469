import { groupMembers, groupProblems, type GroupView, isGroupPrimary } from './driver/group.ts'
import {
  replicaSetProblems,
  replicaStatus,
  type ReplicaView,
  serverFacts,
  serverIdProblems,
} from './driver/replication.ts'
import { OPERATION_DEADLINE_MS } from '../sql/operation-client.ts'
import type { PodConnection } from '../sql/pod-connection.ts'
import { readSetOnServer } from '../sql/server-sets.ts'
import { mysqlFacts } from './facts.ts'
import { LoginRefusedError } from '../login/login-problem.ts'
import { InconclusiveError, ZonefallError } from '../../model/errors.ts'
import { WaitTimeoutError } from '../../std/poll.ts'
import type { ScenarioContext } from '../../scenario/context.ts'
import type { Database } from '../../scenario/database.ts'
import type { Deployment } from '../../scenario/deployment/deployment.ts'
import { connectionWith } from './connections.ts'

/** MySQL with the tutorial's primary and replicas, or with a group that elects its primary. */
export const mysql: Database = {
  facts: mysqlFacts,
  // 33061 is the port of group replication.
  peerPorts: [3306, 33061],
  problems: replicationProblem,
  async memberIds(context, deployment, placements) {
    const ids = placements.map(async ({ pod }): Promise<[string, string]> => {
      const { serverUuid } = await serverFacts(await connectionWith(context, deployment, pod))
      return [pod, serverUuid]
    })
    return new Map(await Promise.all(ids))
  },
  async memberId({ context, deployment, name }) {
    return (await serverFacts(await connectionWith(context, deployment, name))).serverUuid
  },
  operationTimeoutMs: OPERATION_DEADLINE_MS,
  replicas: {
    madeEqualBy: 'replication',
    hint: 'Does every replica follow the primary?',
    // Each set asks for the connection again, because a server that didn't answer in time needs a
    // new one.
    reader:
      async (context, deployment, { pod }) =>
      async (set) =>
        readSetOnServer(await connectionWith(context, deployment, pod), set),
  },
}

/** The pod of the server that takes writes. */
export interface Primary {
  readonly pod: string
  /** Whether a group elected it. Otherwise it is always the first pod. */
  readonly isElected: boolean
}

/**
 * Finds the server that takes writes. All ready servers are asked at once, because some of them may
 * have no power.
 *
 * @throws InconclusiveError if none of them knows
 */
export async function findPrimary(
  context: ScenarioContext,
  deployment: Deployment,
): Promise<Primary> {
  const ready = (await deployment.placements()).filter((placement) => placement.ready)
  const asked = ready.map(async ({ pod }): Promise<Primary> => {
    const connection = await connectionWith(context, deployment, pod)
    const members = await groupMembers(connection)
    if (members.length === 0) return { pod: deployment.podName(0), isElected: false }
    if (isGroupPrimary({ facts: await serverFacts(connection), members })) {
      return { pod, isElected: true }
    }
    throw new InconclusiveError(`${pod} is not the primary.`)
  })
  try {
    return await Promise.any(asked)
  } catch (error) {
    throw new InconclusiveError('No server is known to take writes.', { cause: error })
  }
}

/** What a server says about its role. @throws SqlError */
export async function readServer(connection: PodConnection): Promise<GroupView & ReplicaView> {
  const facts = await serverFacts(connection)
  const members = await groupMembers(connection)
  const status = members.length > 0 ? undefined : await replicaStatus(connection)
  return { pod: connection.pod, facts, members, status }
}

/** Asks every server for its role. @throws InconclusiveError for one that doesn't answer */
export async function readServers(
  context: ScenarioContext,
  deployment: Deployment,
): Promise<(GroupView & ReplicaView)[]> {
  const pods = (await deployment.pods()).map(({ metadata }) => metadata?.name ?? '')
  return Promise.all(
    pods.map(async (pod) => readServer(await connectionWith(context, deployment, pod))),
  )
}

/** Problems with the roles of the servers, primary and replica; undefined when all is well. */
export async function replicationProblem(
  context: ScenarioContext,
  deployment: Deployment,
): Promise<readonly string[] | undefined> {
  try {
    const found = await readServers(context, deployment)
    if (found.length !== deployment.expected) {
      return [`There are ${found.length} pods, not ${deployment.expected}.`]
    }
    const ids = new Map(found.map(({ pod, facts }) => [pod, facts.serverId]))
    const isGroup = found.some(({ members }) => members.length > 0)
    const problems = [
      ...serverIdProblems(ids),
      ...(isGroup ? groupProblems(found) : replicaSetProblems(found)),
    ]
    return problems.length === 0 ? undefined : problems
  } catch (error) {
    // The login was tried for long enough, even for a server that has just started.
    if (error instanceof LoginRefusedError) throw error
    // A server that is still starting doesn't answer. That is a state, and no reason to stop.
    if (error instanceof ZonefallError || error instanceof WaitTimeoutError) return [error.message]
    throw error
  }
}
