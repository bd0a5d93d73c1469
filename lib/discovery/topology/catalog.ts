import { setOperatorObjects } from '../../cluster/manifests/operator-objects.ts'
import { setStockImages } from '../server-config/ignored-variables.ts'
import { imageOf } from '../server-config/pod-config.ts'
import type { CustomResource, Operator, Product, System } from './system.ts'

let systems: readonly System[] | undefined

/** Makes zonefall's own systems known in this process. The core imports none of them. */
export function setSystems(all: readonly System[]): void {
  systems = all
  setStockImages(all.flatMap(({ stockImage }) => stockImage ?? []))
  setOperatorObjects(allOperators().flatMap(({ objects }) => objects ?? []))
}

export function allSystems(): readonly System[] {
  // With an empty list, checks of a database would be skipped without a word.
  if (!systems) throw new Error('This process has not called setBuiltInDatabases.')
  return systems
}

export function allOperators(): Operator[] {
  return allSystems().flatMap(({ operators = [] }) => operators)
}

/** Undefined unless zonefall can foresee the pods that an operator makes of such an object. */
export function resourceOf(object: {
  readonly apiVersion?: string
  readonly kind?: string
}): CustomResource | undefined {
  if (!object.apiVersion?.includes('.')) return undefined
  return allOperators()
    .flatMap(({ resources = [] }) => resources)
    .find(({ apiVersion, kind }) => apiVersion === object.apiVersion && kind === object.kind)
}

/** Clusters of Kubernetes, of disks and of compute jobs. An unknown kind may still be a database. */
const NO_DATABASE =
  /^(\w*Managed|Hosted|GitOps|AWS|Azure|GCP|VSphere|OpenStack|Docker|Metal3|LVM|Storage|Ceph|DataScience|Ray|Dask)Cluster$/i

/** Whether operators describe a database by objects of this kind. */
export function isDatabaseKind(kind: string): boolean {
  const prefix = `${kind.toLowerCase()}.`
  return (
    (/(Cluster|Datacenter|Installation)$/i.test(kind) && !NO_DATABASE.test(kind)) ||
    identify(kind.toLowerCase()) !== undefined ||
    allOperators().some(({ kinds = {} }) =>
      Object.keys(kinds).some((known) => known.toLowerCase().startsWith(prefix)),
    )
  )
}

/** What an image is. Every command asks here. */
export function identify(image: string): { system: System; product?: Product } | undefined {
  const name = imageOf({ image })
  for (const system of allSystems()) {
    const product = system.products.find((one) => one.image.test(name) || one.folder?.test(image))
    if (product) return { system, product }
    if (system.witnessImage?.test(name)) return { system }
  }
  return undefined
}

/** The system of an image, if zonefall knows how it replicates. */
export function systemOfImage({ image = '' }: { readonly image?: string }): System | undefined {
  const system = identify(image)?.system
  return system?.modes ? system : undefined
}
