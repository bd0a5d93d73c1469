import { scenario } from '../../fixtures/index.ts'

/** CloudNativePG promotes a standby, and then makes a new server with a copy of its data. */
scenario(
  'primary',
  {
    title:
      "after the loss of the primary's volume a standby takes over with every acknowledged write, and a new server replaces the lost one",
    tags: ['postgresql', 'durability'],
    needs: { zones: 3, capabilities: ['exec', 'cloudnative-pg'] },
    faults: ['lose-volume'],
    typicalSeconds: 280,
  },
  async ({ zones, postgresql, expect }) => {
    const primary = await postgresql.primary()
    const clients = await postgresql.underLoad(
      async () => {
        await postgresql.loseVolume(primary)
        await postgresql.untilFailedOver(primary)
      },
      { readShare: 0.2 },
    )
    await expect(postgresql).toReplicate()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveHadOnePrimary()
    await expect(clients).toHaveBeenAvailableIn(zones, {
      phase: 'during',
      of: 'writes',
      maxGapMs: 60_000,
    })
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'after' })
  },
)
