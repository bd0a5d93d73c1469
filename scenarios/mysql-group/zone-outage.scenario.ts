import { scenario } from '../../fixtures/index.ts'

/**
 * Three servers in three zones are a group and elect their primary. When its zone loses power, the
 * other two remove it and elect another. Clients know only the name of all servers, and look for the
 * one that takes writes.
 */

/**
 * The group notices the loss after 5 s. If a DNS server was in the lost zone, the members can stand
 * still for up to 15 s more. A client's last operation on the old primary takes 5 s to fail.
 */
const TAKES_OVER_MS = 30_000

scenario(
  'primary',
  {
    title:
      "within 30 s after the loss of the primary's zone another server takes writes, and no acknowledged write is lost",
    tags: ['mysql', 'zone', 'durability'],
    needs: { zones: 3, capabilities: ['exec', 'outage'] },
    faults: ['zone-outage'],
    typicalSeconds: 240,
  },
  async ({ zones, mysql, faults, expect }) => {
    const primary = await mysql.primary()
    const others = zones.filter(({ name }) => name !== primary.zone)
    const clients = await mysql.underLoad(async (running) => {
      await faults.zoneOutage(primary.zone)
      await expect(running).toGoOnIn(others, { operations: 200 })
    })
    await expect(mysql).toReplicate()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveHadOnePrimary()
    await expect(clients).toHaveBeenAvailable({ phase: 'before' })
    await expect(clients).toHaveBeenAvailable({ of: 'writes', maxGapMs: TAKES_OVER_MS })
    await expect(clients).toHaveBeenAvailable({ phase: 'after' })
  },
)
