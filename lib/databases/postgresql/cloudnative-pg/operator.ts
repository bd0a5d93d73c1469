import type { V1Pod } from '@kubernetes/client-node'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { zoneOfNode } from '../../../cluster/kube/volume-affinity.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { inTime, poll } from '../../../base/std/poll.ts'

/** The label of CloudNativePG's own pods, and the Lease of the one that works. */
export const OPERATOR_LABELS = { 'app.kubernetes.io/name': 'cloudnative-pg' }
const SELECTOR = 'app.kubernetes.io/name=cloudnative-pg'
const LEADER_LEASE = 'db9c8771.cnpg.io'

/** The zones that have one of the operator's pods. */
export async function operatorZones(
  cluster: Cluster,
  counts: (pod: V1Pod) => boolean = () => true,
): Promise<string[]> {
  const { items } = await cluster.core.listPodForAllNamespaces({ labelSelector: SELECTOR })
  // The operator gives its label also to some of the pods that it makes.
  const own = items.filter((pod) => !pod.metadata?.labels?.['cnpg.io/cluster'] && counts(pod))
  const { items: nodes } = await cluster.core.listNode()
  const used = nodes.filter(({ metadata }) => own.some((p) => p.spec?.nodeName === metadata?.name))
  return [...new Set(used.flatMap((node) => zoneOfNode(node) ?? []))]
}

/**
 * The zone of the operator that does the work. Others may stand by.
 *
 * @throws InconclusiveError if it can't be found
 */
export async function zoneOfOperator(cluster: Cluster): Promise<string> {
  const found = await inTime(
    poll({ what: 'the leader of the operator', budget: 'stateVisible' }, async () => {
      const { items: leases } = await cluster.coordination.listLeaseForAllNamespaces({
        fieldSelector: `metadata.name=${LEADER_LEASE}`,
      })
      // The holder is the pod's name and a random part.
      const [zone] = await operatorZones(cluster, ({ metadata }) =>
        leases.some(({ spec }) => spec?.holderIdentity?.startsWith(`${metadata?.name}_`)),
      )
      return zone === undefined ? { done: false, seen: 'none' } : { done: true, value: zone }
    }),
  )
  if (found !== undefined) return found
  throw new InconclusiveError('No pod of CloudNativePG has the Lease of the leader.', {
    hint: `kubectl get pods -A -l ${SELECTOR} shows the operator’s pods.`,
  })
}
