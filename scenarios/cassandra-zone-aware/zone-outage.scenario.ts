import { scenario } from '../../fixtures/index.ts'

/**
 * Six pods of `cassandra:5.0` whose racks are their zones: each zone has two pods and a replica of
 * each key. The ring of manifests/cassandra doesn't promise that; `cassandra/one-rack` counts what
 * the same outage costs there.
 */
scenario(
  'placement',
  {
    title: 'with each zone as a rack, every key has a quorum without any one zone',
    tags: ['cassandra', 'zone-aware', 'placement'],
    needs: { zones: 3, capabilities: ['exec'] },
    typicalSeconds: 240,
  },
  async ({ zones, cassandra, expect }) => {
    await expect(cassandra).toHaveItsVolumesWherePredicted()
    await expect(cassandra).toRunWhereItsVolumesAre()
    await expect(cassandra).toHaveAsManyPodsInEachOf(zones)
    await expect(cassandra).toHaveItsZonesAsRacks()
    const keys = await cassandra.writeKeys()
    await expect(keys).toHaveAQuorumWithoutAnyOf(zones)
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    await expect(regions).toHaveAReplicaInEachOf(zones)
  },
)

scenario(
  'quorum',
  {
    title:
      'every key keeps its QUORUM in an outage of a zone with two pods, and no acknowledged write is lost',
    tags: ['cassandra', 'zone-aware', 'zone'],
    needs: { zones: 3, capabilities: ['exec', 'outage'] },
    faults: ['zone-outage'],
    typicalSeconds: 240,
  },
  async ({ cassandra, faults, expect }) => {
    const keys = await cassandra.writeKeys()
    const { zone } = await cassandra.pod(0)
    const victims = (await cassandra.pods()).filter((pod) => pod.zone === zone)
    const clients = await cassandra.underLoad(async () => {
      await faults.zoneOutage(zone)
      await expect(cassandra).toSeeDown(...victims)
      await expect(keys).toAllBeServedWithout(zone)
    })
    await expect(keys).toReadBack()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable({ phase: 'before' })
    await expect(clients).toHaveBeenAvailable()
    await expect(clients).toHaveBeenAvailable({ phase: 'after' })
  },
)
