import { expect, test } from 'vitest'
import { ProbeKills } from './probe-kills.ts'

const at = (seconds: number) => new Date(1000 * seconds)
const LIVENESS = { livenessProbe: { initialDelaySeconds: 15 } }

/** Each life of the container lasts 100 s. The kubelet counts no restart while it backs off. */
function podAfter(lives: number, probes: object) {
  const terminated = { exitCode: 137, startedAt: at(100 * lives), finishedAt: at(100 * lives + 99) }
  const status = { name: 'db', image: '', imageID: '', ready: false, restartCount: 1 }
  return {
    metadata: { name: 'db-2', namespace: 'shop', uid: 'u' },
    spec: { containers: [{ name: 'db', ...probes }] },
    status: { containerStatuses: [{ ...status, lastState: { terminated } }] },
  }
}

async function killsOf(secondsByReason: Record<string, readonly number[]>, probes: object) {
  const items = Object.entries(secondsByReason).flatMap(([reason, times]) =>
    times.map((seconds) => ({
      reason,
      metadata: {},
      involvedObject: { fieldPath: 'spec.containers{db}' },
      lastTimestamp: at(seconds),
    })),
  )
  const kills = new ProbeKills({ core: { listNamespacedEvent: async () => ({ items }) } })
  for (const lives of [1, 1, 2, 2, 3]) await kills.look([podAfter(lives, probes)])
  return kills
}

test('each kill counts once, although the kubelet has dropped the later warnings', async () => {
  const events = { Unhealthy: [250], Killing: [190, 290, 390] }
  const { count, cause } = await killsOf(events, LIVENESS)
  expect([count, cause?.reason]).toEqual([
    2,
    'The liveness probe of container db allows about 45 s for a start. After the heal, the kubelet killed db-2 2 times before it had recovered.',
  ])
  const both = { ...LIVENESS, startupProbe: { failureThreshold: 6 } }
  expect((await killsOf(events, both)).cause?.reason).toMatch(/^The startup probe .* 60 s/)
})

test.for([
  ['a crash while the readiness probe fails', { Unhealthy: [250] }, LIVENESS],
  ['a kill before the heal', { Unhealthy: [150], Killing: [190] }, LIVENESS],
  ['a kill without a failed probe', { Killing: [290] }, LIVENESS],
  ['a container without such a probe', { Unhealthy: [250], Killing: [290] }, {}],
] as const)('%s is not blamed on a probe', async ([, events, probes]) => {
  expect((await killsOf(events, probes)).cause).toBeUndefined()
})
