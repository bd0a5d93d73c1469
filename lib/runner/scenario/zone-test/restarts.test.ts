import type { V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { restartCauses } from '../../../verdict/trial/survivors.ts'
import { restartsBetween } from './restarts.ts'

const pod = (name: string, restartCount: number, uid = name): V1Pod => ({
  metadata: { name, uid },
  spec: { containers: [{ name: 'db', livenessProbe: {} }] },
  status: {
    containerStatuses: [{ name: 'db', restartCount, image: '', imageID: '', ready: true }],
  },
})
const killing = (uid: string, container = 'db') => ({
  metadata: {},
  involvedObject: { uid, fieldPath: `spec.containers{${container}}` },
  reason: 'Killing',
  lastTimestamp: new Date(1000),
})

test('only restarts since the fault count, and only in the same pod', () => {
  const before = [pod('a', 3), pod('b', 1), pod('c', 0)]
  expect(restartsBetween(before, [pod('a', 3), pod('b', 3), pod('c', 2, 'new')], [])).toEqual([
    { pod: 'b', container: 'db', count: 2, byProbe: false },
  ])
})

test('the cause names the probe only if the kubelet killed that container', () => {
  const reasonWith = (...kills: ReturnType<typeof killing>[]) =>
    restartCauses(
      'z',
      restartsBetween([pod('a', 0), pod('b', 0)], [pod('a', 1), pod('b', 1)], kills),
    )[0]?.reason
  expect(reasonWith(killing('a'), killing('b'))).toContain(
    'liveness probe of container db failed in a and b',
  )
  expect(reasonWith(killing('b'))).toContain('liveness probe of container db failed in b,')
  expect(reasonWith(killing('a', 'other'))).toContain('db ended and restarted in a and b')
  expect(restartCauses('z', [])).toEqual([])
})

test('a container that the kernel killed for lack of memory is named so', () => {
  const killed = pod('a', 1)
  killed.status!.containerStatuses![0]!.lastState = {
    terminated: { exitCode: 137, reason: 'OOMKilled' },
  }
  const restarts = restartsBetween([pod('b', 0), pod('a', 0)], [pod('b', 1), killed], [])
  expect(restartCauses('z', restarts)[0]?.reason).toBe(
    'Without z, container db ran out of memory in a, and was killed.',
  )
})

test('a sidecar among the init containers counts too', () => {
  const withSidecar = (restartCount: number): V1Pod => {
    const { metadata, spec, status } = pod('a', restartCount)
    return {
      metadata: metadata!,
      spec: { containers: [], initContainers: spec!.containers },
      status: { initContainerStatuses: status!.containerStatuses! },
    }
  }
  const kill = {
    ...killing('a'),
    involvedObject: { uid: 'a', fieldPath: 'spec.initContainers{db}' },
  }
  expect(restartsBetween([withSidecar(0)], [withSidecar(1)], [kill])).toEqual([
    { pod: 'a', container: 'db', count: 1, byProbe: true },
  ])
})

const at = (seconds: number, changes = {}) => ({
  ...killing('a'),
  lastTimestamp: new Date(seconds * 1000),
  ...changes,
})

test.for([
  ['a kill before the end', [at(19)], 1, {}, true],
  ['only a failed probe', [at(19, { reason: 'Unhealthy' })], 1, {}, false],
  ['a kill of an earlier run', [at(10)], 1, {}, false],
  ['a kill of the next run', [at(21)], 1, {}, false],
  ['kills of both runs', [at(21, { firstTimestamp: new Date(20_000), count: 2 })], 1, {}, true],
  [
    'a new sandbox',
    [at(19), at(19, { reason: 'SandboxChanged', involvedObject: { uid: 'a' } })],
    1,
    {},
    false,
  ],
  ['a failed hook', [at(19), at(19, { reason: 'FailedPostStartHook' })], 2, {}, false],
  ['a kill that may be by the startup probe', [at(19)], 2, { startupProbe: {} }, false],
  ['a kill for each restart', [at(15), at(19)], 2, { startupProbe: {} }, true],
] as const)(
  'whether the liveness probe is the cause after %s',
  ([, events, count, probes, byProbe]) => {
    const [before, now] = [pod('a', 1), pod('a', 1 + count)]
    before.status!.containerStatuses![0]!.state = { running: { startedAt: new Date(10_000) } }
    now.status!.containerStatuses![0]!.lastState = {
      terminated: { exitCode: 1, finishedAt: new Date(20_000) },
    }
    Object.assign(now.spec!.containers[0]!, probes)
    expect(restartsBetween([before], [now], events)).toMatchObject([{ count, byProbe }])
  },
)
