import type { KubernetesObject } from '@kubernetes/client-node'
import type { Aws } from '../../cluster/aws/aws.ts'
import { type Cluster, orAbsent, statusOf } from '../../cluster/kube/client/cluster.ts'
import type { Undo } from '../../base/model/journal.ts'
import { RUN_LABEL } from '../../base/model/run-label.ts'
import type { CapacityControl, PullRules, Scope } from '../../base/model/target.ts'
import type { BudgetName } from '../../base/std/budgets.ts'
import { until } from '../../base/std/poll.ts'
import type { PodSettings } from '../../base/model/pod-settings.ts'

/** The tools and facts for one undo. */
export interface UndoTools {
  readonly cluster: Cluster
  readonly aws: Aws | undefined
  /** Absent if launches can't be made to fail. */
  readonly capacity: CapacityControl | undefined
  readonly startedAtEpochMs: number
  /**
   * Whether the cluster belongs to the run alone. Then a name is enough to identify the run's
   * objects.
   */
  readonly isLab: boolean
  readonly runId: string
  /** For pods that an undo starts. */
  readonly pulls?: PullRules | undefined
  readonly ownPods?: PodSettings | undefined
  readonly scope?: Scope | undefined
  /** UID of the object that the change created; undefined if the answer was lost. */
  readonly uid: string | undefined
  readonly signal: AbortSignal
  /** Tells users one sentence that they must know about an undone change. */
  readonly tell: (text: string) => void
  /**
   * The run's changes of the same kind: `due` are those still to be undone, and `all` are all of
   * them.
   */
  siblings(): { readonly due: readonly Undo[]; readonly all: readonly Undo[] }
}

/**
 * Whether the run made this object. Its UID decides if the journal has it; else the run's label, or
 * on the lab the name. Any other object of that name belongs to somebody else.
 */
export function isOurs(
  found: KubernetesObject,
  { uid, isLab, runId }: Pick<UndoTools, 'uid' | 'isLab' | 'runId'>,
): boolean {
  if (uid !== undefined) return found.metadata?.uid === uid
  return isLab || found.metadata?.labels?.[RUN_LABEL] === runId
}

/** Waits until `look` finds nothing. The time-out message contains the last thing that it found. */
export async function untilGone(
  what: string,
  budget: BudgetName,
  signal: AbortSignal,
  look: () => Promise<string | undefined>,
): Promise<void> {
  const options = { what: `${what} to be gone`, owner: 'undo', budget, signal }
  await until(options, async () => (await look()) ?? true)
}

/**
 * Deletes an object if it still has this UID. A newer object of the same name belongs to somebody
 * else and stays.
 *
 * @returns whether it is gone or being deleted; false if another object has its name
 */
export async function deleteByUid(
  { objects }: Pick<Cluster, 'objects'>,
  header: Parameters<Cluster['objects']['delete']>[0],
  uid: string | undefined,
  policy: 'Foreground' | 'Background',
): Promise<boolean> {
  const preconditions = uid === undefined ? {} : { uid }
  // With a body, the API server ignores the query. A Job would then orphan its pods, by default.
  const body = { preconditions, propagationPolicy: policy }
  return unlessReplaced(
    objects.delete(header, undefined, undefined, undefined, undefined, undefined, body),
  )
}

/** Whether a deletion with the precondition of a UID found this object, or none of its name. */
export async function unlessReplaced(deletion: Promise<unknown>): Promise<boolean> {
  try {
    await orAbsent(deletion)
    return true
  } catch (error) {
    if (statusOf(error) === 409) return false
    throw error
  }
}

/** Explains why an object that is being deleted still exists, as far as the object shows it. */
export function describeRemains(object: KubernetesObject): string {
  const { deletionTimestamp, finalizers = [] } = object.metadata ?? {}
  const state = deletionTimestamp === undefined ? 'not being deleted' : 'being deleted'
  return `still there, ${state}, finalizers: ${finalizers.join(', ') || 'none'}`
}
