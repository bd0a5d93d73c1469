import { expect, test } from 'vitest'
import { shippedManifests, UNNAMED } from '../../lib/project/manifests.ts'
import { nameManifests } from '../../lib/plan/check-options.ts'

test("settings under the database's name are not silently ignored for another setup", async () => {
  const path = shippedManifests('patroni')
  const named = (setup: string): Promise<unknown> =>
    nameManifests({ [UNNAMED]: path }, [], { databases: { [setup]: { writesTo: 'pooler' } } })
  await expect(named('postgresql')).rejects.toThrow("databases.postgresql doesn't apply")
  await expect(named('patroni')).resolves.toEqual({ patroni: path })
})
