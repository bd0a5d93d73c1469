import type { V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { readOwnVolumes } from './discard-claims.ts'
import { notingContext } from './testing/noting-context.ts'

function volumesOf(kind: string, claimName: string, claimOwner?: string) {
  const owner = { apiVersion: 'v1', kind, name: 'db', uid: 'owner', controller: true }
  const pod: V1Pod = {
    metadata: { name: 'db-0', ownerReferences: [owner] },
    spec: { containers: [], volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] },
  }
  const set = { spec: { volumeClaimTemplates: [{ metadata: { name: 'data' } }] } }
  const claim = { metadata: { ownerReferences: claimOwner ? [{ uid: claimOwner }] : [] } }
  const cluster = {
    apps: { readNamespacedStatefulSet: async () => set },
    core: { readNamespacedPersistentVolumeClaim: async () => claim },
  }
  return readOwnVolumes(notingContext([], { cluster }), pod)
}

test("a fault may delete a template's claim, and one of the pod's operator", async () => {
  expect(await volumesOf('StatefulSet', 'data-db-0')).toMatchObject([{ claim: 'data-db-0' }])
  expect(await volumesOf('Cluster', 'db-0', 'owner')).toMatchObject([{ claim: 'db-0' }])
})

test.for([
  ['StatefulSet', 'orders', undefined],
  ['StatefulSet', 'seed-db-0', undefined],
  ['Cluster', 'db-0', 'another'],
  ['ReplicaSet', 'data-db-0', undefined],
] as const)('a pod of a %s keeps the claim %s', async ([kind, claim, owner]) => {
  await expect(volumesOf(kind, claim, owner)).rejects.toThrow(`${claim} is none`)
})
