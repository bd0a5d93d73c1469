import { scenario } from '../../fixtures/index.ts'

/**
 * Each commit waits for the replica, but for ten seconds at most: without the replica's zone,
 * commits stall for that long and then go on unprotected until it is back. An old primary that
 * comes back has a transaction that was never acknowledged; the report names it by its GTID.
 */
const needs = { zones: 2, capabilities: ['exec', 'outage'] } as const
const tags = ['mysql', 'zone'] as const

/** The time that a commit waits for an absent replica; set in manifests/mysql-semisync. */
const WAITS_MS = 10_000
/**
 * A client stops waiting for an operation after 5 s, and one more operation may wait at the end.
 */
const LATER_MS = 6_000
/** The fault counts from the return of its call, but the power may have failed earlier. */
const EARLIER_MS = 2_000

scenario(
  'replica',
  {
    title:
      "during an outage of the replica's zone commits stall, then go on unprotected until it is back",
    tags,
    needs,
    faults: ['zone-outage'],
    typicalSeconds: 240,
  },
  async ({ zones, mysql, faults, expect }) => {
    const [primary, replica] = [await mysql.pod(0), await mysql.pod(1)]
    const others = zones.filter(({ name }) => name !== replica.zone)
    mysql.keepClientOutOf(replica.zone)
    const hello = await mysql.sayHello()
    const protection = await mysql.watchProtection(primary)
    let meanwhile!: typeof hello
    const clients = await mysql.underLoad(
      async (running) => {
        await faults.zoneOutage(replica.zone)
        meanwhile = await mysql.write(['unprotected'])
        await running.untilServed({ operations: 100, zones: others })
        await expect(protection).toHaveLapsed()
      },
      { readShare: 0.2 },
    )
    await expect(mysql).toReplicate()
    await expect(protection).toHoldAgain()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveStalledIn(others, {
      phase: 'during',
      of: 'writes',
      minMs: WAITS_MS - EARLIER_MS,
      maxMs: WAITS_MS + LATER_MS,
    })
    await expect(clients).toHaveBeenAvailable({ phase: 'after' })
    await expect(hello).toBeOnEveryServer()
    await expect(meanwhile).toBeOnEveryServer()
  },
)

/**
 * A commit that waits for its replica is in the primary's log already. No client got an
 * acknowledgement for it, and the promoted replica never had it. But a primary that comes back with
 * its volume has it.
 */
scenario(
  'old-primary',
  {
    title:
      'an old primary returns with a transaction that was never acknowledged, and its GTID is reported',
    tags: [...tags, 'durability'],
    needs,
    faults: ['zone-outage'],
    typicalSeconds: 180,
  },
  async ({ mysql, faults, expect }) => {
    const [primary, replica] = [await mysql.pod(0), await mysql.pod(1)]
    mysql.keepClientOutOf(primary.zone)
    const hello = await mysql.sayHello()
    await expect(hello).toBeOnEveryServer()

    const promised = 'nobody was promised this'
    await mysql.holdBack(replica)
    const write = await mysql.beginToWrite(promised, primary)
    const outage = await faults.zoneOutage(primary.zone)
    await expect(mysql).toHaveLeftOpen(write)
    await mysql.promote(replica)
    const after = await mysql.write(['to the promoted replica'])

    await outage.heal()
    await expect(mysql).toHaveErrantTransactionsOn(primary, {
      missingOn: replica,
      rows: [promised],
    })
    await expect(hello).toBeOn(replica)
    await expect(after).toBeOn(replica)
  },
)
