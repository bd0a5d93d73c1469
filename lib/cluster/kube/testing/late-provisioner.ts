import { setTimeout as sleep } from 'node:timers/promises'
import type { V1ObjectReference } from '@kubernetes/client-node'
import { onTestFinished } from 'vitest'
import type { Cluster } from '../client/cluster.ts'

/** Makes a persistent volume whose claim is gone, and deletes it after a while, as a late provisioner does. */
export async function provisionAndReclaimLate(
  { core }: Cluster,
  name: string,
  claimRef: V1ObjectReference,
  afterMs: number,
): Promise<void> {
  await core.createPersistentVolume({
    body: {
      metadata: { name, annotations: { 'pv.kubernetes.io/provisioned-by': 'example.com/slow' } },
      spec: {
        accessModes: ['ReadWriteOnce'],
        capacity: { storage: '1Gi' },
        persistentVolumeReclaimPolicy: 'Delete',
        hostPath: { path: '/x' },
        claimRef,
      },
    },
  })
  const reclaimed = sleep(afterMs).then(() => core.deletePersistentVolume({ name }))
  onTestFinished(async () => void (await reclaimed))
}
