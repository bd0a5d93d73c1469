import { z } from 'zod'
import { podSettingsSchema } from './pod-settings.ts'

/**
 * The abilities of a target. `exec`: commands in pods. `outage`: all nodes of a zone can be taken
 * down, by EC2 or by a privileged pod on each. `ec2`: instances and volumes by API. `nacl`: network
 * ACLs. `capacity`: launches in a zone can be made to fail. `commit-log-sync`: the environment
 * tells Cassandra's images when a write counts as written (CASSANDRA_COMMITLOG_SYNC). `legacy`:
 * there is a Cassandra outside Kubernetes to migrate, and a way to run commands on its machines.
 * `launch-legacy`: the run launches those machines itself, so their loss does no harm. `snapshots`:
 * volumes can be copied, and persistent volumes made of the copies.
 * `cloudnative-pg`: the operator of that name runs PostgreSQL.
 */
export const CAPABILITIES = [
  'exec',
  'outage',
  'ec2',
  'nacl',
  'capacity',
  'commit-log-sync',
  'legacy',
  'launch-legacy',
  'snapshots',
  'cloudnative-pg',
] as const
export type Capability = (typeof CAPABILITIES)[number]

/** Other versions had other capabilities, which have no meaning anymore. */
export const capabilitiesSchema = z
  .array(z.string())
  .transform((words) => CAPABILITIES.filter((capability) => words.includes(capability)))
  .readonly()

const strings = z.array(z.string()).readonly()

/** A zone *of this cluster*: its name and the nodes that the run may touch. */
const zoneSchema = z.object({
  name: z.string(),
  nodes: z.array(z.object({ name: z.string(), instanceId: z.string().exactOptional() })).readonly(),
})
export type Zone = z.infer<typeof zoneSchema>

export const awsAccessSchema = z.object({
  region: z.string(),
  /** Absent on AWS itself. */
  endpoint: z.string().exactOptional(),
  accessKeyId: z.string().exactOptional(),
  secretAccessKey: z.string().exactOptional(),
  /**
   * The profile for the SDK's credential chain. If absent, AWS_PROFILE's, or whatever the chain
   * finds.
   */
  profile: z.string().exactOptional(),
  /** The ARN of a role that is assumed with those credentials. */
  role: z.string().exactOptional(),
  /**
   * Id of the account in which a run makes its changes. They can be undone only there. Absent on
   * the lab, and in older runs.
   */
  account: z.string().exactOptional(),
  /** The ARN of the EKS cluster. On a shared one, it is known once the preflight has checked it. */
  clusterArn: z.string().exactOptional(),
  /** The greatest possible age of EC2's answers; by default the budget `ec2Behind`. */
  answersBehindMs: z.number().exactOptional(),
})
export type AwsAccess = z.infer<typeof awsAccessSchema>

/** How to pull images on a shared cluster. */
const pullRulesSchema = z.object({
  /** `registry.example.com/mirror`: a registry that has the images under their full names. */
  mirror: z.string().exactOptional(),
  /** Secret of type kubernetes.io/dockerconfigjson in the namespace of the pods. */
  pullSecret: z.string().exactOptional(),
})
export type PullRules = z.infer<typeof pullRulesSchema>

const autoscalerSchema = z.enum(['Karpenter', 'Cluster Autoscaler'])
export type Autoscaler = z.infer<typeof autoscalerSchema>

const taintsSchema = z
  .array(z.object({ key: z.string(), value: z.string().exactOptional(), effect: z.string() }))
  .readonly()
export type Taint = z.infer<typeof taintsSchema>[number]

/** A node group or NodePool in which the consent lets a run ask for nodes. */
const growingGroupSchema = z.object({
  name: z.string(),
  /** All its nodes have this label. */
  label: z.object({ key: z.string(), value: z.string() }),
  zones: strings,
  /** Those of a NodePool. */
  taints: taintsSchema,
  mayEraseDisks: z.boolean(),
})
export type GrowingGroup = z.infer<typeof growingGroupSchema>

/**
 * The part of a shared cluster that a run may touch. It names groups, because nodes come and go.
 */
const scopeSchema = z.object({
  /** Names of node groups, or of Auto Scaling groups; `*` means every node. */
  nodeGroups: strings,
  /** How many nodes one fault may hit at once. */
  maxBlastRadius: z.number(),
  /**
   * A label that the nodes in scope and their replacements have, and no other nodes. By it the run's
   * pods stay there. Absent if no other nodes exist, or if no label tells them apart. With nodes
   * of Karpenter in scope it is the host name, so that no new node has it.
   */
  label: z.object({ key: z.string(), values: strings }).exactOptional(),
  /**
   * Namespaces of others whose pods may go down with the nodes; `*`: all. Absent in a plan, and in
   * older runs.
   */
  namespaces: strings.exactOptional(),
  /**
   * Those that the run keeps away from its pods and nodes. Absent if no fault reaches nodes, and no
   * group may grow.
   */
  autoscalers: z.array(autoscalerSchema).readonly().exactOptional(),
  /** The taints that the run's pods tolerate. Absent if there are none. */
  tolerated: taintsSchema.exactOptional(),
  /** Absent if the run may not ask for nodes. */
  growing: z.array(growingGroupSchema).readonly().exactOptional(),
})
export type Scope = z.infer<typeof scopeSchema>

/**
 * EC2 instances outside Kubernetes that run Cassandra. Scenarios of migrations write to them, drain
 * them and restart them.
 */
const legacyRingSchema = z.object({
  /** Ids, in the order of the pods that will replace them. */
  instances: strings,
  /**
   * The command that runs other commands on an instance. `{id}` and `{address}` stand for the
   * instance's own.
   */
  onInstance: z.string(),
  /** The command that restarts the database there. */
  restart: z.string(),
  /** Folder of the database's files. */
  data: z.string(),
})
export type LegacyRing = z.infer<typeof legacyRingSchema>

const labImageSchema = z.object({
  name: z.string(),
  standsBehind: z.string(),
  /** Set if that is another product or version than the name says. Absent before 0.9.0. */
  isOther: z.literal(true).exactOptional(),
})

/** The place of a run and its capabilities; found at the start, and written to `run.json`. */
export const targetSchema = z.object({
  kind: z.enum(['lab', 'eks', 'kubeconfig']),
  /** Absolute path of the kubeconfig, or several paths as in KUBECONFIG. */
  kubeconfig: z.string(),
  context: z.string(),
  /** Namespace for the scenarios' objects. */
  namespace: z.string(),
  zones: z.array(zoneSchema).readonly(),
  capabilities: capabilitiesSchema,
  /** Why this target lacks a capability that other targets of its kind have. */
  missing: z.partialRecord(z.enum(CAPABILITIES), z.string()).exactOptional(),
  /** The faults that the nodes in scope rule out, each with the reason. */
  impossible: z.record(z.string(), z.string()).exactOptional(),
  /** The faults that AWS forbids on these nodes, whatever their owner allows. Some have another method. */
  forbiddenByAws: strings.exactOptional(),
  /** Why a zone outage only cuts the zone's network. Only the test of each zone gets such an outage. */
  cutsOffBecause: z.string().exactOptional(),
  /** Why a zone outage freezes the nodes, although the target has EC2. */
  freezesBecause: z.string().exactOptional(),
  /** The node groups in scope whose lost nodes EKS replaces. */
  repairedGroups: strings.exactOptional(),
  /** AWS access for faults; absent without the `ec2` capability. Keys are here only for the lab. */
  aws: awsAccessSchema.exactOptional(),
  /** The images that really run under these names on this target; empty except on the lab. */
  images: z.array(labImageSchema).readonly(),
  /** The lab's own builds, also replaced ones. A pod with one has one of its digests in `imageID`. */
  builds: z
    .array(labImageSchema.extend({ digests: strings }))
    .readonly()
    .exactOptional(),
  /** Differences between this target and EKS, one sentence each; empty except on the lab. */
  differences: strings,
  /** Whether Kubernetes notices a lost node sooner than on EKS; absent except on the lab. */
  hasShortTimers: z.boolean().exactOptional(),
  kubernetesVersion: z.string(),
  /** Whether NetworkPolicies have an effect. If absent, a run finds out. */
  networkPolicies: z.boolean().exactOptional(),
  /** The zone that had all pods of CoreDNS when the run began, if one had. */
  onlyDnsZone: z.string().exactOptional(),
  /** How to pull images. If absent, by their own names. */
  pulls: pullRulesSchema.exactOptional(),
  /** The setting `pods`. */
  ownPods: podSettingsSchema.exactOptional(),
  /**
   * The part of a shared cluster that a run may touch; absent on the lab, which belongs to the run.
   */
  scope: scopeSchema.exactOptional(),
  /**
   * An existing ring outside Kubernetes that scenarios may use; absent on the lab, where they
   * launch one.
   */
  legacy: legacyRingSchema.exactOptional(),
})
export type TargetDescription = z.infer<typeof targetSchema>

/**
 * Whether a run had short timers. It takes those of a lab that is already up, so its option
 * counts only in older run folders, whose target doesn't say.
 */
export function hadShortTimers(
  target: Pick<TargetDescription, 'hasShortTimers'>,
  options: { readonly timers?: unknown },
): boolean {
  return target.hasShortTimers ?? options.timers === 'short'
}

/** Stands for the name of a run's own namespace, because that name needs the run's id. */
export const AUTO_NAMESPACE = '<run>'

/** A way to make launches in a zone fail because of missing capacity. */
export interface CapacityControl {
  /** Idempotent. */
  set(zone: string, has: boolean): Promise<void>
  /** Names of the zones without capacity. */
  without(): Promise<string[]>
}
