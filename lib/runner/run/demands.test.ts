import { expect, test } from 'vitest'
import { demandsOf } from './demands.ts'

test("another database's rate and size demand nothing", () => {
  const options = { rates: { orders: 300 }, sizes: { carts: 2 ** 30 } }
  const of = (setup: string) => demandsOf(options, `scenarios/${setup}/cordon.scenario.ts`)
  expect(of('orders')).toMatchObject({ rate: 300, size: undefined, catchUp: {} })
  expect(of('carts')).toMatchObject({ rate: undefined, size: 2 ** 30, catchUp: {} })
  expect(of('users')).toMatchObject({ rate: undefined, size: undefined, catchUp: undefined })
})
