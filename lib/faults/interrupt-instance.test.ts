import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { ApiError } from '../cluster/kube/client/transient.ts'
import { interruptInstance, type InterruptionPlan } from './interrupt-instance.ts'
import { notingContext } from './testing/noting-context.ts'

const instance = { id: 'i-0a', node: 'n', zone: 'a', bootId: '' }
const about = { subject: 'pod/db-0', text: '', touches: [] }
const PLAN: InterruptionPlan = {
  ...about,
  instances: [instance],
  groups: [{ instance, group: 'g', count: 1, desiredCapacity: 3 }],
  pods: [],
  outOfService: false,
  abrupt: false,
  drain: {
    ...about,
    zone: 'a',
    place: 'node n',
    nodes: [{ name: 'n', wasUnschedulable: true }],
    pods: [{ name: 'db-0', uid: 'u', node: 'n' }],
    kept: [],
    giveUpMs: 120_000,
  },
}

test.concurrent.for([
  ['Node n was uncordoned.', false, undefined],
  ['A guard has ended it.', true, 'A guard has ended it.'],
] as const)('after "%s", nothing is terminated or evicted any more', async (given) => {
  const [text, unschedulable, why] = given
  let evictions = 0
  const node = { metadata: { name: 'n' }, spec: { unschedulable } }
  const core = {
    readNode: async () => node,
    listNode: async () => ({ items: [node] }),
    listNamespacedPod: async () => ({ items: [] }),
    createNamespacedPodEviction: async () => {
      evictions += 1
      throw new ApiError(429, 'The budget refuses.')
    },
  }
  const context = notingContext([], { cluster: { core }, whyEnded: () => why })
  await expect(interruptInstance.inject(context, PLAN)).rejects.toThrow(
    `${text} So the instance was not terminated.`,
  )
  await delay(1200)
  expect(evictions).toBe(1)
})
