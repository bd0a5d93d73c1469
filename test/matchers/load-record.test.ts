import { expect, test, vi } from 'vitest'
import { HELD } from '../../lib/base/model/fault-events.ts'
import { recordLoad } from '../../lib/runner/scenario/clients/record-load.ts'
import { standIn } from './made-up-cluster.ts'
import { type Case, durable, load, playLoad } from './played-load.ts'
import { play, type Stage } from './played-scenario.ts'

const cordon = (stage: Stage) => stage.inject('cordon-zone', 'a')

test('a loss is counted only for clients that have written, and have had their last reads', async () => {
  const losses: unknown[] = []
  await play(async (stage) => {
    const clients = await load(stage, () => cordon(stage), { holdSeconds: 0 })
    losses.push(
      ...[true, false].map((isRead) => recordLoad(clients, isRead).loss?.count?.counts.lost),
    )
    const reads = clients.records.filter(({ kind }) => kind !== 'insert')
    losses.push(recordLoad(standIn(Object.assign(clients, { records: reads })), true).loss)
  })
  expect(losses).toEqual([0, undefined, undefined])
})

test('a load has no fault that was healed before it began', async () => {
  const counts: number[] = []
  await play(async (stage) => {
    await (await cordon(stage)).heal()
    const clients = await load(stage, () => cordon(stage), { holdSeconds: 0 })
    counts.push(stage.context.faultState.caused.length, recordLoad(clients, true).faults.length)
  })
  expect(counts).toEqual([2, 1])
})

test('a hold tells the reports only of the kind that may be down', async () => {
  const { stage } = await playLoad({ holdSeconds: 0, downUntilHeal: 'writes', judge: durable })
  expect(stage.events.find(({ kind }) => kind === HELD)?.data).toMatchObject({
    expected: ['a', 'b'].map((zone) => ({ zone, kind: 'writes' })),
  })
})

test('a hold at a stated rate ends 15 s after a late outage', async () => {
  const given: Case = { holdSeconds: 30, isRateStated: true, isDown: (age) => age > 24 && age < 28 }
  expect((await playLoad(given)).lasted).toEqual([43])
})

test.for<[string, Case, number]>([
  ['after a steady hold', {}, 1],
  ['not if an outage is expected', { downUntilHeal: 'writes' }, 0],
])('a search for headroom comes %s', async ([, given, times]) => {
  const onSearch = vi.fn<() => Promise<void>>(async () => {})
  await playLoad({ holdSeconds: 0, onSearch, ...given })
  expect(onSearch).toHaveBeenCalledTimes(times)
})

test('a load inside another makes no search, and its hold leaves stopped clients alone', async () => {
  const onSearch = vi.fn<() => Promise<void>>(async () => {})
  const { clients } = await playLoad({
    judge: durable,
    body: async (stage, outer) => {
      await outer.stop()
      await load(stage, () => cordon(stage), { holdSeconds: 0, onSearch })
    },
  })
  expect([onSearch.mock.calls, clients.notes?.holds]).toEqual([[], []])
})
