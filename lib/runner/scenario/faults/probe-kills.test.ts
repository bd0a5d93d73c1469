import { expect, test } from 'vitest'
import { ProbeKills } from './probe-kills.ts'

const at = (seconds: number) => new Date(1000 * seconds)

function podAfter(restartCount: number, probes: object) {
  const terminated = { exitCode: 137, startedAt: at(100), finishedAt: at(200) }
  const status = { name: 'db', image: '', imageID: '', ready: false, restartCount }
  return {
    metadata: { name: 'db-2', namespace: 'shop', uid: 'u' },
    spec: { containers: [{ name: 'db', ...probes }] },
    status: { containerStatuses: [{ ...status, lastState: { terminated } }] },
  }
}

async function killsOf(reasons: string[], seconds: number, probes: object) {
  const items = reasons.map((reason) => ({
    reason,
    metadata: {},
    involvedObject: { fieldPath: 'spec.containers{db}' },
    lastTimestamp: at(seconds),
  }))
  const kills = new ProbeKills({ core: { listNamespacedEvent: async () => ({ items }) } })
  for (const restarts of [4, 4, 5, 5, 6]) await kills.look([podAfter(restarts, probes)])
  return kills
}

const LIVENESS = { livenessProbe: { initialDelaySeconds: 15 } }

test('each restart that a probe has caused counts once, and the cause names the probe', async () => {
  const { count, cause } = await killsOf(['Unhealthy', 'Killing'], 190, LIVENESS)
  expect([count, cause?.reason]).toEqual([
    2,
    'The liveness probe of container db allows about 45 s for a start. After the heal, the kubelet killed db-2 2 times before it had recovered.',
  ])
  const both = { ...LIVENESS, startupProbe: { failureThreshold: 6 } }
  expect((await killsOf(['Unhealthy', 'Killing'], 190, both)).cause?.reason).toMatch(
    /^The startup probe .* 60 s/,
  )
})

test.for([
  ['a crash while the readiness probe fails', ['Unhealthy'], 190, LIVENESS],
  ['a kill in an earlier life', ['Unhealthy', 'Killing'], 90, LIVENESS],
  ['a container without such a probe', ['Unhealthy', 'Killing'], 190, {}],
] as const)('%s is not blamed on a probe', async ([, reasons, seconds, probes]) => {
  expect((await killsOf([...reasons], seconds, probes)).cause).toBeUndefined()
})
