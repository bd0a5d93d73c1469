import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { checkLateHarm } from './late-harm.ts'
import { GROUPS } from '../judge/operation-groups.ts'
import { FAILS, mixedLoad, ONE_FAULT, where } from './testing/mixed-load.ts'
import { FAILED, seconds, type Stretch, UNRECORDED, writesIn } from '../testing/small-load.ts'
import { MAY_BE_HIDDEN } from '../judge/own-trouble.ts'
import { loadOf, record } from './testing/records.ts'

const phases = [{ name: 'during', fromNs: 10e9, untilNs: 100e9, seenNs: [10e9] }]

/** The fault acts at 10 s, and the hold ends at 100 s. A change of undefined leaves the write out. */
test.for<[string, (second: number) => Partial<OperationRecord> | undefined, RegExp]>([
  ['recovers', (second) => (second < 60 ? { outcome: 'fail' } : {}), /^$/],
  [
    'breaks down',
    (second) => (second >= 40 ? { outcome: 'fail' } : {}),
    /until about 30 s .* 60 s later/,
  ],
  ['is refused', () => ({ outcome: 'fail' }), /still down 90 s/],
  ['waits for the heal', () => ({ doneNs: 101e9 }), /still down 90 s/],
  ['is only slow', (second) => ({ doneNs: (second + 2) * 1e9 }), /^$/],
  ['is no longer asked', (second) => (second < 50 ? { outcome: 'fail' } : undefined), /^$/],
])('a service that %s', ([, change, said]) => {
  const history = Array.from({ length: 220 }, (_, at) => at / 2).flatMap((second) => {
    const changed = second >= 10 && second < 100 ? change(second) : {}
    return changed
      ? record({ kind: 'insert', sentNs: second * 1e9, doneNs: second * 1e9, ...changed })
      : []
  })
  const hold = { zones: ['us-east-1a'], kind: 'writes', phases, gaveUpNs: 100e9 } as const
  expect(checkLateHarm(loadOf(history), hold, true)[0]?.text ?? '').toMatch(said)
})

test.for(['write', 'read'] as const)('if only each %s is refused, only those are down', (kind) => {
  const history = mixedLoad(where(10, 32, FAILS, { kind }))
  const hold = { zones: ['a'], phases: ONE_FAULT, gaveUpNs: 30e9 }
  expect(
    GROUPS.flatMap((one) => checkLateHarm(loadOf(history), { ...hold, kind: one }, true)),
  ).toMatchObject([
    { verdict: 'false', text: expect.stringContaining(`The ${kind}s were still down 20 s`) },
  ])
})

const busy = (from: number, until: number) =>
  ({ busy: [{ of: 'host', ...seconds(from, until) }] }) as const

test.for<[string, Stretch[], object, RegExp]>([
  ['a breakdown needs no reason', [[40, 100, FAILED]], {}, /^false: [^.]*\.[^.]*\.?$/],
  [
    'a lost client gets no words about harm',
    [[40, 100, UNRECORDED]],
    {},
    /^unknown: Service in a was not measured/,
  ],
  [
    'a busy machine may have hidden the steady time before a breakdown',
    [
      ...Array.from({ length: 15 }, (_, at): Stretch => [10 + 2 * at, 11 + 2 * at, FAILED]),
      [40, 100, FAILED],
    ],
    busy(10, 40),
    new RegExp(`^unknown: The writes .* ${MAY_BE_HIDDEN}$`),
  ],
])('%s', ([, stretches, facts, said]) => {
  const hold = { zones: ['a'], kind: 'writes', phases, gaveUpNs: 100e9 } as const
  const found = checkLateHarm(loadOf(writesIn('a', 110, ...stretches), facts), hold, false)
  expect(found.map(({ verdict, text }) => `${verdict}: ${text}`).join()).toMatch(said)
})

test('the answers to pinned writes do not end an outage', () => {
  const logged = [
    ...writesIn('a', 110, [10, 110, FAILED]),
    ...writesIn('a', 110, [0, 110, { pinned: true }]),
  ]
  const hold = { zones: ['a'], kind: 'writes', phases, gaveUpNs: 100e9 } as const
  expect(checkLateHarm(loadOf(logged), hold, true)).toMatchObject([{ verdict: 'false' }])
})
