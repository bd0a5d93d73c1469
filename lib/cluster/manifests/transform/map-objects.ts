import type { V1PodSpec } from '@kubernetes/client-node'

/** Copies a value, and replaces each object in it by the result of `change`, the innermost first. */
export function mapObjects<Value>(value: Value, change: (item: object) => object): Value {
  if (Array.isArray(value)) {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- of what it was before
    return value.map((item: unknown) => mapObjects(item, change)) as Value
  }
  if (typeof value !== 'object' || value === null) return value
  const copy = Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, mapObjects<unknown>(item, change)]),
  )
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- with the same members
  return change(copy) as Value
}

/**
 * Whether an object in a manifest is the spec of a pod. Everything with a list of containers counts
 * as one: in a pod, a template or a job's template.
 */
export function isPodSpec(value: object): value is V1PodSpec {
  return (
    'containers' in value &&
    Array.isArray(value.containers) &&
    value.containers.every((item: unknown) => typeof item === 'object' && item !== null)
  )
}
