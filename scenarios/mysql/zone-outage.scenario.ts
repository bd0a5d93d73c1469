import { scenario } from '../../fixtures/index.ts'

/**
 * All machines of a zone fail at once, while clients in every zone read and write. Without the zone
 * of the primary, all writes fail. Without the zone of the replica, they continue. If the power cut
 * damages the relay log of the replica, the replica is cloned again.
 * `writes` is for your own MySQL. `writes-without-pods` is for
 * clusters that don't allow privileged pods. The MySQL of manifests/mysql fails both, because it has
 * no automatic failover.
 */
const needs = { zones: 2, capabilities: ['exec', 'outage'] } as const
const tags = ['mysql', 'zone'] as const
/** The share of reads that any server may answer. It is high enough to judge each server. */
const readShare = 0.4

/** CoreDNS caches for 30 s that the primary's name has no address. An attempt may take 5 s more. */
const BY_NAME = { minRatio: 0, maxFirstSuccessMs: 35_000 } as const

/** A group elects another primary within 25 s, also with MySQL's defaults. */
const FAILS_OVER_MS = 30_000

scenario(
  'primary',
  {
    title:
      "during an outage of the primary's zone reads work, writes fail, and no acknowledged write is lost",
    tags,
    needs,
    faults: ['zone-outage'],
    typicalSeconds: 240,
  },
  async ({ zones, mysql, faults, expect }) => {
    const primary = await mysql.pod(0)
    const others = zones.filter(({ name }) => name !== primary.zone)
    mysql.keepClientOutOf(primary.zone)
    const hello = await mysql.sayHello()
    await expect(hello).toBeOnEveryServer()
    const clients = await mysql.underLoad(
      async () => {
        await faults.zoneOutage(primary.zone)
        await expect(mysql).toRefuseWrites()
        await expect(mysql).toBeReadFrom([1])
        await expect(hello).toReadBack()
      },
      {
        readShare,
        downUntilHeal: 'writes',
        afterHeal: async (running) => {
          await expect(mysql).toReplicate()
          // A fifth of these are reads that any server may answer, and their check needs 20.
          await running.untilServed({ operations: 300 })
        },
      },
    )
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable({ phase: 'before' })
    await expect(clients).toHaveBeenRefusedIn(others, { phase: 'during', of: 'writes' })
    await expect(clients).toHaveBeenAvailable({ of: 'reads' })
    await expect(clients).toHaveBeenAvailable({ phase: 'after', of: 'reads' })
    await expect(clients).toHaveBeenAvailable({ phase: 'after', of: 'writes', ...BY_NAME })
    await expect(hello).toBeOnEveryServer()
    await expect(mysql).toBeReadFrom([0, 1])
  },
)

scenario(
  'replica',
  {
    title:
      "during an outage of the replica's zone writes go on, and the replica catches up afterwards",
    tags,
    needs,
    faults: ['zone-outage', 'delete-pod'],
    typicalSeconds: 240,
  },
  async ({ mysql, faults, expect }) => {
    const replica = await mysql.pod(1)
    mysql.keepClientOutOf(replica.zone)
    const hello = await mysql.sayHello()
    let meanwhile!: typeof hello
    const clients = await mysql.underLoad(
      async () => {
        await faults.zoneOutage(replica.zone)
        meanwhile = await mysql.write(['while another zone was down'])
        await expect(mysql).toBeReadFrom([0])
        await expect(hello).toReadBack()
      },
      // The part of the relay log that the replica had in memory may be lost: then an operator clones
      // it again.
      { readShare, afterHeal: () => mysql.mendReplica(replica) },
    )
    await expect(mysql).toReplicate()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable({ phase: 'before' })
    await expect(clients).toHaveBeenAvailable({ of: 'writes' })
    await expect(clients).toHaveBeenAvailable({ phase: 'after' })
    await expect(hello).toBeOnEveryServer()
    await expect(meanwhile).toBeOnEveryServer()
    await expect(mysql).toBeReadFrom([0, 1])
  },
)

scenario(
  'writes',
  {
    title:
      "during an outage of the primary's zone the other zones read and write, and no acknowledged write is lost unless a goal allows it",
    tags,
    needs,
    faults: ['zone-outage'],
    typicalSeconds: 240,
    onlyAsked: true,
  },
  async ({ database, mysql }) => {
    const { zone } = await mysql.primary()
    await database.survive(zone, { withinSeconds: FAILS_OVER_MS / 1000 })
  },
)

scenario(
  'writes-without-pods',
  {
    title:
      "without the pods of the primary's zone the other zones read and write, and no acknowledged write is lost unless a goal allows it",
    tags: ['mysql', 'zone'],
    needs: { zones: 2, capabilities: ['exec'] },
    faults: ['cordon-zone', 'delete-pod'],
    typicalSeconds: 240,
    onlyAsked: true,
  },
  async ({ zones, mysql, faults, expect }) => {
    await expect(mysql).toBeSpreadOver(2)
    const primary = await mysql.primary()
    const pods = (await mysql.pods()).filter(({ zone }) => zone === primary.zone)
    const others = zones.filter(({ name }) => name !== primary.zone)
    const clients = await mysql.underLoad(
      async (running) => {
        await faults.cordonZone(primary.zone)
        await mysql.deleteAtOnce(pods)
        await mysql.untilFailedOver(primary)
        await expect(running).toGoOnIn(others, { operations: 300 })
      },
      { readShare },
    )
    await expect(clients).toHaveLostNoMoreThanAllowed()
    await expect(clients).toHaveBeenAvailableIn(others, { phase: 'before' })
    await expect(clients).toHaveBeenAvailableIn(others, { of: 'reads' })
    await expect(clients).toHaveBeenAvailableIn(others, {
      of: 'writes',
      maxGapMs: FAILS_OVER_MS,
      hint:
        "Another server must take writes when the primary's zone is lost, and the name for writes must " +
        'lead to it. With group replication it does: npx zonefall run mysql-group/zone-outage',
    })
    await expect(mysql).toReplicate()
  },
)
