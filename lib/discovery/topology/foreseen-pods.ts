import { z } from 'zod'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { allOperators } from './catalog.ts'
import type { Outline, PodGroup } from './outline.ts'
import type { Operator } from './system.ts'

type CustomObject = ManifestObject['object']

export interface Foreseen {
  /** The name of the image of the product that the operator makes. */
  readonly product: string
  /** Empty if the operator's record reads none, or if the object has a `problem`. */
  readonly outlines: readonly Outline[]
  readonly problem?: string
  readonly operator?: Operator | undefined
}

/** The servers that an operator will make of an object; undefined for a kind that no record has. */
export function foreseenPods(
  object: CustomObject,
  all: readonly CustomObject[],
): Foreseen | undefined {
  const kind = `${object.kind}.${object.apiVersion?.split('/')[0]}`
  const operator = allOperators().find(({ kinds }) => kinds?.[kind])
  const product = operator?.kinds?.[kind]
  if (product === undefined) return undefined
  const { namespace } = object.metadata
  const beside = all.filter(
    (one) =>
      one !== object &&
      one.apiVersion?.split('/')[0] === object.apiVersion?.split('/')[0] &&
      (!namespace || (one.metadata.namespace || namespace) === namespace),
  )
  try {
    return {
      product,
      operator,
      outlines: operator?.outlines?.(asStored(object), beside.map(asStored)) ?? [],
    }
  } catch (error) {
    if (!(error instanceof z.ZodError)) throw error
    const [problem = ''] = error.issues.map(
      ({ path, message }) => `${z.core.toDotPath(path)}: ${message}`,
    )
    return { product, outlines: [], problem }
  }
}

/** The API server drops nulls. */
function asStored(object: CustomObject): CustomObject {
  return JSON.parse(JSON.stringify(object), (_key, value: unknown) => value ?? undefined)
}

/** A StatefulSet that would make the same pods. It is only for reading. */
export function asStatefulSet(group: PodGroup, metadata: CustomObject['metadata']): CustomObject {
  const { count, labels, nodeSelector, affinity, topologySpreadConstraints, resources } = group
  const containers = [{ name: 'server', resources }]
  const spec = {
    replicas: count,
    template: {
      metadata: { labels },
      spec: { containers, nodeSelector, affinity, topologySpreadConstraints },
    },
    volumeClaimTemplates: [
      { metadata: { name: 'data' }, spec: { storageClassName: group.storageClass } },
    ],
  }
  const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec }
  return asStored(set)
}
