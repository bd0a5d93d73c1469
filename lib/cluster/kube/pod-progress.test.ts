import type { V1ContainerStatus, V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { progressOf } from './pod-progress.ts'

const container = (
  name: string,
  state: V1ContainerStatus['state'],
  restartCount = 0,
): V1ContainerStatus => ({
  name,
  image: 'i',
  imageID: '',
  ready: false,
  restartCount,
  ...(state === undefined ? {} : { state }),
})
const pod = (name: string, status: V1Pod['status'], nodeName?: string): V1Pod => ({
  metadata: { name },
  spec: { containers: [], ...(nodeName === undefined ? {} : { nodeName }) },
  ...(status === undefined ? {} : { status }),
})
const ready = pod('db-0', { conditions: [{ type: 'Ready', status: 'True' }] }, 'n')
const running = { running: {} }

test.for<[string, V1Pod]>([
  ['Pending: no node yet', pod('db-1', { phase: 'Pending' })],
  [
    'Pending: ImagePullBackOff',
    pod(
      'db-1',
      {
        phase: 'Pending',
        containerStatuses: [container('db', { waiting: { reason: 'ImagePullBackOff' } })],
      },
      'n',
    ),
  ],
  [
    'Pending: init container clone runs',
    pod(
      'db-1',
      {
        phase: 'Pending',
        initContainerStatuses: [
          container('first', { terminated: { exitCode: 0 } }),
          container('clone', running),
        ],
        containerStatuses: [container('db', { waiting: { reason: 'PodInitializing' } })],
      },
      'n',
    ),
  ],
  [
    'Running: CrashLoopBackOff, restarts: 3',
    pod(
      'db-1',
      {
        phase: 'Running',
        containerStatuses: [container('db', { waiting: { reason: 'CrashLoopBackOff' } }, 3)],
      },
      'n',
    ),
  ],
  [
    'Running, not Ready yet',
    pod('db-1', { phase: 'Running', containerStatuses: [container('db', running)] }, 'n'),
  ],
  [
    'Running, not Ready yet, restarts: 2',
    pod('db-1', { phase: 'Running', containerStatuses: [container('db', running, 2)] }, 'n'),
  ],
])('a pod that is not there yet: %s', ([state, other]) => {
  expect(progressOf([ready, other], 3)).toBe(`1 of 3 Ready; db-1 ${state}`)
})
