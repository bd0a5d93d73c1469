import { explainApiError, orAbsent, statusOf } from '../cluster/kube/client/cluster.ts'
import { InconclusiveError } from '../base/model/errors.ts'
import { BUDGETS } from '../base/std/budgets.ts'
import { until } from '../base/std/poll.ts'
import type { Fault, FaultPlan } from './fault.ts'
import { type KeptPod, keptPods, keptPodsBack } from './kept-pods.ts'
import { cannotEndEarly } from './ended-early.ts'

export interface DeletionWish {
  readonly pod: string
  /** UID of the pod, if several have had the name; default: the present one. */
  readonly uid?: string
}

/** The pod, by its UID: a later pod of the same name is left alone. */
export interface DeletionPlan extends FaultPlan {
  readonly namespace: string
  readonly name: string
  readonly uid: string
  readonly kept: readonly KeptPod[]
  readonly gracePeriodSeconds: number
}

/**
 * The fault has given up on the pod by then, so this limit changes no verdict. Without it, a preStop
 * hook that hangs would outlast the clean-up, which can't shorten a grace period that has begun.
 */
const MAX_GRACE_SECONDS = BUDGETS.podGone / 1000 + 60

/** Deletes a pod with its own grace period, so its preStop hook runs. Its owner replaces it. */
export const deletePod: Fault<DeletionWish, DeletionPlan> = {
  name: 'delete-pod',
  does: 'deletes pods that the run made, one or all at a time',
  hits: 'pods',
  reach: 'pods',
  needs: [],
  calls: [['kubernetes', 'delete pods', 'pods']],
  closesNodesBy: 'nothing',
  trial: async ({ zones: [zone], podIn }) => ({ pod: await podIn(zone) }),
  hint: 'Is its node up? Does its preStop hook hang?',
  plan: async ({ cluster, namespace }, { pod: name, uid: wanted }) => {
    const pod = await orAbsent(cluster.core.readNamespacedPod({ namespace, name }))
    const uid = pod?.metadata?.uid
    if (!pod || uid === undefined || uid !== (wanted ?? uid)) {
      const which = wanted === undefined ? '' : ` (${wanted})`
      throw new InconclusiveError(`There is no pod ${name}${which} to delete.`)
    }
    return {
      subject: `pod/${name}`,
      text: `Delete pod ${name}.`,
      touches: [`pod/${name}`],
      namespace,
      name,
      uid,
      kept: keptPods([pod]),
      gracePeriodSeconds: Math.min(
        pod.spec?.terminationGracePeriodSeconds ?? Infinity,
        MAX_GRACE_SECONDS,
      ),
    }
  },
  inject: async (context, { namespace, name, uid, gracePeriodSeconds }) => {
    await context.log.change(
      { action: `delete pod ${name} (${uid})`, undo: { kind: 'none' } },
      async () => {
        try {
          await context.cluster.core.deleteNamespacedPod({
            namespace,
            name,
            body: { preconditions: { uid }, gracePeriodSeconds },
          })
        } catch (error) {
          const status = statusOf(error)
          // The pod is already gone, or another has its name. So it was deleted, but not by this
          // fault.
          throw new InconclusiveError(
            `Pod ${name} could not be deleted: ${explainApiError(error)}`,
            { cause: error, ...(status === undefined ? {} : { evidence: { status, uid } }) },
          )
        }
      },
    )
    return { changes: [] }
  },
  observe: async ({ cluster }, { namespace, name, uid }) => {
    await until(
      { what: `pod ${name} (${uid}) to be gone`, budget: 'podGone', intervalMs: 250 },
      async () => {
        const pod = await orAbsent(cluster.core.readNamespacedPod({ namespace, name }))
        return pod?.metadata?.uid !== uid || `still there, phase ${pod.status?.phase ?? '?'}`
      },
    )
    return { text: `Pod ${name} is gone.`, data: { uid } }
  },
  endedEarly: cannotEndEarly,
  recovered: (context, { kept }) => keptPodsBack(context, kept),
}
