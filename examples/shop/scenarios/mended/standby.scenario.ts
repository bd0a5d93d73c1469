import { scenario } from 'zonefall'

/** The example in docs/guides/application.md. */
scenario(
  'deleted',
  {
    title: 'the shop answers while a standby is replaced',
    needs: { capabilities: ['cloudnative-pg'] },
    faults: ['delete-pod'],
  },
  async ({ application, postgresql, zones, expect }) => {
    const clients = await application.clientsInEveryZone()
    await clients.start()
    await clients.untilServed({ operations: 100 })
    const primary = await postgresql.primary()
    const standby = (await postgresql.pods()).find(({ name }) => name !== primary.name)
    await standby?.delete()
    await expect(postgresql).toReplicate()
    await clients.untilServed({ operations: 100 })
    await clients.stop()
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'during' })
    await expect(clients).toHaveLostNothing()
  },
)
