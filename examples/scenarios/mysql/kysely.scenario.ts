import { beforeAll, scenario } from 'zonefall'

beforeAll(async ({ mysql }) => {
  await mysql.query('CREATE DATABASE IF NOT EXISTS billing')
  await mysql.query(`CREATE TABLE IF NOT EXISTS billing.accounts
    (id INT PRIMARY KEY, balance DECIMAL(12, 2))`)
  await mysql.query(`CREATE TABLE IF NOT EXISTS billing.invoices (id INT AUTO_INCREMENT PRIMARY KEY,
    ref CHAR(36), account INT, total DECIMAL(10, 2), issued DATETIME(3))`)
  const accounts = Array.from({ length: 100 }, (_, at) => [at + 1, 0])
  await mysql.query('INSERT IGNORE INTO billing.accounts VALUES ?', [accounts])
})

scenario(
  'crash',
  {
    title: 'no invoice of our data layer is lost when the primary crashes',
    faults: ['kill-process'],
  },
  async ({ mysql, faults, expect }) => {
    const crash = async () => faults.killProcess(await mysql.primary())
    const clients = await mysql.underLoad(crash, { load: './kysely.load.ts' })
    await expect(clients).toHaveLostNothing()
  },
)
