import { expect, test } from 'vitest'
import { SlowStart } from './slow-start.ts'

const failure = (container: string, atMs: number, message: string, reason = 'Unhealthy') => ({
  metadata: {},
  involvedObject: { fieldPath: `spec.containers{${container}}` },
  lastTimestamp: new Date(atMs),
  message,
  reason,
})
const items = [
  failure('db', 2, 'Liveness probe failed:\n timed out'),
  failure('db', 1, 'Readiness probe failed'),
  failure('exporter', 3, 'Startup probe failed'),
]
const kill = (container: string, atMs: number) =>
  failure(
    container,
    atMs,
    `Container ${container} failed liveness probe, will be restarted`,
    'Killing',
  )
const terminated = { exitCode: 1, reason: 'Error', startedAt: new Date(1), finishedAt: new Date(5) }
const readable = {
  listNamespacedEvent: async () => ({ items: [...items, kill('db', 4)] }),
  readNamespacedPodLog: async ({ previous }: { previous?: boolean }) =>
    previous ? 'Shutting down\n' : 'Starting\n',
}
const pods = (restartCount: number, ready = false) => [
  {
    metadata: { name: 'db-0', uid: 'u' },
    status: {
      containerStatuses: [
        {
          name: 'db',
          image: '',
          imageID: '',
          ready,
          restartCount,
          state: { running: {} },
          lastState: restartCount > 0 ? { terminated } : {},
        },
      ],
    },
  },
]

test('each restart is explained once, with the last failed probe and the log of the run that ended', async () => {
  const slow = new SlowStart({ core: readable })

  expect(await slow.find(pods(1), 0)).toEqual([
    'Container db of pod db-0 has restarted once. The kubelet killed it: “Container db failed liveness probe, will be restarted”. The last failed probe: “Liveness probe failed: timed out”. The last line in its log: “Shutting down”.',
  ])
  expect(await slow.find(pods(1), 600_000)).toEqual([])
  expect(await slow.find(pods(2), 600_000)).toEqual([expect.stringContaining('2 times')])
  expect(await slow.find(pods(3, true), 600_000)).toEqual([])
})

test.for([
  ['no kill', []],
  ['a kill of the run before', [kill('db', 1)]],
  ['a kill of the run after', [kill('db', 6)]],
  ['a kill of another container', [kill('exporter', 4)]],
] as const)(
  'a container that exited by itself has no probe as its cause: %s',
  async ([, kills]) => {
    const listNamespacedEvent = async () => ({ items: [...items, ...kills] })
    const slow = new SlowStart({ core: { ...readable, listNamespacedEvent } })

    expect(await slow.find(pods(1))).toEqual([
      'Container db of pod db-0 has restarted once. It ended with exit code 1 (Error). The last line in its log: “Shutting down”.',
    ])
  },
)

test('a container without a restart is explained after two minutes', async () => {
  const slow = new SlowStart({ core: readable })

  expect([await slow.find(pods(0), 0), await slow.find(pods(0), 119_000)]).toEqual([[], []])
  expect(await slow.find(pods(0), 120_000)).toEqual([
    expect.stringMatching(/runs, but is not ready.*timed out.*“Starting”/),
  ])
})

test('events and logs that may not be read are left out', async () => {
  const refuse = () => Promise.reject(new Error('forbidden'))
  const slow = new SlowStart({
    core: { listNamespacedEvent: refuse, readNamespacedPodLog: refuse },
  })

  expect(await slow.find(pods(1))).toEqual([
    'Container db of pod db-0 has restarted once. It ended with exit code 1 (Error).',
  ])
})
