import { scenario } from '../../fixtures/index.ts'

/**
 * Nodes are drained for every update of a cluster. A disruption budget protects the primary until
 * CloudNativePG has moved it to another zone.
 */
scenario(
  'primary',
  {
    title:
      "a drain of the primary's zone waits until another server is the primary, and loses no acknowledged write",
    tags: ['postgresql', 'scheduling', 'durability'],
    needs: { zones: 3, capabilities: ['exec', 'cloudnative-pg'] },
    faults: ['drain-zone'],
    typicalSeconds: 240,
  },
  async ({ zones, postgresql, faults, expect }) => {
    const primary = await postgresql.primary()
    const others = zones.filter(({ name }) => name !== primary.zone)
    const clients = await postgresql.clientsInEveryZone({ workload: 'set', readShare: 0.2 })
    await clients.start()
    await clients.untilServed({ operations: 100 })

    const drained = await faults.drainZone(primary.zone)
    expect(drained).toHaveEvicted(primary)
    await postgresql.untilFailedOver(primary)
    await clients.untilServed({ operations: 100, zones: others })

    await drained.heal()
    await expect(postgresql).toReplicate()
    await clients.untilServed({ operations: 100 })
    await clients.untilSteady({ of: 'writes' })
    await clients.stop()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveHadOnePrimary()
    await expect(clients).toHaveBeenAvailableIn(zones, {
      of: 'writes',
      maxGapMs: 45_000,
    })
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'after' })
  },
)
