import { scenario } from '../../fixtures/index.ts'

/**
 * Each commit waits until a standby has it, so the loss of the primary's zone loses nothing that was
 * acknowledged. The other standby must follow the new primary before anybody can commit again.
 */
scenario(
  'primary',
  {
    title:
      "after the loss of the primary's zone a standby takes over with every acknowledged write",
    tags: ['postgresql', 'zone', 'durability'],
    needs: { zones: 3, capabilities: ['exec', 'outage', 'cloudnative-pg'] },
    faults: ['zone-outage'],
    typicalSeconds: 300,
  },
  async ({ zones, postgresql, faults, expect }) => {
    const primary = await postgresql.primaryInZone({ ofOperator: false })
    const others = zones.filter(({ name }) => name !== primary.zone)
    const clients = await postgresql.clientsInEveryZone({ workload: 'set', readShare: 0.2 })
    await clients.start()
    await clients.untilServed({ operations: 100 })

    const outage = await faults.zoneOutage(primary.zone)
    await postgresql.untilFailedOver(primary)
    await clients.untilServed({ operations: 100, zones: others })

    await outage.heal()
    await expect(postgresql).toReplicate()
    await clients.untilServed({ operations: 100 })
    await clients.untilSteady({ zones: others, of: 'writes' })
    await clients.stop()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveHadOnePrimary()
    await expect(clients).toHaveBeenAvailableIn(others, {
      of: 'writes',
      maxGapMs: 150_000,
    })
    await expect(clients).toHaveBeenAvailableIn(others, { phase: 'after' })
  },
)
