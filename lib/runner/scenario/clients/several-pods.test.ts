import { expect, test } from 'vitest'
import { isUnrecorded, type PlannedOperation } from '../../../base/model/operation.ts'
import { checkDurability } from '../../../verdict/checkers/durability.ts'
import { checkRate } from '../../../verdict/checkers/limits.ts'
import { zonesFor } from '../../../verdict/judge/carried.ts'
import { countOf } from '../../../verdict/judge/counting.ts'
import { ModelClients } from './testing/model-clients.ts'

const zones = ['a', 'b', 'c']
type IsDead = (zone: string, part: number, second: number) => boolean

/** Zone a is lost after 2 of 8 s, and the others take over. The pods return for the last reads. */
async function run(pods: number, isDead: IsDead = () => false, losesOne = false, untold?: string) {
  const sets = new Map<string, string[]>()
  const sent: { pod: string; operation: PlannedOperation }[] = []
  const clients = new ModelClients(
    { name: 'load', zones, rate: 600, pods },
    (operation, zone, part) => {
      const { kind, key, value = '', dueNs } = operation
      const second = dueNs / 1e9
      if (second < 8 && (zone === 'a' ? second >= 2 : isDead(zone, part, second))) return undefined
      sent.push({ pod: `${zone}${part}`, operation })
      if (kind !== 'insert')
        return { outcome: 'ok', found: (sets.get(key) ?? []).map((id) => ({ value: id })) }
      sets.set(key, [...(sets.get(key) ?? []), value])
      return { outcome: 'ok' }
    },
  )
  await clients.run(2)
  await clients.takeOver(['a'], (pod) => pod !== untold)
  await clients.run(6)
  const taken = sent.findLast(
    ({ pod, operation }) => pod === 'c2' && operation.forZone && operation.value,
  )
  const { key = '', value } = taken?.operation ?? {}
  if (losesOne)
    sets.set(
      key,
      sets.get(key)!.filter((id) => id !== value),
    )
  const logged = await clients.stop()
  const { background } = clients.reads
  const load = { ...clients.reads.loadFacts(), logged, statedRate: 600 }
  const scope = { fromNs: 2e9, untilNs: 8e9, zones: zonesFor(['b', 'c']) }
  return {
    sent,
    load,
    rate: checkRate(load, scope, { when: 'of the fault' }),
    data: checkDurability(logged, { clockUncertaintyNs: 0, background }),
  }
}

test("three pods in a zone share its load and a lost zone's, and a write that one has taken over is missed", async () => {
  const { sent, load, rate, data } = await run(3, undefined, true)
  const during = sent.filter(
    ({ operation: { background, dueNs } }) => background && dueNs >= 2e9 && dueNs < 8e9,
  )
  expect(new Set(during.map(({ operation }) => operation.index)).size).toBe(540 * 6)
  const byPod = Map.groupBy(during, ({ pod }) => pod)
  expect([...byPod.values()].map(({ length }) => length)).toEqual(Array(6).fill(540))
  expect(load.background.filter(isUnrecorded)).toEqual([])
  expect(rate.verdict).toBe('true')
  const written = sent.filter(({ operation }) => operation.kind === 'insert').length
  expect(data.evidence.counts).toMatchObject({ lost: 1, acknowledged: written })
  const lastReads = sent.filter(
    ({ operation: { background, dueNs } }) => background && dueNs >= 8e9,
  )
  expect(new Set(lastReads.map(({ pod }) => pod)).size).toBe(9)
})

test.for<[string, number, IsDead, number]>([
  [
    'a pod without a logged load dies',
    3,
    (zone, part, at) => zone === 'b' && part === 1 && at >= 5,
    270,
  ],
  ["a zone's only pod restarts", 1, (zone, _, at) => zone === 'b' && at >= 5 && at < 5.5, 135],
])('the rate is not proven if %s', async ([, pods, isDead, missing]) => {
  const { load, rate, data } = await run(pods, isDead)
  expect(rate).toMatchObject({ verdict: 'unknown', doubt: 'unrecorded' })
  expect(rate.text).toContain('Service in b was not measured')
  const unrecorded = load.background.filter((one) => isUnrecorded(one) && one.zone === 'b')
  expect(countOf(unrecorded)).toBe(missing)
  expect(data.verdict).toBe('true')
})

test("the rate is not proven if a pod never takes over its part of the lost zone's share", async () => {
  const { rate } = await run(2, undefined, false, 'b1')
  expect(rate).toMatchObject({ verdict: 'unknown', text: expect.stringContaining('unsent') })
})
