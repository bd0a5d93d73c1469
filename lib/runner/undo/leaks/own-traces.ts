import type { Undo, UndoOf } from '../../../base/model/journal.ts'
import { type Cluster, orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { isCordonedByOthers } from '../../../cluster/kube/cordon.ts'
import type { ResourceSnapshot } from '../../run/records.ts'
import { aclIn, type AwsNames, isStopped, isTagged, suspendedIn } from './leaks-aws.ts'
import { isCordoned, taintsIn } from './leaks.ts'

/** Whether the state of an object shows one of the run's changes. */
type IsTrace = (name: string, state: string) => boolean | Promise<boolean>

/** The taints of a node whose kubelet is silent or not ready. */
const DOWN = /^node\.kubernetes\.io\/(not-ready|unreachable):/

/**
 * Takes other people's doing out of a shared cluster's leak list. They add, replace and remove
 * machines at any time. So a node, an instance, a group or a subnet counts only while it shows a
 * change that is in the journal, or has the run's tag. Any other gets its state from before. The
 * remaining kinds need no such rule, because they are listed by the run's label, tag or namespace.
 *
 * @param undos of all changes in the journal, whether or not they are undone
 */
export async function withOwnTraces(
  cluster: Pick<Cluster, 'core'>,
  before: ResourceSnapshot,
  after: ResourceSnapshot,
  undos: readonly Undo[],
): Promise<ResourceSnapshot> {
  const { instanceIds } = awsNamesIn(undos)
  const traces: Readonly<Record<string, IsTrace>> = {
    Node: async (name, state) => {
      for (const undo of undos) if (await showsOnNode(cluster, undo, name, state)) return true
      return false
    },
    Instance: (id, state) => isTagged(state) || (instanceIds.includes(id) && isStopped(state)),
    AutoScalingGroup: (name, state) =>
      ofKind(undos, 'resume-processes').some(
        ({ group, processes }) =>
          group === name && processes.some((one) => suspendedIn(state).includes(one)),
      ),
    Subnet: (id, state) => {
      const last = ofKind(undos, 'restore-acl-association').findLast((one) => one.subnetId === id)
      return last !== undefined && last.aclId !== aclIn(state)
    },
  }
  const own: ResourceSnapshot = { ...after }
  for (const [kind, isTrace] of Object.entries(traces)) {
    const states = { ...before[kind] }
    for (const [name, state] of Object.entries(after[kind] ?? {})) {
      if (await isTrace(name, state)) states[name] = state
    }
    own[kind] = states
  }
  return own
}

/** What these changes may have left in an account. It is looked at even if its Nodes are gone. */
export function awsNamesIn(undos: readonly Undo[]): AwsNames {
  return {
    instanceIds: ofKind(undos, 'start-instances').flatMap(({ instances }) =>
      instances.map(({ id }) => id),
    ),
    groups: ofKind(undos, 'resume-processes').map(({ group }) => group),
    subnetIds: ofKind(undos, 'restore-acl-association').map(({ subnetId }) => subnetId),
  }
}

async function showsOnNode(
  { core }: Pick<Cluster, 'core'>,
  undo: Undo,
  name: string,
  state: string,
): Promise<boolean> {
  if (undo.kind === 'remove-taint') {
    return undo.node === name && taintsIn(state).some((taint) => isTaintOf(undo, taint))
  }
  if (undo.kind === 'start-instances' || undo.kind === 'thaw-nodes') {
    const taken = undo.kind === 'thaw-nodes' ? undo.pods : undo.instances
    return taken.some(({ node }) => node === name) && taintsIn(state).some((one) => DOWN.test(one))
  }
  if (undo.kind !== 'set-unschedulable' && undo.kind !== 'remount-volume') return false
  if (undo.node !== name || !isCordoned(state)) return false
  // Before cordons had marks, the API server did not record them under zonefall's name.
  if (undo.kind === 'set-unschedulable' && undo.mark === undefined) return !undo.value
  if (undo.kind === 'remount-volume' && undo.wasUnschedulable !== undefined) {
    return !undo.wasUnschedulable
  }
  // Whoever removes a node usually cordons it first.
  const node = await orAbsent(core.readNode({ name }))
  return node !== undefined && !isCordonedByOthers(node)
}

function isTaintOf({ key, value, effect }: UndoOf<'remove-taint'>, taint: string): boolean {
  if (value) return taint === `${key}=${value}:${effect}`
  return taint.split(/[=:]/)[0] === key && taint.endsWith(`:${effect}`)
}

function ofKind<Kind extends Undo['kind']>(undos: readonly Undo[], kind: Kind): UndoOf<Kind>[] {
  return undos.filter((undo): undo is UndoOf<Kind> => undo.kind === kind)
}
