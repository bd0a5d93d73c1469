import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import { answersFor, maker } from './testing/manifests.ts'
import { assess, type TestObject } from './testing/objects.ts'

const innodb = maker('InnoDBCluster', 'mysql.oracle.com')
const xtradb = maker('PerconaXtraDBCluster', 'pxc.percona.com')
const percona = maker('PerconaServerMySQL', 'ps.percona.com')
const bitpoke = maker('MysqlCluster', 'mysql.presslabs.org')
const moco = maker('MySQLCluster', 'moco.cybozu.com')
const mariadb = maker('MariaDB', 'k8s.mariadb.com')
const maxscale = maker('MaxScale', 'k8s.mariadb.com', 'front')
const casskop = maker('CassandraCluster', 'db.orange.com')
const k8ssandra = maker('K8ssandraCluster', 'k8ssandra.io')

const PINNED = { nodeSelector: { [ZONE_LABEL]: 'eu-west-1a' } }
const APART = { enabled: true, size: 3, affinity: { antiAffinityTopologyKey: ZONE_LABEL } }
const ONE = { ...APART, size: 1 }
const ASYNC = { ...APART, clusterType: 'async' }
const racks = (zones: string, field = 'labels'): object[] =>
  zones.split('').map((zone, at) => ({ name: `r${at}`, [field]: { [ZONE_LABEL]: zone } }))
const ring = (more: object = {}): object => ({
  datacenters: [
    { metadata: { name: 'a' }, size: 3, racks: racks('abc', 'nodeAffinityLabels'), ...more },
  ],
})

test.for<[string, string, TestObject[]]>([
  [
    'InnoDB in one zone',
    'majority-in-one-zone proxy-in-one-zone',
    innodb({ instances: 3, router: { instances: 1 }, podSpec: PINNED }),
  ],
  ["InnoDB's defaults", 'single-pod proxy-in-one-zone', innodb({})],
  ['InnoDB without routers', 'no-zone-spread', innodb({ instances: 3, router: { instances: 0 } })],
  ['one HAProxy', 'proxy-in-one-zone', xtradb({ pxc: APART, haproxy: ONE })],
  [
    'pinned ProxySQLs',
    'proxy-in-one-zone',
    xtradb({ pxc: APART, proxysql: { enabled: true, size: 3, ...PINNED } }),
  ],
  [
    'a proxy that is off',
    'cant-tell',
    xtradb({ pxc: APART, haproxy: APART, proxysql: { size: 1 } }),
  ],
  [
    'sizes that an old operator corrects',
    'cant-tell',
    xtradb({ crVersion: '1.14.0', pxc: ONE, haproxy: ONE }),
  ],
  [
    'a key that Percona ignores',
    'no-zone-spread',
    xtradb({ pxc: { size: 3, affinity: { antiAffinityTopologyKey: 'topology.k8s.aws/zone-id' } } }),
  ],
  ['a group of two', 'majority-in-one-zone', percona({ mysql: { ...APART, size: 2 } })],
  ['one router', 'proxy-in-one-zone', percona({ mysql: APART, proxy: { router: ONE } })],
  ['one Orchestrator', 'majority-in-one-zone', percona({ mysql: ASYNC, orchestrator: ONE })],
  [
    'three Orchestrators',
    'cant-tell',
    percona({ mysql: { ...ASYNC, size: 2 }, orchestrator: APART, proxy: { haproxy: APART } }),
  ],
  ["two of Bitpoke's", 'no-zone-spread', bitpoke({ replicas: 2 })],
  ['a pinned MOCO', 'majority-in-one-zone', moco({ replicas: 3, podTemplate: { spec: PINNED } })],
  [
    'a MaxScale',
    'no-zone-spread proxy-in-one-zone',
    [...mariadb({ replicas: 3 }), ...maxscale({ mariaDbRef: { name: 'db' } })],
  ],
  [
    "another's MaxScale",
    'no-zone-spread',
    [...mariadb({ replicas: 3 }), ...maxscale({ mariaDbRef: { name: 'other' } })],
  ],
  [
    'an embedded MaxScale',
    'no-zone-spread proxy-in-one-zone',
    mariadb({ replicas: 3, maxScale: { enabled: true } }),
  ],
  [
    'two racks',
    'copies-in-one-zone',
    casskop({ nodesPerRacks: 2, topology: { dc: [{ rack: racks('ab') }] } }),
  ],
  [
    'three racks',
    'cant-tell',
    casskop({ nodesPerRacks: 2, topology: { dc: [{ rack: racks('abc') }] } }),
  ],
  [
    'a pinned datacenter',
    'data-in-one-zone',
    casskop({ topology: { dc: [{ nodesPerRacks: 3, labels: PINNED.nodeSelector }] } }),
  ],
  [
    'two datacenters',
    'cant-tell',
    casskop({ topology: { dc: [{ rack: racks('a') }, { rack: racks('b') }] } }),
  ],
  ["CassKop's defaults", 'single-pod', casskop({})],
  ['one Stargate', 'proxy-in-one-zone', k8ssandra({ cassandra: ring(), stargate: {} })],
  [
    'a Stargate in two racks',
    'cant-tell',
    k8ssandra({ cassandra: ring({ stargate: { size: 2 } }), stargate: { size: 1 } }),
  ],
])("an operator's object with %s gives %s", ([, answer, objects]) => {
  expect(answersFor([objects]).map((ids) => ids.split(' ').toSorted())).toEqual([
    answer.split(' ').toSorted(),
  ])
})

type Make = (servers: object, proxies: object) => TestObject[]

test.for<[string, number, Make]>([
  [
    'InnoDB',
    2,
    (podSpec, router) =>
      innodb({ instances: 3, podSpec, router: { instances: 2, podSpec: router } }),
  ],
  [
    'XtraDB',
    2,
    (pxc, proxy) =>
      xtradb({ pxc: { size: 3, ...pxc }, haproxy: { enabled: true, size: 2, ...proxy } }),
  ],
  [
    'Percona Server',
    2,
    (mysql, proxy) =>
      percona({
        mysql: { size: 3, ...mysql },
        proxy: { router: { enabled: true, size: 2, ...proxy } },
      }),
  ],
  [
    'MariaDB',
    2,
    (servers, proxy) => [
      ...mariadb({ replicas: 3, maxScaleRef: { name: 'front' }, ...servers }),
      ...maxscale({ replicas: 2, ...proxy }),
    ],
  ],
  ['MOCO', 1, (spec) => moco({ replicas: 3, podTemplate: { spec } })],
  ['Bitpoke', 1, (podSpec) => bitpoke({ replicas: 2, podSpec })],
])('the printed fixes of %s clear its risks', ([, count, make]) => {
  const fixes = assess(make({}, {}))
    .flatMap(({ risks }) => risks)
    .map(({ fix }) => parse(fix.slice(fix.indexOf('\n'))))
  expect(fixes).toHaveLength(count)
  expect(answersFor([make(fixes[0], fixes[1])])).toEqual(['cant-tell'])
})
