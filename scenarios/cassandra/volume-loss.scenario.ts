import { scenario } from '../../fixtures/index.ts'

/** A disk is gone for good. The node returns empty and can't join, until an operator tells it which node it replaces. */
scenario(
  'replace',
  {
    title: 'a node that has lost its disk is replaced, and each row has all its replicas again',
    tags: ['cassandra', 'volume', 'durability'],
    tier: 'full',
    needs: { zones: 3, capabilities: ['exec'] },
    faults: ['lose-volume'],
    typicalSeconds: 200,
  },
  async ({ cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(2)
    const clients = await cassandra.underLoad(async () => {
      await faults.loseVolume(victim)
      await cassandra.replaceLostNode(victim)
    })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable()
    await expect(regions).toBeOnEveryReplica()
  },
)
