import type { Cluster } from '../kube/client/cluster.ts'
import type { FaultContext, FaultEffect, FaultPlan } from '../faults/fault.ts'
import type { ManifestObject } from '../manifests/manifest-object.ts'
import type { OperationRecord, Schedule } from '../model/operation.ts'
import type { Deployment } from './deployment/deployment.ts'
import type { PodHandle } from './pods/pod-handle.ts'
import type { ScenarioContext } from './context.ts'

/**
 * The places where a planted defect can take hold. In a normal run none of them does anything. The
 * proof that the checks can fail puts defects in (see test/defects/list.ts).
 */
export interface Seams {
  /** Before the manifests are applied. */
  manifests(objects: readonly ManifestObject[]): readonly ManifestObject[]
  /** Before each replica is asked for its own copy. */
  beforeReplicaReads(context: ScenarioContext, deployment: Deployment): Promise<void>
  /** The tools that faults work with. */
  faultContext(context: FaultContext): FaultContext
  /** Around the injection of a fault. */
  fault<Effect extends FaultEffect>(
    context: ScenarioContext,
    plan: FaultPlan,
    inject: () => Promise<Effect>,
  ): Promise<Effect>
  /** Around the healing of a fault. */
  heal(heal: () => Promise<void>): Promise<void>
  /** Around a repair of the clients' keyspace. */
  repair(repair: () => Promise<void>): Promise<void>
  /** The number of pods that a disruption budget keeps. */
  minAvailable(asked: number): number
  /** After a pod whose node is away was marked for deletion. */
  whileHeld(pod: PodHandle): Promise<void>
  /** While a pod waits for its zone. */
  whilePending(cluster: Cluster, nodes: readonly string[]): Promise<void>
  /** Before a zone is opened again. Nobody uses the volume of the waiting pod at that time. */
  whileClosed(context: ScenarioContext, pods: readonly PodHandle[]): Promise<void>
  /** After pods were deleted all at once. */
  afterMassDeletion(context: ScenarioContext, deployment: Deployment): Promise<void>
  /** When the clients have stopped, before they read everything for the last time. */
  beforeLastReads(context: ScenarioContext, records: readonly OperationRecord[]): Promise<void>
  /** The clients' last reads. */
  lastReads(schedules: readonly Schedule[]): readonly Schedule[]
  /** The claims that are really deleted, of those that should be. */
  claimsToDelete(claims: readonly string[]): readonly string[]
}

const nothing = (): Promise<void> => Promise.resolve()

/** The seams of a run without planted defects. */
export const NO_SABOTAGE: Seams = {
  manifests: (objects) => objects,
  beforeReplicaReads: nothing,
  faultContext: (context) => context,
  fault: (_context, _plan, inject) => inject(),
  heal: (heal) => heal(),
  repair: (repair) => repair(),
  minAvailable: (asked) => asked,
  whileHeld: nothing,
  whilePending: nothing,
  whileClosed: nothing,
  afterMassDeletion: nothing,
  beforeLastReads: nothing,
  lastReads: (schedules) => schedules,
  claimsToDelete: (claims) => claims,
}

/**
 * The seams of a scenario. Without an id: the seams of the deployment that a file's scenarios
 * share.
 */
export type SeamsOf = (scenario?: string) => Seams
