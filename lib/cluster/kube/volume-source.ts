import type { V1PersistentVolume, V1StorageClass } from '@kubernetes/client-node'

/** Kubernetes hands in-tree EBS volumes, such as those of EKS's class `gp2`, to this driver. */
export const EBS_DRIVER = 'ebs.csi.aws.com'

/** The driver that belongs to EKS Auto Mode. */
export const AUTO_MODE_DRIVER = 'ebs.csi.eks.amazonaws.com'

/** The annotation on volumes that a provisioner made. Volumes that a person created don't have it. */
export const PROVISIONED_BY = 'pv.kubernetes.io/provisioned-by'

/** The id of the disk behind a volume. The in-tree form may be `aws://us-east-1a/vol-…`. */
export function volumeIdOf(volume: V1PersistentVolume | undefined): string | undefined {
  const { csi, awsElasticBlockStore } = volume?.spec ?? {}
  return csi?.volumeHandle ?? awsElasticBlockStore?.volumeID.split('/').at(-1)
}

/** The CSI driver that attaches a volume. */
export function driverOfVolume({ spec }: V1PersistentVolume): string | undefined {
  return spec?.awsElasticBlockStore ? EBS_DRIVER : spec?.csi?.driver
}

/** The CSI driver that makes the volumes of a class. */
export function driverOfClass({ provisioner }: V1StorageClass): string {
  return provisioner === 'kubernetes.io/aws-ebs' ? EBS_DRIVER : provisioner
}
