import { expect, test } from 'vitest'
import { NO_RECORD } from '../../base/model/operation.ts'
import { checkGoingOn, type GoingOnClaim } from './going-on.ts'
import type { Phase } from './phases.ts'
import { type Change, FAILS, mixedLoad, ONE_FAULT, taking, where } from './testing/mixed-load.ts'

const HEALED = { phases: ONE_FAULT }
const READS = { kind: 'read' } as const
const B = { zone: 'b' }
const BOTH = { zones: ['a', 'b'] }
const DOWN = where(10, 32, FAILS)

test.for<[string, Partial<GoingOnClaim> & { phases?: readonly Phase[] }, Change[], RegExp]>([
  ['another zone was never served', {}, [where(0, 32, FAILS, B)], /^true/],
  ['only the other zone is served', BOTH, [DOWN], /^false: .*\(0 of 5 writes in a\)/],
  ['only pinned writes are', { of: 'writes' }, [where(0, 32, { pinned: true })], /^unknown/],
  ['only the background load is', {}, [where(10, 32, { background: true })], /^unknown/],
  ['reads fail', {}, [where(10, 32, FAILS, READS)], /^false: .*\(0 of 5 reads in a\)/],
  [
    'reads fail, and the check is about writes',
    { of: 'writes' },
    [where(10, 32, { ...FAILS, error: 'Other' }, READS), DOWN],
    /^false: .*\(0 of 10 writes in a\).* errors: 44 × Refused\.$/,
  ],
  [
    'a zone that is served has errors too',
    BOTH,
    [DOWN, where(10, 12, { ...FAILS, error: 'Other' }, B)],
    /^false: .* errors: 88 × Refused\.$/,
  ],
  ['it begins after the fault', { ...HEALED, fromNs: 23e9 }, [], /^unknown: The fault was over/],
  ['it begins before the fault', { ...HEALED, fromNs: 9.5e9 }, [], /^true/],
  ['answers come after the heal', HEALED, [where(10, 20, { doneNs: 21e9 })], /^unknown: .* healed/],
  [
    'most records are lost',
    {},
    [where(10, 12, FAILS), where(12, 32, { outcome: 'info', error: NO_RECORD })],
    /^unknown: The clients sent or reported too few/,
  ],
  [
    'one zone has sent too few, and another had an error',
    BOTH,
    [where(11, 32, 'none'), where(12, 13, FAILS, B)],
    /^unknown: The clients sent or reported too few/,
  ],
  ['it was slow before', {}, [where(5, 8.5, taking(1.2)), DOWN], /^unknown: .* even before/],
])('whether clients go on if %s', ([, given, changes, text]) => {
  const { phases = ONE_FAULT.slice(0, 2), ...rest } = given
  const claim = { zones: ['a'], operations: 10, fromNs: 10e9, ...rest }
  const { verdict, summary } = checkGoingOn(mixedLoad(...changes), phases, claim)
  expect(`${verdict}: ${summary}`).toMatch(text)
})
