import { expect, test } from 'vitest'
import { risksOf } from '../rules/rules.ts'
import { nodes, stateless, type TestObject, workload } from '../survey/testing/objects.ts'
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
