import { scenario } from '../../fixtures/index.ts'

/**
 * The database's process is killed or hangs, while its machine goes on. No acknowledged write is
 * lost.
 */
const needs = { zones: 3, capabilities: ['exec'] } as const

scenario(
  'killed',
  {
    title: 'a killed Cassandra process restarts in place, and no acknowledged write is lost',
    tags: ['cassandra', 'process'],
    needs,
    faults: ['kill-process'],
    typicalSeconds: 150,
  },
  async ({ cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(1)
    const clients = await cassandra.underLoad(() => faults.killProcess(victim))
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable({ phase: 'after' })
    await expect(regions).toBeOnEveryReplica()
  },
)

scenario(
  'hung',
  {
    title:
      'while a Cassandra process hangs the other nodes serve clients, and no acknowledged write is lost',
    tags: ['cassandra', 'process'],
    needs,
    faults: ['pause-process'],
    typicalSeconds: 150,
  },
  async ({ cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(2)
    const clients = await cassandra.underLoad(async () => {
      await faults.pauseProcess(victim)
      await expect(cassandra).toSeeDown(victim)
      await expect(regions).toReadBack({ consistency: 'QUORUM' })
    })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable()
    await expect(regions).toBeOnEveryReplica()
  },
)
