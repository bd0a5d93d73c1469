/** The test gives this etcd a readiness probe that fails on every member while any member is away. */
import { scenario, type ScenarioFixtures } from '../../../../fixtures/index.ts'

async function cordonFollower({ database, faults }: Pick<ScenarioFixtures, 'database' | 'faults'>) {
  const leader = await database.primary()
  const victim = (await database.pods()).find(({ name }) => name !== leader.name)!
  const cordon = await faults.cordonZone(victim.zone)
  await victim.delete()
  return cordon
}

const declared = ['cordon-zone', 'delete-pod'] as const

scenario(
  'own-heal',
  { title: 'a short cordon does no harm', faults: declared },
  async ({ database, faults, expect }) => {
    const clients = await database.underLoad(async () =>
      (await cordonFollower({ database, faults })).heal(),
    )
    await expect(clients).toHaveLostNothing()
  },
)

scenario(
  'held',
  { title: 'a cordon does no harm', faults: declared },
  async ({ database, faults, expect }) => {
    const clients = await database.underLoad(() => cordonFollower({ database, faults }), {
      waitSeconds: 20,
    })
    await expect(clients).toHaveBeenAvailable({ maxOutageMs: 150_000 })
  },
)
