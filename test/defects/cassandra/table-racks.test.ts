import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../../lib/base/std/installation.ts'
import { loadManifests } from '../../../lib/cluster/manifests/manifests.ts'
import type { ManifestObject } from '../../../lib/cluster/manifests/manifest-object.ts'
import { inOneRack } from './table-racks.ts'

const manifests = await loadManifests(`${INSTALL_ROOT}/manifests/cassandra-zone-aware`)
const textOf = (objects: readonly ManifestObject[]): string => JSON.stringify(objects)

test('one rack: the zone is found out and not used', () => {
  const after = textOf(inOneRack(manifests))
  expect(after).toContain('CASSANDRA_RACK=rack1')
  expect(after.replace('CASSANDRA_RACK=rack1', 'CASSANDRA_RACK=$(cat /topology/zone)')).toBe(
    textOf(manifests),
  )
})
