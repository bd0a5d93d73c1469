import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../../lib/base/std/installation.ts'
import { loadManifests } from '../../../lib/cluster/manifests/manifests.ts'
import type { ManifestObject } from '../../../lib/cluster/manifests/manifest-object.ts'
import { inOneRack, unevenly } from './table-racks.ts'

const manifests = await loadManifests(`${INSTALL_ROOT}/manifests/cassandra-zone-aware`)
const textOf = (objects: readonly ManifestObject[]): string => JSON.stringify(objects)

test('one rack: the zone is found out and not used', () => {
  const after = textOf(inOneRack(manifests))
  expect(after).toContain('CASSANDRA_RACK=rack1')
  expect(after.replace('CASSANDRA_RACK=rack1', 'CASSANDRA_RACK=$(cat /topology/zone)')).toBe(
    textOf(manifests),
  )
})

test('unevenly: the pods still have to be in three zones, and three of them may crowd', () => {
  const [before, after] = [textOf(manifests), textOf(unevenly(manifests))]
  expect(before).toContain('"maxSkew":1,"minDomains":3')
  expect(after).toContain('"maxSkew":3,"minDomains":3')
  expect(after.match(/maxSkew/g)).toHaveLength(1)
  expect(after).toContain('"values":["us-east-1a"]')
  expect(after).toContain('"requests":{"cpu":"500m","memory":"768Mi"}')
})
