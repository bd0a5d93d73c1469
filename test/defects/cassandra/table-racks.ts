import type { Defect, DefectRun } from '../defect.ts'
import type { ManifestObject } from '../../../lib/cluster/manifests/manifest-object.ts'

/** Defects for the scenarios of racks. */
export const RACK_DEFECTS: readonly Defect[] = [
  {
    name: 'rack-not-the-zone',
    defect: 'All nodes are in one rack, whatever zone their pods are in.',
    seams: { manifests: inOneRack },
    isDeployed: true,
    red: {
      id: 'cassandra-zone-aware/zone-outage/placement',
      errorClass: 'PlacementError',
      reason: /cassandra-0 is in rack rack1, not in its zone us-east-1/,
    },
  },
  {
    name: 'racks-not-used',
    defect: 'The nodes are in racks, and the keyspaces have SimpleStrategy, which heeds none.',
    seams: { usesRacks: false },
    red: {
      id: 'cassandra-zone-aware/zone-outage/quorum',
      errorClass: 'AvailabilityError',
      reason: /^Without us-east-1. [1-9]\d* of 300 keys .* lost their quorum/,
    },
  },
  {
    name: 'quorum-not-asked-for',
    defect: 'What is asked at QUORUM goes out at ONE, so that keys without a quorum are served.',
    seams: { consistency: () => 'ONE' },
    red: {
      id: 'cassandra/one-rack/quorum',
      errorClass: 'AvailabilityError',
      reason: /^Without us-east-1. [1-9]\d* of 300 keys .* were served that have no quorum/,
    },
  },
]

/** Each defect has its own run, because a ring of six is deployed for it. */
export const RACK_RUNS: readonly DefectRun[] = [
  {
    suite: 'long',
    defects: ['rack-not-the-zone'],
    run: ['cassandra-zone-aware/zone-outage/placement'],
  },
  { suite: 'long', defects: ['racks-not-used'], run: ['cassandra-zone-aware/zone-outage/quorum'] },
  {
    suite: 'long',
    defects: ['quorum-not-asked-for'],
    run: ['cassandra/one-rack/quorum'],
    holdSeconds: 5,
  },
]

/** Puts every node in the default rack of Cassandra's image, instead of the configured one. */
export function inOneRack(objects: readonly ManifestObject[]): readonly ManifestObject[] {
  return changeSets(objects, (text) => text.replace('$(cat /topology/zone)', 'rack1'))
}

function changeSets(
  objects: readonly ManifestObject[],
  change: (text: string) => string,
): readonly ManifestObject[] {
  return objects.map((item) => {
    if (item.object.kind !== 'StatefulSet') return item
    const text = change(JSON.stringify(item.object))
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- as it was, but for the change
    return { ...item, object: JSON.parse(text) as ManifestObject['object'] }
  })
}
