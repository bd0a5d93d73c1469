import { scenario } from '../../fixtures/index.ts'

/**
 * A primary that is cut off from its standbys can't commit, so it takes nothing that would be lost
 * when a standby takes over.
 */
scenario(
  'primary',
  {
    title: 'a primary that is cut off from its standbys acknowledges nothing that is lost later',
    tags: ['postgresql', 'zone', 'partition', 'durability'],
    needs: { zones: 3, capabilities: ['exec', 'nacl', 'cloudnative-pg'] },
    faults: ['zone-partition'],
    typicalSeconds: 300,
  },
  async ({ zones, postgresql, faults, expect }) => {
    const primary = await postgresql.primaryInZone({ ofOperator: false })
    const others = zones.filter(({ name }) => name !== primary.zone)
    const clients = await postgresql.underLoad(
      async (running) => {
        await faults.partitionZone(primary.zone)
        await postgresql.untilFailedOver(primary)
        await running.untilServed({ operations: 100, zones: others })
      },
      { readShare: 0.2 },
    )
    await expect(postgresql).toReplicate()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveHadOnePrimary()
    await expect(clients).toHaveBeenAvailableIn(zones, {
      phase: 'after',
      of: 'writes',
      minRatio: 0,
    })
  },
)
