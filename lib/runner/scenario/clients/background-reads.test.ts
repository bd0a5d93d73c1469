import { expect, test, vi } from 'vitest'
import type { OperationAnswer, PlannedOperation } from '../../../base/model/operation.ts'
import { setNumberOf } from '../../../traffic/workloads/set.ts'
import * as budgets from '../../../base/std/budgets.ts'
import { checkDurability } from '../../../verdict/checkers/durability.ts'
import { countOf } from '../../../verdict/judge/counting.ts'
import { TrialHistory } from '../../../verdict/trial/trial-history.ts'
import { ModelClients } from './testing/model-clients.ts'

const zones = ['a', 'b', 'c']
const SECONDS = 25
type Sets = Map<string, string[]>
type Flaw = (
  operation: PlannedOperation,
  zone: string,
  sets: Sets,
) => Partial<OperationAnswer> | 'dies' | undefined

/** Runs 600 operations a second on a database that is sound, except for a flaw. */
async function run(flaw: Flaw = () => undefined, hasReceipts = false) {
  const sets: Sets = new Map()
  const clients = new ModelClients(
    { name: 'load', zones, rate: 600 },
    (operation, zone) => {
      const { kind, key, value = '' } = operation
      if (kind === 'insert') sets.set(key, [...(sets.get(key) ?? []), value])
      const odd = flaw(operation, zone, sets)
      if (odd === 'dies') return undefined
      if (kind === 'insert')
        return { outcome: 'ok', ...(hasReceipts && { receipt: value }), ...odd }
      const found = (sets.get(key) ?? []).map((id) => ({ value: id }))
      return { outcome: 'ok', found, ...(hasReceipts && { missed: [] }), ...odd }
    },
    hasReceipts,
  )
  await clients.run(SECONDS)
  const unread = clients.reads.background
  const records = await clients.stop()
  const { background } = clients.reads
  const { verdict, evidence } = checkDurability(records, { clockUncertaintyNs: 0, background })
  const written = [...sets.values()].flat().length
  return {
    verdict,
    counts: evidence.counts,
    records,
    unread,
    background,
    written,
    facts: clients.reads.loadFacts(),
  }
}

const isLastRead = ({ background, dueNs }: PlannedOperation) => background && dueNs >= SECONDS * 1e9
/** The first write of the background load from this second on. */
function writeAt(second: number): (operation: PlannedOperation) => boolean {
  let value: string | undefined
  return (one) => {
    if (one.background && one.kind === 'insert' && one.dueNs >= second * 1e9) value ??= one.value
    return value !== undefined && one.value === value
  }
}

test('all writes of a stated rate are counted, but only those of the default rate are kept', async () => {
  const { verdict, counts, records, unread, background, written, facts } = await run()
  expect([verdict, counts.acknowledged]).toEqual(['true', written])
  expect(records.filter(({ dueNs }) => dueNs < SECONDS * 1e9)).toHaveLength(60 * SECONDS)
  expect(countOf(facts.background)).toBe(540 * SECONDS)
  expect(unread).toEqual({ kept: 0, unjudged: background!.kept })
})

test.for([0, 13, 24])('one write of second %i that is gone is found', async (second) => {
  const isVictim = writeAt(second)
  const { verdict, counts, records, written } = await run((one, _, sets) => {
    if (isVictim(one)) sets.get(one.key)!.pop()
    return undefined
  })
  expect([verdict, counts.lost, counts.acknowledged]).toEqual(['false', 1, written + 1])
  const trial = new TrialHistory(records, false, false)
  expect(trial.missingAtEnd(zones, SECONDS * 1e9)).toMatchObject({
    missing: { length: 1 },
    unreadSets: 0,
  })
  // Its set is no reason to doubt the reads during a fault.
  const logged = new TrialHistory(
    records.filter((one) => !one.background),
    false,
    false,
  )
  const window = { fromNs: 5e9, untilNs: 6e9, steadyNs: 1e9 }
  expect(trial.missingInDark(zones, window).unreadSets).toBe(
    logged.missingInDark(zones, window).unreadSets,
  )
  const whole = { ...window, fromNs: 0, untilNs: 25e9 }
  const { writes, reads, unrecorded } = logged.service(zones, whole)
  expect(trial.service(zones, whole)).toMatchObject({ writes, reads, unrecorded })
})

test.for(zones)('a write that only the last read in %s lacks is found', async (lacking) => {
  let key: string | undefined
  const { records } = await run((one, zone, sets) => {
    if (!isLastRead(one) || zone !== lacking || one.key !== (key ??= one.key)) return undefined
    return {
      found: sets
        .get(key)!
        .slice(1)
        .map((value) => ({ value })),
    }
  })
  expect(
    new TrialHistory(records, false, false).missingAtEnd(zones, SECONDS * 1e9).missing,
  ).toHaveLength(1)
})

test.for<[string, (isVictim: ReturnType<typeof writeAt>) => Flaw, string]>([
  [
    'a refused write that shows',
    (is) => (one) => (is(one) ? { outcome: 'fail' } : undefined),
    'false',
  ],
  [
    'a write that shows twice',
    (is) => (one, _, sets) => void (is(one) && sets.get(one.key)!.push(one.value!)),
    'false',
  ],
  [
    'an id that another zone was to send',
    (is) => (one, zone, sets) =>
      void (
        is(one) &&
        sets.get(one.key)!.push(one.value!.replace(`-${zone}-`, zone === 'a' ? '-b-' : '-a-'))
      ),
    'false',
  ],
  ['a write of a client that died', (is) => (one) => (is(one) ? 'dies' : undefined), 'true'],
  [
    'last reads without an answer',
    () => (one) => (isLastRead(one) ? { outcome: 'info' } : undefined),
    'unknown',
  ],
  [
    'one set without an answer',
    () => (one) => (isLastRead(one) && one.key.endsWith('-7') ? { outcome: 'info' } : undefined),
    'unknown',
  ],
])('%s', async ([, flawOf, verdict]) => {
  expect((await run(flawOf(writeAt(3)))).verdict).toBe(verdict)
})

test.for([true, undefined] as const)(
  'a receipt that a later write gets again proves a loss, with background %s',
  async (background) => {
    const isFirst = writeAt(1)
    let isGiven = false
    const { counts } = await run((one) => {
      const isNext =
        !isGiven && one.kind === 'insert' && one.dueNs > 22e9 && one.background === background
      isGiven ||= isNext
      return isFirst(one) || isNext ? { receipt: '17' } : undefined
    }, true)
    expect(counts.lost).toBe(1)
  },
)

test.each([
  [60, 1],
  [600, 2],
])(
  'at a rate of %i with %i pods, a write that a surge loses fails the load',
  async (rate, pods) => {
    const sets: Sets = new Map()
    const clients = new ModelClients(
      { name: 'load', zones, rate, pods, surgesName: 'surge' },
      (one) => {
        const { kind, key, value = '' } = one
        if (kind !== 'insert')
          return { outcome: 'ok', found: (sets.get(key) ?? []).map((id) => ({ value: id })) }
        sets.set(key, [...(sets.get(key) ?? []), value])
        return { outcome: 'ok' }
      },
    )
    await clients.run(5)
    await clients.surge(['a', 'b'], 300, 20)
    await clients.surge(['a', 'b'], 500, 20)
    const written = [...sets.values()].flat()
    expect(new Set(written).size).toBe(written.length)
    expect(Math.max(...[...sets.values()].map(({ length }) => length))).toBeLessThan(80)
    expect([...sets].findLast(([key]) => key.startsWith('surge-'))?.[1].pop()).toMatch(/^surge-/)
    const records = await clients.stop()
    const { background } = clients.reads
    const { verdict, evidence } = checkDurability(records, { clockUncertaintyNs: 0, background })
    expect(verdict).toBe('false')
    expect(evidence.counts).toMatchObject({ acknowledged: written.length, lost: 1 })
  },
)

/** With receipts, each block of 400 sets is a batch, and this load has three. */
async function runBatches(isUnanswered: (set: number, tries: number) => boolean, lostFrom: number) {
  const [sets, tries]: [Sets, Map<string, number>] = [new Map(), new Map()]
  const read: number[] = []
  const clients = new ModelClients(
    { name: 'load', zones, rate: 2500 },
    (one) => {
      const { kind, key, value = '' } = one
      if (kind === 'insert') {
        sets.getOrInsert(key, []).push(value)
        return { outcome: 'ok', receipt: value }
      }
      const ids = sets.get(key) ?? []
      const set = setNumberOf(key)
      if (isLastRead(one)) {
        read.push(set)
        tries.set(key, (tries.get(key) ?? 0) + 1)
        if (isUnanswered(set, tries.get(key)!)) return { outcome: 'info' }
      }
      const missed = isLastRead(one) && set === lostFrom ? ids.slice(0, 1) : []
      return { outcome: 'ok', found: ids.slice(missed.length).map((id) => ({ value: id })), missed }
    },
    true,
  )
  await clients.run(SECONDS)
  const records = await clients.stop()
  const { background } = clients.reads
  const { verdict, evidence } = checkDurability(records, { clockUncertaintyNs: 0, background })
  return { verdict, counts: evidence.counts, read, written: [...sets.values()].flat().length }
}

test.for([7, 807])(
  'a loss in set %i is found if its reads are repeated after those of the next batch',
  { timeout: 60_000 },
  async (lossy) => {
    const { verdict, counts, written } = await runBatches(
      (set, tries) => set === lossy && tries <= zones.length,
      lossy,
    )
    expect([verdict, counts.lost, counts.acknowledged]).toEqual(['false', 1, written])
  },
)

test(
  'after a batch without answers, the one that was under way is judged, and no other is read',
  { timeout: 60_000 },
  async () => {
    using _short = vi.spyOn(budgets, 'budgetMs').mockReturnValue(0)
    const { counts, read } = await runBatches((set) => set < 400, 407)
    expect([counts.lost, Math.floor(read.reduce((a, b) => Math.max(a, b)) / 400)]).toEqual([1, 1])
  },
)
