import { expect, test } from 'vitest'
import { UNRECORDED } from '../testing/small-load.ts'
import type { Phase } from './phases.ts'
import { checkService, type ServiceClaim } from './service.ts'
import {
  type Change,
  FAILS,
  mixedLoad,
  ONE_FAULT,
  phase,
  taking,
  where,
} from './testing/mixed-load.ts'
import { loadOf } from './testing/records.ts'

type Claim = Partial<ServiceClaim> & { phases?: readonly Phase[]; gaveUpNs?: number }

function judge({ phases = ONE_FAULT, gaveUpNs, ...claim }: Claim, ...changes: Change[]) {
  const clock = { clockUncertaintyNs: 0, phases, gaveUpNs }
  return checkService(loadOf(mixedLoad(...changes)), { zones: ['a'], ...claim }, clock)
}

const READS = { kind: 'read' } as const
const P99 = { maxP99Ms: 100 }
const UNHEALED = [phase('before', 0, 10), phase('during', 10, 30)]
const TWO_FAULTS = [
  phase('before', 0, 4),
  phase('during', 4, 10),
  phase('after', 10, 12),
  phase('during', 12, 20, { faults: [2] }),
  phase('after', 20, 30, { faults: [2] }),
]
const STILL_ACTING = ONE_FAULT.with(2, phase('recovering', 20, 22, { isStillActive: true }))

test.for<[string, Claim, Change[], RegExp]>([
  [
    'clients that stop under the fault',
    { phases: UNHEALED },
    [],
    /^unknown: The clients were stopped before/,
  ],
  [
    'the same, if one was lost too',
    { phases: UNHEALED },
    [where(12, 18, UNRECORDED)],
    /^unknown: The clients were stopped before/,
  ],
  [
    'a lost client',
    { maxOutageMs: 1000 },
    [where(12, 18, UNRECORDED)],
    /Name only zones whose clients keep running\.$/,
  ],
  [
    'two answers in a refusal, and more after the heal',
    { phase: 'during', maxRatio: 0.08 },
    [where(12, 13, {}, READS), where(18.5, 20, { doneNs: 21e9 }, READS), where(10, 20, FAILS)],
    /^true/,
  ],
  [
    'a claim about a phase that ends in an outage',
    { phase: 'during', maxOutageMs: 9000 },
    [where(12, 20, FAILS)],
    /^true/,
  ],
  ['a second fault soon after the first', { phases: TWO_FAULTS }, [], /^true/],
  [
    'a limit from the heal',
    { fromHeal: true, maxOutageMs: 1000 },
    [],
    /limit: 1\.0 s from the heal/,
  ],
  [
    'slow answers while a fault still acts after its heal',
    { ...P99, phases: STILL_ACTING },
    [where(20, 22, taking(0.5))],
    /^false: The p99 .* during the fault/,
  ],
  [
    'slow answers at the end of the recovery',
    { ...P99, phases: ONE_FAULT.slice(0, 3), phase: 'recovering' },
    [where(20, 22, taking(0.5))],
    /^false: The p99 .* while recovering/,
  ],
  [
    'slow answers under two faults that overlap',
    {
      ...P99,
      phases: [
        phase('before', 0, 10),
        phase('during', 10, 15),
        phase('during', 15, 20),
        phase('after', 20, 30),
      ],
    },
    [where(12, 14, taking(0.5))],
    /^false: The p99 .* during/,
  ],
  ['a failover within a limit', { ...P99, maxOutageMs: 5000 }, [where(10, 12, FAILS)], /^true/],
  [
    'the same within a default limit',
    { ...P99, maxOutageMs: 5000, hasDefaultOutage: true },
    [where(10, 12, FAILS)],
    /^false/,
  ],
  ['no reads after the fault', P99, [where(20, 32, 'none', READS)], /^true/],
  [
    'reads that are down when the hold ends, in a claim about writes',
    { of: 'writes', maxOutageMs: 60_000, gaveUpNs: 20e9 },
    [where(17, 20, FAILS, READS)],
    /^true/,
  ],
])('%s', ([, claim, changes, text]) => {
  const { verdict, summary } = judge(claim, ...changes)
  expect(`${verdict}: ${summary}`).toMatch(text)
})

test('the details have only the limits that were broken', () => {
  const { evidence } = judge({ maxOutageMs: 1000 }, where(11, 14, FAILS, READS))
  expect(evidence.details).toEqual([expect.stringMatching(/^The reads had a downtime/)])
})

test.for<[string, Claim, Change]>([
  ['the only phase', { phase: 'after' }, where(20, 32, 'none', READS)],
  ['a second fault', { phases: TWO_FAULTS }, where(12, 20, 'none', READS)],
])('the p99 of reads is missed if %s has none', ([, claim, change]) => {
  const { measures } = judge({ ...P99, ...claim }, change).evidence
  expect(measures.filter(({ value }) => value === 'not measured')).toMatchObject([
    { what: 'p99 of reads' },
  ])
})
