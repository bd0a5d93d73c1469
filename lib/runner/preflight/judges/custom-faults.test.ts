import { expect, test } from 'vitest'
import { ORDERS } from '../../../../test/benches/existing-database.ts'
import type { ObjectChange } from '../../../base/model/custom-fault.ts'
import { DEFAULT_RULES } from '../../../base/model/safety-rules.ts'
import { isRefusal, readConsent } from '../consent.ts'
import type { PatchedFact } from '../facts.ts'
import { targetLike } from '../testing/target-like.ts'
import { judgeCustomConsent, judgePatched } from './custom-faults.ts'
import { judgeHarnessPatched } from './harness.ts'
import { judgeProduction } from './production.ts'

const scaling = (name: string, namespace = 'shop', replicas = 0): ObjectChange => ({
  kind: 'Deployment',
  namespace,
  name,
  patch: { spec: { replicas } },
})
const narrowing = (
  name: string,
  selector: Record<string, string> = { off: 'yes' },
): ObjectChange => ({
  kind: 'Service',
  namespace: 'shop',
  name,
  patch: { spec: { selector } },
})

function factOf(change: ObjectChange, spec: object = { replicas: 2 }, labels = {}): PatchedFact {
  const { kind, namespace = '', name } = change
  const found = { kind, metadata: { name, labels }, spec }
  return { fault: 'mine', change, ref: { kind, namespace, name }, found }
}

test.for<[Record<string, string>, string]>([
  [{ customFaults: 'no-dns:kube-system/deployment/coredns' }, 'allowed'],
  [{}, 'does not allow the custom fault no-dns'],
  [{ customFaults: 'other:kube-system/deployment/coredns' }, 'does not allow'],
  [{ customFaults: 'no-dns:kube-system/deployment/metrics' }, 'does not allow'],
  [{ customFaults: 'no-dns:deployment/coredns' }, 'does not allow'],
  [{ customFaults: '*' }, 'is not a custom fault with its object'],
  [{ customFaults: 'no-dns' }, 'is not a custom fault with its object'],
  [{ faults: 'no-dns' }, 'is not a fault'],
  [{ faults: 'patch-object' }, 'is not a fault'],
])('a consent for all built-in faults, with %j', ([more, answer]) => {
  const data = { clusterUid: 'u', nodeGroups: '*', faults: '*', ...more }
  const consent = readConsent({ data }, 'u', 'staging')
  const fault = { name: 'no-dns', does: 'x', changes: [scaling('coredns', 'kube-system')] }
  const refusals = isRefusal(consent) ? [consent] : judgeCustomConsent([fault], consent)
  expect(refusals[0]?.text ?? 'allowed').toContain(answer)
})

test.for<[string, PatchedFact, string]>([
  ['the application', factOf(scaling('web')), 'allowed'],
  ["the application's Service", factOf(narrowing('web'), { selector: { app: 'web' } }), 'allowed'],
  ['a namesake elsewhere', factOf(scaling('pool', 'other')), 'allowed'],
  ['its proxy', factOf(scaling('pool')), 'a part of shop/orders'],
  ['its servers', factOf(scaling('orders')), 'a part of shop/orders'],
  ['any Service of its pods', factOf(narrowing('x'), { selector: { app: 'orders' } }), 'a part of'],
  ['a missing object', { ...factOf(scaling('web')), found: undefined }, 'no such object'],
  ['more replicas', factOf(scaling('web', 'shop', 3)), 'is 2, and a fault can only lower it'],
  ['a Service without a selector', factOf(narrowing('x'), {}), 'it has no selector'],
  [
    'a selector that leads to other pods',
    factOf(narrowing('web', { app: 'orders' }), { selector: { app: 'web' } }),
    'can only add labels',
  ],
])('beside a running database, a patch of %s', ([, fact, answer]) => {
  const existing = [{ database: ORDERS, pods: [{ metadata: { labels: { app: 'orders' } } }] }]
  expect(judgePatched([fact], existing)[0]?.text ?? 'allowed').toContain(answer)
})

test.for<[string, PatchedFact, boolean]>([
  ['another namespace', factOf(scaling('web')), false],
  ['an object with the label', factOf(scaling('web'), {}, { env: 'prod' }), true],
  ['its namespace', factOf(scaling('web', 'payments')), true],
  ['kube-system, which serves it too', factOf(scaling('coredns', 'kube-system')), true],
])('production is out of scope, and a fault patches %s', ([, fact, isRefused]) => {
  const namespaces = [
    { metadata: { name: 'shop' } },
    { metadata: { name: 'payments', labels: { environment: 'production' } } },
  ]
  const facts = { target: targetLike({}), nodes: [], pods: [], volumes: [], namespaces }
  const request = { rules: DEFAULT_RULES, faults: [], plannedMs: 0, eksName: undefined }
  const refusals = judgeProduction(request, { ...facts, patched: [fact] }, [], undefined)
  expect(refusals).toHaveLength(isRefused ? 1 : 0)
})

test.for<[string, ObjectChange, number]>([
  ['10.0.0.7', scaling('coredns', 'kube-system'), 1],
  ['10.0.0.7', scaling('runner'), 1],
  ['10.0.0.7', scaling('web'), 0],
  ['192.0.2.1', scaling('coredns', 'kube-system'), 0],
])('zonefall has the address %s, and a fault is %j', ([address, change, count]) => {
  const owner = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'runner-5d', uid: 'u' }
  const metadata = { labels: { 'pod-template-hash': '5d' }, ownerReferences: [owner] }
  const pods = [{ metadata, status: { podIPs: [{ ip: '10.0.0.7' }] } }]
  expect(judgeHarnessPatched({ pods, patched: [factOf(change)] }, [address])).toHaveLength(count)
})
