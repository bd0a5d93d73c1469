import { DatabaseSync } from 'node:sqlite'
import { expect, test } from 'vitest'
import { bind, type Statements } from '../../base/model/statements.ts'
import { OwnStatements } from '../../traffic/driver/client/own-statements.ts'
import { sendOwn } from './own-sql.ts'
import type { OperationConnection } from './sql-operations.ts'

const INSERT = 'INSERT OR IGNORE INTO orders VALUES (:key, :id)'
const READ = 'SELECT id FROM orders WHERE customer = :key'

function shop(change: Partial<Statements>) {
  const database = new DatabaseSync(':memory:')
  database.exec('CREATE TABLE orders (customer, id PRIMARY KEY); CREATE TABLE log (id)')
  const connection: OperationConnection = {
    server: undefined,
    isDestroyed: false,
    destroy: () => undefined,
    query: async (statement) => database.prepare(statement).all(),
    async execute(statement, given) {
      const [text, values] = bind(statement, given)
      const rows = database
        .prepare(text)
        .all(...values)
        .map((row) => Object.values(row))
      return { rows, changed: Number(database.prepare('SELECT changes() AS n').get()?.['n']) }
    },
  }
  const own = OwnStatements.of({
    statements: { write: INSERT, read: READ, zones: ['us-east-1a', 'us-east-1b'], ...change },
  })!
  const send = (values: { key: string }) =>
    sendOwn({ connection, schema: '', mayHappen: () => undefined }, own.given, values, false)
  return {
    database,
    probe: () => own.probe(send, () => true),
    write: (value: string) => own.run({ key: 'ffffff-3', value }, send),
    read: async () => (await own.run({ key: 'ffffff-3' }, send)).found?.map(({ value }) => value),
  }
}

test.for([
  ['text', /^ffffff-us/],
  ['uuid', /^[\da-f]{8}-[\da-f]{4}-1[\da-f]{3}-8000-0{12}$/],
  ['bigint', /^\d{14}$/],
  ['int', /^214\d{7}$/],
] as const)('ids of the type %s are read back as they were written', async ([type, stored]) => {
  const { database, probe, write, read } = shop({ keyType: type, idType: type })
  const ids = ['ffffff-us-east-1a-0', 'ffffff-us-east-1b-0', 'ffffff-us-east-1b-35999']
  for (const id of ids) await write(id)
  expect(database.prepare('SELECT id FROM orders').get()?.['id']).toMatch(stored)
  await probe()
  database.exec("INSERT INTO orders SELECT customer, '17' FROM orders LIMIT 1")
  expect(await read()).toEqual([...ids, '17'])
})

test('a write that changes no row is not acknowledged, and its transaction is rolled back', async () => {
  const { database, write } = shop({ write: ['INSERT INTO log VALUES (:id)', INSERT] })
  expect([await write('a'), await write('a')]).toEqual([
    { outcome: 'ok' },
    { outcome: 'fail', error: 'not applied' },
  ])
  expect(database.prepare('SELECT * FROM log').all()).toHaveLength(1)
})

test.for([
  [{ write: INSERT.replace('orders', 'order_s') }, /Your write failed: no such table/],
  [{ write: 'UPDATE orders SET id = :id WHERE customer = :key' }, /changed no row/],
  [{ read: READ.replace('id', '*') }, /found 0 of the 75 ids .* 75 other values/],
  [{ read: `${READ} LIMIT 50` }, /found 50 of the 75/],
  [{ read: `${READ} OR true` }, /found 75 of the 75 ids .* 1 other/],
] as const)('%j is refused', async ([change, says]) => {
  await expect(shop(change).probe()).rejects.toThrow(says)
})
