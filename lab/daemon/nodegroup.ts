import {
  type LabPool,
  type LabShape,
  type NodeLabels,
  STAND_IN_LABEL,
} from '../../lib/base/model/lab-shape.ts'
import type { GroupOptions } from '../auto-scaling/create-group.ts'
import type { GroupStatus } from '../auto-scaling/status.ts'
import { NODE_IMAGE } from '../cluster/node-image.ts'
import type { MachineSpec } from '../ec2/backend.ts'
import { ACCOUNT_ID, type LabZone, REGION } from '../network/vpc.ts'

/** The cluster's name in the nodes' tags and in the cloud controller's configuration. */
export const CLUSTER_NAME = 'zonefall-lab'
export const CLUSTER_ARN = `arn:aws:eks:${REGION}:${ACCOUNT_ID}:cluster/${CLUSTER_NAME}`
const nameOf = (index: number): string => (index === 0 ? 'zonefall' : `zonefall-${index + 1}`)

/** The labels that a node gets from its zone and its pool. */
export function labelsOfNode(
  { zones, pools }: LabShape,
  groups: readonly GroupStatus[],
  { instanceId, zone }: MachineSpec,
): NodeLabels {
  const found = groupIndexOf(groups, instanceId)
  const ofPool = pools[found]?.labels ?? {}
  return {
    'eks.amazonaws.com/nodegroup': nameOf(Math.max(0, found)),
    ...zones.find(({ name }) => name === zone)?.labels,
    ...ofPool,
    ...(Object.keys(ofPool).length > 0 && { [STAND_IN_LABEL]: 'true' }),
  }
}

/** The taints that a node gets from its pool. */
export function taintsOfNode(
  { pools }: LabShape,
  groups: readonly GroupStatus[],
  { instanceId }: MachineSpec,
): LabPool['taints'] {
  return pools[groupIndexOf(groups, instanceId)]?.taints
}

function groupIndexOf(groups: readonly GroupStatus[], instanceId: string): number {
  return groups.findIndex(({ members }) => members.some((one) => one.instanceId === instanceId))
}

/** The Auto Scaling group of a pool, like the one that EKS creates for a managed node group. */
export function nodegroup(
  pool: LabPool,
  index: number,
  all: readonly LabZone[],
  instanceType: string,
): GroupOptions {
  const zones = all.filter(({ name }) => pool.zones.includes(name))
  const count = zones.length * pool.nodesPerZone
  return {
    namePrefix: `eks-${nameOf(index)}-`,
    zones: zones.map(({ name, subnetId }) => ({ name, subnetId })),
    launch: { imageId: NODE_IMAGE.id, instanceType },
    tags: {
      Name: 'zonefall-lab-node',
      'eks:cluster-name': CLUSTER_NAME,
      'eks:nodegroup-name': nameOf(index),
      'k8s.io/cluster-autoscaler/enabled': 'true',
      [`k8s.io/cluster-autoscaler/${CLUSTER_NAME}`]: 'owned',
      [`kubernetes.io/cluster/${CLUSTER_NAME}`]: 'owned',
    },
    min: 1,
    max: 2 * count,
    desired: count,
  }
}
