import { expect, test } from 'vitest'
import { isUnrecorded, type OperationRecord } from '../../../base/model/operation.ts'
import type { BackgroundWrites } from '../../../base/model/rate.ts'
import { type Random, seededRandom } from '../../../base/std/random.ts'
import { checkDurability } from '../../../verdict/checkers/durability.ts'
import { countOf } from '../../../verdict/judge/counting.ts'
import { type Answer, ModelClients } from './testing/model-clients.ts'

const zones = ['a', 'b', 'c']
const END_NS = 4e9

/** A database that now and then loses, doubles, hides or revives a write of the background load, and clients that die. */
function flawedDatabase(random: Random, chance: number): Answer {
  const [sets, gone] = [new Map<string, string[]>(), new Map<string, string[]>()]
  const rarely = (): boolean => random.next() < chance
  return ({ kind, key, value = '', dueNs, background }) => {
    const [ids, lost] = [sets.getOrInsert(key, []), gone.getOrInsert(key, [])]
    if (background && rarely()) lost.push(...ids.splice(random.int(ids.length), 1))
    if (background && rarely()) ids.push(...lost.splice(0, 1))
    if (background && rarely()) ids.push(...ids.slice(0, 1))
    const isLucky = !background || dueNs >= END_NS || random.next() < 0.8
    const outcome = isLucky ? 'ok' : random.pick(['fail', 'info', undefined] as const)
    if (kind !== 'insert') {
      const found = ids.slice(Number(background === true && rarely())).map((id) => ({ value: id }))
      return outcome && { outcome, ...(outcome === 'ok' && { found }) }
    }
    const isStored = outcome === 'ok' || (outcome !== 'fail' && random.next() < 0.5)
    ;(isStored ? ids : lost).push(value)
    return outcome && { outcome }
  }
}

function findingsIn(records: readonly OperationRecord[], background?: BackgroundWrites) {
  const options = { clockUncertaintyNs: 0, lastReadsNs: END_NS, background }
  const { verdict, evidence } = checkDurability(records, options)
  const { acknowledged, lost, duplicated, unexpected, stale } = evidence.counts
  return { verdict, acknowledged, lost, duplicated, unexpected, stale }
}

test('a sifted load has the findings of its whole history', async () => {
  const verdicts = new Set<string>()
  for (let seed = 0; seed < 24; seed += 1) {
    const database = flawedDatabase(seededRandom(`sifted/${seed}`), (seed % 4) ** 2 / 500)
    const whole: OperationRecord[] = []
    const unrecorded: OperationRecord[] = []
    const clients = new ModelClients(
      { name: 'load', zones, rate: 120, pods: 2 },
      (one, zone, part) => {
        const answer = database(one, zone, part)
        const sent = { process: zone, zone, sentNs: one.dueNs, doneNs: one.dueNs + 1e5 }
        const record: OperationRecord = { ...one, ...sent, outcome: 'info', ...answer }
        ;(answer ? whole : unrecorded).push(record)
        return answer
      },
    )
    // The zone goes on sending while the others stand in for it, as in a partition.
    for (const away of [[], ['a'], ['a'], []]) {
      await clients.takeOver(away)
      await clients.run(1)
    }
    const sifted = findingsIn(await clients.stop(), clients.reads.background)
    expect(sifted, `seed ${seed}`).toEqual(findingsIn([...whole, ...unrecorded]))
    verdicts.add(sifted.verdict)
    const taken = new Set(whole.flatMap((one) => (one.background && one.forZone ? one.index : [])))
    expect(countOf(clients.reads.loadFacts().background.filter(isUnrecorded))).toBe(
      unrecorded.filter(({ index }) => !taken.has(index)).length,
    )
  }
  expect(verdicts).toEqual(new Set(['true', 'false']))
})
