import { expect, test } from 'vitest'
import { SlowStart } from './slow-start.ts'

const failure = (container: string, atMs: number, message: string) => ({
  metadata: {},
  involvedObject: { fieldPath: `spec.containers{${container}}` },
  lastTimestamp: new Date(atMs),
  message,
})
const items = [
  failure('db', 2, 'Liveness probe failed:\n timed out'),
  failure('db', 1, 'Readiness probe failed'),
  failure('exporter', 3, 'Startup probe failed'),
]
const readable = {
  listNamespacedEvent: async () => ({ items }),
  readNamespacedPodLog: async ({ previous }: { previous?: boolean }) =>
    previous ? 'Shutting down\n' : 'Starting\n',
}
const pods = (restartCount: number, ready = false) => [
  {
    metadata: { name: 'db-0', uid: 'u' },
    status: {
      containerStatuses: [
        { name: 'db', image: '', imageID: '', ready, restartCount, state: { running: {} } },
      ],
    },
  },
]

test('each restart is explained once, with the last failed probe and the log of the run that ended', async () => {
  const slow = new SlowStart({ core: readable })

  expect(await slow.find(pods(1), 0)).toEqual([
    'Container db of pod db-0 has restarted once. The kubelet says: “Liveness probe failed: timed out”. The last line in its log: “Shutting down”.',
  ])
  expect(await slow.find(pods(1), 600_000)).toEqual([])
  expect(await slow.find(pods(2), 600_000)).toEqual([expect.stringContaining('2 times')])
  expect(await slow.find(pods(3, true), 600_000)).toEqual([])
})

test('a container without a restart is explained after two minutes', async () => {
  const slow = new SlowStart({ core: readable })

  expect([await slow.find(pods(0), 0), await slow.find(pods(0), 119_000)]).toEqual([[], []])
  expect(await slow.find(pods(0), 120_000)).toEqual([
    expect.stringMatching(/runs, but is not ready.*“Starting”/),
  ])
})

test('events and logs that may not be read are left out', async () => {
  const refuse = () => Promise.reject(new Error('forbidden'))
  const slow = new SlowStart({
    core: { listNamespacedEvent: refuse, readNamespacedPodLog: refuse },
  })

  expect(await slow.find(pods(1))).toEqual(['Container db of pod db-0 has restarted once.'])
})
