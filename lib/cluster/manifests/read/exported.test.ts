import { expect, test } from 'vitest'
import { forNewObjects } from './exported.ts'
import { parseManifests } from '../manifests.ts'

const HEAD = 'uid: 1a, resourceVersion: "7", creationTimestamp: "2026-01-02T03:04:05Z"'

/**
 * The output of `kubectl get all,cm,secret,sa,pvc,pv,endpoints -o yaml` for a namespace, shortened.
 */
const EXPORTED = `
apiVersion: v1
kind: List
items:
- apiVersion: apps/v1
  kind: StatefulSet
  metadata:
    ${HEAD.replaceAll(', ', '\n    ')}
    generation: 3
    annotations: {kubectl.kubernetes.io/last-applied-configuration: "{}", team: orders}
    name: ring
    ownerReferences: [{apiVersion: cassandra.example.com/v1, kind: Ring, name: ring, uid: 2b, controller: true}]
  spec:
    selector: {matchLabels: {app: ring}}
    volumeClaimTemplates: [{metadata: {name: data}, spec: {}, status: {phase: Pending}}]
  status: {replicas: 3}
- apiVersion: v1
  kind: Service
  metadata: {${HEAD}, name: ring}
  spec: {clusterIP: None, clusterIPs: [None], ipFamilies: [IPv4], ipFamilyPolicy: SingleStack, selector: {app: ring}}
- apiVersion: v1
  kind: Service
  metadata: {${HEAD}, name: ring-client, finalizers: [service.kubernetes.io/load-balancer-cleanup]}
  spec: {clusterIP: 10.96.3.4, clusterIPs: [10.96.3.4], type: NodePort, ports: [{port: 9042, nodePort: 30042}]}
- {apiVersion: v1, kind: Service, metadata: {${HEAD}, name: kubernetes}, spec: {clusterIP: 10.96.0.1}}
- apiVersion: v1
  kind: Pod
  metadata: {${HEAD}, name: ring-0, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: ring, uid: 1a, controller: true}]}
- {apiVersion: v1, kind: Endpoints, metadata: {${HEAD}, name: ring}}
- {apiVersion: v1, kind: Endpoints, metadata: {${HEAD}, name: ring-client}}
- {apiVersion: v1, kind: ConfigMap, metadata: {${HEAD}, name: kube-root-ca.crt}}
- {apiVersion: v1, kind: ConfigMap, metadata: {${HEAD}, name: settings}, data: {a: b}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {${HEAD}, name: default}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {${HEAD}, name: ring}, secrets: [{name: ring-token-x}]}
- {apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token, metadata: {${HEAD}, name: ring-token-x}}
- {apiVersion: v1, kind: Secret, type: Opaque, metadata: {${HEAD}, name: login}}
- {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {${HEAD}, name: data-ring-0}, spec: {volumeName: pvc-3c}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {${HEAD}, name: backup, annotations: {pv.kubernetes.io/bind-completed: "yes"}}
  spec: {volumeName: pvc-4d}
- {apiVersion: v1, kind: PersistentVolume, metadata: {${HEAD}, name: pvc-3c}, spec: {claimRef: {name: data-ring-0, uid: 3c}}}
- {apiVersion: v1, kind: PersistentVolume, metadata: {${HEAD}, name: by-hand}, spec: {claimRef: {name: x, uid: 5e, resourceVersion: "9"}}}
- apiVersion: batch/v1
  kind: Job
  metadata: {${HEAD}, name: schema, labels: {job-name: schema, app: ring}}
  spec: {selector: {matchLabels: {controller-uid: 6f}}, template: {metadata: {labels: {controller-uid: 6f, app: ring}}}}
`

test('exported objects are made anew, without what Kubernetes makes itself', () => {
  const notices: string[] = []
  const objects = forNewObjects(parseManifests(EXPORTED, 'all.yaml'), (text) => notices.push(text))
  expect(objects.map(({ object }) => ({ ...object, apiVersion: undefined }))).toEqual([
    {
      kind: 'StatefulSet',
      metadata: { name: 'ring', annotations: { team: 'orders' } },
      spec: {
        selector: { matchLabels: { app: 'ring' } },
        volumeClaimTemplates: [
          { metadata: { name: 'data' }, spec: {}, status: { phase: 'Pending' } },
        ],
      },
    },
    {
      kind: 'Service',
      metadata: { name: 'ring' },
      spec: { clusterIP: 'None', selector: { app: 'ring' } },
    },
    {
      kind: 'Service',
      metadata: { name: 'ring-client' },
      spec: { type: 'NodePort', ports: [{ port: 9042 }] },
    },
    // A Service without a selector has endpoints that a person wrote.
    { kind: 'Endpoints', metadata: { name: 'ring-client' } },
    { kind: 'ConfigMap', metadata: { name: 'settings' }, data: { a: 'b' } },
    { kind: 'ServiceAccount', metadata: { name: 'ring' } },
    { kind: 'Secret', type: 'Opaque', metadata: { name: 'login' } },
    { kind: 'PersistentVolumeClaim', metadata: { name: 'backup' }, spec: {} },
    {
      kind: 'PersistentVolume',
      metadata: { name: 'by-hand' },
      spec: { claimRef: { name: 'x' } },
    },
    {
      kind: 'Job',
      metadata: { name: 'schema', labels: { app: 'ring' } },
      spec: { template: { metadata: { labels: { app: 'ring' } } } },
    },
  ])
  expect(notices).toEqual([
    'Kubernetes makes these itself, so they are left out: Service kubernetes, Pod ring-0, Endpoints ring, ConfigMap kube-root-ca.crt, ServiceAccount default, Secret ring-token-x, PersistentVolumeClaim data-ring-0, PersistentVolume pvc-3c.',
  ])
})

test('objects that a person wrote stay as they are', () => {
  const objects = parseManifests(
    `
apiVersion: v1
kind: Service
metadata: {name: ring, finalizers: [example.com/own]}
spec: {clusterIP: 10.96.3.4, ports: [{port: 9042, nodePort: 30042}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data-ring-0}
spec: {volumeName: by-hand}
`,
    'own.yaml',
  )
  expect(forNewObjects(objects, () => expect.unreachable())).toEqual(objects)
})
