import { scenario } from '../../fixtures/index.ts'

/**
 * A zone doesn't come back, and its machines and volumes are lost for good. There are two ways to get the
 * third replica of each row again in another zone: an empty node replaces the lost one
 * (`replace_address_first_boot`), or the lost volume is restored from its last snapshot. The report
 * says how long that took, from the loss until each row had all its replicas. A restored node lacks
 * what was written between the snapshot and the loss. Hints don't bring that back, so it needs a repair.
 */
const needs = { zones: 3, capabilities: ['exec', 'ec2', 'outage'] } as const
const tags = ['cassandra', 'ec2', 'zone', 'volume', 'durability']

scenario(
  'replace',
  {
    title:
      'an empty node in another zone replaces a lost one, and each row has all its replicas again',
    tags,
    tier: 'full',
    needs,
    faults: ['zone-outage', 'out-of-service', 'delete-pod'],
    typicalSeconds: 280,
  },
  async ({ zones, cassandra, faults, expect }) => {
    const [, victim] = await cassandra.podsInOrder()
    const others = zones.filter(({ name }) => name !== victim.zone)
    await victim.watch()
    const clients = await cassandra.clientsInEveryZone({ statements: false, zones: others })
    await clients.start()
    await clients.untilServed({ operations: 100 })

    await faults.zoneOutage(victim.zone)
    await faults.outOfService(victim)
    await cassandra.replaceLostNode(victim)
    await expect(victim).toReturn({ sameName: true })
    await expect(cassandra).toBeUpAndNormal()
    await expect(clients).toBeOnEveryReplica({ withinSeconds: 240 })
    await clients.stop()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailableIn(others, { phase: 'during' })
  },
)

scenario(
  'restore',
  {
    title: 'a node restored from a snapshot in another zone has all its rows again after a repair',
    tags,
    tier: 'full',
    needs,
    faults: ['zone-outage', 'restore-volume'],
    skipIfRefused: true,
    typicalSeconds: 280,
  },
  async ({ zones, cassandra, faults, expect }) => {
    const [other, victim] = [await cassandra.pod(1), await cassandra.pod(2)]
    const others = zones.filter(({ name }) => name !== victim.zone)
    // A read at QUORUM would repair the rows that the repair is tested with.
    const clients = await cassandra.clientsInEveryZone({
      statements: false,
      readShare: 0,
      zones: others,
    })
    await clients.start()
    await clients.untilServed({ operations: 100 })
    const backup = await cassandra.backUp(victim)
    await clients.untilServed({ operations: 100 })

    await faults.zoneOutage(victim.zone)
    await faults.restoreVolume(victim, backup, other.zone)
    await expect(victim).toReturn({ sameName: true, sameHostId: true })
    await expect(cassandra).toBeUpAndNormal()
    await expect(clients).toBeOnEveryReplica({
      repairFrom: victim,
      needsRepair: true,
      withinSeconds: 240,
    })
    await clients.stop()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailableIn(others, { phase: 'during' })
  },
)
