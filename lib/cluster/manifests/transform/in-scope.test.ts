import { expect, test } from 'vitest'
import { inScope, manifestsInScope } from './in-scope.ts'
import { parseManifests } from '../manifests.ts'

const label = { key: 'eks.amazonaws.com/nodegroup', values: ['chaos', 'more'] }
const expression = { key: label.key, operator: 'In', values: ['chaos', 'more'] }
const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution'
const within = (...nodeSelectorTerms: readonly object[]) => ({
  nodeAffinity: { [REQUIRED]: { nodeSelectorTerms } },
})

test('a pod keeps its own affinity: each term that selects nodes gets the condition too', () => {
  const ssd = { key: 'disk', operator: 'In', values: ['ssd'] }
  const byName = { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a'] }] }
  const podAntiAffinity = { [REQUIRED]: [{ topologyKey: 'kubernetes.io/hostname' }] }
  const preferred = { preferredDuringSchedulingIgnoredDuringExecution: [] }
  const { nodeAffinity } = within({ matchExpressions: [ssd] }, byName, {})
  const affinity = { podAntiAffinity, nodeAffinity: { ...preferred, ...nodeAffinity } }
  expect(inScope({ affinity }, { label })).toEqual({
    affinity: {
      podAntiAffinity,
      nodeAffinity: {
        ...preferred,
        ...within(
          { matchExpressions: [ssd, expression] },
          { ...byName, matchExpressions: [expression] },
          {},
        ).nodeAffinity,
      },
    },
  })
})

test('an affinity that the API server will refuse stays as it is', () => {
  const spec = { affinity: within({ matchExpressions: { key: 'disk' } }) }
  expect(inScope(spec, { label })).toEqual(spec)
})

test('pods of every kind are kept in scope, also those that CloudNativePG makes', () => {
  const objects = parseManifests(
    `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec: {template: {spec: {containers: [{name: db, image: "cassandra:5.0"}]}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: job}
spec: {jobTemplate: {spec: {template: {spec: {containers: [{name: j, image: a/b}]}}}}}
---
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: {name: pg}
spec: {instances: 3, affinity: {topologyKey: zone, nodeAffinity: null}}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec: {ports: [{port: 9042}]}
`,
    'f.yaml',
  )
  const affinity = within({ matchExpressions: [expression] })
  const spec = { affinity }
  expect(manifestsInScope(objects, { label }).map(({ object }) => object)).toMatchObject([
    { spec: { template: { spec } } },
    { spec: { jobTemplate: { spec: { template: { spec } } } } },
    { spec: { instances: 3, affinity: { topologyKey: 'zone', ...affinity } } },
    objects[3]?.object ?? {},
  ])
  expect(manifestsInScope(objects, {})).toBe(objects)
})

test('autoscalers make no node for pods of a template or of an operator', () => {
  const metadata = { name: 'db' }
  const template = { metadata: { annotations: { own: 'stays' } }, spec: { containers: [] } }
  const objects = [
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: { template } },
    { apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', metadata, spec: {} },
  ].map((object) => ({ object, origin: 'test' }))
  const placed = manifestsInScope(objects, { autoscalers: ['Karpenter', 'Cluster Autoscaler'] })
  const annotations = { 'cluster-autoscaler.kubernetes.io/pod-scale-up-delay': '168h' }
  const matchExpressions = [{ key: 'karpenter.sh/nodepool', operator: 'DoesNotExist' }]
  const nodeSelectorTerms = [{ matchExpressions }]
  const affinity = {
    nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
  }
  expect(placed.map(({ object }) => object)).toMatchObject([
    {
      spec: {
        template: {
          metadata: { annotations: { ...annotations, own: 'stays' } },
          spec: { affinity },
        },
      },
    },
    { spec: { affinity, inheritedMetadata: { annotations } } },
  ])
})
