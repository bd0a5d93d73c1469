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
  async ({ postgresql, faults, expect }) => {
    const primary = await postgresql.primary()
    const clients = await postgresql.underLoad(
      async () => {
        expect(await faults.drainZone(primary.zone)).toHaveEvicted(primary)
        await postgresql.untilFailedOver(primary)
      },
      { readShare: 0.2 },
    )
    await expect(postgresql).toReplicate()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveHadOnePrimary()
    await expect(clients).toHaveBeenAvailable({ of: 'writes', maxGapMs: 45_000 })
    await expect(clients).toHaveBeenAvailable({ phase: 'after' })
  },
)
