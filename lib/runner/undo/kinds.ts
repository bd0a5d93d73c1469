import { deleteCopies } from '../../cluster/aws/copies.ts'
import { needAws } from '../../cluster/aws/aws.ts'
import { terminateLaunched } from '../../cluster/aws/launch.ts'
import { deleteAcl, restoreAcl } from '../../cluster/aws/network-acls.ts'
import { continueProcesses } from '../../faults/process-signal.ts'
import { remountVolume } from '../../faults/remount-volume.ts'
import { deleteSchedule } from '../../faults/timer.ts'
import { cancelZonalShift } from '../../faults/zonal-shift.ts'
import { uncordon } from '../../cluster/kube/cordon.ts'
import { shellOf } from '../../migrate/instance-shell.ts'
import { restartDatabase } from '../../migrate/restart-database.ts'
import { CleanupError } from '../../base/model/errors.ts'
import type { Undo, UndoOf } from '../../base/model/journal.ts'
import type { BudgetName } from '../../base/std/budgets.ts'
import { dropTestData } from './drop-test-data.ts'
import { releaseNode } from './hold-nodes.ts'
import { deleteClaims } from './claims.ts'
import { awaitReplacement, resumeProcesses, startInstances } from './instances.ts'
import { deleteObject, removeTaint, scaleStatefulSet } from './objects.ts'
import { restoreFields } from './restore-fields.ts'
import type { UndoTools } from './tools.ts'
import { thawNodes } from './thaw-nodes.ts'

/** Everything about one kind of undo, except its data: `lib/base/model/journal.ts` has their schema. */
export interface UndoKind<One extends Undo> {
  /**
   * Undoes one change, and waits until that is in effect. Returns at once if there is nothing to
   * do.
   */
  execute(undo: One, tools: UndoTools): Promise<void>
  readonly budget: BudgetName
  /** The object of an undo, as the timeline names it: `node/ip-10-0-1-10`. */
  subject(undo: One): string
  /**
   * Lower ranks are undone first, whatever the order of the faults was. Use 0 if nothing depends on
   * it.
   */
  readonly rank: number
  /**
   * What it needs besides the API server and AWS. All of that runs on nodes, so the undo may have to
   * wait for those that a fault has taken away. An undo that brings nodes back may need nothing.
   */
  readonly needs: readonly ('webhooks' | 'dns' | 'ebs-controller')[] | 'brings-nodes-back'
  /** If one of these kinds has failed, this undo is refused for that reason. */
  readonly onlyAfter?: { readonly kinds: readonly Undo['kind'][]; readonly why: string }
}

export const UNDO_KINDS: { readonly [Kind in Undo['kind']]: UndoKind<UndoOf<Kind>> } = {
  'delete-object': {
    execute: deleteObject,
    budget: 'undoVolumes',
    subject: ({ objectKind, name }) => `${objectKind.toLowerCase()}/${name}`,
    // Objects may need their node to end.
    rank: 2,
    needs: ['webhooks', 'ebs-controller'],
  },
  'delete-claims': {
    execute: deleteClaims,
    budget: 'undoVolumes',
    subject: ({ namespace }) => `claims/${namespace}`,
    // Their pods may need their node to end.
    rank: 2,
    needs: ['webhooks', 'ebs-controller'],
  },
  'drop-test-data': {
    execute: dropTestData,
    budget: 'undoInstances',
    subject: ({ database }) => `database/${database}`,
    // It needs the nodes, and the objects with the driver and the login.
    rank: 1,
    needs: ['webhooks', 'dns'],
  },
  'scale-statefulset': {
    execute: scaleStatefulSet,
    budget: 'statefulSetScaled',
    subject: ({ name }) => `statefulset/${name}`,
    rank: 0,
    needs: ['webhooks'],
  },
  'set-unschedulable': {
    // `true` means that the node was cordoned before the run. Then only its owner may open it.
    execute: async ({ node, value, mark }, { cluster, signal }) =>
      value ? undefined : uncordon(cluster, node, mark, signal),
    budget: 'undoOne',
    subject: ({ node }) => `node/${node}`,
    // The same as `remount-volume`, which also cordons its node.
    rank: 1,
    needs: ['webhooks'],
  },
  'remount-volume': {
    execute: (undo, tools) => remountVolume(tools, undo),
    budget: 'undoOne',
    subject: ({ volumeId }) => `volume/${volumeId}`,
    // This needs the CSI controller, which may be on a lost node.
    rank: 1,
    needs: ['webhooks', 'ebs-controller'],
  },
  'continue-process': {
    execute: continueProcesses,
    budget: 'undoOne',
    subject: ({ pod }) => `pod/${pod}`,
    rank: 0,
    needs: ['webhooks'],
  },
  'restore-capacity': {
    execute: async ({ zone }, { capacity }) => {
      if (!capacity) throw new CleanupError(`Nothing controls the capacity of zone ${zone}.`)
      await capacity.set(zone, true)
    },
    budget: 'undoOne',
    subject: ({ zone }) => `zone/${zone}`,
    // Instances need it to start.
    rank: -1,
    needs: [],
  },
  'restore-fields': {
    execute: restoreFields,
    budget: 'undoOne',
    subject: ({ objectKind, name }) => `${objectKind.toLowerCase()}/${name}`,
    // Nodes, volumes and clients may need the object: DNS, a network plug-in or a CSI driver.
    rank: -1,
    needs: ['webhooks'],
  },
  'thaw-nodes': {
    execute: thawNodes,
    budget: 'undoInstances',
    subject: ({ pods }) => pods.map(({ node }) => `node/${node}`).join(', '),
    rank: 0,
    needs: 'brings-nodes-back',
  },
  'restore-acl-association': {
    execute: restoreAssociation,
    budget: 'undoOne',
    subject: ({ subnetId }) => `subnet/${subnetId}`,
    // Nodes need it to become Ready.
    rank: -1,
    needs: 'brings-nodes-back',
  },
  'delete-acl': {
    execute: async ({ token }, tools) =>
      deleteAcl(await needAws(tools, 'delete-acl').ec2(), token, tools.signal),
    budget: 'undoOne',
    subject: ({ token }) => `token/${token}`,
    rank: 0,
    needs: [],
  },
  'await-replacement': {
    execute: awaitReplacement,
    budget: 'undoReplacement',
    subject: ({ instance }) => `instance/${instance.id}`,
    // Its group may be suspended, and the CSI controller may be on another lost node.
    rank: 0.25,
    needs: ['webhooks', 'ebs-controller'],
  },
  'stop-experiment': {
    execute: async ({ token }, tools) =>
      (await needAws(tools, 'stop-experiment').fis()).stop(token, tools.signal),
    budget: 'undoOne',
    subject: ({ token }) => `token/${token}`,
    // A process that waits for a volume can't be killed.
    rank: -1,
    needs: [],
  },
  'cancel-zonal-shift': {
    execute: cancelZonalShift,
    budget: 'zonalShiftEnded',
    subject: ({ zone }) => `zone/${zone}`,
    // It can take minutes, so lost nodes return first. Replacements and new pods need the zone.
    rank: 0.1,
    needs: [],
  },
  'start-instances': {
    execute: startInstances,
    budget: 'undoInstances',
    subject: ({ instances }) => instances.map(({ id }) => `instance/${id}`).join(', '),
    rank: 0,
    needs: 'brings-nodes-back',
  },
  'resume-processes': {
    execute: resumeProcesses,
    budget: 'undoOne',
    subject: ({ group }) => `group/${group}`,
    rank: 0,
    needs: [],
  },
  'delete-schedule': {
    execute: (undo, tools) => deleteSchedule(needAws(tools, 'delete-schedule'), undo.name),
    budget: 'undoOne',
    subject: ({ name }) => `schedule/${name}`,
    // Last, because AWS still needs the timer if an earlier undo fails.
    rank: 5,
    needs: [],
    onlyAfter: {
      kinds: ['start-instances', 'resume-processes', 'restore-acl-association'],
      why: 'The timer stays, so that AWS can end the fault',
    },
  },
  'remove-taint': {
    execute: removeTaint,
    budget: 'undoOne',
    subject: ({ node }) => `node/${node}`,
    rank: 0,
    needs: ['webhooks'],
  },
  'release-node': {
    execute: releaseNode,
    budget: 'undoOne',
    subject: ({ node }) => `node/${node}`,
    // Last, because an autoscaler may remove the node at once.
    rank: 5,
    needs: ['webhooks'],
  },
  'terminate-launched': {
    execute: async ({ token }, tools) =>
      terminateLaunched(await needAws(tools, 'terminate-launched').ec2(), token, tools.signal),
    budget: 'undoInstances',
    subject: ({ token }) => `token/${token}`,
    // An instance that should not exist may join the cluster, and it costs money.
    rank: -2,
    needs: [],
  },
  'delete-copies': {
    execute: async ({ token }, tools) =>
      deleteCopies(await needAws(tools, 'delete-copies').ec2(), token, { signal: tools.signal }),
    budget: 'undoOne',
    subject: ({ token }) => `token/${token}`,
    // Pods use these volumes until the pods are deleted.
    rank: 3,
    needs: [],
  },
  'restart-databases': {
    execute: restartDatabases,
    budget: 'undoInstances',
    subject: ({ hosts }) => hosts.map(({ instanceId }) => `instance/${instanceId}`).join(', '),
    // Legacy databases must not run beside pods with the same names, because they would take the
    // pods' place.
    rank: 4,
    needs: [],
    onlyAfter: {
      kinds: ['delete-object', 'delete-claims'],
      why: 'Not restarting the legacy databases, because pods with their names may still exist',
    },
  },
  'report-health': {
    // `cleanUp` reports it.
    execute: () => Promise.resolve(),
    budget: 'undoOne',
    subject: ({ database }) => `database/${database}`,
    rank: 0,
    needs: [],
  },
  none: {
    execute: () => Promise.resolve(),
    budget: 'undoOne',
    subject: () => 'nothing',
    rank: 0,
    needs: [],
  },
}

/** The record of an undo's kind. */
export function kindOf({ kind }: Undo): UndoKind<Undo> {
  return UNDO_KINDS[kind]
}

/**
 * Sorts changes into the order in which to undo them: by rank. Of one rank the youngest change
 * comes first, as in the input.
 *
 * The taint of a terminated node stays until the node is replaced. If it went earlier, Kubernetes
 * would keep the node's volumes for six minutes, and could place pods on the dead node.
 */
export function inUndoOrder<T extends { readonly undo: Undo }>(youngestFirst: readonly T[]): T[] {
  const terminated = youngestFirst.flatMap(({ undo }) =>
    undo.kind === 'await-replacement' ? undo.instance.node : [],
  )
  const rankOf = ({ undo }: T): number =>
    undo.kind === 'remove-taint' && terminated.includes(undo.node)
      ? UNDO_KINDS['await-replacement'].rank + 0.5
      : kindOf(undo).rank
  return youngestFirst.toSorted((a, b) => rankOf(a) - rankOf(b))
}

/**
 * Puts the recorded ACL back on a subnet, unless somebody has changed it in the meantime. If the
 * recorded ACL was deleted, the subnet gets the VPC's default one, and the user is told.
 */
async function restoreAssociation(
  { subnetId, aclId, token }: UndoOf<'restore-acl-association'>,
  tools: UndoTools,
): Promise<void> {
  const ec2 = await needAws(tools, 'restore-acl-association').ec2()
  const substitute = await restoreAcl(ec2, subnetId, aclId, token, tools.signal)
  if (substitute === undefined) return
  tools.tell(
    `Subnet ${subnetId} has the VPC's default network ACL ${substitute} now, because its own, ${aclId}, was deleted during the partition.`,
  )
}

/** Restarts the drained databases of a legacy ring, except those that already serve. */
async function restartDatabases(
  { hosts, onInstance, restart }: UndoOf<'restart-databases'>,
  { signal }: UndoTools,
): Promise<void> {
  const shell = shellOf(onInstance)
  const ends = await Promise.allSettled(
    hosts.map((host) => restartDatabase(shell, host, restart, signal)),
  )
  const failed = ends.flatMap((end) => (end.status === 'rejected' ? [end.reason as unknown] : []))
  if (failed.length === 0) return
  throw new CleanupError(`${failed.length} of ${hosts.length} legacy databases did not restart.`, {
    cause: failed[0],
    hint: `On each of ${hosts.map(({ instanceId }) => instanceId).join(', ')}: ${restart}`,
  })
}
