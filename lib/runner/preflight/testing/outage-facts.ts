import type { V1Node, V1NodeSpec, V1ObjectMeta, V1Pod } from '@kubernetes/client-node'
import { LOST_NODE_TAINTS } from '../../../cluster/scheduling/taints.ts'
import { zonesOf } from '../../../cluster/targets/describe.ts'
import type { OutageFacts } from '../outage/outage-facts.ts'

/** The first letter of its name is its zone. */
export function node(name: string, spec: V1NodeSpec = {}, ready = 'True'): V1Node {
  return {
    metadata: { name, labels: { 'topology.kubernetes.io/zone': name.charAt(0) } },
    spec,
    status: { conditions: [{ type: 'Ready', status: ready }] },
  }
}

/** A pod on the node a1. */
export function pod(
  namespace: string,
  tolerationSeconds = 300,
  metadata: Partial<V1ObjectMeta> = {},
): V1Pod {
  const tolerations = LOST_NODE_TAINTS.map((key) => ({
    key,
    operator: 'Exists',
    effect: 'NoExecute',
    tolerationSeconds,
  }))
  return {
    metadata: { name: 'web', namespace, ...metadata },
    spec: { nodeName: 'a1', containers: [{ name: 'c', image: 'none' }], tolerations },
  }
}

export function outageFacts(given: Partial<OutageFacts>): OutageFacts {
  const { nodes = [node('a1'), node('b1'), node('c1')] } = given
  const target = { kind: 'eks', namespace: 'runs', zones: zonesOf(nodes) } as const
  return { target, nodes, pods: [], existing: [], consent: {}, ...given }
}
