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
  async ({ postgresql, faults, expect }) => {
    const primary = await postgresql.primaryInZone({ ofOperator: false })
    const clients = await postgresql.underLoad(
      async () => {
        await faults.zoneOutage(primary.zone)
        await postgresql.untilFailedOver(primary)
      },
      { readShare: 0.2 },
    )
    await expect(postgresql).toReplicate()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveHadOnePrimary()
    await expect(clients).toHaveBeenAvailable({ of: 'writes', maxGapMs: 150_000 })
    await expect(clients).toHaveBeenAvailable({ phase: 'after' })
  },
)
