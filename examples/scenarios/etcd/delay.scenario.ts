import { scenario } from 'zonefall'

/** Only the lab can delay packets. Other targets skip this scenario. */
scenario(
  'leader',
  {
    title: "clients are served with 200 ms more to the leader's zone",
    faults: ['zone-delay'],
    typicalSeconds: 60,
  },
  async ({ database, zones, faults, expect }) => {
    const clients = await database.clientsInEveryZone()
    await clients.start()
    await clients.untilServed({ operations: 50 })
    const leader = await database.primary()
    const delay = await faults.delayZone(leader.zone, { latencyMs: 200 })
    await expect(clients).toGoOnIn(zones, { operations: 200 })
    await delay.heal()
    await expect(database).toBeHealthy()
    await clients.untilSteady()
    await clients.stop()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailableIn(zones, { maxGapMs: 5000 })
  },
)
