import { expect, test } from 'vitest'
import { answersFor, job, manifest, object } from '../survey/testing/manifests.ts'
import { assess, type TestObject } from '../survey/testing/objects.ts'

const CLEAR = 'no-risk-found'
const three = (image: string, file: string) => manifest('db', image, 3, { file })
const patroni = (dcs = '', tags = '') =>
  three(
    'patroni',
    `bootstrap: { dcs: { synchronous_mode: true, synchronous_mode_strict: true, ${dcs} } }\ntags: { ${tags} }`,
  )
const galera = (options: string) =>
  three(
    'mariadb',
    `[galera]\nwsrep_on=ON\nwsrep_provider=galera.so\nwsrep_cluster_address=gcomm://db\nwsrep_provider_options="${options}"`,
  )
const group = (line: string) => three('mysql', `[mysqld]\ngroup_replication_group_name=g\n${line}`)
const mongo = (script: string) => [
  ...three('mongo:8.0', 'replication: { replSetName: rs }'),
  ...job(script),
]
const initiate = (members: string[], settings = '') =>
  mongo(
    `rs.initiate({ _id: "rs", settings: { ${settings} }, members: [${members.map((more, id) => `{ _id: ${id}, host: "db-${id}.db", ${more} }`).join()}] })`,
  )
const sentinel = (ms: number) => [
  ...three('redis', ''),
  ...manifest('db-sentinel', 'redis', 3, {
    file: `sentinel monitor main db-0.db 6379 2\nsentinel down-after-milliseconds main ${ms}`,
  }),
]

test.for<[string, (seconds: number) => TestObject[]]>([
  ['ttl', (seconds) => patroni(`ttl: ${seconds}`)],
  ['evs.suspect_timeout', (seconds) => galera(`gcache.size=1G; evs.suspect_timeout=PT${seconds}S`)],
  [
    'evs.suspect_timeout',
    (seconds) => galera(`evs.suspect_timeout = PT${Math.floor(seconds / 60)}M${seconds % 60}.0S`),
  ],
  [
    'group_replication_member_expel_timeout',
    (seconds) => group(`loose-group-replication-member-expel-timeout=${seconds}`),
  ],
  [
    'electionTimeoutMillis',
    (seconds) => initiate(['', '', ''], `electionTimeoutMillis: ${seconds * 1000}`),
  ],
  [
    'broker.session.timeout.ms',
    (seconds) =>
      three(
        'kafka',
        `process.roles=broker,controller\nbroker.session.timeout.ms=${seconds * 1000}`,
      ),
  ],
  ['down-after-milliseconds', (seconds) => sentinel(seconds * 1000)],
])('a long %s delays the failover', ([setting, objects]) => {
  const reasonWith = (seconds: number) =>
    assess(objects(seconds))[0]!.risks.find(({ id }) => id === 'no-failover')?.reason

  expect(reasonWith(310)).toContain(`at least 310 s, which is its ${setting}.`)
  expect(reasonWith(70)).toBeUndefined()
})

test.for<[string, TestObject[], string]>([
  ['Galera that ignores a split', galera('gcache.size=1G;pc.ignore_sb=true'), 'split-brain'],
  ['Galera that ignores its quorum', galera('pc.ignore_quorum = YES'), 'split-brain'],
  ['Galera that minds both', galera('pc.ignore_sb=false;pc.ignore_quorum=0'), CLEAR],
  ['Patroni without a synchronous standby', patroni('', 'nosync: true'), 'no-failover'],
  ['Patroni with one', patroni('', 'nosync: false'), CLEAR],
  [
    'priority 0 beside tags',
    initiate(['tags: { dc: "a" }', 'priority: 0, tags: {}', 'tags: { dc: "c" }, priority: 0']),
    'no-failover',
  ],
  ['tags that look like options', initiate(['', ...Array(2).fill('tags: { priority: 0 }')]), CLEAR],
  ['a list without the third member', initiate(['', '']), 'cant-tell'],
  [
    'a list to which a script adds',
    mongo('rs.initiate({ members: [{ _id: 0, host: "db-0.db" }] }); rs.add(host)'),
    CLEAR,
  ],
  [
    'an arbiter that a script adds',
    mongo(`rs.initiate(); rs.add("db-1.db:27017"); rs.addArb('db-2.db:27017')`),
    'async-commits',
  ],
])('%s', ([, objects, expected]) => {
  expect(answersFor([objects])).toEqual([expected])
})

const proxy = (image: string, file: string) => [
  ...manifest('front', image, 3, { kind: 'Deployment', file }),
  ...object('Service', 'front', { spec: { selector: { app: 'front' } } }),
]
const alias = (externalName: string) =>
  object('Service', 'front', { spec: { type: 'ExternalName', externalName } })
const bouncer = (host: string) => proxy('pgbouncer', `[databases]\n* = host=${host} port=5432`)
const haproxy = (...hosts: string[]) =>
  proxy(
    'haproxytech/haproxy-alpine',
    `listen pg\n${hosts.map((host) => `  server s ${host}:5432 check`).join('\n')}`,
  )

test.for<[string, TestObject[], TestObject[]]>([
  ['an ExternalName', alias('db-0.db.default.svc.cluster.local'), alias('db-0.db.other.svc')],
  ['a PgBouncer', bouncer('db-0.db'), bouncer('db')],
  ['a PgBouncer with a list', bouncer('db-0.db,db-0.db'), bouncer('db-0.db,db-1.db')],
  ['an HAProxy', haproxy('db-0.db'), haproxy('db-0.db', 'db-1.db', 'db-2.db')],
])('%s that leads to one pod does not follow a failover', ([, pinned, following]) => {
  expect(answersFor([patroni(), pinned])).toEqual(['service-to-one-pod'])
  expect(answersFor([patroni(), following])).toEqual([CLEAR])
})

test('a timeout of Galera that cannot be read is not taken for zero', () => {
  expect(assess(galera('evs.suspect_timeout=10min'))).toMatchObject([
    { result: 'cant-tell', reason: expect.stringContaining('evs.suspect_timeout is 10min') },
  ])
})
