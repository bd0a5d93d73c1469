import { beforeAll, scenario } from 'zonefall'

beforeAll(async ({ mysql }) => {
  await mysql.query('CREATE DATABASE IF NOT EXISTS shop')
  await mysql.query(
    'CREATE TABLE IF NOT EXISTS shop.orders (id BIGINT PRIMARY KEY, customer INT, KEY (customer)) ENGINE = InnoDB',
  )
  await mysql.query(
    'CREATE TABLE IF NOT EXISTS shop.payments (order_id BIGINT PRIMARY KEY, cents INT)',
  )
})

/** The shop's own transaction is the load. The read finds an order only with its payment. */
const statements = {
  write: [
    'INSERT INTO shop.orders VALUES (:id, :key)',
    'INSERT INTO shop.payments VALUES (:id, 995)',
  ],
  read: 'SELECT id FROM shop.orders JOIN shop.payments ON order_id = id WHERE customer = :key',
  keyType: 'int',
  idType: 'bigint',
} as const

scenario(
  'crash',
  {
    title: 'no order is lost when the primary crashes',
    faults: ['kill-process'],
    typicalSeconds: 120,
  },
  async ({ mysql, faults, expect }) => {
    const primary = await mysql.primary()
    const clients = await mysql.underLoad(() => faults.killProcess(primary), { statements })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable({ maxOutageMs: 90_000 })
  },
)
