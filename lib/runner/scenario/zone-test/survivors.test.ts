import type { V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { displacedBetween } from './survivors.ts'

const pod = (uid: string, phase = 'Running', reason?: string): V1Pod => ({
  metadata: { name: 'db-1', uid, ...(reason && { deletionTimestamp: new Date(0) }) },
  status: {
    phase,
    conditions: [
      { type: 'Ready', status: phase === 'Running' ? 'True' : 'False' },
      ...(reason ? [{ type: 'DisruptionTarget', status: 'True', reason }] : []),
    ],
  },
})
const event = (reason: string, uid = 'old') => ({ metadata: {}, reason, involvedObject: { uid } })

test.for<[string, V1Pod[], ReturnType<typeof event>[], object | undefined]>([
  ['stays', [pod('old')], [], undefined],
  [
    'is shutting down',
    [pod('old', 'Running', 'PreemptionByScheduler')],
    [],
    { by: 'preemption', isReplaced: false },
  ],
  [
    'has a Pending successor',
    [pod('new', 'Pending')],
    [event('Preempted')],
    { by: 'preemption', isReplaced: false },
  ],
  [
    'was evicted by its kubelet',
    [pod('old', 'Failed')],
    [event('Evicted')],
    { by: 'eviction', isReplaced: false },
  ],
  ['was replaced', [pod('new')], [event('Evicted', 'other')], { isReplaced: true }],
])('a pod that %s', ([, now, events, displaced]) => {
  expect(displacedBetween([pod('old')], now, events)).toEqual(
    displaced ? [{ pod: 'db-1', ...displaced }] : [],
  )
})
