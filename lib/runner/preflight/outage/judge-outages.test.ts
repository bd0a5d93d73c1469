import type { V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import { FAULT_NAMES } from '../../../base/model/scenario.ts'
import { consentManifest } from '../consent.ts'
import { node, outageFacts, pod } from '../testing/outage-facts.ts'
import { harmfulFaults, judgeOutages, type OutageOptions } from './judge-outages.ts'
import type { OutageFacts } from './outage-facts.ts'

type Given = Partial<OutageFacts>
const judge = (given: Given, options: OutageOptions = {}) =>
  judgeOutages(outageFacts(given), ['zone-outage'], options)
const checks = (given: Given, options: OutageOptions = {}): string[] =>
  judge(given, options).refusals.map(({ check }) => check)

const pods = [pod('shop')]
const existing = [{ pods: { namespace: 'shop', selector: 'app=db' } }]
const labels = { [RUN_LABEL]: 'r' }
const { target } = outageFacts({})
const recent = pod('runs', 300, { creationTimestamp: new Date(2000) })
const tolerant: V1Pod = {
  metadata: { namespace: 'shop' },
  spec: { nodeName: 'a1', containers: [], tolerations: [{ operator: 'Exists' }] },
}
const aks = [node('a1', { providerID: 'azure:///subscriptions/x/db/0' })]
const grouped = { metadata: { name: 'a1', labels: { 'eks.amazonaws.com/nodegroup': 'db' } } }

test.each<[string, number | undefined, Given]>([
  ['consent to downtime only', 240_000, { pods, consent: { namespaces: '*' } }],
  ['consent to evictions', undefined, { pods, consent: { evictions: 'shop' } }],
  ['consent to all evictions', undefined, { pods, consent: { evictions: '*' } }],
  ['consent for another namespace', 240_000, { pods, consent: { evictions: 'shops # shop' } }],
  ['kube-system', undefined, { pods: [pod('kube-system')] }],
  ["a run's pod", undefined, { pods: [pod('shop', 300, { labels })] }],
  ['a kept database under test', 240_000, { pods: [pod('shop', 300, { labels })], existing }],
  ["a new pod in the run's namespace", undefined, { pods: [recent], startedAtEpochMs: 1000 }],
  ['an older pod there', 240_000, { pods: [recent], startedAtEpochMs: 3000 }],
  ["a user's operator", 240_000, { pods: [pod('cnpg-system')] }],
  [
    "the lab's operator",
    undefined,
    { pods: [pod('cnpg-system')], target: { ...target, kind: 'lab' } },
  ],
  ['long tolerations', 540_000, { pods: [pod('shop', 600), pod('shop', 900)] }],
  ['short tolerations', 240_000, { pods: [pod('shop', 30)] }],
  ['endless tolerations', undefined, { pods: [tolerant] }],
  ['AKS', 240_000, { nodes: aks, consent: { evictions: '*' } }],
  ['GKE', 480_000, { nodes: [node('a1', { providerID: 'gce://p/a/a1' })] }],
  [
    'GKE and a protected pod',
    240_000,
    { nodes: [node('a1', { providerID: 'gce://p/a/a1' })], pods },
  ],
  [
    'EKS with auto-repair',
    1_740_000,
    { nodes: [grouped], target: { ...target, repairedGroups: ['db'] } },
  ],
])('with %s, the limit of an outage is %s', (_name, ms, given) => {
  expect(judge(given).limit?.ms).toBe(ms)
})

test("init's consent allows no eviction, and the note's entry does", () => {
  const text = consentManifest({
    clusterUid: 'u',
    nodeGroups: ['*'],
    faults: [],
    namespaces: [],
    databases: ['shop/db'],
  })
  const { data: consent } = parseAllDocuments(text)[1]?.toJS() ?? {}
  expect(judge({ pods, consent })).toMatchObject({ refusals: [], limit: { ms: 240_000 } })
  const [, evictions = ''] = judge({ pods, consent: undefined }).notes.join().split('=evictions=')
  expect(judge({ pods, consent: { evictions } })).toEqual({ refusals: [], notes: [] })
})

test('what must end in an eviction or a repair is refused', () => {
  expect(checks({ nodes: aks }, { holdMs: 900_000 })).toEqual(['hold'])
  expect(checks({ pods }, { holdMs: 211_000 })).toEqual(['hold'])
  expect(checks({ pods }, { holdMs: 210_000 })).toEqual([])
  expect(checks({ pods }, { holdMs: 900_000, zone: 'b' })).toEqual([])
  expect(checks({ pods: [pod('shop', 0)] })).toEqual(['evictions'])
  expect(checks({ pods, consent: { evictions: 'not *' } })).toEqual(['consent'])
})

test('faults that evict at once are ruled out, and a drain only for a running database', () => {
  const ruledOut = (given: Given): string[] =>
    Object.keys(harmfulFaults({ ...outageFacts(given), volumes: [] }, FAULT_NAMES)).toSorted()
  const always = [
    'interrupt-instance',
    'out-of-service',
    'reboot-instance',
    'stop-instance',
    'terminate-instance',
  ]
  expect(ruledOut({ pods })).toEqual(always)
  expect(ruledOut({ pods, existing })).toEqual(['drain-node', 'drain-zone', ...always])
  expect(ruledOut({ pods, existing, consent: { evictions: 'shop' } })).toEqual([])
})

const cordoned = node('a1', { unschedulable: true })
const shifted = node('a1', {
  taints: [{ key: 'eks-arc-zonal-shift/impaired-zone', effect: 'NoSchedule' }],
})
const marked = {
  spec: { unschedulable: true },
  metadata: {
    name: 'a1',
    labels: { 'topology.kubernetes.io/zone': 'a' },
    annotations: { 'zonefall.io/cordoned-by': 'r' },
  },
}
const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }]
const stateful = {
  metadata: { namespace: 'kube-system' },
  spec: { nodeName: 'a1', containers: [], volumes },
}
const rest = [node('b1'), node('c1')]

test.each<[string, boolean, Given]>([
  ['a cordon', true, { nodes: [cordoned, ...rest] }],
  ['a lost node', true, { nodes: [node('a1', {}, 'Unknown'), ...rest] }],
  ['a zonal shift', true, { nodes: [shifted, node('a2'), ...rest] }],
  ['no node left', true, { nodes: rest, target }],
  [
    'a cordon out of scope',
    true,
    { nodes: [cordoned, ...rest], target: outageFacts({ nodes: rest }).target },
  ],
  ['an open node only out of scope', true, { nodes: [cordoned, node('a2'), ...rest], target }],
  ["a run's cordon", false, { nodes: [marked, ...rest] }],
  ['a cordon of a spare node', false, { nodes: [cordoned, node('a2'), ...rest] }],
  [
    'a cordon of a node with data',
    true,
    { nodes: [cordoned, node('a2'), ...rest], pods: [stateful] },
  ],
])('a zone with %s forbids taking another: %s', (_name, isRefused, given) => {
  expect(checks(given)).toEqual(isRefused ? ['other zones'] : [])
  expect(checks(given, { zone: 'a' })).toEqual([])
})
