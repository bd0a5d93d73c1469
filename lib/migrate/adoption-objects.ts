import type { V1PersistentVolume, V1PersistentVolumeClaim } from '@kubernetes/client-node'
import type { MigrationPlan, PlannedNode } from './plan.ts'

const ZONE_LABEL = 'topology.kubernetes.io/zone'
/** Label by which a person finds the objects of one migration. */
export const MIGRATION_LABEL = 'zonefall.io/migration'

/** The parts of a plan from which the objects for volumes are made. */
type Volumes = Pick<
  MigrationPlan,
  | 'token'
  | 'namespace'
  | 'form'
  | 'fsType'
  | 'storageClass'
  | 'accessModes'
  | 'requestGiB'
  | 'moreVolumes'
> & { readonly nodes: readonly VolumeNode[] }
type VolumeNode = Pick<PlannedNode, 'index' | 'claim' | 'volume' | 'zone'> & {
  readonly source: { readonly sizeGiB: number }
}

/** A persistent volume or a claim, with its name. */
export type AdoptionObject = (V1PersistentVolume | V1PersistentVolumeClaim) & {
  readonly metadata: { readonly name: string }
}

/**
 * A persistent volume for each copy, and the claim that the StatefulSet will look for. Each names
 * the other, so that no new volume is made for the claim. The volumes are retained even if the
 * claims are deleted, and can be used only in their own zone.
 *
 * @param volumeIds of the copies, in the order of `volumesOf`
 */
export function adoptionObjects(
  plan: Volumes,
  volumeIds: readonly string[],
  labels: Readonly<Record<string, string>> = {},
): AdoptionObject[] {
  const all = { ...labels, [MIGRATION_LABEL]: plan.token }
  const pair = (node: VolumeNode, at: number): AdoptionObject[] => {
    const own = { ...plan, ...node }
    return [persistentVolume(own, node, volumeIds[at] ?? '', all), claim(own, node, all)]
  }
  const { nodes, moreVolumes = [] } = plan
  return [
    ...nodes.flatMap((node) => pair(node, node.index)),
    ...moreVolumes.flatMap((node, at) => pair(node, nodes.length + at)),
  ]
}

function persistentVolume(
  plan: Volumes,
  node: VolumeNode,
  volumeId: string,
  labels: Record<string, string>,
): AdoptionObject {
  const { fsType } = plan
  const source =
    plan.form === 'csi'
      ? { csi: { driver: 'ebs.csi.aws.com', volumeHandle: volumeId, fsType } }
      : // The API server stores it as it is, and everybody who reads it translates it for the driver.
        { awsElasticBlockStore: { volumeID: `aws://${node.zone}/${volumeId}`, fsType } }
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: node.volume, labels },
    spec: {
      capacity: { storage: `${node.source.sizeGiB}Gi` },
      accessModes: [...plan.accessModes],
      persistentVolumeReclaimPolicy: 'Retain',
      storageClassName: plan.storageClass,
      // So that no other claim can take it first.
      claimRef: { namespace: plan.namespace, name: node.claim },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            { matchExpressions: [{ key: ZONE_LABEL, operator: 'In', values: [node.zone] }] },
          ],
        },
      },
      ...source,
    },
  }
}

function claim(plan: Volumes, node: VolumeNode, labels: Record<string, string>): AdoptionObject {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: node.claim, namespace: plan.namespace, labels },
    spec: {
      accessModes: [...plan.accessModes],
      storageClassName: plan.storageClass,
      volumeName: node.volume,
      resources: { requests: { storage: `${plan.requestGiB}Gi` } },
    },
  }
}
