import { scenario } from '../../fixtures/index.ts'

/**
 * Machines lose their power: nothing shuts down, and nobody can tell whether a pod has ended. So
 * Kubernetes keeps the pod and doesn't replace it, until somebody marks the node as out of service.
 */
const needs = { zones: 3, capabilities: ['exec', 'ec2'] } as const

scenario(
  'held',
  {
    title:
      'a pod is not replaced while its node has no power, and returns with its volume and data',
    tags: ['cassandra', 'ec2', 'identity'],
    tier: 'full',
    needs,
    faults: ['power-cut'],
    typicalSeconds: 600,
  },
  async ({ cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(1)
    await victim.watch()
    const clients = await cassandra.underLoad(async () => {
      await faults.powerCut(victim)
      await expect(cassandra).toSeeDown(victim)
      await expect(victim).toBeHeld()
      await expect(regions).toReadBack({ consistency: 'QUORUM' })
      await expect(regions).toBeRefusedAt('ALL')
    })
    await expect(victim).toReturn({ sameName: true, sameVolume: true, sameHostId: true })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable()
    await expect(clients).toHaveBeenAvailable({ phase: 'after' })
    // The replica loses writes that it had acknowledged but not synced, so an operator repairs it.
    await cassandra.repair(victim)
    await expect(regions).toBeOnEveryReplica()
  },
)

scenario(
  'out-of-service',
  {
    title:
      'a pod evicted by the out-of-service taint stays Pending until its zone is back, and keeps its data',
    tags: ['cassandra', 'ec2', 'scheduling'],
    tier: 'full',
    needs,
    faults: ['power-cut', 'out-of-service'],
    typicalSeconds: 300,
  },
  async ({ cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(2)
    await victim.watch()
    const cut = await faults.powerCut(victim)
    const taint = await faults.outOfService(victim)
    await expect(victim).toStayPending({
      reasons: taint.expectedReasons,
      meanwhile: async () => {
        await expect(cassandra).toSeeDown(victim)
        await expect(regions).toReadBack({ consistency: 'QUORUM' })
      },
    })
    // The node is NotReady until the power is back, so the pod still waits without this taint.
    await taint.heal()
    await cut.heal()
    await expect(victim).toReturn({ sameName: true, sameVolume: true, sameHostId: true })
    await expect(cassandra).toBeUpAndNormal()
    // The replica loses writes that it had acknowledged but not synced, so an operator repairs it.
    await cassandra.repair(victim)
    await expect(regions).toBeOnEveryReplica()
  },
)
