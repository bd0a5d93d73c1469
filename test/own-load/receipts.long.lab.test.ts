/** Loads whose receipts are easy to misjudge, in real agents and on real servers. */
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ownFile } from '../../lib/base/std/installation.ts'
import { cassandraAccess } from '../../lib/databases/cassandra/driver/access.ts'
import { startNode } from '../../lib/databases/cassandra/driver/testing/real-node.ts'
import { cassandraFacts } from '../../lib/databases/cassandra/facts.ts'
import { mysqlFacts } from '../../lib/databases/mysql/facts.ts'
import { startMysql } from './servers.ts'
import { through } from './through.ts'

/** @returns the path of a load with this code, which begins on its second line */
async function saved(code: string): Promise<string> {
  const folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-load-'))
  onTestFinished(() => folder.remove())
  const path = join(folder.path, 'team.load.ts')
  await writeFile(path, `import { defineLoad } from 'zonefall'\n${code}`)
  return path
}

/** A load of the examples, to which the manual links. */
async function recipe(path: string): Promise<string> {
  const code = await readFile(ownFile(`examples/scenarios/${path}`), 'utf8')
  return saved(code.replace(/^import .*/m, ''))
}

const nothing = async (): Promise<void> => undefined

test('MySQL: trimmed and rounded rows, an error of find, and the recipe for balances', async () => {
  await using server = await startMysql()
  await server.sql(`CREATE DATABASE shop; USE shop;
    CREATE TABLE tickets (code CHAR(36), holder CHAR(20), price DECIMAL(6, 2));
    CREATE TABLE accounts (id INT PRIMARY KEY, cents BIGINT DEFAULT 0, version INT DEFAULT 0);
    INSERT INTO accounts (id) VALUES ${Array.from({ length: 100 }, (_, at) => `(${at + 1})`).join()}`)

  const rare = await saved(`let writes = 0
    export default defineLoad({
      async write({ query, random }) {
        writes += 1
        const holder = writes === 90 ? 'Ada ' : 'Grace'
        const ticket = { code: random.uuid(), holder, price: writes === 91 ? '9.955' : '9.95' }
        await query('INSERT INTO shop.tickets VALUES (?, ?, ?)', Object.values(ticket))
        return ticket
      },
      find: ({ query }, all) =>
        query('SELECT * FROM shop.tickets WHERE code IN (?)', [all.map(({ code }) => code)]),
    })`)
  const altered = await through({ ...mysqlFacts, load: rare }, server.access, nothing)
  expect(altered).toMatchObject({ verdict: 'unknown', lost: undefined })
  expect(altered.summary).toMatch(/rounded 4 writes, .* holder is "Ada", not "Ada "\./)
  expect(
    altered.missed
      .map(({ other }) => other?.differences[0]?.field)
      .toSorted((a = '', b = '') => a.localeCompare(b)),
  ).toEqual(['holder', 'holder', 'price', 'price'])

  const strict = await saved(`export default defineLoad({
      async write({ query, random }) {
        const code = random.uuid()
        return query('INSERT INTO shop.tickets (code) VALUES (?)', [code]).then(() => code)
      },
      async find({ query }, codes) {
        const rows = await query('SELECT code FROM shop.tickets WHERE code IN (?)', [codes])
        if (rows.length < codes.length) throw new Error('order not found')
        return rows
      },
    })`)
  const hidden = await through({ ...mysqlFacts, load: strict }, server.access, () =>
    server.sql('TRUNCATE shop.tickets'),
  )
  expect(hidden.verdict).toBe('unknown')
  expect(hidden.summary).toMatch(/your find threw "order not found" at \S*team\.load\.ts:9/)

  const balances = { ...mysqlFacts, load: await recipe('mysql/balance.load.ts') }
  expect((await through(balances, server.access, () => server.crash())).verdict).toBe('true')
  const versions = async () => Number(await server.sql('SELECT SUM(version) FROM shop.accounts'))
  await server.sql('UPDATE shop.accounts SET version = 0')
  const lossy = await through(balances, server.access, async (clients) => {
    await server.sql('CREATE TABLE shop.backup SELECT * FROM shop.accounts')
    await clients.untilWritten(40)
    await server.sql(`UPDATE shop.accounts JOIN shop.backup USING (id)
      SET accounts.version = backup.version, accounts.cents = backup.cents`)
  })
  expect(lossy.lost).toBeGreaterThanOrEqual(80)
  // The trial of the load makes 76 writes.
  expect(lossy.lost).toBe(76 + lossy.receipts.length - (await versions()))
})

test('Cassandra: the recipe for counters passes with equal receipts, and finds a loss', async () => {
  const { image, address, crash } = await startNode('5.0')
  const cql = (text: string): Promise<string> =>
    image.run('cqlsh', address.host, String(address.port), '--request-timeout=60', '-e', text)
  await cql(`CREATE KEYSPACE shop
      WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};
    CREATE TABLE shop.sold (sku int PRIMARY KEY, units counter)`)
  const access = cassandraAccess(address.host, address.port, { consistency: 'QUORUM' })
  const counters = { ...cassandraFacts, load: await recipe('cassandra/counter.load.ts') }
  // A client that has stood still sends its overdue writes at once.
  const sound = await through(counters, access, async (clients) => {
    const stopped = clients.processes.get('a')
    stopped?.kill('SIGSTOP')
    await new Promise((resolve) => setTimeout(resolve, 4000))
    stopped?.kill('SIGCONT')
  })
  expect(new Set(sound.receipts).size).toBeLessThan(sound.receipts.length)
  expect(sound.verdict).toBe('true')

  const lossy = await through(counters, access, async () => {
    await image.kill()
    await image.run('sh', '-c', 'rm /var/lib/cassandra/commitlog/*')
    await crash()
  })
  expect(lossy.lost).toBeGreaterThan(20)
})
