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
  async ({ zones, cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(1)
    const clients = await cassandra.clientsInEveryZone({ workload: 'set' })
    await clients.start()
    await clients.untilServed({ operations: 100 })
    const kill = await faults.killProcess(victim)
    await kill.heal()
    await expect(cassandra).toBeUpAndNormal()
    await clients.untilServed({ operations: 100 })
    await clients.stop()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'after' })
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
  async ({ zones, cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(2)
    const others = zones.filter(({ name }) => name !== victim.zone)
    const clients = await cassandra.clientsInEveryZone({ workload: 'set' })
    await clients.start()
    await clients.untilServed({ operations: 100 })
    const pause = await faults.pauseProcess(victim)
    await expect(cassandra).toSeeDown(victim)
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
    await clients.untilServed({ operations: 200, zones: others })
    await clients.untilSteady()
    await pause.heal()
    await expect(cassandra).toBeUpAndNormal()
    await clients.untilSteady()
    await clients.stop()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailableIn(zones)
    await expect(regions).toBeOnEveryReplica()
  },
)
