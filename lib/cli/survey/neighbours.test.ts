/** What lies beside a database in ordinary repositories. */
import { expect, test, vi } from 'vitest'
import { ring, workload } from '../../../test/benches/team-repository.ts'
import { answerOf, CLEAR, UNREAD } from './testing/answers.ts'
import { surveyOf } from './testing/of-repository.ts'
import { postgres } from './testing/results.ts'

vi.setConfig({ testTimeout: 120_000 })

const MYSQL = JSON.parse(JSON.stringify(workload('StatefulSet', 'db', { image: 'mysql:8.0' })))
MYSQL.spec.replicas = 3

test.for([
  ['eksctl.io/v1alpha5', 'ClusterConfig', { managedNodeGroups: [{ name: 'workers' }] }],
  ['monitoring.coreos.com/v1', 'ServiceMonitor', { spec: {} }],
  ['cert-manager.io/v1', 'Certificate', { spec: { dnsNames: ['db'] } }],
] as const)(
  'servers that do not replicate stay at risk beside a %s %s',
  async ([apiVersion, kind, more]) => {
    const { databases } = await surveyOf({
      'k8s/db.yaml': MYSQL,
      'k8s/other.yaml': { apiVersion, kind, metadata: { name: 'db' }, ...more },
    })
    expect(databases.flatMap(({ risks }) => risks.map(({ id }) => id))).toContain('no-replication')
  },
)

test.for(['orders-replica', 'orders-standby', 'orders-data'])(
  "an operator's object %s is a database of its own beside orders",
  async (name) => {
    const files = { 'k8s/a.yaml': postgres('orders'), 'k8s/b.yaml': postgres(name, 1) }
    expect(await answerOf(files)).toBe('at-risk no-risk-found 1')
  },
)

test.for([
  [{ backup: { barmanObjectStore: { destinationPath: 's3://${BUCKET}' } } }, CLEAR],
  [{ imageName: '${IMAGE}' }, UNREAD],
] as const)('a variable without a value in %j gives %s', async ([spec, answer]) => {
  expect(await answerOf({ 'k8s/db.yaml': postgres('orders', 3, spec) })).toBe(answer)
})

test.for([
  ['$(KUBECTL) exec ring-0 -- nodetool status', CLEAR],
  ['$(KUBECTL) exec ring-0 -- nodetool decommission', UNREAD],
])('a Makefile with %s gives %s', async ([line, answer]) => {
  const files = { 'db.yaml': ring(), 'kustomization.yaml': { resources: ['db.yaml'] } }
  expect(await answerOf({ ...files, Makefile: `apply:\n\t${line}\n` })).toBe(answer)
})

test('a rule for zones that is only a preference is told as one', async () => {
  const soft = JSON.stringify(ring()).replaceAll('DoNotSchedule', 'ScheduleAnyway')
  const { databases } = await surveyOf({ 'db.yaml': JSON.parse(soft) })
  expect(databases[0]?.risks[0]?.reason).toContain('their rule for zones is only a preference')
})
