import { expect, test } from 'vitest'
import { isPodOf } from './owned-pods.ts'

test.each([
  ['CronJob', 'Job', 'app-29971234', true],
  ['CronJob', 'Job', 'app-2', false],
  ['CronJob', 'Job', 'app-two-29971234', false],
  ['Pooler', 'ReplicaSet', 'app-5d4f', true],
  ['Deployment', 'ReplicaSet', 'app-two-5d4f', false],
  ['Job', 'Job', 'app', false],
])('the %s app and the pod of another %s, %s: %s', (kind, between, name, isIts) => {
  const ownerReferences = [{ apiVersion: '', kind: between, name, uid: 'other' }]
  const pod = { metadata: { ownerReferences, labels: { 'pod-template-hash': '5d4f' } } }
  expect(isPodOf(pod, { kind, metadata: { name: 'app', uid: 'own' } })).toBe(isIts)
})
