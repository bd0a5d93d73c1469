import { expect, test } from 'vitest'
import { summaryOf, tried } from '../../../../test/benches/zone-trials.ts'
import { risksOf } from '../../../discovery/rules/rules.ts'
import {
  nodes,
  type TestObject,
  type Workload,
  workload,
} from '../../../discovery/survey/testing/objects.ts'
import { discover } from '../../../discovery/topology/discover.ts'
import { viewOfObjects } from '../../../discovery/topology/view-of-objects.ts'

const HOSTS = { ETCD3_HOSTS: 'etcd:2379' }

/** The risks of three Patroni pods that come from their store. */
function storeRisks(patroni: Workload, ...others: TestObject[][]) {
  const objects = [nodes(), workload('pg', 'spilo', 'a1 b1 c1', patroni), ...others].flat()
  const { view } = viewOfObjects(objects.map((object) => ({ object, origin: 'db.yaml:1' })))
  return risksOf(discover(view).find(({ name }) => name === 'pg')!)
    .map(({ risk }) => risk)
    .filter(({ id }) => id.startsWith('store-'))
}
const etcd = (on: string, options?: Workload) => workload('etcd', 'etcd', on, options)
const inFile = (yaml: string) => ({ SPILO_CONFIGURATION: yaml })

test.for<[string, Record<string, string>, TestObject[], string[]]>([
  ['one pod', HOSTS, etcd('a2'), ['store-in-one-zone a']],
  ['two pods', HOSTS, etcd('a2 b2'), ['store-in-one-zone a', 'store-in-one-zone b']],
  ['a pod in each zone', HOSTS, etcd('a2 b2 c2'), []],
  [
    'a list of pods in a file',
    inFile('etcd3: {hosts: [etcd-0.etcd.shop.svc:2379, etcd-1.etcd.shop.svc:2379]}'),
    etcd('a2 b1 b2'),
    ['store-in-one-zone b'],
  ],
  [
    'another namespace',
    { PATRONI_ETCD3_URL: 'https://etcd.infra:2379' },
    etcd('c2', { namespace: 'infra' }),
    ['store-in-one-zone c'],
  ],
  [
    'ZooKeeper',
    { PATRONI_ZOOKEEPER_HOSTS: "'zk:2181'" },
    workload('zk', 'zookeeper', 'a2'),
    ['store-in-one-zone a'],
  ],
  [
    'a store that it does not use',
    { ETCD3_HOSTS: 'etcd.infra' },
    etcd('a2 b2 c2'),
    ['store-not-found'],
  ],
  ['a store outside the cluster', { CONSUL_HOST: '10.0.0.5' }, [], ['store-not-found']],
  ['a proxy for etcd', { PATRONI_ETCD_PROXY: 'http://10.0.0.5' }, [], ['store-not-found']],
  ['Raft among its own pods', inFile('raft: {data_dir: /raft}'), [], []],
  ['no store besides Kubernetes', {}, etcd('a2'), []],
])("Patroni's store: %s", ([, env, store, expected]) => {
  const found = storeRisks({ env }, store).map(({ id, zones = [] }) => [id, ...zones].join(' '))
  expect(found).toEqual(expected)
})

test('passed trials give no "survives" if they may have spared the store', () => {
  const answer = (lost: string[], ...store: TestObject[][]) => {
    const risks = storeRisks({ env: HOSTS }, ...store)
    const results = [
      tried('outage-1', 'a', { nodes: lost }, risks),
      tried('outage-2', 'b', {}, risks),
      tried('partition', 'b', {}, risks),
    ]
    return summaryOf(results).zoneLoss![0]!
  }

  expect(answer(['a1'], etcd('a2'))).toMatchObject({
    survives: null,
    text: expect.stringContaining('The faults spared etcd-0'),
  })
  expect(answer(['a1', 'a2']).survives).toBeNull()
  expect(answer(['a1', 'a2'], etcd('a2')).survives).toBe(true)
})
