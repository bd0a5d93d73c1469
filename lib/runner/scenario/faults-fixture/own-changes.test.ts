import type { KubernetesObject } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { ROLE_LABEL } from '../../../base/model/run-label.ts'
import { rolloutProblem } from '../../../cluster/kube/rollout-status.ts'
import { radiusOf } from '../../../faults/reach.ts'
import { planCustomFault } from '../../plan/faults.ts'
import { judgeLists } from '../../preflight/consent-lists.ts'
import { judgeCustomConsent } from '../../preflight/judges/custom-faults.ts'
import { defineFault, readCustomFault } from '../../project/define-fault.ts'
import { unmetNeeds } from '../../project/unmet-needs.ts'
import { declaredFault } from './custom-fault.ts'
import { whyRefused } from './roll-out.ts'

const template = { metadata: { annotations: { restarted: '1' } } }
const restart = { kind: 'StatefulSet', name: 'db', patch: { spec: { template } } } as const
const chaos = {
  apiVersion: 'chaos-mesh.org/v1alpha1',
  kind: 'NetworkChaos',
  metadata: { name: 'x' },
}
const fault = defineFault({ name: 'both', does: 'does both', changes: [restart], creates: [chaos] })

test.for<[object, string]>([
  [
    { changes: [{ ...restart, kind: 'Deployment', namespace: 'shop' }] },
    "can't have the field template",
  ],
  [{ changes: [restart, { ...restart, kind: 'NetworkPolicy' }] }, 'changes[1].kind must be one of'],
  [{ changes: [restart, restart] }, 'only once'],
  [{ inject: () => 1, prove: () => true, heal: () => 1 }, 'proof must be a function'],
  [{ inject: () => 1, proof: () => true, heal: 'rm ballast' }, 'heal must be a function'],
  [
    { creates: [{ ...chaos, metadata: { name: 'x', namespace: 'shop' } }] },
    'namespace must be absent',
  ],
  [{ creates: [{ ...chaos, kind: 'ClusterRole' }] }, 'would apply to the whole cluster'],
  [
    { creates: [{ ...chaos, kind: 'NetworkPolicy', spec: { policyTypes: ['Egress'] } }] },
    'can only limit ingress',
  ],
  [
    { creates: [{ ...chaos, kind: 'NetworkPolicy', spec: { egress: [{}] } }] },
    'can only limit ingress',
  ],
])('%j is refused', ([fields, problem]) => {
  expect(() => readCustomFault({ name: 'it', does: 'it', ...fields }, 'In')).toThrow(problem)
})

test('the consent must name each rollout, and each new object with its kind and group', () => {
  const { consent = [], hits } = planCustomFault(fault)
  expect(hits.map(({ kind }) => kind)).toEqual(['StatefulSet', 'NetworkChaos'])
  expect(consent).toEqual(['both:statefulset/db', 'both:create:networkchaos.chaos-mesh.org/x'])
  expect(judgeLists({ customFaults: consent.join('\n') })).toBeUndefined()
  expect(judgeCustomConsent([fault], { customFaults: consent })).toEqual([])
  for (const one of consent)
    expect(judgeCustomConsent([fault], { customFaults: [one] })).toHaveLength(1)
})

test('a declaration keeps the fault as it is, and its file runs alone', () => {
  expect(declaredFault([readCustomFault(fault, 'In')], fault)).toEqual(fault)
  expect(radiusOf([{ customFaults: [fault] }])).toBe('zones')
})

const steps = { inject: () => 1, proof: () => true, heal: () => 1 }

test('a fault that is code needs its own consent, is planned, and runs alone', () => {
  const code = defineFault({ name: 'full-disk', does: 'fills a disk', ...steps })
  const { consent = [], hits } = planCustomFault(declaredFault([readCustomFault(code, 'In')], code))
  expect(hits).toMatchObject([{ kind: 'code', name: 'full-disk' }])
  expect(consent).toEqual(['full-disk:code'])
  expect(judgeLists({ customFaults: 'full-disk:code' })).toBeUndefined()
  expect(judgeCustomConsent([code], { customFaults: consent })).toEqual([])
  expect(judgeCustomConsent([code], { customFaults: ['full-disk:statefulset/db'] })).toHaveLength(1)
  expect(radiusOf([{ customFaults: [code] }])).toBe('zones')
})

function workload(spec: object, status: object = {}): KubernetesObject {
  const whole = { metadata: { generation: 2 }, spec: { replicas: 3, ...spec }, status }
  return whole
}

test.for<[object, string]>([
  [{ template }, 'allowed'],
  [{}, 'changes nothing'],
  [{ template, updateStrategy: { type: 'OnDelete' } }, 'OnDelete'],
  [{ template, updateStrategy: { rollingUpdate: { partition: 3 } } }, 'partition is 3'],
  [{ template: { metadata: { labels: { [ROLE_LABEL]: 'free' } } } }, 'within the test'],
  [{ template: { spec: { nodeName: 'other' } } }, 'within the test'],
])('the spec %j: %s', ([spec, why]) => {
  expect(whyRefused(workload({}), workload(spec), { hasScope: true }) ?? 'allowed').toContain(why)
})

test.for<[object, string]>([
  [{}, 'over'],
  [{ observedGeneration: 1 }, 'has not seen'],
  [{ updatedReplicas: 2 }, '2 of 3 pods are updated'],
  [{ replicas: 4 }, '4 pods instead of 3'],
  [{ availableReplicas: 2 }, '2 of 3 pods are available'],
])('a rollout with the status %j: %s', ([status, problem]) => {
  const done = { observedGeneration: 2, replicas: 3, updatedReplicas: 3, availableReplicas: 3 }
  expect(rolloutProblem(workload({}, { ...done, ...status })) ?? 'over').toContain(problem)
})

test('only the lab runs a scenario with a delay', () => {
  const info = {
    id: 'a/b/c',
    file: 'b',
    title: 'c',
    options: { tags: [], faults: ['zone-delay'] },
  } as const
  const lab = { kind: 'lab', capabilities: ['outage'], zones: [] } as const
  expect(unmetNeeds(info, lab)).toEqual([])
  expect(unmetNeeds(info, { ...lab, kind: 'eks' })).toEqual([
    expect.stringContaining('only the lab'),
  ])
})
