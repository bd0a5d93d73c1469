import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { judgeLateHarm } from './late-harm.ts'
import { FAILS, mixedLoad, ONE_FAULT, where } from './testing/mixed-load.ts'
import { record } from './testing/records.ts'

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
  expect(judgeLateHarm(history, phases, 100e9, true)[0]?.summary ?? '').toMatch(said)
})

test.for(['write', 'read'] as const)('if only each %s is refused, only those are down', (kind) => {
  const history = mixedLoad(where(10, 32, FAILS, { kind })).filter(({ zone }) => zone === 'a')
  expect(judgeLateHarm(history, ONE_FAULT, 30e9, true)).toMatchObject([
    { verdict: 'false', summary: expect.stringContaining(`The ${kind}s were still down 20 s`) },
  ])
})
