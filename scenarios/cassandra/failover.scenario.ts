import { scenario } from '../../fixtures/index.ts'

/**
 * The fail-over test of manifests/cassandra. One deployment serves all scenarios. Each begins
 * by proving steady state, so each also runs alone, and in any order. While a zone is cordoned, its
 * pod stays Pending for the reasons that the live nodes give, QUORUM works and ALL doesn't. The pod
 * comes back with its name, claim, volume, host ID and rows, and with a new address. Then a node
 * is terminated and a volume is detached. Clients in every zone read and write during all three faults.
 */
const needs = { zones: 3, capabilities: ['exec'] } as const

scenario(
  'placement',
  {
    title:
      "each volume is created in the zone that its PVC's name predicts, and its pod runs there",
    tags: ['cassandra', 'seed', 'placement'],
    tier: 'smoke',
    needs,
    typicalSeconds: 95,
  },
  async ({ cassandra, expect }) => {
    await expect(cassandra).toHaveItsVolumesWherePredicted()
    await expect(cassandra).toRunWhereItsVolumesAre()
    await expect(cassandra).toBeUpAndNormal()
  },
)

scenario(
  'replicas',
  {
    title: 'each row has a replica in every zone, and each replica can serve it alone',
    tags: ['cassandra', 'seed', 'placement'],
    tier: 'smoke',
    needs,
    typicalSeconds: 15,
  },
  async ({ zones, cassandra, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
    await expect(regions).toHaveAReplicaInEachOf(zones)
  },
)

const HONG_KONG = { regioncode: 'ap-east-1', city: 'Hong Kong', country: 'China' }

scenario(
  'cordon',
  {
    title:
      'cassandra-0 stays Pending while its zone is cordoned, then returns with its volume and data',
    tags: ['cassandra', 'seed', 'identity'],
    tier: 'smoke',
    needs,
    faults: ['cordon-zone', 'delete-pod'],
    typicalSeconds: 130,
  },
  async ({ zones, cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
    const replicas = await regions.replicas()
    const victim = await cassandra.pod(0)
    const clients = await cassandra.underLoad(async () => {
      const outage = await faults.cordonZone(victim.zone)
      await victim.delete()
      await expect(victim).toStayPending({
        reasons: outage.expectedReasons,
        meanwhile: () => expect(cassandra).toSeeDown(victim),
      })
      await expect(regions).toReadBack({ consistency: 'QUORUM' })
      await expect(regions).toBeRefusedAt('ALL')
      const later = await cassandra.write([HONG_KONG], { consistency: 'QUORUM' })
      await expect(later).toReadBack({ consistency: 'QUORUM' })

      await outage.heal()
      await expect(victim).toReturn({
        sameName: true,
        sameVolume: true,
        sameHostId: true,
        newAddress: true,
      })
      await expect(cassandra).toBeUpAndNormal()
      await expect(later).toBeOnEveryReplica()
    })
    await expect(victim).toBeKnownByName()
    await expect(regions).toHaveTheReplicas(replicas)
    await expect(regions).toHaveAReplicaInEachOf(zones)
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable()
    await expect(cassandra).toKeepItsKeyspacesWithout(victim)
  },
)

// The other pods go through the same, but stay Pending only briefly.
for (const ordinal of [1, 2]) {
  scenario(
    `cordon-${ordinal}`,
    {
      title: `cassandra-${ordinal} stays Pending while its zone is cordoned, then returns with its volume and data`,
      tags: ['cassandra', 'seed', 'identity'],
      tier: 'nightly',
      needs,
      faults: ['cordon-zone', 'delete-pod'],
      typicalSeconds: 75,
    },
    async ({ zones, cassandra, faults, expect }) => {
      const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
      await expect(regions).toReadBack({ consistency: 'QUORUM' })
      const replicas = await regions.replicas()
      const victim = await cassandra.pod(ordinal)
      const clients = await cassandra.underLoad(async () => {
        const outage = await faults.cordonZone(victim.zone)
        await victim.delete()
        await expect(victim).toStayPending({
          reasons: outage.expectedReasons,
          holdSeconds: 5,
          meanwhile: () => expect(cassandra).toSeeDown(victim),
        })
        await expect(regions).toReadBack({ consistency: 'QUORUM' })
        await expect(regions).toBeRefusedAt('ALL')
        const later = await cassandra.write([HONG_KONG], { consistency: 'QUORUM' })
        await expect(later).toReadBack({ consistency: 'QUORUM' })

        await outage.heal()
        await expect(victim).toReturn({
          sameName: true,
          sameVolume: true,
          sameHostId: true,
          newAddress: true,
        })
        await expect(cassandra).toBeUpAndNormal()
        await expect(later).toBeOnEveryReplica()
      })
      await expect(victim).toBeKnownByName()
      await expect(regions).toHaveTheReplicas(replicas)
      await expect(regions).toHaveAReplicaInEachOf(zones)
      await expect(regions).toReadBack({ consistency: 'QUORUM' })
      await expect(clients).toHaveLostNothing()
      await expect(clients).toHaveBeenAvailable()
      await expect(cassandra).toKeepItsKeyspacesWithout(victim)
    },
  )
}

scenario(
  'all-pods',
  {
    title: 'all pods deleted at once return with their names, volumes and data',
    tags: ['cassandra', 'seed', 'identity'],
    needs,
    faults: ['delete-pod'],
    typicalSeconds: 110,
  },
  async ({ cassandra, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const replicas = await regions.replicas()
    const pods = await cassandra.pods()
    await cassandra.deleteAtOnce(pods)
    for (const pod of pods) {
      await expect(pod).toReturn({
        sameName: true,
        sameVolume: true,
        sameHostId: true,
        newAddress: true,
      })
    }
    await expect(cassandra).toBeUpAndNormal()
    for (const pod of pods) await expect(pod).toBeKnownByName()
    await expect(regions).toBeOnEveryReplica()
    await expect(regions).toHaveTheReplicas(replicas)
  },
)

scenario(
  'terminate',
  {
    title:
      "no acknowledged write is lost when cassandra-2's node is terminated, and a new node takes over its volume",
    tags: ['cassandra', 'ec2', 'identity'],
    tier: 'smoke',
    needs: { zones: 3, capabilities: ['exec', 'ec2'] },
    faults: ['terminate-instance'],
    skipIfRefused: true,
    typicalSeconds: 120,
  },
  async ({ zones, cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(2)
    await victim.watch()
    const clients = await cassandra.underLoad(async () => {
      await faults.terminateInstance(victim, { outOfService: true })
      // With a spare node and a slow shutdown, the pod may be back already. The clients see all of it.
      await expect(regions).toReadBack({ consistency: 'QUORUM' })
    })
    await expect(victim).toReturn({ sameName: true, sameVolume: true, sameHostId: true })
    await expect(regions).toHaveAReplicaInEachOf(zones)
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable()
    await expect(cassandra).toKeepItsKeyspacesWithout(victim)
  },
)

scenario(
  'detach',
  {
    title: "no acknowledged write is lost when cassandra-1's volume is detached",
    tags: ['cassandra', 'ec2', 'volume'],
    tier: 'smoke',
    needs: { zones: 3, capabilities: ['exec', 'ec2'] },
    faults: ['detach-volume'],
    skipIfRefused: true,
    typicalSeconds: 110,
  },
  async ({ zones, cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(1)
    await victim.watch()
    const clients = await cassandra.underLoad(async () => {
      // Without force, a Xen instance would keep the volume.
      await faults.detachVolume(victim, { force: true })
      await expect(regions).toReadBack({ consistency: 'QUORUM' })
    })
    await expect(victim).toReturn({ sameName: true, sameVolume: true, sameHostId: true })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable()
    await expect(cassandra).toKeepItsKeyspacesWithout(victim)
    // The replica loses writes that it had acknowledged but not synced, so an operator repairs it.
    await cassandra.repair(victim)
    await expect(regions).toHaveAReplicaInEachOf(zones)
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
  },
)

/**
 * The tutorial deletes the StatefulSet and then the persistent volumes, never the claims. That
 * deletes nothing. This scenario shows it, and then the way that works.
 */
scenario(
  'cleanup',
  {
    title: 'deleting the PersistentVolumes removes no volume, deleting the PVCs removes them all',
    tags: ['cassandra', 'seed', 'cleanup'],
    tier: 'smoke',
    needs,
    typicalSeconds: 45,
  },
  async ({ cassandra, expect }) => {
    const volumes = await cassandra.volumes()
    // The data goes next, so the nodes need not drain.
    await cassandra.deleteStatefulSet({ graceSeconds: 1 })
    await cassandra.deletePersistentVolumes(volumes)
    await expect(volumes).toBeLeftBehind()

    await cassandra.deleteClaims(volumes)
    await expect(volumes).toBeGone()
    await cassandra.deleteTheRest()
    await expect(volumes).toBeAllThatWasLeft()
  },
)
