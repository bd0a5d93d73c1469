import type { V1Pod } from '@kubernetes/client-node'
import { LIMITED_RESOURCES, type PodSettings } from '../../base/model/pod-settings.ts'
import { ISOLATION_PROBE } from '../../base/model/run-label.ts'
import type { Cluster } from '../kube/client/cluster.ts'
import { diallerSpec } from './isolation-probe.ts'
import { ownPod, type PodRules } from './own-pod.ts'
import { DRY_RUN_LABELS, tryPod } from './try-pod.ts'

/**
 * Adds the limits without which a namespace takes no pod. Dry runs find them, so it doesn't matter
 * whether a quota, a policy or a webhook demands them, or whether the user may read that.
 */
export async function withDemandedLimits<Rules extends PodRules>(
  cluster: Pick<Cluster, 'core'>,
  namespace: string,
  rules: Rules,
): Promise<Rules> {
  const demanding = (demandedLimits: NonNullable<PodSettings['demandedLimits']>): Rules => ({
    ...rules,
    ownPods: { ...rules.ownPods, demandedLimits },
  })
  const isTakenWithout = async (...lacking: readonly string[]): Promise<boolean> => {
    const metadata = { name: ISOLATION_PROBE, labels: DRY_RUN_LABELS }
    const pod: V1Pod = ownPod(metadata, diallerSpec('any', []), demanding([...LIMITED_RESOURCES]))
    for (const resource of lacking) delete pod.spec?.containers[0]?.resources?.limits?.[resource]
    return (await tryPod(cluster, namespace, pod)) === undefined
  }
  if ((await isTakenWithout(...LIMITED_RESOURCES)) || !(await isTakenWithout())) return rules
  const isOptional = await Promise.all(LIMITED_RESOURCES.map((one) => isTakenWithout(one)))
  return demanding(LIMITED_RESOURCES.filter((_, index) => !isOptional[index]))
}
