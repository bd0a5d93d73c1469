import { scenario } from 'zonefall'

/** Drains the zones in turn, as an upgrade of the nodes does. */
scenario(
  'in-turn',
  {
    title: 'clients are served while each zone is drained',
    faults: ['drain-zone'],
    typicalSeconds: 120,
  },
  async ({ database, zones, faults, expect }) => {
    const clients = await database.clientsInEveryZone()
    await clients.start()
    for (const zone of zones) {
      await clients.untilServed({ operations: 50 })
      const drain = await faults.drainZone(zone.name)
      await expect(clients).toGoOnIn(zones, { operations: 100 })
      await drain.heal()
      await expect(database).toBeHealthy()
    }
    await clients.untilSteady()
    await clients.stop()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailableIn(zones, {
      of: 'writes',
      maxGapMs: 10_000,
    })
  },
)
