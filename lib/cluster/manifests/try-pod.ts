import type { V1Pod } from '@kubernetes/client-node'
import { RUN_LABEL } from '../../base/model/run-label.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import type { Cluster } from '../kube/client/cluster.ts'
import { ApiError } from '../kube/client/transient.ts'

/** Stands for the labels of a run that has no id yet. */
export const DRY_RUN_LABELS: Readonly<Record<string, string>> = { [RUN_LABEL]: 'dry-run' }

/**
 * The API server has the same status for all refusals, so only their messages tell them apart.
 * These say nothing about the pod: a missing right, a webhook without dry runs, a namespace that is
 * just being made, and a quota that an earlier run may still fill.
 */
const NO_JUDGEMENT =
  / cannot create |does not support dry run|error looking up service account|exceeded quota/
/** The refusals by a ResourceQuota or a LimitRange, which hold only in their own namespace. */
const BY_NAMESPACE = /failed quota|(?:usage|ratio) per (?:Container|Pod)/

export interface PodRefusal {
  /** The namespace that was asked. */
  readonly namespace: string
  readonly why: string
}

/**
 * Asks the API server whether a namespace accepts a pod. The dry run creates nothing.
 *
 * @param home if the run has not made it yet, another namespace stands in for it
 */
export async function tryPod(
  { core }: Pick<Cluster, 'core'>,
  home: string,
  body: V1Pod,
): Promise<PodRefusal | undefined> {
  for (const namespace of home.startsWith('<') ? [CONSENT.namespace, 'default'] : [home]) {
    try {
      await core.createNamespacedPod({ namespace, body, dryRun: 'All' })
      return undefined
    } catch (error) {
      if (!(error instanceof ApiError) || error.status === undefined) throw error
      const { status, said } = error
      if (status === 404) continue
      const isRefused = [400, 403, 422].includes(status) || said.startsWith('admission webhook')
      if (!isRefused || NO_JUDGEMENT.test(said)) return undefined
      if (namespace !== home && BY_NAMESPACE.test(said)) return undefined
      return { namespace, why: said.replace(/^pods? "[^"]+" is \w+: /i, '').replace(/\.$/, '') }
    }
  }
  return undefined
}
