import { isDeepStrictEqual } from 'node:util'
import type { V1StorageClass } from '@kubernetes/client-node'
import type { Adapted } from '../adapt/for-test.ts'
import type { Cluster } from '../../kube/client/cluster.ts'
import type { ManifestObject } from '../manifest-object.ts'
import { mapStrings, type Place } from './map-strings.ts'
import { nameClass } from './name-class.ts'
import { CLASS_ANNOTATION, defaultClassOf } from '../../kube/storage-class.ts'
import { zoneOfNode } from '../../kube/volume-affinity.ts'
import type { TargetDescription } from '../../../base/model/target.ts'

const LAB_CLASS = 'gp3'
const LAB_DRIVER = 'ebs.csi.aws.com'
const CLASS_FIELDS = new Set(['storageClassName', 'storageClass', CLASS_ANNOTATION])

interface LabStorage {
  readonly classes: readonly V1StorageClass[]
  readonly zones: readonly string[]
}

const NEW_LAB: LabStorage = {
  classes: [
    { metadata: { name: 'gp2' }, provisioner: 'kubernetes.io/aws-ebs' },
    { metadata: { name: LAB_CLASS }, provisioner: LAB_DRIVER },
  ],
  zones: ['us-east-1a', 'us-east-1b', 'us-east-1c'],
}

/**
 * Like EKS, the lab has only EBS, and no default StorageClass. But manifests are often written for
 * another cluster. So on the lab, all their claims get EBS volumes.
 *
 * @param cluster undefined for a lab that is not up
 */
export async function withLabClass(
  given: readonly ManifestObject[],
  { kind }: Pick<TargetDescription, 'kind'>,
  cluster: Cluster | undefined,
): Promise<Adapted> {
  if (kind !== 'lab') return { objects: given, changes: [] }
  const lab = cluster ? await storageOf(cluster) : NEW_LAB
  const copies = structuredClone(given)
  const brought = copies.flatMap(({ object }) => (isClass(object) ? [object] : []))
  const changes = brought.flatMap((one) => useLabDriver(one, lab))
  const classes = [...brought, ...lab.classes]
  // Volumes that are made by hand may have a class that is only a name.
  const volumes = [
    ...copies.flatMap(({ object }) => (object.kind === 'PersistentVolume' ? [object] : [])),
    ...((await cluster?.core.listPersistentVolume())?.items ?? []),
  ]
  const known = new Set(['', ...classes.map(({ metadata }) => metadata?.name)])
  JSON.stringify(volumes, (key, value: unknown) => {
    if (CLASS_FIELDS.has(key)) known.add(String(value))
    return value
  })
  const onLab = (text: string, { key }: Place): string => {
    if (!CLASS_FIELDS.has(key) || known.has(text)) return text
    changes.push(
      `The lab has no StorageClass ${text}, so its claims get ${LAB_CLASS}, which makes each volume in the zone of its pod. If yours doesn't, add it to the manifests.`,
    )
    return LAB_CLASS
  }
  const objects = copies.map(({ object, origin }) => ({
    object: mapStrings(object, onLab),
    origin,
  }))
  const named = defaultClassOf(classes) ? objects : nameClass(objects, LAB_CLASS)
  if (!isDeepStrictEqual(named, objects)) {
    changes.push(
      `Some claims name no StorageClass, so on the lab they get ${LAB_CLASS}. EKS has no default class: name one in the manifests, or make one the default of your cluster.`,
    )
  }
  return { objects: named, changes: [...new Set(changes)] }
}

async function storageOf({ storage, core }: Cluster): Promise<LabStorage> {
  const [classes, nodes] = await Promise.all([storage.listStorageClass(), core.listNode()])
  const zones = new Set(nodes.items.flatMap((node) => zoneOfNode(node) ?? []))
  return { classes: classes.items, zones: [...zones].toSorted() }
}

function isClass(object: ManifestObject['object']): object is typeof object & V1StorageClass {
  return object.kind === 'StorageClass' && 'provisioner' in object
}

/** Keeps the binding mode and the number of allowed zones, because they decide where the data is. */
function useLabDriver(one: V1StorageClass, { classes, zones }: LabStorage): string[] {
  const { provisioner, allowedTopologies = [], metadata } = one
  const isThere = [...NEW_LAB.classes, ...classes].some((own) => own.provisioner === provisioner)
  if (isThere || provisioner === 'kubernetes.io/no-provisioner') return []
  const allowed = new Set([
    ...allowedTopologies
      .flatMap(({ matchLabelExpressions = [] }) => matchLabelExpressions)
      .flatMap(({ key, values }) => (key.endsWith('zone') ? values : [])),
    ...((one.parameters?.['zones'] ?? one.parameters?.['zone'])?.split(',') ?? []),
  ])
  const values = zones.slice(0, allowed.size)
  const term = { matchLabelExpressions: [{ key: 'topology.kubernetes.io/zone', values }] }
  one.provisioner = LAB_DRIVER
  one.parameters = { type: LAB_CLASS }
  one.allowedTopologies = values.length === 0 ? [] : [term]
  delete one.mountOptions
  const where = values.length === 0 ? '' : ` Its allowed zones become ${values.join(', ')}.`
  return [
    `On the lab, StorageClass ${metadata?.name} gets the driver ${LAB_DRIVER} in place of ${provisioner}, so each volume is in one zone.${where}`,
  ]
}
