import { scenario } from '../../fixtures/index.ts'

/**
 * The primary's volume is lost for good, and somebody promotes the replica, because manifests/mysql
 * has no automatic fail-over. Replication is asynchronous, so rows are lost that were acknowledged
 * but had not reached the replica. The report says how many; no number makes the scenario fail,
 * because there is no upper bound. An empty server then comes back under the primary's name.
 */
scenario(
  'promotion',
  {
    title: "after the loss of the primary's volume a promoted replica serves what it had received",
    tags: ['mysql', 'durability'],
    needs: { zones: 2, capabilities: ['exec'] },
    faults: ['lose-volume'],
    typicalSeconds: 120,
  },
  async ({ mysql, expect }) => {
    await mysql.primaryService()
    const hello = await mysql.sayHello()
    const kept = await mysql.write(Array.from({ length: 20 }, (_, i) => `replicated ${i}`))
    await expect(kept).toBeOnEveryServer()
    const [primary, replica] = [await mysql.pod(0), await mysql.pod(1)]
    const clients = await mysql.clientsInEveryZone({ workload: 'set' })
    await clients.start()
    await clients.untilServed({ operations: 100 })

    await mysql.holdBack(replica)
    const late = await mysql.write(Array.from({ length: 20 }, (_, i) => `not replicated ${i}`))
    await clients.untilServed({ operations: 60 })
    await mysql.loseVolume(primary)
    await mysql.promote(replica)
    const after = await mysql.write(['to the promoted replica'])
    clients.markRecovered()
    await clients.untilServed({ operations: 100 })

    await clients.stop()
    await expect(clients).toHaveTheirLossMeasured()
    await expect(late).toHaveTheirLossMeasuredOn(replica)
    await expect(hello).toBeOn(replica)
    await expect(kept).toBeOn(replica)
    await expect(after).toBeOn(replica)
    // The StatefulSet doesn't know about the promotion: an empty server is back under the primary's
    // name.
    await expect(primary).toReturn({ sameName: true })
    await expect(mysql).toHaveNothingOn(primary)
  },
)
