import { expect, test } from 'vitest'
import { DataLossError } from '../../lib/base/model/errors.ts'
import { pollOrLast } from '../../lib/base/std/poll.ts'
import { conclude, type Findings } from '../../lib/runner/scenario/checks.ts'
import { withoutOtherOptions } from '../../lib/runner/worker/intercept-calls.ts'
import { type Bench, type Kind, problemsOf } from './frame.ts'
import { matchersIn } from './public-matchers.ts'

class Sample {
  async toHold(bench: Bench, find: () => Partial<Findings> | Promise<Partial<Findings>>) {
    const findings = { wrong: [], summary: 'It holds.', ...(await find()) }
    conclude(bench.control, 'holds', DataLossError, findings)
  }
}

const judge = (kind: Kind, find: Parameters<Sample['toHold']>[1], says = /./) =>
  problemsOf('Sample.toHold', [
    kind,
    says,
    (bench) => bench.expect({ checks: new Sample() }).toHold(bench, find),
  ])

test('a case must end as its kind says', async () => {
  expect(await judge('true', () => ({ examined: 1 }))).toEqual([])
  expect(await judge('false', () => ({ wrong: ['No.'] }))).toEqual([])
  expect(await judge('empty', () => ({ unknown: ['No rows.'] }))).toEqual([])
  const passes = ['Its outcome is pass: It holds.']
  expect(await judge('false', () => ({ examined: 1 }))).toEqual(passes)
  expect(await judge('empty', () => ({ examined: 1 }))).toEqual(passes)
  expect(await judge('true', () => ({}))).toContainEqual(expect.stringMatching(/examined anything/))
})

test('a defect, other words or another matcher spoil a case', async () => {
  expect(await judge('empty', () => Promise.reject(new TypeError('x')))).toEqual([
    expect.stringMatching(/defect of the harness: TypeError/),
  ])
  expect(await judge('true', () => ({ examined: 1 }), /rows/)).toEqual([
    "It doesn't say /rows/, but: It holds.",
  ])
  expect(await problemsOf('Sample.toHold', ['empty', /./, () => undefined])).toEqual([
    "It doesn't call Sample.toHold through bench.expect.",
  ])
})

test('a parameter without a schema spoils a case', async () => {
  const run = (bench: Bench): Promise<void> =>
    bench
      .expect({ checks: withoutOtherOptions(new Sample()) })
      .toHold(bench, () => ({ examined: 1 }))
  expect(await problemsOf('Sample.toHold', ['true', /./, run])).toEqual([
    expect.stringMatching(/has a parameter without a schema/),
  ])
})

test('a wait of ten minutes takes no time, and looks as often as in a run', async () => {
  let looks = 0
  const wait = { what: 'nothing', budget: 'ringUp', budgetMs: 600_000, intervalMs: 1000 } as const
  const find = () =>
    pollOrLast(
      wait,
      () => ({ wrong: [`Look ${++looks}.`] }),
      () => false,
    )
  expect(await judge('false', find, /Look 600\./)).toEqual([])
})

test('the matchers of any class are found, whatever its name and its base', () => {
  const source = `
    class Hidden { toA(): void {} toB = () => 1; protected toC() {} #toD() {} toString() {} total() {} }
    export function make() { return class Inner extends Hidden { async toE<T>(x: T) {} } }`
  expect(matchersIn(source)).toEqual(['Hidden.toA', 'Hidden.toB', 'Inner.toE'])
})
