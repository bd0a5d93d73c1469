import { expect, test } from 'vitest'
import {
  crashHarm,
  fillingVolume,
  harmCauses,
  returnHarm,
  unwatchedVolumes,
  volumeHarm,
} from './harm.ts'

const MIB = 2 ** 20

/** A sample every 2 s. Sizes are in MiB. */
const volume = (seconds: number, free: (second: number) => number, size = 1000, pod = 'db-1') => ({
  pod,
  claim: 'data',
  samples: Array.from({ length: seconds / 2 + 1 }, (_, at) => ({
    atMs: at * 2000,
    freeBytes: free(at * 2) * MIB,
    sizeBytes: size * MIB,
  })),
})
const inFiles =
  (free: number, perSecond: number, file = 16) =>
  (second: number) =>
    free - Math.floor((second * perSecond) / file) * file

test.for<[string, ReturnType<typeof volume>, string | undefined]>([
  ['has too little room from the start', volume(0, () => 175), 'reserve of 250 MiB'],
  ['is small, and nearly empty', volume(10, () => 90, 100), undefined],
  ['is large, and has 2 % left', volume(10, () => 20_000, 1e6), undefined],
  ['gets 3 MiB of log a second', volume(66, inFiles(600, 3)), 'full within'],
  ['gets 22 s of a compaction', volume(22, (second) => 15_360 - second * 64, 30_720), undefined],
  [
    'gets a minute of a compaction',
    volume(60, (second) => 15_360 - second * 64, 30_720),
    undefined,
  ],
  ['gets a rewrite of 600 MiB', volume(6, (second) => 6144 - second * 100, 8192), undefined],
  [
    'loses a third of its room in 20 s',
    volume(20, (second) => 6000 - second * 100, 8192),
    'full within',
  ],
  ['gets as much, but has room for an hour', volume(120, inFiles(12_000, 3), 20_000), undefined],
  ['gets a large file every 30 s', volume(118, inFiles(7000, 33.4, 1000), 20_000), 'full within'],
  ['gets one large file', volume(20, (second) => (second < 10 ? 900 : 400)), undefined],
  ['grows and shrinks', volume(60, (second) => 900 - (second % 4) * 100), undefined],
  ['has grown long ago', volume(200, (second) => Math.max(400, 900 - second * 10)), undefined],
  ['is being emptied', volume(20, (second) => 400 + second * 10), undefined],
])('a volume that %s', ([, series, reason]) => {
  expect(volumeHarm(series)?.reason ?? '').toMatch(reason ?? /^$/)
})

test.for<[string, number, number, string | undefined]>([
  ['has as much room as the others', 1800, 120, undefined],
  ['has less room, while little was kept for it', 500, 20, undefined],
  [
    'has less room, and would soon be full',
    500,
    60,
    'of lost would have had only 324 MiB free. It',
  ],
  ['has hardly more than the reserve', 270, 10, 'only 254 MiB free. A fault needs a reserve'],
  ['has less room than was kept for it', 300, 120, 'only 0 MiB free'],
])('a lost server that %s', ([, free, seconds, reason]) => {
  const [lost, survivor] = [
    volume(0, () => free, 2000, 'lost'),
    volume(seconds, inFiles(1800, 3), 2000),
  ]
  expect(volumeHarm(survivor)).toBeUndefined()
  expect(returnHarm(lost, survivor)?.reason ?? '').toMatch(reason ?? /^$/)
})

test('a volume that cannot be read ends no fault, and the answer says so', () => {
  const unread = { pod: 'db-1', claim: 'data', samples: [] }
  expect([volumeHarm(unread), fillingVolume([unread])]).toEqual([undefined, undefined])
  const full = volume(2, () => 1)
  expect([returnHarm(unread, full), returnHarm(full, unread)]).toEqual([undefined, undefined])
  expect(unwatchedVolumes([volume(2, () => 900), unread])).toHaveLength(1)
  expect(unwatchedVolumes([volume(2, () => 900)])).toEqual([])
})

test('the answer names the steadily growing volume that is full first', () => {
  const slow = volume(100, (second) => 7200 - second, 1e4, 'slow')
  const afterFailover = volume(100, (second) => 7200 - Math.max(0, second - 40) * 2, 1e4)
  expect(fillingVolume([slow, afterFailover])).toEqual({
    pod: 'db-1',
    claim: 'data',
    fullAfterMs: 3_640_000,
  })
  const once = volume(100, (second) => (second < 80 ? 900 : 800) - second / 100)
  expect(
    fillingVolume([
      once,
      volume(100, (second) => 900 - second / 1e4),
      volume(100, (second) => 500 + second),
    ]),
  ).toBeUndefined()
})

const restarted = (count: number) =>
  crashHarm([{ pod: 'db-1', container: 'db', count, byProbe: false }])

test('the second restart of a server ends the fault', () => {
  expect([restarted(1), restarted(2)?.id]).toEqual([undefined, 'restarts-without-zone'])
})

test('only a full volume is explained by the risks that fill volumes', () => {
  const other = { id: 'other', severity: 'low', reason: '', fix: '' } as const
  const risks = [other, { ...other, id: 'slot-fills-disk', fillsVolumes: true }]
  expect(harmCauses(volumeHarm(volume(0, () => 1))!, risks).map(({ id }) => id)).toEqual([
    'volume-fills-up',
    'slot-fills-disk',
  ])
  expect(harmCauses(restarted(2)!, risks)).toHaveLength(1)
})
