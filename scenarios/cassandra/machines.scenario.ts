import { scenario } from '../../fixtures/index.ts'

/**
 * Machines that are stopped in order, rebooted or terminated, or that can't be launched. The pod
 * comes back with its volume, on a replacement machine too.
 */
const needs = { zones: 3, capabilities: ['exec', 'ec2'] } as const

scenario(
  'stop',
  {
    title:
      'while an instance is stopped the other zones serve clients, and no acknowledged write is lost',
    tags: ['cassandra', 'ec2'],
    needs,
    faults: ['stop-instance'],
    typicalSeconds: 200,
  },
  async ({ cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(1)
    const clients = await cassandra.underLoad(async () => {
      await faults.stopInstance(victim)
      await expect(cassandra).toSeeDown(victim)
      await expect(regions).toReadBack({ consistency: 'QUORUM' })
    })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable()
    await expect(regions).toBeOnEveryReplica()
  },
)

scenario(
  'reboot',
  {
    title: 'after a reboot of its instance a Cassandra node is back with all rows',
    tags: ['cassandra', 'ec2'],
    needs,
    faults: ['reboot-instance'],
    typicalSeconds: 120,
  },
  async ({ cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(2)
    const reboot = await faults.rebootInstance(victim)
    await reboot.heal()
    await expect(cassandra).toBeUpAndNormal()
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
    await expect(regions).toBeOnEveryReplica()
  },
)

scenario(
  'terminate',
  {
    title: 'the replacement of a terminated instance takes over its volume with all rows',
    tags: ['cassandra', 'ec2', 'identity'],
    needs,
    faults: ['terminate-instance'],
    skipIfRefused: true,
    typicalSeconds: 600,
  },
  async ({ zones, cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(1)
    await victim.watch()
    const clients = await cassandra.underLoad(async () => {
      await faults.terminateInstance(victim)
      await expect(cassandra).toSeeDown(victim)
      await expect(regions).toReadBack({ consistency: 'QUORUM' })
    })
    await expect(victim).toReturn({ sameName: true, sameVolume: true, sameHostId: true })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable()
    await expect(regions).toHaveAReplicaInEachOf(zones)
  },
)

scenario(
  'terminate-abruptly',
  {
    title: 'no acknowledged write is lost when an instance is terminated without a shutdown',
    tags: ['cassandra', 'ec2', 'identity'],
    needs,
    faults: ['terminate-instance', 'power-cut'],
    skipIfRefused: true,
    typicalSeconds: 640,
  },
  async ({ cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(2)
    await victim.watch()
    const clients = await cassandra.underLoad(async () => {
      // With `outOfService`, the pod could be back before its peers have noticed that it fell silent.
      await faults.terminateInstance(victim, { abrupt: true })
      await expect(cassandra).toSeeDown(victim)
      await expect(regions).toReadBack({ consistency: 'QUORUM' })
    })
    await expect(victim).toReturn({ sameName: true, sameVolume: true, sameHostId: true })
    // The replica loses writes that it had acknowledged but not synced, so an operator repairs it.
    await cassandra.repair(victim)
    await expect(regions).toBeOnEveryReplica()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable()
  },
)

scenario(
  'no-capacity',
  {
    title:
      'an instance that lost power in a zone without EC2 capacity returns when there is capacity again',
    tags: ['cassandra', 'ec2', 'capacity'],
    needs: { zones: 3, capabilities: ['exec', 'ec2', 'capacity'] },
    faults: ['power-cut', 'capacity-outage'],
    typicalSeconds: 220,
  },
  async ({ cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(0)
    const cut = await faults.powerCut(victim)
    const shortage = await faults.withoutCapacity(victim.zone)
    await expect(cassandra).toSeeDown(victim)
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
    await shortage.heal()
    await cut.heal()
    await expect(cassandra).toBeUpAndNormal()
    // The replica loses writes that it had acknowledged but not synced, so an operator repairs it.
    await cassandra.repair(victim)
    await expect(regions).toBeOnEveryReplica()
  },
)
