import { z } from 'zod'
import { patchedKindSchema } from './custom-fault.ts'
import { databaseAccessSchema } from './database-access.ts'

const strings = z.array(z.string()).readonly()
/** A node and its instance. */
const nodeInstance = z.object({ id: z.string(), node: z.string() })
export type NodeInstance = z.infer<typeof nodeInstance>

/** A volume that is mounted in a pod. */
const mountedVolume = z.object({
  namespace: z.string(),
  pod: z.string(),
  uid: z.string(),
  node: z.string(),
  /** Whether the node was cordoned before. Only in old journals, from before cordons had marks. */
  wasUnschedulable: z.boolean().exactOptional(),
  volumeId: z.string(),
  instanceId: z.string(),
  /** Name of the VolumeAttachment. */
  attachment: z.string(),
})
export type MountedVolume = z.infer<typeof mountedVolume>

/** The processes of a container. */
const containerProcess = z.object({
  namespace: z.string(),
  pod: z.string(),
  uid: z.string(),
  container: z.string(),
  /** `containerd://…`. After a restart the container has another id and other processes. */
  containerId: z.string(),
  /** Releases up to 0.6.0 paused only the process with this number. */
  pid: z.int().min(1).optional(),
})
export type ContainerProcess = z.infer<typeof containerProcess>

/**
 * How to take a change back. It is idempotent, and holds recorded ids and the state from before. A
 * journal may be older than the program that reads it: never rename a kind or a field.
 */
export const undoSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('delete-object'),
    apiVersion: z.string(),
    objectKind: z.string(),
    namespace: z.string().exactOptional(),
    name: z.string(),
    /** Wait until the object is gone. For a claim, wait until its PV and volume are gone too. */
    awaitGone: z.boolean(),
  }),
  z.object({
    kind: z.literal('delete-claims'),
    namespace: z.string(),
    /** Contains the run's label if the target is shared. */
    selector: z.string(),
    /** The beginning of the claims' names, before `-<ordinal>`: `data-cassandra`. */
    prefixes: strings.exactOptional(),
    /** On the lab: what an operator has left in the namespace goes too, except the objects with these uids. */
    spared: strings.exactOptional(),
  }),
  z.object({
    kind: z.literal('set-unschedulable'),
    node: z.string(),
    value: z.boolean(),
    /**
     * Left on the node with the cordon. If it is missing or different, the cordon belongs to
     * somebody else.
     */
    mark: z.string().exactOptional(),
  }),
  z.object({
    kind: z.literal('scale-statefulset'),
    namespace: z.string(),
    name: z.string(),
    replicas: z.int().min(0),
  }),
  /** Starts instances that ran before. Done when they run again and their nodes are Ready. */
  z.object({
    kind: z.literal('start-instances'),
    instances: z.array(nodeInstance).readonly(),
    /** Ids of those that had an automatic public address. */
    hadPublicAddress: strings.exactOptional(),
  }),
  /** Deletes the pods that froze nodes from inside. Done when the nodes are Ready. */
  z.object({
    kind: z.literal('thaw-nodes'),
    namespace: z.string(),
    pods: z.array(z.object({ pod: z.string(), node: z.string() })).readonly(),
    /** Set if the kubelets still reach the API server. Then it is done when the pods have ended. */
    nodesStayReady: z.literal(true).exactOptional(),
    /** Set if the nodes are frozen in place of a power cut. A partition has the same undo. */
    isFreeze: z.literal(true).exactOptional(),
  }),
  /**
   * Resumes those processes of an Auto Scaling group that were not suspended before. Its instances
   * are set Healthy first.
   */
  z.object({
    kind: z.literal('resume-processes'),
    group: z.string(),
    processes: strings,
    instances: strings,
  }),
  /** Waits for the group's replacement, because nothing brings a terminated instance back. */
  z.object({
    kind: z.literal('await-replacement'),
    group: z.string(),
    zone: z.string(),
    instance: nodeInstance,
    /** Number of the group's instances in the zone, the terminated one included. */
    count: z.int().min(1),
    /** That of the group before the termination; absent in older journals. */
    desiredCapacity: z.int().exactOptional(),
    /** Set for one of Karpenter's NodePools, which has no number of members to wait for. */
    isNodePool: z.literal(true).exactOptional(),
  }),
  /** Terminates the instances of a launch that should have failed. Its client token finds them. */
  z.object({ kind: z.literal('terminate-launched'), token: z.string() }),
  /** Puts the subnet's old ACL back, if the subnet now has the ACL with this token. */
  z.object({
    kind: z.literal('restore-acl-association'),
    subnetId: z.string(),
    aclId: z.string(),
    token: z.string(),
    /** The nodes that are cut off. Journals of earlier releases lack them. */
    nodes: z.array(z.string()).exactOptional(),
  }),
  z.object({ kind: z.literal('delete-acl'), token: z.string() }),
  /** Deletes a schedule that makes AWS end a fault if zonefall dies. */
  z.object({ kind: z.literal('delete-schedule'), name: z.string() }),
  /** Stops the experiment of AWS FIS with this token, and deletes its template. */
  z.object({ kind: z.literal('stop-experiment'), token: z.string() }),
  /** Cancels the cluster's zonal shift with this comment. Done when EKS has opened the zone again. */
  z.object({
    kind: z.literal('cancel-zonal-shift'),
    clusterArn: z.string(),
    comment: z.string(),
    zone: z.string(),
  }),
  /** Deletes the snapshots and volumes that were made as copies with this token. */
  z.object({ kind: z.literal('delete-copies'), token: z.string() }),
  /** Restarts databases outside Kubernetes that were drained and have not served since. */
  z.object({
    kind: z.literal('restart-databases'),
    hosts: z.array(z.object({ instanceId: z.string(), address: z.string() })).readonly(),
    /** The command that runs other commands on a machine. */
    onInstance: z.string(),
    restart: z.string(),
  }),
  z.object({ kind: z.literal('restore-capacity'), zone: z.string() }),
  /** Puts back a volume that was taken away from a running pod. The kubelet mounts it. */
  mountedVolume.extend({ kind: z.literal('remount-volume') }),
  z.object({
    kind: z.literal('remove-taint'),
    node: z.string(),
    key: z.string(),
    effect: z.string(),
    /** Identifies the run's own taint; absent in older journals. */
    value: z.string().exactOptional(),
  }),
  /** Takes back a node's annotation against autoscalers and its joined label, if it has this mark. */
  z.object({
    kind: z.literal('release-node'),
    node: z.string(),
    annotation: z.string(),
    before: z.string().exactOptional(),
    mark: z.string(),
  }),
  /** Gives fields of an object their old values, if it has this mark and they still have the new ones. */
  z.object({
    kind: z.literal('restore-fields'),
    objectKind: patchedKindSchema,
    namespace: z.string(),
    name: z.string(),
    uid: z.string(),
    mark: z.string(),
    fields: z
      .array(
        z.object({
          path: strings,
          /** Null if the object did not have the field. */
          before: z.number().nullable(),
          after: z.union([z.string(), z.number()]),
        }),
      )
      .readonly(),
    /** The number of its pods or endpoints that were ready. */
    readyBefore: z.int(),
  }),
  containerProcess.extend({ kind: z.literal('continue-process') }),
  /** Removes the run's data from an existing database. Only the run's id says which data that is. */
  z.object({
    kind: z.literal('drop-test-data'),
    /** `NAMESPACE/NAME`, for messages. */
    database: z.string(),
    pods: z.object({ namespace: z.string(), selector: z.string() }),
    /** Holds the agent with the driver, in the namespace of the pods. */
    configMap: z.string(),
    configMapUid: z.string(),
    access: databaseAccessSchema,
    /** JSON that only this agent reads. */
    connect: z.string(),
  }),
  /** Due from before a fault until a running database is seen healthy. No undo can heal it, so the user is told. */
  z.object({ kind: z.literal('report-health'), database: z.string() }),
  /** Nothing to take back (a pod was deleted). Kept because the journal records every change. */
  z.object({ kind: z.literal('none') }),
])
export type Undo = z.infer<typeof undoSchema>
export type UndoOf<Kind extends Undo['kind']> = Extract<Undo, { kind: Kind }>

const step = { id: z.string(), at: z.string() }
/** The latest time to undo a change: at the end of the scenario, or of its file. */
const undoScope = z.enum(['scenario', 'file'])
export type UndoScope = z.infer<typeof undoScope>

/**
 * An entry of the journal. Before a change is made, its intent and its undo are appended and
 * fsynced. Then the change is made, and then its outcome is appended. To restore the cluster,
 * replay the undos of all entries that are not `undone` or `refused`, youngest first. Undos are
 * data, because another process usually replays them than the one that wrote them.
 */
export const journalEntrySchema = z.discriminatedUnion('step', [
  z.object({
    step: z.literal('intent'),
    ...step,
    /**
     * Id of the scenario, or the file's stem (`cassandra/failover`) for changes that its scenarios
     * share.
     */
    scenario: z.string(),
    scope: undoScope,
    /** One sentence: `cordon node ip-10-0-1-10`. */
    action: z.string(),
    undo: undoSchema,
  }),
  /**
   * With the UID of the created object, so that the undo leaves any other object of that name
   * alone.
   */
  z.object({ step: z.literal('changed'), ...step, uid: z.string().exactOptional() }),
  /** A creation was refused for good (HTTP 4xx). It did not happen, so there is nothing to undo. */
  z.object({ step: z.literal('refused'), ...step, error: z.string() }),
  /** The call failed, but the change may have happened. So its undo is still needed. */
  z.object({ step: z.literal('uncertain'), ...step, error: z.string() }),
  z.object({ step: z.literal('undone'), ...step }),
  z.object({ step: z.literal('undo-failed'), ...step, error: z.string() }),
])
export type JournalEntry = z.infer<typeof journalEntrySchema>

/** The part of an entry that tells whether its change still has to be undone. */
interface DueEntry {
  readonly step: JournalEntry['step']
  readonly id: string
  readonly undo?: { readonly kind: string }
}

/** Ids of the changes that were or may have been made, and are not undone yet; youngest first. */
export function dueChanges(entries: readonly DueEntry[]): string[] {
  const due = new Set<string>()
  for (const { step, id, undo } of entries) {
    if (step === 'intent' && undo?.kind !== 'none') due.add(id)
    if (step === 'undone' || step === 'refused') due.delete(id)
  }
  return [...due].toReversed()
}

/** The running databases that these due changes have left without a proof of health. */
export function notSeenHealthyIn(due: readonly { readonly undo?: unknown }[]): string[] {
  const undos = due.map(({ undo }) => undoSchema.safeParse(undo).data)
  return [
    ...new Set(undos.flatMap((undo) => (undo?.kind === 'report-health' ? undo.database : []))),
  ]
}
