import { scenario } from '../../fixtures/index.ts'

/** Drains two zones, one after the other, while a PodDisruptionBudget protects the database. */
scenario(
  'budget',
  {
    title: 'a PodDisruptionBudget lets one zone be drained and blocks the second',
    tags: ['cassandra', 'scheduling'],
    needs: { zones: 3, capabilities: ['exec'] },
    faults: ['drain-zone'],
    typicalSeconds: 200,
  },
  async ({ cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const [first, second] = [await cassandra.pod(1), await cassandra.pod(2)]
    const elsewhere = (await cassandra.pods()).filter(({ zone }) => zone !== first.zone)
    await cassandra.limitDisruption({ minAvailable: elsewhere.length })
    await first.watch()
    const drained = await faults.drainZone(first.zone)
    expect(drained).toHaveEvicted(first)
    await expect(first).toStayPending({ reasons: drained.expectedReasons, holdSeconds: 20 })
    const refused = await faults.drainZone(second.zone, { timeoutSeconds: 15 })
    expect(refused).toHaveBeenRefusedFor(second)
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
    await refused.heal()
    await drained.heal()
    await expect(first).toReturn({ sameName: true, sameVolume: true, sameHostId: true })
    await expect(cassandra).toBeUpAndNormal()
    await expect(regions).toBeOnEveryReplica()
  },
)
