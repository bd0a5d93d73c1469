import { expect, test } from 'vitest'
import { parseManifests } from './manifests.ts'
import { reservedVolume, volumesAmong } from './reserved-volume.ts'

const MANIFESTS = parseManifests(
  `
apiVersion: v1
kind: PersistentVolume
metadata: { name: named }
spec: { claimRef: { namespace: db, name: disk-ring-0 } }
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: released }
spec: { claimRef: { apiVersion: v1, kind: PersistentVolumeClaim, namespace: db, name: disk-ring-1, uid: gone } }
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: free }
spec: {}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: disk-ring-2 }
spec: { volumeName: free }
`,
  'volumes.yaml',
)

test.each([
  ['the volume that names it', 'db', 'disk-ring-0', 'named'],
  ['none that is for a claim of another namespace', 'other', 'disk-ring-0', undefined],
  ['none whose own claim is gone', 'db', 'disk-ring-1', undefined],
  ['the volume that it names itself', 'db', 'disk-ring-2', 'free'],
  ['none that nobody named', 'db', 'disk-ring-3', undefined],
])('a claim gets %s', (_, namespace, name, volume) => {
  const found = reservedVolume({ namespace, name }, volumesAmong(MANIFESTS), MANIFESTS)
  expect(found?.metadata?.name).toBe(volume)
})
