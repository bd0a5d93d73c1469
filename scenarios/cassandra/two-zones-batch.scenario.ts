import { scenario } from '../../fixtures/index.ts'

/**
 * The outage of `cassandra/two-zones` with `CASSANDRA_COMMITLOG_SYNC=batch`: a write is
 * acknowledged only after the commit log is synced.
 */
scenario(
  'no-loss',
  {
    title: 'with CASSANDRA_COMMITLOG_SYNC=batch an outage of two zones loses no acknowledged write',
    tags: ['cassandra', 'ec2', 'zone', 'durability'],
    tier: 'full',
    needs: { zones: 3, capabilities: ['exec', 'ec2', 'commit-log-sync'] },
    faults: ['two-zone-outage'],
    env: { CASSANDRA_COMMITLOG_SYNC: 'batch' },
    typicalSeconds: 280,
  },
  async ({ zones, cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const [first, second] = [await cassandra.pod(0), await cassandra.pod(1)]
    const clients = await cassandra.underLoad(
      async () => {
        await faults.multiZoneOutage([first.zone, second.zone])
        await expect(regions).toBeRefusedAt('QUORUM')
      },
      { downUntilHeal: true },
    )
    await expect(cassandra).toBeUpAndNormal()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailableIn(zones, {
      phase: 'after',
      of: 'writes',
      minRatio: 0,
    })
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
  },
)
