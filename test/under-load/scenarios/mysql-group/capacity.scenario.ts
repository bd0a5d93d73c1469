import { scenario } from '../../../../fixtures/index.ts'

scenario(
  'outage',
  { title: 'two zones carry the load of three', faults: ['zone-outage'] },
  async ({ zones, mysql, faults, expect }) => {
    await mysql.query('CREATE DATABASE IF NOT EXISTS shop')
    await mysql.query('CREATE TABLE IF NOT EXISTS shop.orders (ref CHAR(36) PRIMARY KEY)')
    const primary = await mysql.primary()
    const zone = zones.find(({ name }) => name !== primary.zone)!
    // The clients write 54 times a second. Three servers can take 71, and two can take 47.
    const clients = await mysql.underLoad(() => faults.zoneOutage(zone), {
      load: './busy.load.ts',
      readShare: 0.1,
      waitSeconds: 45,
    })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable({ maxOutageMs: 60_000 })
  },
)
