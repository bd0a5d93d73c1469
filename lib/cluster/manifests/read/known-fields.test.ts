import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { adviseOnField, isBuiltIn, unknownFields } from './known-fields.ts'

test('client-node has the types of the release that the lab runs', () => {
  const path = fileURLToPath(import.meta.resolve('@kubernetes/client-node'))
  const source = readFileSync(path.replace(/index\.js$/, 'gen/models/V1StatefulSet.js'), 'utf8')
  const [, release] = /OpenAPI spec version: release-([\d.]+)/.exec(source) ?? []
  const lab = readFileSync(join(import.meta.dirname, '../../../../lab/artifacts/go/go.mod'), 'utf8')
  expect(lab).toContain(`\tk8s.io/kubernetes v${release}.`)
})

const set = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'db', labels: { any: 'thing' }, lables: {} },
  spec: {
    topologySpreadConstraints: [],
    template: {
      spec: {
        containers: [
          { name: 'a', resources: { limits: { cpu: 1, 'example.com/gpu': 1 } } },
          { name: 'b', imagePulPolicy: 'Always', livenessProbe: { httpGet: { port: 'http' } } },
        ],
        volumes: [{ name: 'v', emptyDir: {} }],
      },
    },
  },
}

test('unknown fields are found at every depth, with what was meant', () => {
  const found = unknownFields(set)
  expect(found).toEqual([
    'metadata.lables',
    'spec.topologySpreadConstraints',
    'spec.template.spec.containers[1].imagePulPolicy',
  ])
  expect(found.map((path) => adviseOnField(set, path))).toEqual([
    'Did you mean labels?',
    'topologySpreadConstraints belongs in spec.template.spec.',
    'Did you mean imagePullPolicy?',
  ])
  expect(adviseOnField(set, 'spec.template.spec.containers[0].zzzzzzzzz')).toBe(
    'kubectl explain statefulset.spec.template.spec.containers lists the fields that there are.',
  )
})

test("kinds of others are nobody's to judge, whatever they are called", () => {
  const other = { apiVersion: 'serving.knative.dev/v1', kind: 'Service', spec: { template: {} } }
  expect([unknownFields(other), isBuiltIn(other)]).toEqual([[], false])
  expect(isBuiltIn(set)).toBe(true)
  expect(isBuiltIn({ apiVersion: 'apps/v1beta1', kind: 'StatefulSet' })).toBe(false)
  expect(isBuiltIn({ apiVersion: 'v1', kind: 'Event' })).toBe(true)
})
