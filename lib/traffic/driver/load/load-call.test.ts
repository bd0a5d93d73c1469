import { Agent } from 'node:http'
import { expect, test } from 'vitest'
import type { LoadChannel, LoadTools, QueryResult } from '../../../base/model/load.ts'
import { fetchChannel } from '../http/fetch.ts'
import { connectOptions } from '../testing/connect-options.ts'
import { floatType, nullIfEmptyType, numberType, setType, timeType } from './column-types.ts'
import { findReceipts } from './find-receipts.ts'
import { LoadCall } from './load-call.ts'
import { receiptText } from './receipt-text.ts'

/** A database that gives one result. It notes the levels that it was asked at. */
function callOn(result: QueryResult, levels: unknown[] = []): LoadCall {
  const channel: LoadChannel = {
    ...fetchChannel({
      to: connectOptions({ host: '127.0.0.1', port: 0, options: {} }),
      url: 'http://shop',
      agent: new Agent(),
    }),
    consistencies: ['ONE', 'ALL'],
    transaction: (body) => body(),
    async query(_statement, _parameters, { consistency }) {
      levels.push(consistency)
      return result
    },
  }
  return new LoadCall(channel, { seed: '1' })
}
const NOTHING: QueryResult = { rows: [], types: new Map() }

test('a query has its own consistency, or that of the clients', async () => {
  const levels: unknown[] = []
  await callOn(NOTHING, levels).run(async ({ query, random }) => {
    // oxlint-disable-next-line typescript/unbound-method -- A load may pass it on like this.
    await query('x', Array.from({ length: 2 }, random.uuid), { consistency: 'ALL' })
    await query('x', [], { consistency: undefined })
  })
  expect(levels).toEqual(['ALL', undefined])
})

test('a list can be mapped with the random tools', async () => {
  // oxlint-disable-next-line typescript/unbound-method -- A load may pass them on like this.
  const made = await callOn(NOTHING).run(async ({ query, random: { pick, uuid } }) => {
    await query('x')
    const ids = [...['shirt', 'hat'].map(uuid), ...Array.from(['shirt'], uuid)]
    return { picked: [['red'], ['S']].map(pick), ids: new Set(ids).size }
  })
  expect(made).toEqual({ picked: ['red', 'S'], ids: 3 })
})

test.for<[Exclude<keyof LoadTools, 'random'> | keyof LoadTools['random'], unknown[], string]>([
  ['query', ['x', [], { consistency: 'all' }], '"all" is none of ONE, ALL'],
  ['query', ['x', [], { consistency: 5 }], '5 is none of ONE, ALL'],
  ['query', ['x', [], { pod: { name: 'a' } }], 'no option pod. The clients'],
  ['query', ['x', [], { database: 'shop' }], 'no option database. Name it'],
  ['query', ['x', [], { timeoutSeconds: 1 }], 'no option timeoutSeconds'],
  ['query', ['x', [], { prepare: true }], 'no option prepare'],
  ['query', ['x', [], 'ALL'], 'must be an object'],
  ['query', ['x', { consistency: 'ALL' }], 'then a list of parameters'],
  ['query', ['x', [], {}, () => 0], 'no further argument'],
  ['query', ['x', [new Map([['a', 1]])]], 'has a Map'],
  ['query', ['x', [[{ tags: new Set([1]) }]]], 'has a Set'],
  ['query', ['x', [Promise.resolve(1)]], 'has a Promise'],
  ['transaction', [() => 0, { isolation: 'serializable' }], 'send SET TRANSACTION'],
  ['transaction', [{ isolation: 'serializable' }, () => 0], 'needs a function'],
  ['fetch', ['/', { json: {} }], 'no option json'],
  ['fetch', ['/', { redirect: 'follow' }], "only redirect: 'manual'"],
  ['fetch', ['/', { headers: { Host: 'other' } }], "can't change the header Host"],
  ['fetch', ['/', {}, { retries: 1 }], 'no further argument'],
  ['fetch', [new Request('http://shop/', { method: 'POST' })], 'needs a path'],
  ['int', [1, 10, 2], 'no further argument'],
  [
    'pick',
    [
      [1, 2],
      [9, 1],
    ],
    'no further argument',
  ],
  ['pick', [[1, 2, 3], 2], 'It picks one item'],
  ['uuid', [4], 'no further argument'],
])('%s%o is refused', async ([name, given, message]) => {
  const call = callOn(NOTHING).run(async (tools) =>
    Reflect.apply({ ...tools, ...tools.random }[name], undefined, given),
  )
  await expect(call).rejects.toThrow(message)
})

test('code with a connection of its own is told what to do', async () => {
  await expect(callOn(NOTHING).run(async () => 1)).rejects.toThrow(/through query\(\).*kysely/)
})

const ROW = { id: 7, total: '9.50', version: '9.50', at: '2027-01-04 13:47:07.000' }
const TYPES = new Map([
  ['total', numberType],
  ['at', timeType],
  ['weight', floatType],
  ['tags', nullIfEmptyType(setType(undefined))],
])

test.for<[object, boolean]>([
  [{ total: 9.5 }, true],
  [{ total: '9.5' }, true],
  [{ total: 9.501 }, false],
  [{ version: '9.5' }, false],
  [{ version: 9.5 }, false],
  [{ at: new Date('2027-01-04T13:47:07Z') }, true],
  [{ at: '2027-01-04T14:47:07+01:00' }, true],
  [{ at: '2027-01-04 13:47:07.000001' }, false],
  [{ renamed: { price: 9.5 } }, true],
  [{ weight: 0.1 }, true],
  [{ weight: 0.100_000_000_1 }, false],
  [{ tags: [] }, true],
  [{ note: [] }, false],
  [{ note: 'null' }, false],
])('the type of its column decides whether %o is found: %s', async ([fields, isFound]) => {
  const rows = [{ ...ROW, weight: Math.fround(0.1), tags: null, note: null }]
  const { positions } = await findReceipts(
    {
      write: async () => 0,
      find: async ({ query }) =>
        (await query('x')).map((row) => Object.assign({ renamed: { price: row.total } }, row)),
    },
    callOn({ rows, types: TYPES }),
    [receiptText({ id: 7, ...fields })],
  )
  expect(positions).toEqual([isFound ? 0 : -1])
})
