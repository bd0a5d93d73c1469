import type { V1PodSpec } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { longOutageMs } from './long-outage.ts'

const tolerates = (tolerationSeconds?: number) => ({
  tolerations: [
    { key: 'node.kubernetes.io/unreachable', ...(tolerationSeconds && { tolerationSeconds }) },
  ],
})
const probed = (livenessProbe: object) => ({ containers: [{ name: 'db', livenessProbe }] })

test.for<[string, Partial<V1PodSpec>, number]>([
  ["Kubernetes' usual evictions", tolerates(300), 375],
  ['a pod that is never evicted', tolerates(), 375],
  ['an early eviction', tolerates(20), 95],
  ['a late eviction', tolerates(600), 675],
  [
    'a late probe',
    { ...tolerates(20), ...probed({ periodSeconds: 30, failureThreshold: 8 }) },
    345,
  ],
  [
    'a patient readiness probe',
    { containers: [{ name: 'db', readinessProbe: { failureThreshold: 40 } }] },
    475,
  ],
  ['a probe that hangs', probed({ timeoutSeconds: 60, failureThreshold: 10 }), 705],
  ['a probe that needs hours', probed({ failureThreshold: 1000 }), 900],
])('the long outage lasts past %s', ([, spec, seconds]) => {
  expect(
    longOutageMs([{ metadata: { name: 'db' }, spec: { containers: [], ...spec } }], ['db']),
  ).toBe(seconds * 1000)
})

test("an unrelated pod's long toleration does not prolong the outage", () => {
  const mailer = { metadata: { name: 'mailer' }, spec: { containers: [], ...tolerates(3600) } }
  expect(longOutageMs([mailer], ['db'])).toBe(375_000)
})
