import type { Aws } from '../cluster/aws/aws.ts'
import type { ChangeLog, EventSink } from '../cluster/kube/changes.ts'
import type { Cluster } from '../cluster/kube/client/cluster.ts'
import type { ChangingCall } from '../base/model/database-facts.ts'
import type { PodSet } from '../base/model/pod-set.ts'
import { RUN_LABEL } from '../base/model/run-label.ts'
import type { FaultName } from '../base/model/scenario.ts'
import type { Capability, CapacityControl, Scope, Zone } from '../base/model/target.ts'
import { randomLetters } from '../base/std/ids.ts'
import type { PodRules } from '../cluster/manifests/own-pod.ts'

/** The tools and objects that a fault works with. */
export interface FaultContext extends PodRules {
  readonly cluster: Cluster
  readonly log: ChangeLog
  readonly events: EventSink
  /** The namespace for the fault's own objects. */
  readonly namespace: string
  /** Labels for all objects that the fault makes, and tags for those on AWS. */
  readonly labels: Readonly<Record<string, string>>
  /** The nodes for the fault's own pods. If absent, all. */
  readonly scope?: Scope
  /** The only pods that a fault may pick. If absent, all of the namespace. */
  readonly pods?: PodSet
  /** For how long the user wants faults to last: `--hold` or `holdSeconds`. */
  readonly holdMs?: number | undefined
  /** Replaces the time after which programs on nodes and experiments end by themselves; for tests. */
  readonly limitMinutes?: number | undefined
  /** The latest time at which programs on nodes must end, if the planned nodes set one. */
  readonly timerMs?: () => number | undefined
  /** Awaited between the preparations and the first change. It throws if the fault isn't safe any more. */
  readonly confirm?: () => Promise<void>
  /** Why a slow injection must go no further: a guard has ended the fault, or the run has stopped. */
  readonly whyEnded?: () => string | undefined
  /** Absent if the target has no AWS access. */
  readonly aws: Aws | undefined
  /** Absent if launches can't be made to fail. */
  readonly capacity: CapacityControl | undefined
  /** Set during an injection. Use it through `strike` in first-change.ts. */
  readonly strike?: <T>(call: () => Promise<T>) => Promise<T>
  /** Set during an injection, for changes that the database can't feel, whatever their undo is. */
  readonly preparations?: ChangeLog
  /**
   * Replays the undos of these changes from the journal, and waits until they are done. Healing a
   * fault and cleaning up after a crash use the same code.
   */
  takeBack(changes: readonly string[]): Promise<void>
}

/** The tools for planning. It changes nothing, so `zonefall plan` can do it too. */
export type FaultView = Pick<FaultContext, 'cluster' | 'namespace' | 'aws' | 'pods' | 'scope'>

/**
 * The objects that a fault would touch, found by name once. The heal uses them and searches nothing
 * again.
 */
export interface FaultPlan {
  /** `zone/us-east-1a`, `pod/cassandra-0`: the subject of its events in the timeline. */
  readonly subject: string
  /** One sentence: `Cut the power of ip-10-0-1-10 (i-…).` */
  readonly text: string
  /** `node/…`, `instance/i-…`, `group/…`, `subnet/…`, `pod/…` */
  readonly touches: readonly string[]
}

/** The result of an injection, for the later steps. */
export interface FaultEffect {
  /** Journal ids of the changes to undo. */
  readonly changes: readonly string[]
}

/**
 * The evidence that a fault took effect. It comes from another source than the call that injected
 * it.
 */
export interface Observation {
  /** One sentence. */
  readonly text: string
  readonly data: Readonly<Record<string, unknown>>
}

/**
 * How many nodes a fault may hit at once, its healing included. `pods`: none, only pods that the
 * run made. `node`: one. `zone`: all of a zone. `zones`: all of several zones, perhaps of every
 * zone. `cluster`: all of a zone, also those out of scope and those that join it later.
 */
export type FaultReach = 'pods' | 'node' | 'zone' | 'zones' | 'cluster'

/** The kinds of objects that a fault's calls change. */
export type CallTarget =
  | 'instances'
  | 'nodes'
  | 'pods'
  | 'volumes'
  | 'groups'
  | 'subnets'
  | 'vpcs'
  /** The network ACLs of the subnets. */
  | 'acls'
  /** Zones, if their launches can be made to fail. */
  | 'capacity'
  /** The EKS cluster as a whole. */
  | 'cluster'
  /** Objects that the run made before. */
  | 'made'

/** A call that changes something: `['ec2', 'StopInstances', 'instances']`. */
export type FaultCall = readonly [
  api: ChangingCall[0],
  /** Verb and resource, or the action. */
  call: string,
  /** The fault's own pods, by name. A `*` stands for the random letters. */
  ...on: readonly (CallTarget | `zonefall-${string}-*`)[],
]

/**
 * The place where every fault is tried: three zones with a pod in each, and each pod has a volume.
 */
export interface TrialSite {
  readonly zones: readonly [Zone, Zone, Zone]
  /** The container in its pods. */
  readonly container: string
  readonly podIn: (zone: Zone) => Promise<string>
  readonly nodesOf: (...zones: readonly Zone[]) => { subject: string; nodes: Zone['nodes'] }
  /** Injects another fault that this one depends on. It is healed after this one. */
  readonly first: <Params>(fault: Fault<Params, FaultPlan>, params: Params) => Promise<void>
}

/**
 * How a fault is carried out: its four steps, and what they need and touch.
 */
export interface Fault<Params, Plan extends FaultPlan, Effect extends FaultEffect = FaultEffect> {
  /** Its key in `built-in-faults.ts`, which has its options and targets. */
  readonly name: FaultName
  /** The name that a user has given to a custom fault. */
  readonly customName?: string
  /** Its description in `zonefall plan`: `reboots an instance`. */
  readonly does: string
  /** The kind of objects that `zonefall plan` lists, because the fault may hit them. */
  readonly hits: 'nodes' | 'pods' | 'zones'
  /** The most that a scenario may hit with it. */
  readonly reach: FaultReach
  /** Set if other people's pods on the nodes keep running. */
  readonly sparesOthers?: true
  /**
   * Whose pods it removes from its nodes, however soon it is healed. A kubelet does that too, when
   * its node shuts down in an orderly way.
   */
  readonly evicts?: 'all' | 'database'
  /** Set if it ends when its pod is replaced, so that a scenario's next fault on that pod may end it. */
  readonly endsWithItsPod?: true
  /** Set if it needs privileged pods also on a target with EC2. */
  readonly needsRootPods?: true
  /** The same fault for a target without EC2, if that needs another method. */
  readonly withoutEc2?: AnyFault
  /** Capabilities that the target must have. Elsewhere, a scenario that declares the fault is skipped. */
  readonly needs: readonly Capability[]
  /** All its calls that change something, also those of its proof and its healing. */
  readonly calls: readonly FaultCall[]
  /** How it keeps new pods off the nodes that it touches. */
  readonly closesNodesBy: 'cordon' | 'taint' | 'nothing'
  /** The target for the crash test. Absent if it destroys a volume, because that test's volumes must last. */
  trial?(site: TrialSite): Params | Promise<Params>
  /** A possible reason why it was not seen, as a question. */
  readonly hint?: string
  /**
   * Only reads.
   * @throws InconclusiveError if there is no target, PreflightError if it is refused
   */
  plan(view: FaultView, params: Params): Promise<Plan>
  /**
   * Journals each change and its undo before it makes the change. Replaying the undos heals the
   * fault.
   */
  inject(context: FaultContext, plan: Plan): Promise<Effect>
  /**
   * @throws InconclusiveError if it isn't seen to take effect: the outcome is then unknown
   */
  observe(context: FaultContext, plan: Plan, effect: Effect): Promise<Observation>
  /**
   * Checks that the fault still holds. It only reads, and is called every few seconds until the heal.
   *
   * @returns what has changed, in whole sentences
   */
  endedEarly(context: FaultContext, plan: Plan, effect: Effect): Promise<string | undefined>
  /** A check that costs too much to repeat. It follows the last call of `endedEarly`. */
  proveAgain?(context: FaultContext, plan: Plan, effect: Effect): Promise<string | undefined>
  /** Heals changes to the run's own deployment, which need no undo because it is deleted anyway. */
  revert?(): Promise<void>
  /** Waits for everything that the fault took away, except what its undos have waited for. */
  recovered(context: FaultContext, plan: Plan, effect: Effect): Promise<void>
}

/** A fault whose parameters the caller doesn't know. */
export type AnyFault = Fault<unknown, FaultPlan>

/** The name under which people know a fault. */
export function titleOf({ name, customName }: Pick<AnyFault, 'name' | 'customName'>): string {
  return customName ?? name
}

/** A mark that identifies a change on an object: the run's id and some random letters. */
export function newMark({ labels }: Pick<FaultContext, 'labels'>): string {
  return `${labels[RUN_LABEL] ?? 'zonefall'}-${randomLetters(8)}`
}
