import { scenario } from '../../fixtures/index.ts'

/**
 * More zones fail than QUORUM can miss. By default Cassandra syncs its commit log every 10 s, so
 * rows are lost that two replicas had acknowledged but not yet synced. The report says how many; no
 * number makes the scenario fail.
 */
const needs = { zones: 3, capabilities: ['exec', 'ec2'] } as const
const tags = ['cassandra', 'ec2', 'zone', 'durability'] as const

scenario(
  'quorum',
  {
    title: 'during an outage of two zones QUORUM is refused and ONE still works',
    tags,
    needs,
    faults: ['two-zone-outage'],
    typicalSeconds: 280,
  },
  async ({ zones, cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const [first, second] = [await cassandra.pod(1), await cassandra.pod(2)]
    const clients = await cassandra.underLoad(
      async () => {
        await faults.multiZoneOutage([first.zone, second.zone])
        await expect(regions).toBeRefusedAt('QUORUM')
        await expect(regions).toReadBack({ consistency: 'ONE' })
      },
      { downUntilHeal: true },
    )
    await expect(cassandra).toBeUpAndNormal()
    await expect(clients).toHaveTheirLossMeasured()
    await expect(clients).toHaveBeenAvailableIn(zones, {
      phase: 'after',
      of: 'writes',
      minRatio: 0,
    })
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
  },
)

scenario(
  'all-zones',
  {
    title:
      'the ring recovers from an outage of all zones, and the lost acknowledged writes are counted',
    tags,
    tier: 'full',
    needs,
    faults: ['two-zone-outage'],
    typicalSeconds: 280,
  },
  async ({ zones, cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const clients = await cassandra.underLoad(
      () => faults.multiZoneOutage(zones.map(({ name }) => name)),
      { downUntilHeal: true },
    )
    await expect(cassandra).toBeUpAndNormal()
    await expect(clients).toHaveTheirLossMeasured()
    await expect(clients).toHaveBeenAvailableIn(zones, {
      phase: 'after',
      of: 'writes',
      minRatio: 0,
    })
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
  },
)
