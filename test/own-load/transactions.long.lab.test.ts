/** A write is acknowledged only if it has committed, and a proxy changes nothing for its code. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Load, LoadTools } from '../../lib/base/model/load.ts'
import type { OperationAnswer } from '../../lib/base/model/operation.ts'
import mysqlDriver from '../../lib/databases/mysql/driver/operation-client.ts'
import postgresqlDriver from '../../lib/databases/postgresql/driver/operation-client.ts'
import { LoadClient } from './load-client.ts'
import { asProxy, type SqlServer, startMysql, startPgbouncer, startPostgresql } from './servers.ts'

let postgresql: SqlServer
let pgbouncer: Awaited<ReturnType<typeof startPgbouncer>>
let mysql: SqlServer

const TABLES = `CREATE SCHEMA shop; CREATE TABLE shop.orders (id int PRIMARY KEY);
  CREATE TABLE shop.stock (id int PRIMARY KEY, units int);
  INSERT INTO shop.stock VALUES (1, 0), (2, 0);`

beforeAll(async () => {
  postgresql = await startPostgresql()
  await postgresql.sql(`${TABLES} CREATE PROCEDURE shop.place() LANGUAGE plpgsql
    AS $$ BEGIN INSERT INTO shop.orders VALUES (1); COMMIT; END $$`)
  pgbouncer = await startPgbouncer(['127.0.0.1'], postgresql.access.port)
  mysql = await startMysql()
  await mysql.sql(`${TABLES}
    DELIMITER //
    CREATE PROCEDURE shop.twice() BEGIN SELECT 1 AS id; SELECT 2 AS id; END //
    CREATE PROCEDURE shop.open() BEGIN START TRANSACTION; INSERT INTO shop.orders VALUES (1); SELECT 1; END`)
}, 300_000)
afterAll(async () => {
  for (const server of [pgbouncer, postgresql, mysql]) await server?.[Symbol.asyncDispose]()
})

/** The team's code. `rival` is another connection, straight to the server. */
type Code = (tools: LoadTools, rival: LoadClient) => Promise<unknown>
/** The write's error, or else whether its server is named behind a proxy; and the stored orders. */
type Case = [name: string, code: Code, result: RegExp | 'named' | 'unnamed', orders: string]

const order = (id: number): string => `INSERT INTO shop.orders VALUES (${id})`
const take = (id: number): string => `UPDATE shop.stock SET units = units + 1 WHERE id = ${id}`
const ignore = (): undefined => undefined
const sending =
  (...statements: readonly string[]): Code =>
  async ({ query }) => {
    for (const statement of statements) await query(statement)
  }

const IN_BOTH: readonly Case[] = [
  ['lone statements', sending(order(1), order(2)), 'named', '1,2'],
  ['its own BEGIN and COMMIT', sending('BEGIN', order(1), 'COMMIT'), 'named', '1'],
  ['no COMMIT', sending('BEGIN', order(1)), /open transaction/, ''],
  ['its own ROLLBACK', sending('BEGIN', order(1), 'ROLLBACK', 'SELECT 1'), /rolled back/, ''],
  [
    'a ROLLBACK in transaction()',
    (tools, rival) => tools.transaction(() => sending(order(1), 'ROLLBACK')(tools, rival)),
    /rolled back/,
    '',
  ],
  [
    'a failed transaction() that it catches',
    ({ query, transaction }) =>
      transaction(() => query(order(1)).then(() => query(order(1)))).catch(ignore),
    /rolled back/,
    '',
  ],
  [
    'a failed statement that it catches',
    ({ query }) => query(order(1)).then(() => query(order(1)).catch(() => query(order(2)))),
    'named',
    '1,2',
  ],
  [
    'a failed transaction() in its own one',
    async ({ query, transaction }) => {
      await query('BEGIN')
      await query(order(1))
      await transaction(() => query(order(2)).then(() => query(order(1)))).catch(ignore)
      await query('COMMIT')
    },
    'named',
    '1',
  ],
  [
    'two transactions at once, of which one fails',
    ({ query, transaction }) =>
      Promise.all([
        transaction(() => query(order(1)).then(() => transaction(() => query(order(2))))),
        transaction(() => query(order(3)).then(() => query(order(3)))).catch(ignore),
      ]),
    'named',
    '1,2',
  ],
  [
    'a lone statement, whose lock a rival needs before the next one',
    async ({ query }, rival) => {
      await query(take(1))
      await rival.send((tools) => tools.query(take(1)))
      await query(order(1))
    },
    'named',
    '1',
  ],
]

/** Loses a deadlock in the open transaction, because the rival has changed more rows. */
async function deadlock({ query }: LoadTools, rival: LoadClient): Promise<void> {
  await query(take(1))
  const locked = Promise.withResolvers<void>()
  const done = rival.send((tools) =>
    tools.transaction(async () => {
      for (let round = 0; round < 20; round += 1) await tools.query(take(2))
      locked.resolve()
      await tools.query(take(1))
    }),
  )
  await locked.promise
  const [own] = await Promise.allSettled([query(take(2)), done])
  if (own.status === 'rejected') throw own.reason
}

/** Goes on after a deadlock as if only the statement had failed. */
const goesOn: Code = async (tools, rival) => {
  await tools.query(order(1))
  await deadlock(tools, rival).catch(() => tools.query(take(2)).catch(ignore))
  await tools.query(order(2)).catch(ignore)
}

const IN_MYSQL: readonly Case[] = [
  [
    'a deadlock that it catches in transaction()',
    (tools, rival) => tools.transaction(() => goesOn(tools, rival)),
    /rolled the transaction back: Deadlock/,
    '',
  ],
  [
    'a deadlock that it catches in its own transaction',
    async (tools, rival) => {
      await tools.query('START TRANSACTION')
      await goesOn(tools, rival)
      await tools.query('COMMIT')
    },
    /rolled the transaction back: Deadlock/,
    '',
  ],
  [
    'a deadlock, after which it repeats only an inner transaction()',
    (tools, rival) =>
      tools.transaction(async () => {
        await tools.query(order(1))
        await tools
          .transaction(() => deadlock(tools, rival))
          .catch(() => tools.transaction(() => tools.query(take(2))))
      }),
    /rolled the transaction back: Deadlock/,
    '',
  ],
  [
    'a deadlock, after which it repeats the transaction',
    (tools, rival) =>
      tools
        .transaction(() => tools.query(order(1)).then(() => deadlock(tools, rival)))
        .catch(() => tools.transaction(() => sending(order(2), take(1), take(2))(tools, rival))),
    'named',
    '2',
  ],
  [
    'a lock that it gives up on',
    ({ query }, rival) =>
      rival.send((tools) =>
        tools.transaction(async () => {
          await tools.query(order(1))
          await query('SET innodb_lock_wait_timeout = 1')
          await query(order(1)).catch(ignore)
          await tools.query('DELETE FROM shop.orders')
        }),
      ),
    /ER_LOCK_WAIT_TIMEOUT/,
    '',
  ],
  [
    'a lost connection that it catches',
    ({ query }) => query('KILL CONNECTION_ID()').catch(ignore),
    /^info/,
    '',
  ],
  [
    'an isolation level',
    async ({ query, transaction }, rival) => {
      await query('SET TRANSACTION ISOLATION LEVEL READ COMMITTED')
      await transaction(async () => {
        await query('SELECT * FROM shop.orders')
        await rival.send((tools) => tools.query(order(1)))
        expect(await query('SELECT * FROM shop.orders')).toHaveLength(1)
      })
    },
    'named',
    '1',
  ],
  ['no autocommit, and no COMMIT', sending('SET autocommit = 0', order(1)), /open transaction/, ''],
  [
    'no autocommit',
    sending('SET autocommit = 0', order(1), 'ROLLBACK', order(2), 'COMMIT'),
    'unnamed',
    '2',
  ],
  ['a procedure without COMMIT', sending('CALL shop.open()'), /open transaction/, ''],
  ['locked tables', sending('LOCK TABLES shop.stock WRITE', take(1), order(1)), /NOT_LOCKED/, ''],
  [
    'a surplus parameter',
    ({ query }) => query('INSERT INTO shop.orders VALUES (?)', [1, 2]),
    /takes 1 values, and got 2/,
    '',
  ],
]

const IN_POSTGRESQL: readonly Case[] = [
  ...['COMMIT', 'END'].map((end): Case => [
    `an error that it catches before its own ${end}`,
    async ({ query }) => {
      await query('BEGIN')
      await query(order(1))
      await query('SELECT 1 / 0').catch(ignore)
      await query(end)
    },
    /rolled back/,
    '',
  ]),
  [
    'a conflict, after which it repeats the transaction',
    async ({ query, transaction }, rival) => {
      const place = (meanwhile?: () => Promise<void>): Promise<unknown> =>
        transaction(async () => {
          await query('SET TRANSACTION ISOLATION LEVEL SERIALIZABLE')
          await query(order(meanwhile ? 1 : 2))
          await meanwhile?.()
          await query(take(1))
        })
      const conflict = place(() => rival.send((tools) => tools.query(take(1))))
      await expect(conflict).rejects.toMatchObject({ code: '40001' })
      await place()
    },
    'named',
    '2',
  ],
  [
    'an idle limit in its transaction',
    ({ query, transaction }) =>
      transaction(async () => {
        const [row] = await query('SHOW idle_in_transaction_session_timeout')
        expect(Object.values(row)).toEqual(['1min'])
      }),
    'named',
    '',
  ],
  ['a procedure that commits', sending('CALL shop.place()', 'SELECT 1'), 'unnamed', '1'],
  [
    'a whole transaction in one text',
    async ({ query }) =>
      expect(await query(`BEGIN; ${order(1)} RETURNING id; COMMIT`)).toEqual([{ id: 1 }]),
    'unnamed',
    '1',
  ],
  ['half a transaction in one text', sending(`BEGIN; ${order(1)}`), /open transaction/, ''],
]

function resultOf({ outcome, error, coordinator }: OperationAnswer): string {
  if (outcome === 'ok') return coordinator === undefined ? 'unnamed' : 'named'
  return `${outcome}: ${error}`
}

describe.for([
  ['MySQL', false],
  ['MySQL', true],
  ['PostgreSQL', false],
  ['PostgreSQL', true],
] as const)('%s, behind a proxy: %s', ([name, isProxied]) => {
  const isMysql = name === 'MySQL'
  const driver = isMysql ? mysqlDriver : postgresqlDriver
  const server = (): SqlServer => (isMysql ? mysql : postgresql)
  const connect = (): LoadClient => {
    const proxy = isMysql ? asProxy(mysql.access) : pgbouncer.access
    return new LoadClient(driver, isProxied ? proxy : server().access)
  }

  test.for([...IN_BOTH, ...(isMysql ? IN_MYSQL : IN_POSTGRESQL)])(
    'a write with %s',
    async ([, code, result, orders]) => {
      await using rival = new LoadClient(driver, server().access)
      await rival.send(({ query }) => query('DELETE FROM shop.orders'))
      {
        await using client = connect()
        const answer = await client.write((tools) => code(tools, rival).then(() => 1))
        const expected = result === 'unnamed' && !isProxied ? 'named' : result
        expect(resultOf(answer)).toMatch(
          typeof expected === 'string' ? RegExp(`^${expected}`) : expected,
        )
      }
      expect((await server().sql('SELECT id FROM shop.orders ORDER BY id')).join()).toBe(orders)
    },
  )

  test('a find may have transactions, but must end them, and must not drop rows', async () => {
    await using client = connect()
    await client.write(({ query }) => query('SELECT 1').then(() => 1))
    const find: Load['find'] = ({ query }) => query('SELECT 1 AS id')
    expect(resultOf(await client.find(find))).toBe('named')
    const isolated = await client.find(async (tools, ids) => {
      await find(tools, ids)
      await tools.query('START TRANSACTION READ ONLY')
      const rows = await find(tools, ids)
      await tools.query('COMMIT')
      return rows
    })
    expect(resultOf(isolated)).toBe('named')
    expect(isolated.missed).toEqual([])
    const open = await client.find((tools, ids) =>
      tools.query('BEGIN').then(() => find(tools, ids)),
    )
    expect(open.error).toContain('open transaction')
    const twice = isMysql ? 'CALL shop.twice()' : 'SELECT 1 AS id; SELECT 2 AS id'
    expect((await client.find(({ query }) => query(twice))).error).toContain('several results')
  })
})

test('behind a proxy, not even a superuser writes to a read-only server, or reads from it', async () => {
  await using client = new LoadClient(mysqlDriver, asProxy(mysql.access))
  await client.write(({ query }) => query('DELETE FROM shop.orders').then(() => 1))
  await mysql.sql('SET GLOBAL read_only = ON')
  await using _ = {
    [Symbol.asyncDispose]: () => mysql.sql('SET GLOBAL read_only = OFF').then(ignore),
  }
  for (const code of [sending(order(1)), sending('BEGIN', order(1)), sending('CALL shop.open()')]) {
    const { error } = await client.write((tools) => code(tools, client).then(() => 2))
    expect(error).toMatch(/^server \d+ is read-only/)
  }
  expect((await client.find(({ query }) => query('SELECT 1'))).error).toContain('is read-only')
})

test('a pool that leads to two primaries never gives an operation the wrong one', async () => {
  const { port } = postgresql.access
  await using _second = await startPostgresql({ host: '127.0.0.2', port })
  await using pool = await startPgbouncer(['127.0.0.1', '127.0.0.2'], port)
  await using client = new LoadClient(postgresqlDriver, pool.access)
  await using other = new LoadClient(postgresqlDriver, pool.access)
  await other.send(({ query, transaction }) =>
    transaction(() =>
      query('SELECT 1').then(() => client.send((tools) => tools.query('SELECT 1'))),
    ),
  )
  const WHO = "SELECT 'server started at ' || pg_postmaster_start_time() AS name"
  const who = async ({ query }: LoadTools): Promise<string> => (await query(WHO))[0].name
  const answers = [await client.write(who), await client.write(who)]
  expect(new Set(answers.map(({ coordinator }) => coordinator)).size).toBe(2)
  for (const { coordinator, receipt } of answers) expect(receipt).toBe(JSON.stringify(coordinator))
  const both = await client.write(async (tools) => [await who(tools), await who(tools)], 'other')
  expect(both).toEqual({ outcome: 'ok', receipt: expect.any(String) })

  const read = await client.find(async (tools) => [await who(tools), await who(tools)])
  expect(read).toMatchObject({ coordinator: expect.any(String), missed: { length: 1 } })
  const split = await client.find(({ transaction }) =>
    Promise.all([transaction(who), transaction(who)]).then(() => []),
  )
  expect(split.error).toBe('several servers answered one read')
})
