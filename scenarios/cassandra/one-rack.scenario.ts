import { scenario } from '../../fixtures/index.ts'

/**
 * The ring of manifests/cassandra has one rack, and the scenario's keyspace uses SimpleStrategy.
 * So chance decides where a key's three copies are.
 * With three pods that makes no difference. With six, two in each zone, some keys have two copies
 * in one zone, and lose their quorum with it. The report counts them. A ring in several racks has no
 * such keys, and the scenario is skipped.
 * `cassandra-zone-aware/zone-outage` is the same outage with zones as racks.
 */
scenario(
  'quorum',
  {
    title:
      'with one rack and two pods per zone, a zone outage costs exactly the predicted keys their QUORUM',
    tags: ['cassandra', 'zone-aware', 'zone'],
    needs: { zones: 3, capabilities: ['exec', 'outage'] },
    faults: ['zone-outage'],
    typicalSeconds: 480,
  },
  async ({ zones, cassandra, faults, expect }) => {
    await cassandra.mustBeInOneRack()
    await cassandra.scaleTo(6)
    await expect(cassandra).toHaveItsVolumesWherePredicted()
    await expect(cassandra).toHaveAsManyPodsInEachOf(zones)
    await expect(cassandra).toBeUpAndNormal()
    const keys = await cassandra.writeKeys()
    const { zone } = await cassandra.pod(0)
    const victims = (await cassandra.pods()).filter((pod) => pod.zone === zone)
    const clients = await cassandra.underLoad(
      async () => {
        await faults.zoneOutage(zone)
        await expect(cassandra).toSeeDown(...victims)
        await expect(keys).toLoseTheirQuorumAsForecastWithout(zone)
      },
      { workload: 'availability', downUntilHeal: true },
    )
    await expect(cassandra).toBeUpAndNormal()
    await expect(keys).toReadBack()
    await expect(clients).toHaveBeenAvailable({ phase: 'before' })
    await expect(clients).toHaveBeenAvailable({ phase: 'after' })
  },
)
