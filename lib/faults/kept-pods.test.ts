import { expect, test } from 'vitest'
import { keptPods } from './kept-pods.ts'

test.each([
  ['StatefulSet', false, true],
  ['Cluster', true, true],
  ['Proxy', false, false],
  ['ReplicaSet', true, false],
  ['Job', true, false],
])('a pod of a %s, with a claim: %s, keeps its name: %s', (kind, hasClaim, isKept) => {
  const ownerReferences = [{ apiVersion: '', kind, name: 'db', uid: '', controller: true }]
  const volumes = hasClaim ? [{ name: 'data', persistentVolumeClaim: { claimName: 'db-1' } }] : []
  const pod = { metadata: { name: 'db-1', ownerReferences }, spec: { containers: [], volumes } }
  expect(keptPods([pod])).toHaveLength(Number(isKept))
})
