/** The examples' loads in real agents, on servers that lose their rows in a crash. */
import { spawn } from 'node:child_process'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Driver } from '../../lib/base/model/driver.ts'
import type { OperationAnswer } from '../../lib/base/model/operation.ts'
import { cassandraAccess } from '../../lib/databases/cassandra/driver/access.ts'
import { startNode } from '../../lib/databases/cassandra/driver/testing/real-node.ts'
import { cassandraFacts } from '../../lib/databases/cassandra/facts.ts'
import { mysqlFacts } from '../../lib/databases/mysql/facts.ts'
import { postgresqlFacts } from '../../lib/databases/postgresql/facts.ts'
import { HTTP_DRIVER } from '../../lib/traffic/agent/bundle.ts'
import type { OperationAccess } from '../../lib/traffic/driver/client/access.ts'
import { loadDriver } from '../../lib/traffic/driver/load-driver.ts'
import { freeAddress } from '../../lib/traffic/driver/testing/lab-image.ts'
import { LoadClient } from './load-client.ts'
import { accessTo, asProxy, startMysql, startPostgresql } from './servers.ts'
import { through } from './through.ts'
import { tryOut } from './try-out.ts'

const example = (path: string): string => join(import.meta.dirname, '../../examples', path)
const UUID = /[\da-f-]{36}/

/** @param listed what the database's own client has printed */
function expectExactLoss(
  { receipts, lost, missed }: Awaited<ReturnType<typeof through>>,
  listed: string,
): void {
  const gone = receipts.filter((receipt) => !listed.includes(UUID.exec(receipt)?.[0] ?? ''))
  expect(lost).toBe(gone.length)
  expect(new Set(missed.map(({ write }) => write.receipt))).toEqual(new Set(gone))
}

test('MySQL: orders outlast a crash, and reused ids hide no loss', async () => {
  await using server = await startMysql()
  await server.sql(`CREATE DATABASE shop; USE shop;
    CREATE TABLE customers (id INT PRIMARY KEY, cents INT);
    INSERT INTO customers VALUES ${Array.from({ length: 100 }, (_, at) => `(${at + 1}, 0)`).join()};
    CREATE TABLE orders (id SERIAL, customer INT, ref CHAR(36))`)
  const bundled = { ...mysqlFacts, load: example('scenarios/mysql/orders.load.ts') }
  const sound = await through(bundled, server.access, (clients) =>
    Promise.all([server.crash(), clients.restart('b')]),
  )
  expect(sound.summary).toMatch(/^All \d+ acknowledged/)
  const foundByB = sound.records.flatMap(({ zone, found = [] }) => (zone === 'b' ? found : []))
  expect(new Set(foundByB.map(({ value }) => value)).size).toBe(sound.receipts.length)

  await server.sql('TRUNCATE shop.orders; ALTER TABLE shop.orders ENGINE = MEMORY')
  const lossy = await through(bundled, server.access, () => server.crash())
  expectExactLoss(lossy, (await server.sql('SELECT ref FROM shop.orders')).join())
})

test('Kysely: invoices outlast a crash, each with its payment, and a loss is counted', async () => {
  await using server = await startMysql()
  await server.sql(`CREATE DATABASE billing; USE billing;
    CREATE TABLE accounts (id INT PRIMARY KEY, balance DECIMAL(12, 2));
    INSERT INTO accounts VALUES ${Array.from({ length: 100 }, (_, at) => `(${at + 1}, 0)`).join()};
    CREATE TABLE invoices (id SERIAL, ref CHAR(36), account INT, total DECIMAL(10, 2), issued DATETIME(3))`)
  const bundled = { ...mysqlFacts, load: example('scenarios/mysql/kysely.load.ts') }
  const sound = await through(bundled, asProxy(server.access), () => server.crash())
  expect(sound.summary).toMatch(/^All \d+ acknowledged/)
  expect(
    await server.sql(
      'SELECT SUM(total) + (SELECT SUM(balance) FROM billing.accounts) FROM billing.invoices',
    ),
  ).toEqual(['0.00'])

  await server.sql('TRUNCATE billing.invoices; ALTER TABLE billing.invoices ENGINE = MEMORY')
  const lossy = await through(bundled, server.access, () => server.crash())
  expectExactLoss(lossy, (await server.sql('SELECT ref FROM billing.invoices')).join())
})

test('PostgreSQL: the shop loses orders, bare ids are given twice, and an error has its line', async () => {
  await using server = await startPostgresql()
  const { host, port } = await freeAddress()
  const env = {
    DATABASE_URL: `postgres://postgres@${host}:${server.access.port}`,
    HOST: host,
    PORT: String(port),
  }
  const shop = spawn(process.execPath, [example('shop/mended.ts')], { env, stdio: 'ignore' })
  onTestFinished(() => void shop.kill())
  const bundled = { ...HTTP_DRIVER, load: example('shop/orders.load.ts') }
  const access = accessTo(port, { url: 'http://shop:8080' })
  const sound = await through(bundled, access, () => server.crash())
  expect(sound.summary).toMatch(/^All \d+ acknowledged/)
  await server.sql('ALTER TABLE orders SET UNLOGGED')
  const lossy = await through(bundled, access, () => server.crash())
  expectExactLoss(lossy, (await server.sql('SELECT item FROM orders')).join())

  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-load-'))
  const bare = { ...postgresqlFacts, load: join(folder.path, 'bare.load.ts') }
  await writeFile(
    join(folder.path, 'tickets.ts'),
    `export function sell(query: any) {
      return query('INSERT INTO tickets DEFAULT VALUES RETURNING id')
    }`,
  )
  await writeFile(
    bare.load,
    `import { defineLoad } from 'zonefall'
    import { sell } from './tickets.ts'
    export default defineLoad({
      write: async ({ query }) => (await sell(query))[0].id,
      find: ({ query }, ids) => query('SELECT id FROM tickets WHERE id = ANY($1)', [ids]),
    })`,
  )
  await expect(through(bare, server.access, () => server.crash())).rejects.toThrow(
    'tickets.ts:2 was refused. Your write failed: relation "tickets" does not exist',
  )
  await server.sql('CREATE UNLOGGED TABLE tickets (id serial)')
  const { receipts, lost } = await through(bare, server.access, () => server.crash())
  const rows = await server.sql('SELECT id FROM tickets')
  expect(new Set(receipts).size).toBeLessThan(receipts.length)
  expect(lost).toBe(receipts.length - rows.length)
})

/** The only node can serve ONE and ALL, but not TWO. */
async function checkLevels(driver: Driver, access: OperationAccess): Promise<void> {
  await using client = new LoadClient(driver, access)
  const options = { ...access.options, consistency: 'ONE' }
  await using atOne = new LoadClient(driver, { ...access, options })
  const visitAt = (consistency: string, by = client): Promise<OperationAnswer> =>
    by.write(async ({ query, random }) => {
      const id = random.uuid()
      await query('INSERT INTO shop.visits (customer, id) VALUES (-1, ?)', [id], { consistency })
      return id
    })
  const findAt = (consistency: string): Promise<OperationAnswer> =>
    client.find(({ query }) =>
      query('SELECT id FROM shop.visits WHERE customer = -1', [], { consistency }),
    )
  expect(await visitAt('TWO', atOne)).toMatchObject({
    outcome: 'info',
    error: 'unavailableException',
  })
  expect((await visitAt('all')).error).toContain('is none of ONE, TWO')
  expect((await visitAt('ONE')).error).toContain('can miss a write that is there')
  expect(await visitAt('ALL')).toMatchObject({ outcome: 'ok' })
  // More than a page of rows comes before the visit.
  const rows = Array.from({ length: 5001 }, (_, at) => `-1,-${at}`)
  await client.send(async ({ query }) => {
    for (const row of rows)
      await query('INSERT INTO shop.visits (customer, id) VALUES (?, ?)', row.split(','))
  })
  expect(await findAt('ALL')).toMatchObject({ found: { length: 1 }, missed: [] })
  expect((await findAt('ONE')).error).toContain('can miss a write that is there')
}

test('Cassandra: a node without its commit log loses orders, and a wrong type is refused', async () => {
  const { image, address, crash } = await startNode('5.0')
  const cql = (text: string): Promise<string> =>
    image.run('cqlsh', address.host, String(address.port), '--request-timeout=60', '-e', text)
  await cql(`CREATE KEYSPACE shop
      WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};
    CREATE TABLE shop.orders (id timeuuid PRIMARY KEY, customer bigint);
    CREATE TABLE shop.visits (customer bigint, id text, PRIMARY KEY (customer, id))`)
  const access = cassandraAccess(address.host, address.port, { consistency: 'QUORUM' })
  const driver = await loadDriver(cassandraFacts)
  const visits = {
    write: 'INSERT INTO shop.visits (customer, id) VALUES (:key, :id)',
    read: 'SELECT id FROM shop.visits WHERE customer = :key',
  }
  expect(await tryOut(driver, access, visits)).toMatch(/^refused: Your write failed/)
  expect(await tryOut(driver, access, { ...visits, keyType: 'bigint' })).toBe('accepted')
  expect(
    await tryOut(driver, access, {
      write: ({ query }) => query('INSERT INTO shop.order_s (id) VALUES (?)', [1]),
      find: async () => [],
    }),
  ).toMatch(/^refused.*order_s/)
  await checkLevels(driver, access)

  const bundled = { ...cassandraFacts, load: example('scenarios/cassandra/orders.load.ts') }
  const lossy = await through(bundled, access, async () => {
    await image.kill()
    await image.run('sh', '-c', 'rm /var/lib/cassandra/commitlog/*')
    await crash()
  })
  expectExactLoss(lossy, await cql('SELECT id FROM shop.orders'))
})
