import type { V1Node } from '@kubernetes/client-node'
import { HOST_ARCHITECTURE } from '../../base/model/architectures.ts'
import { LAB_REGION, type NodeLabels, type NodeSize } from '../../base/model/lab-shape.ts'
import { HOSTNAME_LABEL } from '../../cluster/kube/autoscalers.ts'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import { requestsOf } from '../../cluster/scheduling/pod-requests.ts'
import type { WantedPods } from './wanted-pods.ts'
import { EBS_ZONE_LABEL, type ShapedZone } from './zones.ts'

/** A node of a lab that is not up yet. `labels` are those of its pool. */
export interface ShapedNode {
  readonly zone: ShapedZone
  readonly labels: NodeLabels
}

/** What a t3.medium has left beside the add-ons and a run's clients. */
export const PLAIN_ROOM: NodeSize = { cpus: 1.7, memoryMiB: 2900, pods: 11 }

const PLAIN_LABELS: NodeLabels = {
  'kubernetes.io/os': 'linux',
  'kubernetes.io/arch': HOST_ARCHITECTURE.name,
  'beta.kubernetes.io/os': 'linux',
  'beta.kubernetes.io/arch': HOST_ARCHITECTURE.name,
  'topology.kubernetes.io/region': LAB_REGION,
  'node.kubernetes.io/instance-type': 't3.medium',
  'eks.amazonaws.com/nodegroup': 'zonefall',
  'eks.amazonaws.com/capacityType': 'ON_DEMAND',
}

export function labelsOf({ zone, labels }: ShapedNode, index: number): NodeLabels {
  const place = {
    [HOSTNAME_LABEL]: `lab-node-${index}`,
    [ZONE_LABEL]: zone.name,
    [EBS_ZONE_LABEL]: zone.name,
  }
  return { ...PLAIN_LABELS, ...place, ...zone.labels, ...labels }
}

/** The nodes as the scheduler will see them. They offer the host's disk, which isn't judged. */
export function asNodes(
  nodes: readonly ShapedNode[],
  { cpus, memoryMiB, pods }: NodeSize,
): V1Node[] {
  const allocatable = {
    cpu: `${cpus}`,
    memory: `${memoryMiB}Mi`,
    pods: `${pods}`,
    'ephemeral-storage': '1Pi',
  }
  return nodes.map((node, index) => ({
    metadata: { name: `lab-node-${index}`, labels: labelsOf(node, index) },
    status: { allocatable },
  }))
}

const MAX_CPUS = 4096
/** A node has a /24 for its pods. */
const MAX_PODS = 250

/**
 * A node that holds all these pods, and what a plain node does. On smaller ones, the lack of room
 * would spread servers that the manifests don't spread.
 */
export function roomFor(wanted: readonly WantedPods[]): NodeSize {
  const total = (amountOf: (one: WantedPods) => number | undefined): number =>
    wanted.reduce((sum, one) => sum + one.count * (amountOf(one) ?? 0), 0)
  return {
    cpus: Math.min(MAX_CPUS, 2 + Math.ceil(total(({ pod }) => requestsOf(pod).get('cpu')) / 1000)),
    memoryMiB: 1024 * (4 + Math.ceil(total(({ pod }) => requestsOf(pod).get('memory')) / 2 ** 30)),
    pods: Math.min(MAX_PODS, 17 + total(() => 1)),
  }
}
