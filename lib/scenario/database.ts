import type { Cluster } from '../kube/client/cluster.ts'
import type { DatabaseFacts } from '../model/database-facts.ts'
import type { Placement } from '../probes/placement.ts'
import type { ScenarioContext } from './context.ts'
import type { Deployment, ExecTarget } from './deployment/deployment.ts'
import type { PodHandle } from './pods/pod-handle.ts'

/** The interface between scenarios and a database. Not every database has the optional parts. */
export interface Database {
  readonly facts: DatabaseFacts
  /** The ports at which its members reach one another. */
  readonly peerPorts: readonly number[]
  /** Set if one pod alone may never get Ready, for lack of a quorum. All are watched as they start. */
  readonly startsTogether?: true
  /**
   * Problems of the database as a whole, once all its pods are Ready; undefined when all is well.
   *
   * @throws only for errors that say nothing about the state of the database
   */
  problems(context: ScenarioContext, deployment: Deployment): Promise<readonly string[] | undefined>
  /**
   * The database's own ids for the nodes in these pods, by pod. Pods that it doesn't know are left
   * out.
   */
  memberIds(
    context: ScenarioContext,
    deployment: Deployment,
    placements: readonly Placement[],
  ): Promise<ReadonlyMap<string, string>>
  /** The database's own id for the node in a pod that came back; undefined if it can't be told. */
  memberId(pod: PodHandle, address: string): Promise<string | undefined>
  /**
   * Addresses of all members that a pod's node knows, itself included; absent if the database keeps
   * none.
   */
  members?(cluster: Cluster, pod: ExecTarget): Promise<readonly string[]>
  /** Makes a pod's node hand back its data and leave; throws when it isn't a member. */
  leave?(cluster: Cluster, pod: ExecTarget, timeoutMs: number): Promise<unknown>
  /**
   * The line in the log that says that the database can never start; undefined if there is none.
   */
  startRefusal?(log: string): string | undefined
  /** The timeout of a client's operation in the zones, milliseconds. No gap is longer. */
  readonly operationTimeoutMs: number
  readonly replicas: Replicas
}

/** How copies of rows become equal, and how to read each copy. */
export interface Replicas {
  /** The mechanism that makes them equal when nobody helps: `replication`. */
  readonly madeEqualBy: string
  /** Advice for the case that rows stay missing, as a question. */
  readonly hint: string
  /** The number of pods that keep each row; absent: all. */
  readonly copies?: number
  /**
   * Reads the ids that one pod itself keeps of the sets that clients wrote, by the set's name. The
   * ids are undefined if it is not proven which pod answered.
   */
  readonly reader: (
    context: ScenarioContext,
    deployment: Deployment,
    placement: Placement,
  ) => Promise<(set: string) => Promise<ReadonlySet<string> | undefined>>
  /** Makes all copies of the clients' rows equal, as an operator does after a loss. */
  readonly repair?: (from: PodHandle) => Promise<void>
}
