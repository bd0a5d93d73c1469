import { isRecord } from '../../base/std/fields.ts'
import { operatorOfGroup } from './operator-objects.ts'

/** Fields whose keys a person chooses. In these, null means an empty text. */
export const TEXTS: ReadonlySet<string> = new Set([
  'annotations',
  'binaryData',
  'data',
  'labels',
  'matchLabels',
  'nodeSelector',
  'parameters',
  'stringData',
])

/**
 * Removes fields that are null. For Kubernetes, `replicas:` without a value means no `replicas`.
 * So it is for the operators that zonefall knows. Other resources lose only those of their metadata, because null may have a meaning elsewhere.
 */
export function withoutNulls(object: unknown): unknown {
  if (isRecord(object) && operatorOfGroup(object['apiVersion'])) {
    return JSON.parse(JSON.stringify(object), (_key, value: unknown) => value ?? undefined)
  }
  if (!isRecord(object)) return object
  if (isKubernetesOwn(object['apiVersion'])) return clean(object, '')
  return { ...object, metadata: clean(object['metadata'], '') }
}

function clean(value: unknown, key: string): unknown {
  if (Array.isArray(value)) return value.map((item) => clean(item, key))
  if (!isRecord(value)) return value
  const isOfTexts = TEXTS.has(key)
  return Object.fromEntries(
    Object.entries(value).flatMap(([name, item]) => {
      if (item === null) return isOfTexts ? [[name, '']] : []
      return [[name, isOfTexts ? item : clean(item, name)]]
    }),
  )
}

/**
 * Whether an API version belongs to Kubernetes itself: `v1`, `apps/v1`, `storage.k8s.io/v1`.
 * Definitions of other resources don't count, because their fields may have any names.
 */
export function isKubernetesOwn(apiVersion: unknown): boolean {
  if (typeof apiVersion !== 'string') return false
  const [group = '', version] = apiVersion.split('/')
  if (group === 'apiextensions.k8s.io') return false
  return version === undefined || !group.includes('.') || group.endsWith('.k8s.io')
}

/** All texts in a value, without the names of its fields. */
export function textsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value]
  const inner = isRecord(value) ? Object.values(value) : value
  return Array.isArray(inner) ? inner.flatMap((item: unknown) => textsIn(item)) : []
}
