import { expect, test } from 'vitest'
import type { OperationRecord, Schedule } from '../../../base/model/operation.ts'
import { checkDurability } from '../../../verdict/checkers/durability.ts'
import { found, record } from '../../../verdict/checkers/testing/records.ts'
import { loadOf } from './clients-load.ts'
import { sendLastReads } from './last-reads.ts'

type Trouble = (read: OperationRecord, round: number) => Partial<OperationRecord> | false
const TIMEOUT = { outcome: 'info', error: 'ReadTimeout' } as const

/** Ends a load of three zones and four sets, on a virtual clock. */
async function end(trouble: Trouble) {
  const context = Object.create({ run: { seed: '1' }, control: { info: { id: 'a' } } })
  const target = { name: 's', zones: ['a', 'b', 'c'], latestShare: 0 }
  const load = loadOf(context, { sets: 4 }, target)
  const records = [0, 1, 2, 3].map((at) =>
    record({
      kind: 'insert',
      key: `s-${at}`,
      value: `s-${at}`,
      receipt: `${at}`,
      sentNs: 0,
      doneNs: 1,
    }),
  )
  const rounds: OperationRecord[][] = []
  let nowNs = 10e9
  const send = async (schedules: readonly Schedule[]): Promise<void> => {
    const reads = schedules.flatMap(({ operations, ...client }) =>
      operations.map((one) => {
        const read = record({ ...client, ...one, sentNs: one.dueNs, doneNs: one.dueNs + 1 })
        return Object.assign(
          read,
          trouble(read, rounds.length) || { found: found(one.key), missed: [] },
        )
      }),
    )
    rounds.push(reads)
    records.push(...reads)
    nowNs = Math.max(...reads.map(({ doneNs }) => doneNs))
  }
  await sendLastReads({ nowNs: () => nowNs, records: () => records, send }, load)
  const { verdict, summary } = checkDurability(records, { clockUncertaintyNs: 0 })
  const repeats = rounds.slice(1).map((reads) => reads.map(({ key, zone }) => `${key} ${zone}`))
  return { verdict, summary, repeats, seconds: nowNs / 1e9 - 10 }
}

test('a set that one client has read is not read again', async () => {
  expect(await end(({ zone }) => zone !== 'c' && TIMEOUT)).toMatchObject({
    verdict: 'true',
    repeats: [],
  })
})

test('a set that timed out everywhere is read again, by each zone in turn', async () => {
  expect(await end(({ key }, round) => key === 's-2' && round < 2 && TIMEOUT)).toMatchObject({
    verdict: 'true',
    repeats: [['s-2 a'], ['s-2 b']],
  })
})

test('a set is read again if no client knew one of its receipts', async () => {
  const result = await end(({ key }, round) => key === 's-1' && round === 0 && { missed: [] })
  expect(result).toMatchObject({ verdict: 'true', repeats: [['s-1 a']] })
})

test('a repeated read finds a loss', async () => {
  const { summary } = await end(
    ({ key }, round) => key === 's-2' && (round === 0 ? TIMEOUT : { missed: [key] }),
  )
  expect(summary).toMatch(/^1 of 4 acknowledged writes was lost/)
})

test('the repeats go on for as long as some are answered', async () => {
  const { verdict, seconds } = await end(
    ({ key }, round) => round < 20 * (1 + Number(key.at(-1))) && TIMEOUT,
  )
  expect([verdict, seconds > 120]).toEqual(['true', true])
})

test('after a minute without any answer, the verdict is unknown, and has the error', async () => {
  const { verdict, summary, seconds } = await end(({ key }) => key === 's-2' && TIMEOUT)
  expect([verdict, summary]).toEqual(['unknown', expect.stringContaining('× ReadTimeout')])
  expect(seconds).toBeGreaterThan(60)
  expect(seconds).toBeLessThan(66)
})
