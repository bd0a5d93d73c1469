import type { V1Node } from '@kubernetes/client-node'
import { type Cluster, orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { CONSENT } from '../../../base/model/safety-rules.ts'
import type { TargetDescription } from '../../../base/model/target.ts'
import type { EvictionFacts } from './evictions.ts'

/** What decides whether nodes may be taken away, and for how long. */
export interface OutageFacts extends EvictionFacts {
  readonly target: Pick<
    TargetDescription,
    'kind' | 'namespace' | 'zones' | 'repairedGroups' | 'hasShortTimers'
  >
  /** Also those that are not in scope. */
  readonly nodes: readonly V1Node[]
}

export async function readOutageFacts(
  { core }: Cluster,
  run: Pick<OutageFacts, 'target' | 'existing' | 'startedAtEpochMs'>,
): Promise<OutageFacts> {
  const [nodes, pods, consent] = await Promise.all([
    core.listNode(),
    core.listPodForAllNamespaces(),
    orAbsent(core.readNamespacedConfigMap(CONSENT)),
  ])
  return { ...run, nodes: nodes.items, pods: pods.items, consent: consent && (consent.data ?? {}) }
}
