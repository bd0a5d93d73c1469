import type { V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { DEFAULT_RULES } from '../../../base/model/safety-rules.ts'
import { ORDERS } from '../../../../test/benches/existing-database.ts'
import { consentManifest, isRefusal, readConsent } from '../consent.ts'
import { judgeDatabases, judgeReach } from './existing.ts'
import { judgeNeighbours } from './neighbours.ts'
import { judgeProduction } from './production.ts'
import { targetLike } from '../testing/target-like.ts'

const request = {
  rules: DEFAULT_RULES,
  faults: ['zone-outage'],
  plannedMs: 0,
  eksName: undefined,
} as const
const zones = [{ name: 'a', nodes: [{ name: 'node-a' }] }]

function podOf(name: string, nodeName = 'node-a', labels = {}): V1Pod {
  return {
    metadata: { name, uid: name, namespace: 'shop', labels },
    spec: { nodeName, containers: [] },
  }
}

test.for([
  [[], 1],
  [['shop/orders-2', 'other/orders'], 1],
  [['other/db', 'shop/orders'], 0],
] as const)('a consent to the databases %j has %i refusals', ([databases, count]) => {
  const text = consentManifest({
    clusterUid: 'u',
    nodeGroups: ['*'],
    faults: [],
    namespaces: ['*'],
    databases,
  })
  const consent = readConsent(parseAllDocuments(text)[1]?.toJS(), 'u', 'staging')
  if (isRefusal(consent)) throw new Error(consent.text)
  expect(judgeDatabases([ORDERS], consent)).toHaveLength(count)
})

test.for(['runs', 'shop'])(
  'the application beside it needs its own consent, for a run in %s',
  (namespace) => {
    const existing = [{ database: ORDERS, pods: [podOf('orders-0')] }]
    const facts = {
      target: targetLike({ namespace }),
      existing,
      pods: [podOf('orders-0'), podOf('web')],
    }
    expect(judgeNeighbours(request, facts, zones, { namespaces: [] })[0]?.text).toContain(
      'shop (web)',
    )
    expect(judgeNeighbours(request, facts, zones, { namespaces: ['shop'] })).toEqual([])
  },
)

test('a pod that no outage would reach is refused', () => {
  const pods = [podOf('orders-0'), podOf('orders-1', 'other')]
  expect(judgeReach([{ database: ORDERS, pods }], zones)[0]?.text).toContain(': orders-1 on other.')
  expect(judgeReach([{ database: ORDERS, pods: pods.slice(0, 1) }], zones)).toEqual([])
})

test.for([
  ['shop/orders', {}, {}, 0],
  ['shop/prod-orders', {}, {}, 1],
  ['shop/orders', { env: 'production' }, {}, 1],
  ['shop/orders', {}, { stage: 'prod' }, 1],
] as const)('production: %s with pods %j in a namespace %j', ([name, ofPod, labels, count]) => {
  const existing = [{ database: { ...ORDERS, name }, pods: [podOf('orders-0', 'node-a', ofPod)] }]
  const namespaces = [{ metadata: { name: 'shop', labels } }]
  const facts = { target: targetLike({}), nodes: [], pods: [], volumes: [], namespaces, existing }
  expect(judgeProduction(request, facts, zones, undefined)).toHaveLength(count)
})

test.for([
  ['node-a', { env: 'prod' }, 1],
  ['node-a', { env: 'staging' }, 0],
  ['out-of-scope', { env: 'prod' }, 0],
  ['node-a', { env: 'prod', 'zonefall.io/run': 'kept' }, 0],
] as const)('production: another pod on %s with %j', ([node, labels, count]) => {
  const pods = [podOf('web', node, labels)]
  const facts = { target: targetLike({}), nodes: [], pods, volumes: [], namespaces: [] }
  expect(judgeProduction(request, facts, zones, undefined)).toHaveLength(count)
})

test.for<[number, string[] | undefined, number]>([
  [60, undefined, 0],
  [61, undefined, 1],
  [3000, [`${ORDERS.name}:3000`], 0],
  [3001, [`${ORDERS.name}:3000`], 1],
  [3000, [`${ORDERS.name}2:3000`], 1],
])('a rate of %i with the allowed rates %j', ([rate, allowedRates, refusals]) => {
  const consent = { databases: [ORDERS.name], ...(allowedRates && { allowedRates }) }
  expect(judgeDatabases([{ ...ORDERS, rate }], consent)).toHaveLength(refusals)
})
