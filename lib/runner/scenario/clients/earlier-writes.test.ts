import { expect, test } from 'vitest'
import type { OperationRecord } from '../../../base/model/operation.ts'
import type { EarlierWrites } from '../../../verdict/trial/record.ts'
import { ledgerAsSet } from '../../../verdict/checkers/bank.ts'
import { KeptWrites } from './earlier-writes.ts'
import { TrialHistory } from '../../../verdict/trial/trial-history.ts'

const END = { zones: ['a'], stoppedNs: 10 }
const at = (
  ns: number,
): Pick<OperationRecord, 'index' | 'process' | 'zone' | 'dueNs' | 'sentNs' | 'doneNs'> => ({
  index: ns,
  process: 'p',
  zone: 'a',
  dueNs: ns,
  sentNs: ns,
  doneNs: ns,
})

function read(key: string, ids: readonly string[] | undefined): OperationRecord {
  const answer = ids
    ? { outcome: 'ok' as const, found: ids.map((value) => ({ value })) }
    : { outcome: 'fail' as const }
  return { ...at(20), kind: 'read-set', key, ...answer }
}

/** A trial that has the ids x, y and z acknowledged in one set, and finds these at its end. */
function trial(key: string, found: readonly string[] | undefined): TrialHistory {
  const writes = ['x', 'y', 'z'].map((value): OperationRecord => ({
    ...at(1),
    kind: 'insert',
    key,
    value,
    outcome: 'ok',
  }))
  return new TrialHistory([...writes, read(key, found)], false, true)
}

/** @returns a function that ends a trial, whose reads of earlier sets get these answers in turn */
function deployment(): (
  history: TrialHistory,
  ...answers: (readonly string[] | undefined | Error)[]
) => Promise<EarlierWrites | undefined> {
  const kept = new KeptWrites()
  return (history, ...answers) =>
    kept.afterLoad(history, END, async (reads) => {
      const answer = answers.shift()
      if (answer instanceof Error) throw answer
      return reads.map(({ key }) => read(key, answer))
    })
}

const ALL = ['x', 'y', 'z']

test('a write that outlasted its own trial fails the trial that loses it, and only that one', async () => {
  const end = deployment()
  expect(await end(trial('first', ['x', 'y']))).toBeUndefined()
  expect(await end(trial('second', ['x']), ['x'])).toEqual({ count: 2, lost: 1, unread: 0 })
  expect(await end(trial('third', ALL), ['x'])).toEqual({ count: 2, lost: 0, unread: 0 })
})

test('the transfers of an earlier load are looked for in their ledger', async () => {
  const transfer = { from: 'a', to: 'b', amount: 1 }
  const bank = trial('bank', ALL).records.map((one): OperationRecord =>
    Object.assign(one, one.found ? { kind: 'read-ledger' } : { kind: 'transfer', transfer }),
  )
  const kept = new KeptWrites()
  await kept.afterLoad(new TrialHistory(bank.map(ledgerAsSet), false, false), END, async () => [])
  const earlier = await kept.afterLoad(trial('set', ALL), END, async (reads) =>
    reads.map(({ kind, key }) => read(key, kind === 'read-ledger' ? ['x', 'z'] : [])),
  )
  expect(earlier).toEqual({ count: 3, lost: 1, unread: 0 })
})

test('a set that cannot be read is tried again, and is never taken as lost or as kept', async () => {
  const end = deployment()
  await end(trial('first', ALL))
  expect(await end(trial('second', ALL), undefined, new Error('gone'), ALL)).toEqual({
    count: 3,
    lost: 0,
    unread: 0,
  })
  expect(await end(trial('third', ALL))).toEqual({ count: 6, lost: 0, unread: 6 })
})

test('writes that nobody saw at the end of their trial are not looked for', async () => {
  const end = deployment()
  await end(trial('first', undefined))
  expect(await end(trial('second', ALL), [])).toBeUndefined()
})

test.for([
  ['4', ALL, { lost: 0, unread: 0 }],
  ['3', ALL, { lost: 1, unread: 0 }],
  ['4', ['x'], { lost: 0, unread: 3 }],
] as const)(
  'a later trial gets the receipt %s, and its client knows %j',
  async ([next, known, fate]) => {
    const withReceipts = (key: string, receipts: string[]): TrialHistory => {
      const { records } = trial(key, ALL)
      for (const [index, receipt] of receipts.entries()) Object.assign(records[index]!, { receipt })
      return new TrialHistory(records, false, true)
    }
    const kept = new KeptWrites()
    await kept.afterLoad(withReceipts('first', ['1', '2', '3']), END, async () => [])
    const earlier = await kept.afterLoad(withReceipts('second', [next]), END, async (_, receipts) =>
      receipts.length === 3 ? [{ ...read('first', known), missed: [] }] : [],
    )
    expect(earlier).toMatchObject(fate)
  },
)

test("an earlier load's lost receipt keeps its time and zone, and a similar row doesn't hide it", async () => {
  const { records } = trial('first', ALL)
  for (const write of records.slice(0, 3)) write.receipt = `"${write.value}"`
  const kept = new KeptWrites()
  const first = new TrialHistory(records, false, true)
  await kept.afterLoad(first, { ...END, startedAtMs: 2 }, async () => [])
  const otherRows = [{ value: 'y', row: '"Y"', differences: [], isAltered: true as const }]
  const told: unknown[] = []
  const earlier = await kept.afterLoad(
    trial('second', ALL),
    END,
    async () => [{ ...read('first', ALL), missed: [], otherRows }],
    (missed) => told.push(...missed),
  )
  expect(earlier).toMatchObject({ lost: 1 })
  expect(told).toMatchObject([
    { isLost: true, write: { receipt: '"y"', zone: 'a', doneNs: 2e6 + 1 } },
  ])
})

test.for([[['y']], [ALL]])(
  'the altered rows %j keep each later load from passing',
  async ([ids]) => {
    const { records } = trial('first', ALL)
    const otherRows = ids!.map((value) => ({ value, row: '', differences: [], isAltered: true }))
    Object.assign(records.at(-1)!, { missed: [], otherRows })
    const end = deployment()
    await end(new TrialHistory(records, false, true))
    const exact = ALL.filter((id) => !ids!.includes(id))
    const earlier = await end(trial('second', ALL), exact)
    expect(earlier).toEqual({ count: 3, lost: 0, unread: ids!.length })
  },
)
