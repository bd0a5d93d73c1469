import { expect, test } from 'vitest'
import { answersFor, manifest, object } from '../survey/testing/manifests.ts'
import { assess, type TestObject } from '../survey/testing/objects.ts'

const [CLEAR, PINNED] = ['no-risk-found', 'service-to-one-pod']
const file = '[galera]\nwsrep_on=ON\nwsrep_provider=galera.so\nwsrep_cluster_address=gcomm://db'
const peers = (selector: object) =>
  object('Service', 'db', { spec: { selector, clusterIP: 'None' } })
const galera = manifest('db', 'mariadb', 3, { file })

const proxy = (image: string, text: string, ports: object[] = [], name = 'front') => [
  ...manifest(name, image, 3, {
    kind: 'Deployment',
    file: text,
    labels: { tier: 'front' },
    spread: { tier: 'front' },
  }),
  ...(name === 'front'
    ? object('Service', name, { spec: { selector: { tier: 'front' }, ports } })
    : []),
]
const server = (n: number, options = 'check') => `  server s${n} db-${n}.db:3306 ${options}\n`
const listen = (port: number, ...lines: string[]) =>
  `listen l${port}\n  bind *:${port}\n${lines.join('')}`
const all = [0, 1, 2].map((n) => server(n))
const unchecked = [0, 1, 2].map((n) => server(n, ''))
const backups = server(1, 'backup') + server(2, 'backup')
const split = listen(3306, server(0)) + listen(3307, server(1), server(2))
const backends = `backend first\n${server(0)}backend rest\n${server(1)}${server(2)}`
const frontend = 'frontend in\n  bind :3306\n  default_backend first\n'

test.for<[string, string, string, object[]?]>([
  ['one server for writes, and the others for reads', split, PINNED],
  ['the same, behind a Service for writes', split, PINNED, [{ port: 1, targetPort: 3306 }]],
  ['the same, behind a Service for reads', split, CLEAR, [{ port: 3307 }]],
  ['backups, and no check', listen(3306, server(0, ''), backups), PINNED],
  ['backups, and a check', listen(3306, server(0), backups), CLEAR],
  [
    'backups, and a check by default',
    `defaults\n  default-server check\n${listen(3306, server(0, ''), backups)}`,
    CLEAR,
  ],
  [
    'a default check in another section',
    listen(3307, '  default-server check\n', ...all) + listen(3306, server(0, ''), backups),
    PINNED,
  ],
  ['three servers, and no check', listen(3306, ...unchecked), PINNED],
  ['no check, but redispatch', listen(3306, '  option redispatch\n', ...unchecked), CLEAR],
  [
    'backups, and redispatch',
    listen(3306, '  option redispatch\n', server(0, ''), backups),
    PINNED,
  ],
  [
    'redispatch, but a hash',
    listen(3306, 'option redispatch\nbalance source\n', ...unchecked),
    PINNED,
  ],
  ['backups, and only resolvers', listen(3306, server(0, 'resolvers dns'), backups), PINNED],
  ['a variable for the namespace', listen(3306, 'server s "db-0.db.${NS}.svc:3306" check'), PINNED],
  ['a pod of another namespace', listen(3306, 'server s db-0.db.other.svc:3306 check'), CLEAR],
  ['a frontend with one backend', frontend + backends, PINNED],
  [
    'a frontend with a second backend',
    `${frontend}  use_backend rest if { nbsrv(first) eq 0 }\n${backends}`,
    CLEAR,
  ],
  ['a backend whose frontend is in another file', `backend first\n${server(0)}`, PINNED],
  ['a template for more servers', listen(3306, server(0), 'server-template s 3 db:3306'), CLEAR],
  [
    'a port for each server',
    listen(3306, ...all) + all.map((line, n) => listen(4000 + n, line)).join(''),
    CLEAR,
  ],
])('HAProxy with %s', ([, text, expected, ports]) => {
  expect(answersFor([galera, proxy('haproxy', text, ports)])).toEqual([expected])
})

test('the fix for unused backups is a check', () => {
  const [database] = assess(galera, proxy('haproxy', listen(3306, server(0, ''), backups)))
  expect(database?.risks[0]).toMatchObject({
    reason: expect.stringContaining('listen l3306 to db-0. It has no check'),
    fix: expect.stringContaining('default-server check'),
  })
})

test.for([
  ['db-0', PINNED],
  ['db-0.default.svc.cluster.local', PINNED],
  ['db-0.other.svc', CLEAR],
])('HAProxy in front of the Service %s, which each pod has', ([host, expected]) => {
  const services = [0, 1, 2].flatMap((n) =>
    object('Service', `db-${n}`, {
      spec: { selector: { 'statefulset.kubernetes.io/pod-name': `db-${n}` } },
    }),
  )
  const front = proxy('haproxy', listen(3306, `server s ${host}:3306 check`))
  expect(answersFor([galera, peers({ app: 'db' }), services, front])).toEqual([expected])
})

test('the proxies behind one Service may each lead to another server', () => {
  const answersWith = (second: number) =>
    answersFor([
      galera,
      proxy('haproxy', listen(3306, server(0))),
      proxy('haproxy', listen(3306, server(second)), [], 'second'),
    ])
  expect([...answersWith(0), ...answersWith(1)]).toEqual([PINNED, CLEAR])
})

const proxySql = (hostgroups: number[], more = '') =>
  proxy(
    'proxysql/proxysql',
    `mysql_servers =\n(\n${hostgroups.map((id, n) => `{ address="db-${n}.db", port=3306, hostgroup=${id} }`).join(',\n')}\n)
mysql_users: ({ username = "app"\n default_hostgroup = 10 })\n${more}`,
  )
const moving = (kind: string) => `mysql_${kind}_hostgroups=({ writer_hostgroup=10 })`

test.for<[string, TestObject[], string]>([
  ['one server', proxySql([10]), PINNED],
  ['one writer', proxySql([10, 20, 20]), PINNED],
  ['a hostgroup for each server', proxySql([10, 20, 30]), PINNED],
  ['empty lists', proxySql([10, 20, 20], 'scheduler=()\nmysql_galera_hostgroups=()'), PINNED],
  ['three writers', proxySql([10, 10, 10]), CLEAR],
  ['hostgroups for Galera', proxySql([10, 20, 20], moving('galera')), CLEAR],
  ['those hostgroups, but one server', proxySql([10], moving('galera')), PINNED],
  ['those hostgroups in a comment', proxySql([10, 20, 20], `/*\n${moving('galera')}\n*/`), PINNED],
  ['a scheduler', proxySql([10, 20, 20], 'scheduler=({ id=1, filename="/check" })'), CLEAR],
])('ProxySQL with %s', ([, objects, expected]) => {
  expect(answersFor([galera, objects])).toEqual([expected])
})

const patroni = manifest('db', 'patroni', 3, {
  file: 'bootstrap: { dcs: { synchronous_mode: true, synchronous_mode_strict: true } }',
})

test('HAProxy must ask for the primary if only one server takes writes', () => {
  const withCheck = (lines: string) =>
    assess(
      patroni,
      proxy('haproxy', listen(3306, `${lines}\n`, server(0), backups).replaceAll('3306', '5432')),
    )[0]!.risks.filter(({ id }) => id === PINNED)
  const [risk] = withCheck('')
  expect(risk).toMatchObject({ id: PINNED, reason: expect.stringContaining('for its role') })
  expect(withCheck(risk!.fix.replace(/.*\n/, ''))).toEqual([])
})

test.for<[string, Record<string, string>, string]>([
  ['* = host = db-0.db port = 5432', {}, PINNED],
  ["app = dbname=app host='db-0.db'", {}, PINNED],
  [';app = host=db-0.db\napp = host=db', {}, CLEAR],
  ['app = host=${PRIMARY}', { PRIMARY: 'db-0.db' }, PINNED],
  ['', { DB_HOST: 'db-0.db.$(NS).svc.cluster.local' }, PINNED],
  ['', { DATABASE_URL: 'postgres://app:p@ss@db-0.db:5432/app' }, PINNED],
  ['', { DATABASE_URLS: 'postgres://app:pw@db/a,postgres://app:pw@db-0.db/b' }, PINNED],
  ['', { DATABASE_URL: 'postgres://app:pw@db:5432/app' }, CLEAR],
  ['', { PGBOUNCER_DSN_0: 'app=host=db-0.db port=5432' }, PINNED],
])('PgBouncer with %j and the variables %j', ([lines, env, expected]) => {
  const front = manifest('front', 'pgbouncer', 3, {
    kind: 'Deployment',
    file: `[databases]\n${lines}`,
    env: { ...env, TCP_USER_TIMEOUT: '10000' },
  })
  const service = object('Service', 'front', { spec: { selector: { app: 'front' } } })
  expect(answersFor([patroni, front, service])).toEqual([expected])
})

test('PgBouncer with one server for writes, and the others for reads', () => {
  const answersWith = (host: string) =>
    answersFor([
      patroni,
      proxy('pgbouncer', `[databases]\napp = host=${host}\nro = host=db-1.db,db-2.db`),
    ])
  expect([...answersWith('db-0.db'), ...answersWith('db')]).toEqual([PINNED, CLEAR])
})

const ofDb = { file, serviceName: 'db', labels: { of: 'db' }, spread: { of: 'db' } }
const sets = ['a', 'b', 'c'].flatMap((zone) => manifest(`db-${zone}`, 'mariadb', 1, ofDb))
const service = (name: string, selector: object, more = {}) =>
  object('Service', name, { spec: { selector, ...more } })
const toFirst = service('write', { app: 'db-a' })
const forEach = ['a', 'b', 'c'].flatMap((zone) => service(`db-${zone}`, { app: `db-${zone}` }))

test.for<[string, TestObject[], string]>([
  ['a Service for one of them', toFirst, PINNED],
  ['a Service for all', service('write', ofDb.labels), CLEAR],
  ['a Service for each', forEach, CLEAR],
  ['a Service for each, and one more', [...forEach, ...toFirst], PINNED],
  ['a headless Service for one', service('seed', { app: 'db-a' }, { clusterIP: 'None' }), CLEAR],
])('StatefulSets of one pod, and %s', ([, objects, expected]) => {
  expect(answersFor([sets, peers(ofDb.labels), objects])).toEqual([expected])
})
