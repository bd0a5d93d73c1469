import { expect, test } from 'vitest'
import { LoadShares } from './load-shares.ts'

test('the other zones carry a silent one until it answers, and the timeline hears of each change once', () => {
  const members = ['a', 'b', 'c'].map((zone) => ({ agent: { zone }, follower: { silentMs: 0 } }))
  const told: unknown[] = []
  const events = { emit: ({ text }: { text?: string }) => void told.push(text) }
  const shares = new LoadShares(members, (_zone, silentMs) => silentMs > 0, events)
  const all = () => ['a', 'b', 'c'].map((zone) => shares.of(zone))
  const [own, shared] = [
    { away: [], zonesCarried: 1 },
    { away: ['a'], zonesCarried: 1.5 },
  ]
  expect(all()).toEqual([own, own, own])
  members[0]!.follower.silentMs = 3000
  expect(all()).toEqual([own, shared, shared])
  members[0]!.follower.silentMs = 0
  expect(all()).toEqual([own, own, own])
  expect(told).toEqual([
    'The load of a moves to b and c.',
    'Each zone sends its own share of the load again.',
  ])
})

test("only the pods with a silent one's part stand in for it", () => {
  const members = ['a', 'b', 'c'].flatMap((zone) =>
    [0, 1].map((part) => ({
      agent: { zone, part },
      follower: { silentMs: zone === 'a' ? part : 0 },
    })),
  )
  const shares = new LoadShares(members, (_zone, silentMs) => silentMs > 0, {
    emit: () => undefined,
  })
  expect([shares.of('b', 0), shares.of('b', 1)]).toEqual([
    { away: [], zonesCarried: 1 },
    { away: ['a'], zonesCarried: 1.5 },
  ])
})
