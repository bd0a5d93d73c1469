import { expect, test } from 'vitest'
import { withStandIns } from '../../runner/preflight/stand-ins.ts'

test('only on the lab, a datacenter starts without the seeds of others', async () => {
  const spec = { size: 3, additionalSeeds: ['192.0.2.7'] }
  const object = {
    apiVersion: 'cassandra.datastax.com/v1beta1',
    kind: 'CassandraDatacenter',
    metadata: { name: 'dc' },
    spec,
  }
  const given = [{ object, origin: 'dc.yaml' }]
  const { objects, changes } = await withStandIns(given, { kind: 'lab' })
  expect(objects[0]?.object).toHaveProperty('spec', { size: 3 })
  expect(changes).toContainEqual(expect.stringContaining('additionalSeeds'))
  expect(JSON.stringify(await withStandIns(given, { kind: 'eks' }))).toContain('192.0.2.7')
})
