import { beforeAll, scenario } from 'zonefall'

beforeAll(async ({ cassandra }) => {
  await cassandra.query(
    "CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': 3}",
  )
  await cassandra.query(
    'CREATE TABLE IF NOT EXISTS shop.orders (customer bigint, id timeuuid, state text, PRIMARY KEY (customer, id))',
  )
})

/** The shop's own lightweight transaction is the load. */
const statements = {
  write: "INSERT INTO shop.orders (customer, id, state) VALUES (:key, :id, 'new') IF NOT EXISTS",
  read: 'SELECT id FROM shop.orders WHERE customer = :key',
  keyType: 'bigint',
  idType: 'uuid',
} as const

scenario(
  'crash',
  { title: 'no order is lost when a node crashes', faults: ['kill-process'], typicalSeconds: 180 },
  async ({ cassandra, faults, expect }) => {
    const clients = await cassandra.underLoad(
      async () => {
        await faults.killProcess(await cassandra.pod(1))
      },
      { statements, consistency: 'LOCAL_QUORUM', ratePerSecond: 8, readShare: 0.2 },
    )
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable({ maxOutageMs: 60_000 })
  },
)
