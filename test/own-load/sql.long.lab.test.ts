import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { defineLoad, type Load } from '../../lib/base/model/load.ts'
import type { Statements } from '../../lib/base/model/statements.ts'
import mysqlDriver from '../../lib/databases/mysql/driver/operation-client.ts'
import postgresqlDriver from '../../lib/databases/postgresql/driver/operation-client.ts'
import { OperationClient } from '../../lib/traffic/driver/client/operation-client.ts'
import { ReceiptBook } from '../../lib/traffic/driver/load/receipt-book.ts'
import { withLoad } from '../../lib/traffic/driver/load/with-load.ts'
import { type SqlServer, startMysql, startPostgresql } from './servers.ts'
import { tryOut } from './try-out.ts'
import { schemaOptions } from '../../lib/databases/sql-zones/route-doubts.ts'

let postgresql: SqlServer
let mysql: SqlServer

beforeAll(async () => {
  postgresql = await startPostgresql()
  await postgresql.sql(`CREATE SCHEMA shop;
    CREATE TABLE shop.customers (id int PRIMARY KEY, cents int DEFAULT 0);
    INSERT INTO shop.customers (id) SELECT generate_series(1, 1000);
    CREATE TABLE orders (id bigserial PRIMARY KEY, customer int REFERENCES shop.customers,
      ref uuid DEFAULT gen_random_uuid(), at timestamptz DEFAULT now(), cart jsonb);
    CREATE TABLE ledger (customer int, ref int PRIMARY KEY);
    CREATE TABLE late (customer int REFERENCES shop.customers DEFERRABLE INITIALLY DEFERRED);
    CREATE TABLE doomed (id int);
    CREATE FUNCTION hang_up() RETURNS trigger LANGUAGE plpgsql
      AS $$ BEGIN PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(5); RETURN NULL; END $$;
    CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON doomed INITIALLY DEFERRED
      FOR EACH ROW EXECUTE FUNCTION hang_up();
    CREATE PROCEDURE closed(text, text) LANGUAGE plpgsql AS $$ BEGIN RAISE 'closed today'; END $$`)
  mysql = await startMysql()
  await mysql.sql(`CREATE DATABASE shop; USE shop;
    CREATE TABLE customers (id INT PRIMARY KEY, cents INT); INSERT INTO customers VALUES (1, 0);
    CREATE TABLE orders (id SERIAL, ref BINARY(16)) AUTO_INCREMENT = 9007199254740950;
    CREATE TABLE ledger (customer INT, ref INT PRIMARY KEY);
    CREATE PROCEDURE refs(who INT) SELECT ref FROM ledger WHERE customer = who`)
}, 300_000)
afterAll(() => Promise.all([postgresql, mysql].map((one) => one?.[Symbol.asyncDispose]())))

const INSERT = 'INSERT INTO orders (customer) VALUES ($1) RETURNING id'
const FIND = 'SELECT id FROM orders WHERE id = ANY($1)'
const write: Load['write'] = async ({ query, random }) =>
  (await query(INSERT, [random.int(1, 1000)]))[0].id
const findBy = (statement: string): Load => ({
  write,
  find: ({ query }, ids) => query(statement, [ids]),
})
const orders = findBy(FIND)
const after = (statement: string): Load => ({
  ...orders,
  write: (tools) => tools.query(statement).then(() => write(tools)),
})
const ledger = (...first: string[]): Statements => ({
  write: [...first, 'INSERT INTO ledger VALUES (:key, :id)'],
  read: 'SELECT ref FROM ledger WHERE customer = :key',
  keyType: 'int',
  idType: 'int',
})

const wholeRow = defineLoad({
  write: async ({ query }) =>
    (await query('INSERT INTO orders (cart) VALUES ($1) RETURNING *', [{ b: [1], a: null }]))[0],
  find: ({ query }, rows) =>
    query('SELECT * FROM orders WHERE ref = ANY($1)', [rows.map(({ ref }) => ref)]),
})
const caught: Load['write'] = ({ transaction }) =>
  transaction(async (tools) => {
    const id = await write(tools)
    await tools.query('SELECT 1 / 0').catch(() => undefined)
    return id
  })
const secondTry: Load['write'] = (tools) =>
  tools.transaction(() => tools.query(INSERT, [0])).catch(() => tools.transaction(write))

describe.for([false, true])('behind a proxy: %s', (isProxied) => {
  const via = ({ access }: SqlServer): SqlServer['access'] => ({
    ...access,
    application: { readPort: access.port, isProxied },
  })

  test.for<[string, Load | Statements, RegExp]>([
    ['a generated id and a foreign key', orders, /^accepted/],
    ['a whole row as the receipt', wholeRow, /^accepted/],
    ['a transaction after a failed one', { ...orders, write: secondTry }, /^accepted/],
    ['a limit that no call reaches', findBy(`${FIND} LIMIT 100`), /^accepted/],
    ['a lower limit', findBy(`${FIND} LIMIT 50`), /^refused.*missed 25 of the 75/],
    ['a find for all rows', findBy(`${FIND} OR true`), /^refused.*none of the receipts/],
    ['a join that doubles rows', findBy(`${FIND} UNION ALL ${FIND}`), /^refused.*twice/],
    ['a find that echoes', findBy('SELECT unnest($1::int[])'), /^refused.*no write has given/],
    [
      'a find that echoes, for a column that large ids overflow',
      findBy('SELECT unnest($1::smallint[])'),
      /^refused.*no write has given/,
    ],
    ['a column that large ids overflow', findBy(FIND.replace('$1', '$1::smallint[]')), /^accepted/],
    [
      'a find that returns all if one is there',
      findBy(`SELECT unnest($1::bigint[]) WHERE EXISTS (${FIND})`),
      /^refused.*no write has given/,
    ],
    [
      'a caught error outside of a transaction',
      {
        ...orders,
        write: (tools) => write(tools).then((id) => tools.query('SELECT 1 / 0').catch(() => id)),
      },
      /^accepted/,
    ],
    ['a missing table', findBy('SELECT $1 FROM order_s'), /^refused: Your find.*"order_s"/],
    [
      'an update of no row',
      after('UPDATE shop.customers SET cents = 1 WHERE id = 0'),
      /^refused.*no row in 76/,
    ],
    [
      'a caught error in a transaction',
      { ...orders, write: caught },
      /^refused.*(rolled back|aborted)/,
    ],
    ['a missing COMMIT', after('BEGIN'), /^refused.*open transaction/],
    ['a lost connection', after('SELECT pg_terminate_backend(pg_backend_pid())'), /^retried/],
    [
      'a connection that is lost at the commit, after a failed transaction',
      {
        ...orders,
        write: (tools) =>
          secondTry(tools).then((id) =>
            tools.query('INSERT INTO doomed VALUES (1)').then(() => id),
          ),
      },
      /^retried/,
    ],
    [
      'a constraint that fails at the commit',
      after('INSERT INTO late VALUES (0)'),
      /^refused: Your write failed.*late_customer_fkey/,
    ],
    ['statements that make room', ledger('DELETE FROM ledger WHERE ref = :id'), /^accepted/],
    [
      'statements that update no row',
      ledger('UPDATE shop.customers SET cents = cents - 5 WHERE id = :key'),
      /^refused.*no row/,
    ],
    ['statements that raise', ledger('CALL closed(:key, :id)'), /^refused.*closed today/],
    ['statements with a wrong type', { ...ledger(), idType: 'bigint' }, /^refused.*out of range/],
  ])('PostgreSQL, %s', async ([, own, result]) => {
    expect(await tryOut(postgresqlDriver, via(postgresql), own)).toMatch(result)
  })

  test.for([
    ['trial', undefined, true],
    ['scenario', {}, false],
  ] as const)(
    "only a trial's load makes the clients' schema: a %s",
    async ([kind, choices, isMade]) => {
      const dataName = `zonefall_${kind}_${isProxied}`
      const access = { ...via(postgresql), dataName, options: schemaOptions(choices) }
      expect(await tryOut(postgresqlDriver, access, orders)).toBe('accepted')
      const schemas = await postgresql.sql('SELECT nspname FROM pg_namespace')
      expect(schemas.includes(dataName)).toBe(isMade)
    },
  )

  const bytes = defineLoad({
    async write({ query, random }) {
      const ref = Buffer.from(random.uuid().replaceAll('-', ''), 'hex')
      return { ref, id: (await query('INSERT INTO shop.orders (ref) VALUES (?)', [ref])).insertId }
    },
    find: ({ query }, rows) =>
      query('SELECT * FROM shop.orders WHERE ref IN (?)', [rows.map(({ ref }) => ref)]),
  })
  const called = {
    ...ledger(),
    write: 'INSERT INTO shop.ledger VALUES (:key, :id)',
    read: 'CALL shop.refs(:key)',
  }

  test.for<[string, Load | Statements, RegExp]>([
    ['bytes and huge ids', bytes, /^accepted/],
    ["PostgreSQL's syntax", orders, /^refused: Your write failed/],
    ['a lost connection', after('KILL CONNECTION_ID()'), /^retried/],
    ['statements that read by a procedure', called, /^accepted/],
    ['statements without a type', { ...called, keyType: 'text' }, /^refused.*'customer'/],
  ])('MySQL, %s', async ([, own, result]) => {
    expect(await tryOut(mysqlDriver, via(mysql), own)).toMatch(result)
  })
})

test.concurrent.for(['PostgreSQL', 'MySQL'])(
  "%s takes a silent client's lock away",
  async (name) => {
    const [driver, { access }] =
      name === 'MySQL' ? [mysqlDriver, mysql] : [postgresqlDriver, postgresql]
    const [locked, over] = [Promise.withResolvers<void>(), Promise.withResolvers<number>()]
    const clientThat = (beforeCommit: () => Promise<number>): OperationClient => {
      const pay: Load['write'] = ({ query, transaction }) =>
        transaction(() =>
          query('UPDATE shop.customers SET cents = 5 WHERE id = 1').then(beforeCommit),
        )
      const own = withLoad(driver, { ...orders, write: pay }, new ReceiptBook())
      return new OperationClient(own, { ...access, deadlineMs: 600_000 })
    }
    const silent = clientThat(() => {
      locked.resolve()
      return over.promise
    })
    const other = clientThat(async () => 1)
    const insert = { kind: 'insert', key: 'k', value: 'v', index: 0, dueNs: 0 } as const
    const answer = silent.run(insert)
    await locked.promise
    expect((await other.run(insert)).error).toMatch(/55P03|ER_LOCK_WAIT_TIMEOUT/)
    await vi.waitUntil(async () => (await other.run(insert)).outcome === 'ok', {
      timeout: 150_000,
      interval: 2000,
    })
    over.resolve(2)
    expect((await answer).outcome).toBe('info')
    await Promise.all([silent.close(), other.close()])
  },
)
