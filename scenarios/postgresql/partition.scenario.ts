import { scenario } from '../../fixtures/index.ts'

/**
 * The primary's zone is cut off from the others, but has power. The primary goes on with the clients
 * of its own zone until it notices that it is alone. A standby takes over later. The writes
 * that it took alone are lost.
 */
scenario(
  'primary',
  {
    title:
      'a primary that is cut off stops before a standby takes over, and loses the writes that no standby got',
    tags: ['postgresql', 'zone', 'partition'],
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
    await expect(clients).toHaveHadOnePrimary()
    await expect(clients).toHaveTheirLossMeasured()
    await expect(clients).toHaveBeenAvailableIn(zones, {
      phase: 'after',
      of: 'writes',
      minRatio: 0,
    })
  },
)
