import { createServer, type IncomingHttpHeaders } from 'node:http'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { UnsupportedError } from '../../../base/model/driver.ts'
import { defineLoad, type Load } from '../../../base/model/load.ts'
import { closeServer, listenOnLoopback } from '../../../base/std/testing/listen.ts'
import { OperationClient } from '../client/operation-client.ts'
import driver from '../http/driver.ts'
import { ReceiptBook } from './receipt-book.ts'
import { withLoad } from './with-load.ts'

const INSERT = { index: 0, kind: 'insert', key: 's', value: 'x', dueNs: 0 } as const
const READ = { index: 1, kind: 'read-set', key: 's', dueNs: 0 } as const

const write: Load['write'] = async ({ fetch, random }) =>
  (await fetch('/', { method: 'POST', body: random.uuid() })).json()
const find: Load['find'] = ({ fetch }, ids) =>
  Promise.all(ids.map(async (id) => ((await fetch(`/${Number(id)}`)).ok ? id : undefined)))

/** A shop that numbers its orders, and a client with a load. */
async function open(change: Partial<Load> = {}, deadlineMs = 30_000) {
  const shop = {
    orders: [] as string[],
    headers: [] as IncomingHttpHeaders[],
    status: 0,
    closes: false,
  }
  const server = createServer((request, response) => {
    shop.headers.push(request.headers)
    if (shop.closes) response.setHeader('connection', 'close')
    if (shop.status) response.writeHead(shop.status, { location: '/0' }).end()
    else if (request.method === 'POST')
      void text(request).then((body) => response.end(String(shop.orders.push(body) - 1)))
    else response.writeHead(shop.orders[Number(request.url?.slice(1))] ? 204 : 404).end()
  })
  const port = Number(new URL(await listenOnLoopback(server)).port)
  const book = new ReceiptBook()
  const client = new OperationClient(
    withLoad(driver, { write, find, ...change }, book),
    {
      system: 'x',
      dataName: 'zonefall',
      writesTo: '127.0.0.1',
      port,
      deadlineMs,
      options: { url: 'http://shop' },
    },
    { headers: { 'x-token': 'secret' } },
  )
  onTestFinished(() => client.close().then(() => closeServer(server)))
  return { shop, book, client, port }
}

test.for([false, true])('a load is tried and run; its server hangs up: %s', async (closes) => {
  const sizes: number[] = []
  const { shop, book, client } = await open({
    find: (tools, ids) => find(tools, ids).finally(() => sizes.push(ids.length)),
  })
  shop.closes = closes
  await client.change('setUp')
  expect(new Set(shop.orders).size).toBe(76)
  expect(shop.headers[0]).toMatchObject({ host: 'shop', 'x-token': 'secret' })
  expect(await client.run(INSERT)).toEqual({ outcome: 'ok', receipt: '76' })
  for (let id = 0; id < 78; id += 1) book.add({ key: 's', value: `v${id}`, receipt: `${id}` })
  expect(await client.run(READ)).toMatchObject({ found: { length: 77 }, missed: ['v77'] })
  expect(Math.max(...sizes)).toBe(75)
})

test.for<[string, Partial<Load>]>([
  [
    'write failed: Unexpected end of JSON',
    { write: async ({ fetch }) => (await fetch('/9')).json() },
  ],
  ['gave the receipt 0 twice', { write: (tools) => write(tools).then(() => 0) }],
  ['before its request had ended', { write: async ({ fetch }) => [fetch('/')].length }],
  ['has no query()', { write: ({ query }) => query('SELECT 1') }],
  ['called neither', { find: async (_, ids) => ids }],
  ['no write has given', { find: (tools, ids) => find(tools, ids).then(() => ids) }],
  [
    'which no write has given',
    {
      find: (tools, ids) => find(tools, ids).then((all) => (all.some(Number.isInteger) ? ids : [])),
    },
  ],
  [
    'receipt -1, which no write',
    {
      async find(tools, ids) {
        if (ids.some((id) => Number(id) > 32_767)) throw new RangeError('out of range for smallint')
        return find(tools, ids).then(() => ids)
      },
    },
  ],
  ['returned 0, which is none', { find: (tools, ids) => find(tools, [...new Set([0, ...ids])]) }],
])('a load is refused with "%s"', async ([message, change]) => {
  await expect((await open(change)).client.change('setUp')).rejects.toMatchObject({
    name: 'UnsupportedError',
    message: expect.stringContaining(message),
  })
})

test('a find that compares only a part of each receipt is refused', async () => {
  const { client } = await open(
    defineLoad({
      write: async (tools) => ({ id: await write(tools), ref: 'x' }),
      async find(tools, orders) {
        const ids = await find(
          tools,
          orders.map(({ id }) => id),
        )
        return orders.filter(({ id }) => ids.includes(id))
      },
    }),
  )
  await expect(client.change('setUp')).rejects.toThrow(
    '{"id":0,"ref":"x987654321"}, which no write',
  )
})

test('a refusal names the field that differs, beside its own receipt', async () => {
  const { client } = await open(
    defineLoad({
      async write(tools) {
        const id = await write(tools)
        return { id, holder: id === 40 ? 'Ada ' : 'Grace' }
      },
      async find(tools, tickets) {
        await find(tools, [0])
        return tickets.map(({ id, holder }) => ({ id, holder: holder.trim() }))
      },
    }),
  )
  await expect(client.change('setUp')).rejects.toThrow(
    '{ id: 40, holder: "Ada" } for the receipt { id: 40, holder: "Ada " }: holder is "Ada", not "Ada ".',
  )
})

test('an error of find is recorded with its text, and not only with its code', async () => {
  const error = Object.assign(new Error('order 7 not found'), { code: 'NOT_FOUND' })
  error.stack = 'Error\n at a (file:///agent/agent.mjs:3:14)\n at b (node:internal/x:1:1)'
  const { book, client } = await open({ find: () => Promise.reject(error) })
  book.sample = '7'
  expect(await client.run(READ)).toEqual({
    outcome: 'info',
    error: 'your find threw "order 7 not found"',
    stack: 'agent.mjs:3:14',
  })
})

test('a function that nothing would call is refused', () => {
  const load = { write, find, setUp: () => undefined }
  expect(() => defineLoad(load)).toThrow('and no setUp')
})

test('a load calls no other server', async () => {
  const other = await open()
  const { client } = await open({ write: ({ fetch }) => fetch(`//127.0.0.1:${other.port}/`) })
  await expect(client.change('setUp')).rejects.toThrow('may call only http://shop')
  expect(other.shop.headers).toEqual([])
})

test.for([
  [503, false],
  [500, true],
  [302, true],
] as const)('the status %i ends the tries: %s', async ([status, isFinal]) => {
  const { shop, client } = await open()
  shop.status = status
  await expect(client.change('setUp')).rejects.toSatisfy(
    (error) => error instanceof UnsupportedError === isFinal,
  )
  expect(shop.headers).toHaveLength(1)
})

test('an outage fails a read, even of an empty set, and even if find hides it', async () => {
  const { shop, book, client } = await open({
    find: (tools, ids) => find(tools, ids).catch(() => []),
  })
  book.sample = '0'
  expect(await client.run(READ)).toEqual({ outcome: 'ok', found: [], missed: [] })
  shop.status = 503
  expect(await client.run(READ)).toEqual({ outcome: 'info', error: 'HTTP 503' })
})

test('a write that hangs is not acknowledged', async () => {
  const { client } = await open({ write: () => Promise.withResolvers<number>().promise }, 50)
  expect(await client.run(INSERT)).toEqual({ outcome: 'fail', error: 'no answer in time' })
})

test.for([
  [1, 12],
  [1.5, 18],
] as const)('a client that carries %d zones has %i writes under way', async ([zones, most]) => {
  let started = 0
  const gate = Promise.withResolvers<void>()
  const { client } = await open({
    async write(tools) {
      const id = await write(tools)
      started += 1
      return gate.promise.then(() => id)
    },
  })
  client.zonesCarried = zones
  const answers = Promise.all(Array.from({ length: 30 }, () => client.run(INSERT)))
  await expect.poll(() => started).toBe(most)
  gate.resolve()
  await answers
})
