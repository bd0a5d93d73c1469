import type { V1PersistentVolume, V1StorageClass } from '@kubernetes/client-node'
import { LOCAL_DISKS } from '../../../base/model/lab-shape.ts'
import { allowedZonesOf, isClass, storageClassOf } from '../../kube/storage-class.ts'
import { ZONE_LABEL, zonesOfVolume } from '../../kube/volume-affinity.ts'
import type { Adapted } from '../adapt/for-test.ts'
import type { ManifestObject } from '../manifest-object.ts'

const IS_LOCAL = 'zonefall.io/local-disks'

type Disks = (typeof LOCAL_DISKS)[keyof typeof LOCAL_DISKS]

export function isLocalOnLab({ provisioner }: V1StorageClass): boolean {
  return Object.values(LOCAL_DISKS).some((one) => one.provisioner === provisioner)
}

/** The disks that the name of a class or provisioner stands for. On EKS, whole disks are instance stores. */
export function localDisksNamed(name: string): Disks | undefined {
  if (/local-path|hostpath/.test(name)) return LOCAL_DISKS.nodeDisk
  const isLocal =
    /(?<!cluster\.)\blocal(pv|ssd|disk|storage|volume)?s?\b|nvme|ephemeral|instance-?stor|lvm|directpv|zfs\.csi\.openebs|no-provisioner/.test(
      name,
    )
  return isLocal ? LOCAL_DISKS.instanceStore : undefined
}

/** The disks of a class, by its annotation or else by its provisioner. */
export function localDisksOf({ metadata, provisioner }: V1StorageClass): Disks | undefined {
  const declared = metadata?.annotations?.[IS_LOCAL]
  if (declared === 'false') return undefined
  return declared === 'true' ? LOCAL_DISKS.instanceStore : localDisksNamed(provisioner)
}

export function disksInWords(disks: Disks): string {
  return disks === LOCAL_DISKS.instanceStore
    ? 'local disks that an outage empties, as it does an instance store'
    : 'local disks that keep their data in an outage, as a root disk on EBS does'
}

/** Lets the lab make the volumes of local classes, also in place of those that were made by hand. */
export function withLocalClasses(given: readonly ManifestObject[]): Adapted {
  const volumes: V1PersistentVolume[] = given.flatMap(({ object }) =>
    object.kind === 'PersistentVolume' ? object : [],
  )
  const replaced = new Set<object>()
  const changes: string[] = []
  const objects = given.map(({ object, origin }) => {
    if (!isClass(object)) return { object, origin }
    const disks = localDisksOf(object)
    const own = volumes.filter((one) => storageClassOf(one) === object.metadata.name)
    if (!disks || own.some(({ spec }) => !spec?.local)) return { object, origin }
    for (const one of own) replaced.add(one)
    const values = [
      ...new Set(own.length > 0 ? own.flatMap(zonesOfVolume) : allowedZonesOf(object)),
    ]
    changes.push(
      `On the lab, StorageClass ${object.metadata.name} gives ${disksInWords(disks)}. The answer doesn't prove in which zones your disks are.`,
    )
    const onLab = {
      provisioner: disks.provisioner,
      volumeBindingMode: 'WaitForFirstConsumer',
      allowedTopologies:
        values.length > 0 ? [{ matchLabelExpressions: [{ key: ZONE_LABEL, values }] }] : [],
    }
    return { object: Object.assign({}, object, onLab), origin }
  })
  return { objects: objects.filter(({ object }) => !replaced.has(object)), changes }
}
