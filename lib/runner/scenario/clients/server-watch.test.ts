import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { parseCounters } from '../../../cluster/probes/cgroup-counters.ts'
import { whyMayHaveBorrowed } from '../../../verdict/checkers/borrowed-cpu.ts'
import { zonesFor } from '../../../verdict/judge/carried.ts'
import { serversIn } from '../../../verdict/judge/server-use.ts'
import { ServerWatch, type WatchedServers } from './server-watch.ts'

const v2 = (seconds: number): string =>
  `usage_usec ${seconds * 1e6}\nuser_usec 1\nnr_periods ${seconds * 20}\nnr_throttled ${seconds * 4}\nanon 700\nfile 9000\nshmem 300\n`
const v1 = (seconds: number): string =>
  `nr_periods ${seconds * 20}\nnr_throttled ${seconds * 4}\nuser ${seconds * 75}\nsystem ${seconds * 25}\ncache 9000\nshmem 1\ntotal_rss 700\ntotal_shmem 300\n`

const CONTAINER = { image: '', imageID: '', ready: true, restartCount: 0 }

/** Looks every 5 s, and finds these containers with this output of `cat`. */
async function spansOf(
  looks: readonly (readonly [id: string, output: string])[],
  broken: Partial<WatchedServers> = {},
) {
  let at = 0
  const resources = { requests: { cpu: '250m' }, limits: { cpu: '0', memory: '1Ki' } }
  const watch = new ServerWatch({
    container: 'db',
    nowNs: () => (at + 1) * 5e9,
    pods: async () => {
      const status = { name: 'db', containerID: looks[at]?.[0] ?? '', state: { running: {} } }
      const spec = { nodeName: 'n', containers: [{ name: 'side' }, { name: 'db', resources }] }
      return [
        {
          metadata: { name: 'db-0' },
          spec,
          status: { containerStatuses: [{ ...CONTAINER, ...status }] },
        },
      ]
    },
    zoneOf: async () => 'a',
    isAway: () => false,
    read: async () => parseCounters(looks[at]?.[1] ?? ''),
    ...broken,
  })
  for (; at < looks.length; at += 1) await Promise.race([watch.look(), setImmediate()])
  return watch.spans
}

test.for([v1, v2])(
  'a span has the difference of two looks, in either cgroup version',
  async (at) => {
    const [, span] = await spansOf([
      ['c', at(100)],
      ['c', at(102)],
    ])
    expect(span).toEqual({
      pod: 'db-0',
      zone: 'a',
      requestCores: 0.25,
      limitBytes: 1024,
      fromNs: 5e9,
      untilNs: 10e9,
      used: { cores: 0.4, periods: 40, throttled: 8, bytes: 1000 },
    })
  },
)

test('a look without an answer and a new start give no figure, and distort none', async () => {
  const spans = await spansOf([
    ['old', v2(100)],
    ['old', ''],
    ['old', v2(101)],
    ['new', v2(1)],
    ['new', v2(2)],
  ])
  expect(spans.map(({ used }) => used?.cores)).toEqual([undefined, undefined, 0.1, undefined, 0.2])
})

const fails = () => Promise.reject(new Error('Forbidden'))
const hangs = () => new Promise<never>(() => undefined)

test.for([{ zoneOf: fails }, { zoneOf: hangs }, { read: fails }, { read: hangs }])(
  'a survivor that can never be asked keeps a rate from being proven: %o',
  async (broken) => {
    const servers = await spansOf(
      [1, 2, 3].map((seconds) => ['c', v2(seconds)]),
      broken,
    )
    const found = serversIn({ servers }, { zones: zonesFor(['a']) }, { fromNs: 0, untilNs: 20e9 })
    expect(whyMayHaveBorrowed(found)).toContain(
      'db-0 has no CPU limit, and its use could not be read',
    )
  },
)
