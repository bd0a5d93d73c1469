import type { V1Pod, V1Service } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { OPERATOR_LABEL } from '../../base/model/operator-label.ts'
import type { Risk } from '../../base/model/risk.ts'
import { discover } from '../topology/discover.ts'
import type { ClusterView } from '../topology/read-cluster.ts'
import { operatorRisks } from './operator-risks.ts'

const POD_NAME = 'statefulset.kubernetes.io/pod-name'
const ZONES = ['a', 'b', 'c']
const MARIADB = { apiVersion: 'k8s.mariadb.com/v1alpha1', kind: 'MariaDB' }
const ownedBy = (type: typeof MARIADB, name: string) => [
  { ...type, name, uid: name, controller: true },
]

function pod(metadata: NonNullable<V1Pod['metadata']>, image: string, zone: string): V1Pod {
  const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }
  return { metadata, spec: { nodeName: zone, containers: [{ name: 'main', image }] }, status }
}

function deployment(
  name: string,
  zones: string[],
  { namespace = 'ops', labels = {} } = {},
): V1Pod[] {
  const ownerReferences = ownedBy({ apiVersion: 'apps/v1', kind: 'ReplicaSet' }, `${name}-1`)
  const shared = {
    namespace,
    ownerReferences,
    labels: { ...labels, app: name, 'pod-template-hash': '1' },
  }
  return zones.map((zone) =>
    pod({ ...shared, name: `${name}-${zone}` }, name.replace('-webhook', ''), zone),
  )
}

/** Of three servers, whose primary is in b. Only that of a MariaDB is known from its Service. */
function risksWith(others: V1Pod[], type = MARIADB, more: Partial<ClusterView> = {}): Risk[] {
  const image = type === MARIADB ? 'mariadb' : 'postgres'
  const metadata = { namespace: 'shop', ownerReferences: ownedBy(type, 'db') }
  const servers = ZONES.map((zone, at) =>
    pod({ namespace: 'shop', name: `db-${at}`, labels: { [POD_NAME]: `db-${at}` } }, image, zone),
  )
  const services: V1Service[] = [
    { metadata: { ...metadata, name: 'db-primary' }, spec: { selector: { [POD_NAME]: 'db-1' } } },
    {
      metadata: { namespace: 'ops', name: 'hook' },
      spec: { selector: { app: 'mariadb-operator-webhook' } },
    },
  ]
  const template = { spec: { containers: [{ name: 'main', image }] } }
  const [database] = discover({
    sets: [
      { metadata: { ...metadata, name: 'db' }, spec: { replicas: 3, selector: {}, template } },
    ],
    pods: [...servers, ...others],
    nodes: ZONES.map((name) => ({
      metadata: { name, labels: { 'topology.kubernetes.io/zone': name } },
    })),
    services: type === MARIADB ? services : [],
    volumes: [],
    budgets: [],
    forbidden: [],
    ...more,
  })
  return operatorRisks(database!, type === MARIADB ? undefined : 'db-1')!
}

const needs = (name: string, primaryIn: string) => ({
  workload: `Deployment/ops/${name}`,
  primaryIn,
})

test('an operator in one zone must be lost with the server behind its Service', () => {
  expect(risksWith(deployment('mariadb-operator', ['a']))).toMatchObject([
    { id: 'operator-in-one-zone', severity: 'medium', needs: needs('mariadb-operator', 'a') },
  ])
  expect(risksWith(deployment('mariadb-operator', ['b']))).toMatchObject([
    { severity: 'high', effect: 'outage' },
  ])
  expect(risksWith(deployment('mariadb-operator', ['a', 'b']))).toEqual([])
})

test('a copy in another namespace is no second zone', () => {
  const copy = deployment('mariadb-operator', ['c'], { namespace: 'other' })
  expect(risksWith([...deployment('mariadb-operator', ['a']), ...copy])).toHaveLength(2)
})

test("the webhook on the operator's own kind counts, also if its configuration can't be read", () => {
  const pods = [
    ...deployment('mariadb-operator', ZONES),
    ...deployment('mariadb-operator-webhook', ['b']),
  ]
  const rules = [
    { apiGroups: ['k8s.mariadb.com'], operations: ['UPDATE'], resources: ['mariadbs'] },
  ]
  const clientConfig = { service: { namespace: 'ops', name: 'hook' } }
  const configuration = {
    kind: 'ValidatingWebhookConfiguration',
    webhooks: [{ name: 'v', rules, clientConfig }],
  }
  const ofWebhook = { needs: needs('mariadb-operator-webhook', 'b') }
  expect(risksWith(pods, MARIADB, { webhooks: [configuration] })).toMatchObject([
    { id: 'webhook-in-one-zone', severity: 'high', ...ofWebhook },
  ])
  expect(risksWith(pods)).toMatchObject([ofWebhook])
})

test('no trial can clear an operator that was not found, and a label shows an unknown one', () => {
  const unknown = { apiVersion: 'example.com/v1', kind: 'Small' }
  const notSeen = [{ id: 'operator-not-seen', needsLuck: true }]
  expect(risksWith(deployment('mariadb-operator-webhook', ZONES))).toMatchObject(notSeen)
  expect(risksWith(deployment('small', ['a']), unknown)).toMatchObject(notSeen)
  const labels = { [OPERATOR_LABEL]: 'shop' }
  expect(risksWith(deployment('small', ['a'], { labels }), unknown)).toMatchObject([
    { needs: needs('small', 'a') },
  ])
})

test('an operator without an election gets no second pod', () => {
  const zalando = { apiVersion: 'acid.zalan.do/v1', kind: 'postgresql' }
  expect(risksWith(deployment('postgres-operator', ['a']), zalando)).toMatchObject([
    {
      severity: 'low',
      fix: expect.stringContaining('Keep its one pod'),
      needs: needs('postgres-operator', 'a'),
    },
  ])
})

test("an operator's labels alone don't show that there is one", () => {
  const template = {
    metadata: { labels: { application: 'spilo' } },
    spec: { containers: [{ name: 'main', image: 'spilo-17' }] },
  }
  const sets = [
    { metadata: { namespace: 'shop', name: 'db' }, spec: { replicas: 3, selector: {}, template } },
  ]
  const plain = { apiVersion: 'apps/v1', kind: 'StatefulSet' }
  expect(risksWith([], plain, { sets })).toBeUndefined()
  expect(risksWith(deployment('postgres-operator', ['a']), plain, { sets })).toHaveLength(1)
})
