import { scenario } from '../../fixtures/index.ts'

/**
 * The loss of `mysql/volume-loss`, but here each commit waits for the replica (AFTER_SYNC), and
 * none gave up waiting. The replica acknowledges before it syncs, so this holds only if the two
 * servers aren't lost at once. It also needs a primary that ends at once: one that gets SIGTERM
 * acknowledges the commits that still wait (seen with 8.0.33), so a pod that is deleted, drained or
 * replaced leaves commits that no replica has. `loseVolume` therefore pauses the primary first.
 */
scenario(
  'promotion',
  {
    title:
      "after the loss of the primary's volume the promoted replica has every acknowledged write",
    tags: ['mysql', 'durability'],
    needs: { zones: 2, capabilities: ['exec'] },
    faults: ['lose-volume'],
    typicalSeconds: 120,
  },
  async ({ mysql, expect }) => {
    const writesTo = await mysql.primaryService()
    const hello = await mysql.sayHello()
    const [primary, replica] = [await mysql.pod(0), await mysql.pod(1)]
    const protection = await mysql.watchProtection(primary)
    const clients = await mysql.clientsInEveryZone({ workload: 'set', writesTo })
    await clients.start()
    await clients.untilServed({ operations: 100 })
    const rows = await mysql.write(Array.from({ length: 20 }, (_, i) => `protected ${i}`))

    const loss = await mysql.loseVolume(primary)
    await mysql.promote(replica)
    const after = await mysql.write(['to the promoted replica'])
    clients.markRecovered()
    await clients.untilServed({ operations: 100 })

    await clients.stop()
    await expect(protection).toHaveHeldUntil(loss)
    await expect(clients).toHaveLostNothing()
    await expect(hello).toBeOn(replica)
    await expect(rows).toBeOn(replica)
    await expect(after).toBeOn(replica)
  },
)
