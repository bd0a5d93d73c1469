import type { V1PersistentVolume, V1StorageClass } from '@kubernetes/client-node'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { claimNameOf } from '../../../cluster/manifests/workload/workload.ts'
import { type AdoptionObject, adoptionObjects } from '../../../migrate/adoption-objects.ts'
import type { Adoption } from '../../../runner/scenario/deployment/adoption.ts'
import { changeStatefulSet } from '../../../runner/scenario/deployment/change-stateful-set.ts'
import type { Copies } from '../../../migrate/copies.ts'

/**
 * Mistakes that people make when they move volumes into a StatefulSet by hand. The mistakes with
 * volumes and claims change the objects that `zonefall migrate` would make for the copies.
 */

type Change = Adoption['change']

/** The correct volumes and claims. */
export const volumesAndClaims = ({ plan, volumeIds }: Copies): AdoptionObject[] =>
  adoptionObjects(plan, volumeIds)

/** The first volume may be used anywhere. */
export function withoutAffinity(copies: Copies): AdoptionObject[] {
  return withFirstVolume(copies, (spec) => {
    delete spec.nodeAffinity
  })
}

/** The first volume is said to be in another zone than it is in. */
export function inZone(copies: Copies, zone: string): AdoptionObject[] {
  return withFirstVolume(copies, (spec) => {
    const [term] = spec.nodeAffinity?.required?.nodeSelectorTerms ?? []
    for (const expression of term?.matchExpressions ?? []) expression.values = [zone]
  })
}

/** The first volume is deleted with its claim. */
export function deletedWithItsClaim(copies: Copies): AdoptionObject[] {
  return withFirstVolume(copies, (spec) => {
    spec.persistentVolumeReclaimPolicy = 'Delete'
  })
}

/**
 * The first persistent volume names another EBS volume: one of a legacy machine, or one that
 * doesn't exist.
 */
export function ofVolume(copies: Copies, volumeId: string): AdoptionObject[] {
  return withFirstVolume(copies, (spec) => {
    if (spec.csi) spec.csi.volumeHandle = volumeId
  })
}

/**
 * The first claim leads to the second node's copy, and the second claim to the first node's. Each
 * stays in its own zone.
 */
export function swapped(copies: Copies): AdoptionObject[] {
  return volumesAndClaims(withSwappedCopies(copies))
}

/** The same mistake, made in the copies before any object is made from them. */
export function withSwappedCopies(copies: Copies): Copies {
  const { plan, volumeIds } = copies
  const [first, second, ...others] = plan.nodes
  const [firstId, secondId, ...otherIds] = volumeIds
  if (!first || !second || firstId === undefined || secondId === undefined) return copies
  const swap = [
    { ...first, zone: second.zone },
    { ...second, zone: first.zone },
  ]
  return {
    ...copies,
    plan: { ...plan, nodes: [...swap, ...others] },
    volumeIds: [secondId, firstId, ...otherIds],
  }
}

/** The claims have the name of another template than the StatefulSet's. */
export function forTemplate(copies: Copies, template: string): AdoptionObject[] {
  const { plan } = copies
  const nodes = plan.nodes.map((node) => ({
    ...node,
    claim: claimNameOf(plan, template, node.index),
  }))
  return volumesAndClaims({ ...copies, plan: { ...plan, nodes } })
}

/** The StatefulSet's template has another name than the one in the claims. */
export function templateNamed(name: string): Change {
  return changeStatefulSet(({ spec }) => {
    const [template] = spec?.volumeClaimTemplates ?? []
    const [container] = spec?.template.spec?.containers ?? []
    const [mount] = container?.volumeMounts ?? []
    if (template?.metadata) template.metadata.name = name
    if (mount) mount.name = name
  })
}

/** The same mistake, with a StorageClass that makes a new volume for a claim without one. */
export function templateNamedAndProvisioned(name: string): Change {
  const rename = templateNamed(name)
  return (objects) => rename(objects).map((item) => (isClass(item) ? provisioning(item) : item))
}

/** A setting of the database doesn't fit its data. */
export function setting(variable: string, value: string): Change {
  return changeStatefulSet(({ spec }) => {
    const [container] = spec?.template.spec?.containers ?? []
    for (const one of container?.env ?? []) if (one.name === variable) one.value = value
  })
}

/** The StatefulSet's number of pods differs from the number of nodes. */
export function replicas(count: number): Change {
  return changeStatefulSet(({ spec }) => {
    if (spec) spec.replicas = count
  })
}

/** The template asks for more storage than a copy has. */
export function requesting(storage: string): Change {
  return changeStatefulSet(({ spec }) => {
    const requests = spec?.volumeClaimTemplates?.[0]?.spec?.resources?.requests
    if (requests) requests['storage'] = storage
  })
}

function withFirstVolume(
  copies: Copies,
  change: (spec: NonNullable<V1PersistentVolume['spec']>) => void,
): AdoptionObject[] {
  const objects = volumesAndClaims(copies)
  const first = objects.find(({ kind }) => kind === 'PersistentVolume')
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- its kind says so
  const { spec } = (first ?? {}) as V1PersistentVolume
  if (spec) change(spec)
  return objects
}

const isClass = ({ object }: ManifestObject): boolean => object.kind === 'StorageClass'

function provisioning(item: ManifestObject): ManifestObject {
  const copy = structuredClone(item)
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- its kind says so
  const made = copy.object as V1StorageClass
  made.provisioner = 'ebs.csi.aws.com'
  made.reclaimPolicy = 'Delete'
  return copy
}
