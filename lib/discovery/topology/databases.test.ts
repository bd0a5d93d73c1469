import { expect, test } from 'vitest'
import {
  assess,
  nodes,
  type TestObject,
  type Workload,
  workload,
} from '../survey/testing/objects.ts'
import { discover } from './discover.ts'
import { viewOfObjects } from './view-of-objects.ts'

/** A StatefulSet that an operator has made for the object with this uid. */
function madeFor(uid: string, ...set: Parameters<typeof workload>): TestObject[] {
  const owner = { apiVersion: 'example.com/v1', kind: 'Database', name: uid, uid, controller: true }
  return workload(...set).map((one) =>
    one.kind === 'StatefulSet'
      ? { ...one, metadata: { namespace: 'shop', name: set[0], ownerReferences: [owner] } }
      : one,
  )
}

const labelled = (name: string, on: string) =>
  workload(name, 'spilo', on, { labels: { 'cluster-name': name } })
const partsOf = (...objects: TestObject[][]) =>
  assess(nodes(), ...objects).map(({ parts }) => parts)

test.for(['orders-replica', 'orders-standby'])(
  'the StatefulSet %s of another object is a database of its own beside orders',
  (name) => {
    const apart = [['orders'], [name]]
    const orders = madeFor('one', 'orders', 'mariadb', 'a1')
    expect(partsOf(orders, madeFor('two', name, 'mariadb', 'b1 c1'))).toEqual(apart)
    expect(partsOf(orders, workload(name, 'mariadb', 'b1 c1'))).toEqual(apart)
    expect(partsOf(labelled('orders', 'a1'), labelled(name, 'b1 c1'))).toEqual(apart)
  },
)

test("a neighbour with a role in its name doesn't hide that a database has one pod", () => {
  const [orders] = assess(nodes(), labelled('orders', 'a1'), labelled('orders-standby', 'b1 c1'))
  expect(orders?.risks.map(({ id }) => id)).toContain('single-pod')
})

test('the StatefulSets of one object are one database', () => {
  expect(
    partsOf(
      madeFor('one', 'cache-leader', 'redis', 'a1'),
      madeFor('one', 'cache-follower', 'redis', 'b1 c1'),
    ),
  ).toEqual([['cache-follower', 'cache-leader']])
})

test('Sentinels belong to their servers, also if they have an object of their own', () => {
  const sentinel = { container: { command: ['redis-sentinel'] } }
  expect(
    partsOf(
      madeFor('one', 'cache', 'redis', 'a1 b1 c1'),
      madeFor('two', 'cache-sentinel', 'redis', 'a1 b1 c1', sentinel),
    ),
  ).toEqual([['cache', 'cache-sentinel']])
})

test('workloads that share a Service are joined with others by their own names', () => {
  const peers = { serviceName: 'peers' }
  expect(
    partsOf(
      workload('cache-primary', 'redis', 'a1', peers),
      workload('cache-replica', 'redis', 'b1', peers),
      workload('cache-standby', 'redis', 'c1'),
    ),
  ).toEqual([['cache-primary', 'cache-replica', 'cache-standby']])
})

const release = (name: string) => ({ 'app.kubernetes.io/instance': name })
const mongo = (name: string, on: string, set: string, options: Workload = {}) =>
  workload(name, 'mongo', on, { container: { args: ['--replSet', set] }, ...options })
const ofChart = (instance: string, name: string) => ({
  labels: release(instance),
  env: { MONGODB_INITIAL_PRIMARY_HOST: `${name}-0.${name}` },
})
const withScript = (name: string) => ({
  ...ofChart('a', name),
  container: {
    command: ['bash', '-c'],
    args: ['if a; then export MONGODB_INITIAL_PRIMARY_HOST="$b"; fi; mongod --replSet orders'],
  },
})
const resultsOf = (...objects: TestObject[][]) =>
  assess(nodes(), ...objects).map(({ parts, result }) => [parts.join(' '), result])

test.for<[string, string, Workload, Workload]>([
  ['replica sets', 'standby', {}, {}],
  ['replica sets of another controller', 'standby', { kind: 'PetSet' }, { kind: 'PetSet' }],
  ['replica sets in one release', 'standby', { labels: release('a') }, { labels: release('a') }],
  ['releases', 'orders', ofChart('a', 'orders'), ofChart('b', 'orders-standby')],
  [
    'aliases whose scripts may change the primary',
    'orders',
    withScript('orders'),
    withScript('orders-standby'),
  ],
  ['aliases of a chart', 'orders', ofChart('a', 'orders'), ofChart('a', 'orders-standby')],
])('two %s are judged apart', ([, set, first, second]) => {
  expect(
    resultsOf(
      mongo('orders', 'a1 a2 b1', 'orders', first),
      mongo('orders-standby', 'b2 c1 c2', set, second),
    ),
  ).toEqual([
    ['orders', 'at-risk'],
    ['orders-standby', 'at-risk'],
  ])
})

test.for<[string, string, Workload, Workload]>([
  ['one release', 'no-risk-found', { labels: release('a') }, { labels: release('a') }],
  ['a mention', 'cant-tell', {}, { env: { SEED: 'orders-0.orders' } }],
  ['only their names', 'cant-tell', {}, {}],
  ['their names across releases', 'cant-tell', { labels: release('a') }, { labels: release('b') }],
  ['their names, with one release', 'cant-tell', { labels: release('a') }, {}],
  [
    'a release of an older chart',
    'no-risk-found',
    { labels: { release: 'a' } },
    { labels: { release: 'a' } },
  ],
  [
    'one release of two charts',
    'cant-tell',
    { labels: { ...release('a'), 'helm.sh/chart': 'orders-1.0' } },
    { labels: { ...release('a'), 'helm.sh/chart': 'orders-secondary-1.0' } },
  ],
  ["a schema's name", 'cant-tell', {}, { env: { SCHEMA: 'orders' } }],
  [
    'a mention across releases',
    'cant-tell',
    { labels: release('a') },
    { labels: release('b'), env: { SOURCE: 'orders.shop.svc:27017' } },
  ],
])('workloads that are linked by %s give %s', ([, result, first, second]) => {
  expect(
    resultsOf(
      mongo('orders', 'a1', 'rs0', first),
      mongo('orders-secondary', 'b1 c1', 'rs0', second),
    ),
  ).toEqual([['orders orders-secondary', result]])
})

test('members that list each other are one database, also with different owners', () => {
  const env = { MARIADB_GALERA_CLUSTER_ADDRESS: 'gcomm://orders' }
  const [orders, ...others] = assess(
    nodes(),
    madeFor('one', 'orders', 'mariadb-galera', 'a1 b1 c1', { env }),
    madeFor('two', 'orders-read', 'mariadb-galera', 'a1 a2', { env }),
  )
  expect(others).toEqual([])
  expect(orders?.risks.map(({ id }) => id)).toContain('majority-in-one-zone')
})

test("a namesake doesn't split the workloads of one object", () => {
  expect(
    partsOf(
      workload('cache', 'redis', 'a2'),
      madeFor('one', 'cache-leader', 'redis', 'a1'),
      madeFor('one', 'cache-follower', 'redis', 'b1 c1'),
    ),
  ).toEqual([['cache'], ['cache-follower', 'cache-leader']])
})

test('a Deployment and a StatefulSet of one release are one database, although only one shows its owner', () => {
  const labels = release('cache')
  expect(
    partsOf(
      workload('cache-master', 'redis', 'a1', { kind: 'Deployment', labels }),
      madeFor('one', 'cache-replicas', 'redis', 'b1 c1', { labels }),
    ),
  ).toEqual([['cache-master', 'cache-replicas']])
})

test.for<[string, Workload]>([
  ['mentions', { env: { PRIMARY: 'cache-master-0' } }],
  ['shares a label with', { labels: { team: 'web' } }],
])('a witness goes to the database that it %s, and not to its namesake', ([, options]) => {
  const container = { command: ['redis-sentinel'] }
  expect(
    partsOf(
      madeFor('one', 'cache', 'redis', 'a1'),
      workload('cache-master', 'redis', 'b1 c1', { labels: { team: 'web' } }),
      workload('cache-sentinel', 'redis', 'a1 b1 c1', { container, ...options }),
    ),
  ).toEqual([['cache'], ['cache-master', 'cache-sentinel']])
})

test("the arbiter of another replica set doesn't give a set its majority", () => {
  expect(
    resultsOf(
      mongo('orders', 'a1 b1', 'new', { labels: release('new') }),
      mongo('orders-arbiter', 'c1', 'old'),
    ),
  ).toContainEqual(['orders', 'at-risk'])
})

test('a member without a vote confirms no write for a majority', () => {
  const part = (role: string, on: string) =>
    mongo(`rs0-${role}`, on, 'rs0', {
      labels: { ...release('a'), role: role === 'nv' ? 'nonVoting' : role },
    })
  const [found] = assess(
    nodes(),
    part('primary', 'a1 b1 b2 c1'),
    part('arbiter', 'a2'),
    part('nv', 'c2'),
  )
  expect(found?.risks.map(({ id }) => id)).toContain('commits-need-zone')
})

const redis = (name: string, on: string, args: string, options: Workload = {}) =>
  workload(name, 'redis', on, { container: { args: args.split(' ') }, ...options })
const FOLLOWS = { env: { REDIS_REPLICATION_MODE: 'slave', REDIS_MASTER_HOST: 'cache-master' } }
const isInDoubt = (...objects: TestObject[][]) =>
  discover(
    viewOfObjects([nodes(), ...objects].flat().map((object) => ({ object, origin: 'db.yaml:1' })))
      .view,
  ).map(({ isUnsure }) => isUnsure)

test.for<[string, boolean, string, Workload?]>([
  ['follows a pod of the other', false, '--replicaof cache-master-0.cache-master 6379'],
  ['follows its Service', false, '--slaveof cache-master.shop.svc 6379'],
  ['follows a variable', false, '--replicaof $(HOST) 6379', { env: { HOST: 'cache-master' } }],
  ['follows a pod by its full name', false, '--replicaof cache-master-0.cache-master.shop 6379'],
  [
    "has Bitnami's variables",
    false,
    '--port 6379',
    { ...FOLLOWS, container: { image: 'bitnami/redis' } },
  ],
  ['ignores those variables', true, '--port 6379', FOLLOWS],
  ['follows a namesake elsewhere', true, '--replicaof cache-master.prod.svc 6379'],
  ['only mentions the other', true, '--port 6379', { env: { SOURCE: 'cache-master-0' } }],
])('a hand-written replica that %s is in doubt: %s', ([, isUnsure, args, options]) => {
  expect(
    isInDoubt(
      redis('cache-master', 'a1', '--port 6379'),
      redis('cache-replica', 'b1 c1', args, options),
    ),
  ).toEqual([isUnsure])
})

test('nodes that find each other through their seeds are one database', () => {
  const env = { 'discovery.seed_hosts': 'logs-master' }
  expect(
    isInDoubt(
      workload('logs-master', 'elasticsearch', 'a1 b1 c1', { env }),
      workload('logs-data', 'elasticsearch', 'a2 b2 c2', { env }),
    ),
  ).toEqual([false])
})

const failover = { 'redisfailovers.databases.spotahome.com/name': 'cache' }

test.for<[string, string, boolean, Workload, Workload]>([
  ['cache-sentinel', 'nothing', true, {}, {}],
  ['watch-sentinel', 'nothing', true, {}, {}],
  ['cache-sentinel', 'another release', true, { labels: release('a') }, { labels: release('b') }],
  ['cache-sentinel', 'their release', false, { labels: release('a') }, { labels: release('a') }],
  ['watch-sentinel', 'their release', false, { labels: release('a') }, { labels: release('a') }],
  ['cache-sentinel', 'their host', false, {}, { env: { PRIMARY: 'cache-0.cache' } }],
  ['cache-sentinel', 'a host elsewhere', true, {}, { env: { PRIMARY: 'cache-0.cache.prod.svc' } }],
  ['watch-sentinel', 'their host', false, {}, { env: { PRIMARY: 'cache-0.cache' } }],
  ['watch-sentinel', 'a host that they ask', false, { env: { ASK: 'watch-sentinel' } }, {}],
  [
    'rfs-cache',
    "their operator's label",
    false,
    { labels: failover },
    { labels: failover, kind: 'Deployment' },
  ],
])('the witness %s with %s joins its servers in doubt: %s', ([name, , isUnsure, own, options]) => {
  const container = { command: ['redis-sentinel'] }
  expect(
    isInDoubt(
      workload('cache', 'redis', 'a1 b1 c1', own),
      workload(name, 'redis', 'a2 b2 c2', { container, ...options }),
    ),
  ).toEqual([isUnsure])
})

test('an arbiter that a script adds to a replica set is not in doubt', () => {
  const script = `mongosh --eval 'rs.initiate(); rs.add("orders-1.orders"); rs.addArb("orders-arbiter-0")'`
  const setup: Workload = { kind: 'Job', disk: false, container: { command: ['sh', '-c', script] } }
  const set = [mongo('orders', 'a1 b1', 'rs0'), mongo('orders-arbiter', 'c1', 'rs0')]
  expect(isInDoubt(...set)).toEqual([true])
  expect(isInDoubt(...set, workload('setup', 'mongo', 'a1', setup))).toEqual([false])
})

test("an arbiter that lists its servers by their Service's bare name is not in doubt", () => {
  const env = { MARIADB_GALERA_CLUSTER_ADDRESS: 'gcomm://orders' }
  expect(
    isInDoubt(
      workload('orders', 'mariadb-galera', 'a1 b1', { env }),
      workload('orders-garbd', 'mariadb-galera', 'c1', { env, container: { command: ['garbd'] } }),
    ),
  ).toEqual([false])
})

test("a seed doesn't join clusters of different names", () => {
  const search = (name: string, on: string) =>
    workload(name, 'elasticsearch', on, {
      env: { 'cluster.name': name, 'discovery.seed_hosts': 'logs' },
    })
  expect(partsOf(search('logs', 'a1 b1'), search('logs-follower', 'a2 b2 c2'))).toEqual([
    ['logs'],
    ['logs-follower'],
  ])
})

test('a witness that names only another witness is not in doubt', () => {
  const group = (role: string) =>
    workload(`logs-${role}`, 'elasticsearch', 'a1 b1 c1', {
      labels: release(role),
      env: { 'node.roles': role, 'discovery.seed_hosts': 'logs-master' },
    })
  expect(isInDoubt(group('data'), group('ingest'), group('master'))).toEqual([false])
})

test.for<[string, string, string, boolean]>([
  ['shop', 'db', 'db', false],
  ['shop', 'db', 'db.shop.svc.cluster.local', false],
  ['shop', 'db', 'db.staging.svc', true],
  ['shop', 'db', 'db.shop.example.com', true],
  ['shop', 'db', 'other', true],
  ['default', 'db', 'db.staging.svc', true],
  ['default', 'db.staging', 'db.staging.svc', false],
])(
  'in %s, servers at %s and an arbiter of their release for %s are in doubt: %s',
  ([namespace, own, peer, isUnsure]) => {
    const options = { namespace, labels: release('a') }
    const manifests = [
      workload('db', 'mariadb-galera', 'a1 b1', {
        ...options,
        env: { MARIADB_GALERA_CLUSTER_ADDRESS: `gcomm://${own}` },
      }),
      workload('db-garbd', 'galera', 'c1', {
        ...options,
        container: { image: 'garbd', command: ['garbd', '--address', `gcomm://${peer}`] },
      }),
    ].map(([object]) => ({ object: object!, origin: 'db.yaml:1' }))
    expect(discover(viewOfObjects(manifests).view).map((one) => one.isUnsure)).toEqual([isUnsure])
  },
)

test.for([
  ['cache-0.cache', false],
  ['sessions', true],
] as const)('a Sentinel of their release that monitors %s is in doubt: %s', ([host, isUnsure]) => {
  const script = `echo "sentinel monitor main ${host} 6379 2" > /s.conf; redis-sentinel /s.conf`
  const labels = release('a')
  expect(
    isInDoubt(
      madeFor('one', 'cache', 'redis', 'a1 b1 c1', { labels }),
      madeFor('two', 'cache-sentinel', 'redis', 'a2 b2 c2', {
        labels,
        container: { command: ['sh', '-c', script] },
      }),
    ),
  ).toEqual([isUnsure])
})

test("a tier whose cluster's name is unknown joins the masters that it lists", () => {
  const tier = (name: string, env: Record<string, string>) =>
    workload(name, 'elasticsearch', 'a1 b1 c1', {
      env: { ...env, 'cluster.initial_master_nodes': 'hot-0' },
    })
  expect(partsOf(tier('hot', { 'cluster.name': 'logs' }), tier('warm', {}))).toEqual([
    ['hot', 'warm'],
  ])
})
