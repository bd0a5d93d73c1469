import { isDeepStrictEqual } from 'node:util'
import { AMD64, ARM64, HOST_ARCHITECTURE as LAB } from '../../../base/model/architectures.ts'
import type { Adapted } from '../adapt/for-test.ts'
import type { ManifestObject } from '../manifest-object.ts'
import { mapObjects } from './map-objects.ts'

const KEYS: readonly unknown[] = ['kubernetes.io/arch', 'beta.kubernetes.io/arch']

const OTHER = LAB === AMD64 ? ARM64 : AMD64

/** Lets pods for the other architecture run on the lab. A kubelet resets this label, so no node can stand in. */
export function withLabArchitecture(given: readonly ManifestObject[]): Adapted {
  let isChanged = false
  const objects = mapObjects(given, (item) => {
    const changed = forLab(item)
    isChanged ||= changed !== item
    return changed
  })
  const change = `The pods ask for ${OTHER.name}, and the lab is ${LAB.title}. The answer doesn't prove in which zones your cluster has such nodes.`
  return { objects, changes: isChanged ? [change] : [] }
}

function forLab(item: object): object {
  const entries = Object.entries(item)
  const selected = entries.filter(([key, value]) => KEYS.includes(key) && value === OTHER.name)
  if (selected.length > 0)
    return { ...item, ...Object.fromEntries(selected.map(([key]) => [key, LAB.name])) }
  const isDemand = KEYS.some((key) =>
    isDeepStrictEqual(item, { key, operator: 'In', values: [OTHER.name] }),
  )
  return isDemand ? { ...item, values: [LAB.name] } : item
}
