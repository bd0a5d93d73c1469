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

test('a sidecar among the init containers counts too', () => {
  const withSidecar = (restartCount: number): V1Pod => {
    const { metadata, spec, status } = pod('a', restartCount)
    return {
      metadata: metadata!,
      spec: { containers: [], initContainers: spec!.containers },
      status: { initContainerStatuses: status!.containerStatuses! },
    }
  }
  const kill = { metadata: {}, involvedObject: { uid: 'a', fieldPath: 'spec.initContainers{db}' } }
  expect(restartsBetween([withSidecar(0)], [withSidecar(1)], [kill])).toEqual([
    { pod: 'a', container: 'db', count: 1, byProbe: true },
  ])
})
