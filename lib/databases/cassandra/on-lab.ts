import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import type { OnLab, WithStandIns } from '../../cluster/manifests/stand-ins/stand-in.ts'
import {
  holdersOf,
  memoryLimitOf,
  MIB,
  settingsText,
  titleOf,
} from '../../cluster/manifests/stand-ins/workloads.ts'
import { withoutOutsideSeeds } from './outside-seeds.ts'
import { serverIn, withStandInSnitch } from './stand-in-snitch.ts'

export const CASSANDRA_ON_LAB: OnLab = {
  sizes: [
    { name: /(?:max|initial)_heap_size|heap_(?:max|initial)_size|\bheapSize|CASSANDRA_MAX_HEAP/ },
    { name: /HEAP_NEWSIZE|heap_size_young_generation|heapNewGenSize/, part: 1 / 2 },
    { name: /memtable_(?:off)?heap_space(?:_in_mb)?/, part: 1 / 2, unitBytes: MIB },
  ],
  standIns: [withFixedHeap, withStandInSnitch, withoutOutsideSeeds],
}

/** Cassandra's own script assigns MAX_HEAP_SIZE too, but never a number. */
const SETS_HEAP = /name: MAX_HEAP_SIZE$|MAX_HEAP_SIZE(: |=["']?\d)|-Xmx\d|RAMPercentage/m

/** Without a setting, each server takes up to half of the whole machine. */
function withFixedHeap(given: readonly ManifestObject[], shareMiB: number): WithStandIns {
  const objects = structuredClone(given)
  const heapMiB = Math.min(shareMiB, 1024)
  const changes = objects.flatMap((one) => {
    const { container } = serverIn(one) ?? {}
    if (!container || memoryLimitOf(container) <= shareMiB * MIB) return []
    if (SETS_HEAP.test(settingsText([one, ...holdersOf(one.object, objects)]))) return []
    container.env = [
      { name: 'MAX_HEAP_SIZE', value: `${heapMiB}M` },
      { name: 'HEAP_NEWSIZE', value: `${heapMiB / 4}M` },
      ...(container.env ?? []),
    ]
    return `${titleOf(one)} lets Cassandra size its heap by the machine, so the run sets MAX_HEAP_SIZE to ${heapMiB}M. The answer doesn't prove capacity, or that the automatic heap fits your memory limit.`
  })
  return { objects, changes }
}
