import { expect, test } from 'vitest'
import { risksOf } from '../rules/rules.ts'
import { manifest, object } from '../survey/testing/manifests.ts'
import { assess, nodes, stateless, type TestObject, workload } from '../survey/testing/objects.ts'
import { discover } from './discover.ts'
import { viewOfObjects } from './view-of-objects.ts'

function risksWith(other: TestObject[]) {
  const env = { MYSQL_REPLICATION_MODE: 'slave' }
  const objects = [...nodes(), ...workload('db', 'mysql', 'a1 b1 c1', { env }), ...other]
  const { view } = viewOfObjects(objects.map((object) => ({ object, origin: 'db.yaml:1' })))
  return risksOf(discover(view)[0]!).map(({ risk }) => risk)
}

test('a trial must take down the tool that promotes a replica, if that runs in one zone', () => {
  const orchestrator = (on: string, namespace = 'shop') =>
    risksWith(stateless('orchestrator', 'orchestrator', on, { namespace })).flatMap(
      ({ needs }) => needs?.pods ?? [],
    )

  expect(orchestrator('a2')).toEqual([{ name: 'orchestrator-0', node: 'a2' }])
  expect([orchestrator('a2 b2 c2'), orchestrator('a2', 'other')]).toEqual([[], []])
})

test.for([
  ['proxysql', undefined],
  ['envoy', true],
] as const)('a trial may have gone around the proxy %s: %s', ([image, needsLuck]) => {
  const proxy = stateless('front', image, 'a2', { container: { ports: [{ containerPort: 3306 }] } })
  const found = risksWith(proxy).filter(({ id }) => id === 'proxy-in-one-zone')

  expect(found.map((risk) => risk.needsLuck)).toEqual([needsLuck])
})

const RBAC = { apiVersion: 'rbac.authorization.k8s.io/v1' }

test.for([
  ['one pod may patch Services', 'mover', 1, 'Role', {}, true],
  ['it has pods in two zones', 'mover', 2, 'Role', {}, false],
  ['it may only read', 'mover', 1, 'Role', { verbs: ['get'] }, false],
  ['it may patch another Service', 'mover', 1, 'Role', { resourceNames: ['web'] }, false],
  ['it makes Services of its own', 'monitoring', 1, 'Role', { verbs: ['*'] }, false],
  ['it serves the whole cluster', 'ingress', 1, 'ClusterRole', {}, false],
  [
    'it has wide rights and names the database',
    'db-mover',
    1,
    'ClusterRole',
    { verbs: ['*'] },
    true,
  ],
] as const)(
  'a workload that may move the Service: %s',
  ([, name, replicas, kind, rule, isRisk]) => {
    const [database] = assess(
      manifest('db', 'mariadb', 3, {
        file: '[mysqld]\nwsrep_on=ON\nwsrep_cluster_address=gcomm://db',
      }),
      object('Service', 'db', { spec: { selector: { app: 'db' } } }),
      manifest(name, 'tools', replicas, {
        kind: 'Deployment',
        spec: { serviceAccountName: 'own' },
      }),
      manifest('db-client', 'tools', 1, { kind: 'Deployment' }),
      object(kind, 'role', {
        ...RBAC,
        rules: [{ apiGroups: [''], resources: ['services'], verbs: ['patch'], ...rule }],
      }),
      object(`${kind}Binding`, 'role', {
        ...RBAC,
        roleRef: { kind, name: 'role' },
        subjects: [{ kind: 'ServiceAccount', name: 'own' }],
      }),
    )
    const found = database?.risks.filter(({ id }) => id === 'operator-in-one-zone')

    expect(found?.map((risk) => risk.object)).toEqual(isRisk ? [`Deployment/default/${name}`] : [])
  },
)
