import { expect, test } from 'vitest'
import { mayBeStoredAs } from './altered-value.ts'

const at = (time: string): Date => new Date(`2027-01-04T${time}Z`)

test.for<[unknown, unknown]>([
  ['Ada ', 'Ada'],
  ['Ada', 'Ada   '],
  ['Ada Lovelace', 'Ada Love'],
  ['PAID', 'paid'],
  [9.955, '9.96'],
  ['-9.955', '-9.95'],
  [0.1 + 0.2, '0.30'],
  [2.5, 3],
  [1e-7, '0.00'],
  [0.1, 0.100_000_001_490_116_12],
  [1_234_567, 1_234_570],
  [at('13:47:07.600'), '2027-01-04 13:47:08'],
  [at('13:47:07.600'), at('13:47:07')],
  [at('13:47:07'), '2027-01-04'],
  ['2027-01-04 14:47:07.123456+01', at('13:47:07.123')],
  ['13:47:07.6', '13:47:08'],
  [Buffer.from([1, 0]), Buffer.from([1, 0, 0, 0])],
  [Buffer.from([1, 2]), Buffer.from([1])],
  [[], null],
  [
    { name: 'Ada ', note: null, prices: [1.005] },
    { name: 'Ada', prices: [1.01] },
  ],
])('%o may be stored as %o', ([given, stored]) => {
  expect(mayBeStoredAs(given, stored)).toBe(true)
})

test.for<[unknown, unknown]>([
  ['Ada', 'Grace'],
  ['Ada', 'Ada Lovelace'],
  ['Ada', ''],
  ['Ada', null],
  ['Ada', undefined],
  [12, 1],
  [7, 8],
  ['7.00', '8'],
  [9.2, 10],
  [9.95, '9.94'],
  [-0.4, 0.4],
  [2n ** 60n, String(2n ** 60n + 1n)],
  [at('13:47:07.600'), at('13:47:07.602')],
  [at('13:47:07.600'), at('13:47:09')],
  [at('13:47:07'), at('13:47:08')],
  [at('13:47:07'), at('14:47:07')],
  [Buffer.from([1]), Buffer.from([1, 2])],
  [[1], null],
  [[1], [1, 2]],
  [{ a: 1 }, 'a'],
])('%o is not stored as %o', ([given, stored]) => {
  expect(mayBeStoredAs(given, stored)).toBe(false)
})
