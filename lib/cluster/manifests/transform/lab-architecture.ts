import { isDeepStrictEqual } from 'node:util'
import type { Adapted } from '../adapt/for-test.ts'
import type { ManifestObject } from '../manifest-object.ts'
import { mapObjects } from './map-objects.ts'

const KEYS: readonly unknown[] = ['kubernetes.io/arch', 'beta.kubernetes.io/arch']

/** Lets pods for Arm run on the lab. A kubelet resets this label, so no node can stand in. */
export function withLabArchitecture(given: readonly ManifestObject[]): Adapted {
  let isChanged = false
  const objects = mapObjects(given, (item) => {
    const changed = forX86(item)
    isChanged ||= changed !== item
    return changed
  })
  const change =
    "The pods ask for arm64, and the lab is x86-64. The answer doesn't prove in which zones your cluster has such nodes."
  return { objects, changes: isChanged ? [change] : [] }
}

function forX86(item: object): object {
  const entries = Object.entries(item)
  const selected = entries.filter(([key, value]) => KEYS.includes(key) && value === 'arm64')
  if (selected.length > 0)
    return { ...item, ...Object.fromEntries(selected.map(([key]) => [key, 'amd64'])) }
  const isDemand = KEYS.some((key) =>
    isDeepStrictEqual(item, { key, operator: 'In', values: ['arm64'] }),
  )
  return isDemand ? { ...item, values: ['amd64'] } : item
}
