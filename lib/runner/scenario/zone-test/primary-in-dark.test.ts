import { expect, test } from 'vitest'
import { primaryInDark } from './primary-in-dark.ts'

const pods = ['10.1.1.4', '10.1.1.40'].map((podIP, at) => ({
  metadata: { name: `db-${at}` },
  status: { podIP },
}))

test.for<[string[], string | undefined]>([
  [['server 100'], 'db-0'],
  [['server 10.1.1.40'], 'db-1'],
  [['10.1.1.40:27017'], 'db-1'],
  [['server 101'], undefined],
  [['server 100', 'db-1'], undefined],
  [[], undefined],
])('after server 100, the writers %j show the primary %s', ([atEnd, primary]) => {
  const history = {
    writers: (_: unknown, fromNs: number) => (fromNs === 0 ? ['server 100'] : atEnd),
  }
  const dark = { fromNs: 10, untilNs: 50, steadyNs: 20 }
  expect(primaryInDark(history, ['b'], dark, { primary: 'db-0', pods })).toBe(primary)
})
