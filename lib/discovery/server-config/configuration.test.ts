import { expect, test } from 'vitest'
import { codeOf } from './pod-config.ts'
import { isDatabaseKind } from '../topology/catalog.ts'
import { answersFor, manifest } from '../survey/testing/manifests.ts'
import { assess, dataMounts } from '../survey/testing/objects.ts'

const CLEAR = 'no-risk-found'
const UNKNOWN = 'cant-tell'
const NEEDS_ZONE = 'commits-need-zone'
const TOO_FEW = 'too-few-copies'

const sh = (text: string) => ({ command: ['sh', '-c', text] })
const answer = (image: string, more: Parameters<typeof manifest>[3]) =>
  answersFor([manifest('db', image, 3, more)]).join()

const KAFKA =
  'process.roles=broker,controller\ndefault.replication.factor=3\nmin.insync.replicas=2\n'
const START = 'exec kafka-server-start.sh server.properties'

test.for<[string, Record<string, string>, string]>([
  ['sed -i "s/^min.insync.replicas=.*/min.insync.replicas=3/" f', {}, NEEDS_ZONE],
  [String.raw`sed -i 's|^\(min.insync.replicas=\).*|\13|' f`, {}, NEEDS_ZONE],
  ['sed -i s/default.replication.factor=1/default.replication.factor=3/ f', {}, CLEAR],
  [String.raw`printf "\ndefault.replication.factor=1\n" >> f`, {}, TOO_FEW],
  ['printf "min.insync.replicas=%s" "$(cat n)" >> f', {}, UNKNOWN],
  [`${START} --override min.insync.replicas=$N`, { N: '3' }, NEEDS_ZONE],
  [`${START} --override min.insync.replicas=\${N:-3}`, { N: '2' }, CLEAR],
  [`${START} --override min.insync.replicas=\${N:-3}`, {}, NEEDS_ZONE],
  [`${START} --override min.insync.replicas=$N`, {}, UNKNOWN],
  [`${START} --override min.insync.replicas=$N`, { N: '$M', M: '$N$N' }, UNKNOWN],
  [`[ -e x ] && N=3; ${START} --override min.insync.replicas=$N`, { N: '2' }, NEEDS_ZONE],
  ['export KAFKA_DEFAULT_REPLICATION_FACTOR=${N:-1}; exec run', {}, TOO_FEW],
  ['exec run', { DEFAULT_REPLICATION_FACTOR: '1' }, TOO_FEW],
  ['exec run', { KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: '3' }, NEEDS_ZONE],
])('Kafka after %s with %o', ([script, env, expected]) => {
  expect(answer('kafka', { file: KAFKA, env, container: sh(script) })).toBe(expected)
})

test("only the image's entry point puts Kafka's variables above its file", () => {
  const file = `${KAFKA}default.replication.factor=1`
  const env = { KAFKA_DEFAULT_REPLICATION_FACTOR: '3' }
  expect(answer('kafka', { file, env })).toBe(CLEAR)
  expect(answer('kafka', { file, env, container: sh(START) })).toBe(TOO_FEW)
})

test("Bitnami's Kafka ignores its variables if it gets a server.properties", () => {
  const file = `${KAFKA}default.replication.factor=1`
  const env = { KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: '3' }
  const mountPath = '/bitnami/kafka/config/server.properties'
  const container = {
    volumeMounts: [
      ...dataMounts('bitnami/kafka'),
      { name: 'file', mountPath, subPath: 'a.properties' },
    ],
  }
  expect(answer('bitnami/kafka', { file, env })).toBe(TOO_FEW)
  expect(answer('mirror/kafka', { file, env })).toBe(TOO_FEW)
  expect(answer('bitnami/kafka', { file, env, container, fileName: 'a.properties' })).toBe(TOO_FEW)
  expect(answer('bitnami/kafka', { file, env, fileName: 'log4j.properties' })).toBe(CLEAR)
})

test.for<[string, string, string, Record<string, string>]>([
  [
    'zookeeper',
    'zoo.cfg',
    'tickTime=2000',
    { ZOO_SERVERS: 'db-0:2888:3888 db-1:2888:3888 db-2:2888:3888' },
  ],
  ['bitnami/etcd', 'etcd.yaml', 'name: a', { ETCD_INITIAL_CLUSTER: 'a=http://a:1,b=http://b:1' }],
  ['bitnami/mongodb', 'mongodb.conf', 'net: {}', { MONGODB_REPLICA_SET_MODE: 'primary' }],
  ['bitnami/cassandra', 'cassandra.yaml', 'num_tokens: 8', { CASSANDRA_SEEDS: 'db-0.db' }],
])('variables do not show that %s replicates if it gets a %s', ([image, fileName, file, env]) => {
  const zone = { CASSANDRA_ENDPOINT_SNITCH: 'Ec2Snitch' }
  expect(answer(image, { env: { ...env, ...zone } })).toBe(CLEAR)
  expect(answer(image, { env: { ...env, ...zone }, file, fileName })).not.toBe(CLEAR)
})

test("Bitnami's Elasticsearch takes its roles from a mounted file", () => {
  const file = { fileName: 'elasticsearch.yml', file: 'node.roles: [data]' }
  const env = { ELASTICSEARCH_NODE_ROLES: 'master,data' }
  const objects = [
    manifest('db-master', 'bitnami/elasticsearch', 1, { env }),
    manifest('db-data', 'bitnami/elasticsearch', 2, { env, ...file }),
  ]
  expect(answersFor(objects).join()).toContain('majority-in-one-zone')
})

const patroni = (more = '') =>
  `bootstrap:\n  dcs:\n    synchronous_mode: true\n    synchronous_mode_strict: true\n${more}`
const level = (value: string) =>
  patroni(`    postgresql:\n      parameters:\n        synchronous_commit: ${value}`)

test.for([
  ['psql -c "SET synchronous_commit = off"', CLEAR],
  ['psql -c "BEGIN; SET LOCAL synchronous_commit TO off"', CLEAR],
  ['export PGOPTIONS="-c synchronous_commit=local"', CLEAR],
  ['psql -c "ALTER ROLE monitoring SET synchronous_commit = off"', CLEAR],
  ['psql -c "ALTER USER stats IN DATABASE app SET synchronous_commit TO local"', CLEAR],
  ['psql -c "ALTER FUNCTION f() SET synchronous_commit = off"', CLEAR],
  ['psql -c "ALTER SYSTEM SET jit = off"\npsql -c "SET synchronous_commit = off"', CLEAR],
  ['psql -c "ALTER ROLE ALL SET synchronous_commit = off"', 'async-commits'],
  ['psql -c "ALTER DATABASE app SET synchronous_commit = off"', 'async-commits'],
  [`psql -c "ALTER SYSTEM SET synchronous_commit TO 'local'"`, 'async-commits'],
  ['sed "s/synchronous_mode: .*/synchronous_mode: false/" f', 'async-commits'],
] as const)('Patroni after %s', ([script, expected]) => {
  expect(answer('patroni', { file: patroni(), container: sh(script) })).toBe(expected)
})

test('a role whose commits wait for no standby gets a note', () => {
  const risksAfter = (value: string) => {
    const container = sh(`psql -c "ALTER ROLE stats SET synchronous_commit TO '${value}'"`)
    const [database] = assess(manifest('db', 'patroni', 3, { file: patroni(), container }))
    return database?.risks.filter(({ id }) => id === 'async-commits')
  }
  expect(risksAfter('off')).toMatchObject([
    { severity: 'low', reason: expect.stringContaining('the role stats') },
  ])
  expect(risksAfter('remote_apply')).toEqual([])
})

test.for<[string, string, Parameters<typeof manifest>[3], string]>([
  ['a template', 'patroni', { file: level('${L}'), env: { L: 'off' } }, 'async-commits'],
  ['a template with an unknown value', 'patroni', { file: level('${L}') }, UNKNOWN],
  ['a placeholder', 'patroni', { file: level('COMMIT_LEVEL') }, UNKNOWN],
  ["a template's name", 'patroni', { file: patroni(), fileName: 'patroni.yml.tpl' }, CLEAR],
  ['priority 0', 'patroni', { file: patroni('tags: { failover_priority: 0 }') }, 'no-failover'],
  [
    'a base file below a parameter',
    'patroni',
    {
      file: 'synchronous_commit = off',
      fileName: 'base.conf',
      env: { PATRONI_CONFIGURATION: level('on') },
    },
    CLEAR,
  ],
  [
    'a base file alone',
    'patroni',
    {
      file: 'synchronous_commit = off',
      fileName: 'base.conf',
      env: { PATRONI_CONFIGURATION: patroni() },
    },
    'async-commits',
  ],
  [
    "an init container's flag",
    'mariadb-galera',
    { spec: { initContainers: [{ name: 'init', ...sh('mariadbd --wsrep-on=OFF') }] } },
    CLEAR,
  ],
  [
    'flags in a variable',
    'mariadb-galera',
    { env: { MARIADB_EXTRA_FLAGS: '--wsrep-on=OFF' } },
    UNKNOWN,
  ],
  ['no provider', 'mariadb-galera', { file: '[galera]\nwsrep_provider=none' }, UNKNOWN],
  ['no wsrep_on', 'mariadb', { file: '[galera]\nwsrep_cluster_address=gcomm://db' }, UNKNOWN],
  [
    'a leftover line',
    'mysql',
    { file: '[mysqld]\ngroup_replication_consistency=EVENTUAL' },
    UNKNOWN,
  ],
  ['the old format', 'mongo', { file: 'replSet=rs0\nport=27017' }, CLEAR],
  ['a standby cluster', 'patroni', { file: patroni('    standby_cluster: { host: x }') }, UNKNOWN],
  ['an etcd', 'patroni', { file: patroni(), env: { ETCD_DISCOVERY_DOMAIN: 'x' } }, UNKNOWN],
  ['numactl', 'mongo', { container: sh('numactl --interleave=all mongod --replSet rs') }, CLEAR],
  ['a subcommand', 'consul', { container: { args: ['agent', '-retry-join=db'] } }, CLEAR],
  ['only itself as a seed', 'cassandra', { env: { CASSANDRA_SEEDS: '127.0.0.1' } }, UNKNOWN],
  ['one member', 'etcd', { env: { ETCD_INITIAL_CLUSTER: '$(N)=http://$(N).db:2380' } }, UNKNOWN],
  ['one server', 'zookeeper', { env: { ZOO_SERVERS: 'server.1=db-0.db:2888:3888' } }, UNKNOWN],
  ['unknown roles', 'elasticsearch', { file: 'node.roles: ${ROLES}' }, UNKNOWN],
])('%s in %s', ([, image, more, expected]) => {
  expect(answer(image, more)).toBe(expected)
})

test('Sentinel promotes no server with priority 0', () => {
  const spec = { containers: ['redis', 'sentinel'].map((name) => ({ name, image: 'redis' })) }
  expect(answer('redis', { spec, file: 'replica-priority 0' })).toContain('no-failover')
  expect(answer('redis', { spec, file: 'replica-priority 1' })).not.toContain('no-failover')
})

test.for<[string, (roles: string) => Parameters<typeof manifest>[3]]>([
  ['a wrapper', (roles) => ({ container: { args: ['eswrapper', `-Enode.roles=${roles}`] } })],
  ['ES_SETTING_', (roles) => ({ env: { ES_SETTING_NODE_ROLES: roles } })],
  ['a variable in a file', (roles) => ({ file: 'node.roles: ${R}', env: { R: roles } })],
  [
    'a variable, beside a file that is not mounted',
    (roles) => ({
      file: 'cluster.name: x\nnode.master: false',
      env: { ES_SETTING_NODE_ROLES: roles },
      container: { volumeMounts: [{ name: 'file', mountPath: '/c/x', subPath: 'other' }] },
    }),
  ],
])("Elasticsearch's only master is found through %s", ([, withRoles]) => {
  const objects = [
    manifest('db-master', 'elasticsearch', 1, withRoles('master')),
    manifest('db-data', 'elasticsearch', 3, withRoles('data')),
  ]
  expect(answersFor(objects).join()).toContain('majority-in-one-zone')
})

test("MySQL's executable comments count, and others don't", () => {
  const text = codeOf({ name: 'a.sql', text: '/*!80023 START REPLICA */; /* STOP REPLICA */' })
  expect(text).toContain('START REPLICA')
  expect(text).not.toContain('STOP REPLICA')
})

test('a cluster of nodes or disks is no database', () => {
  const kinds = ['ManagedCluster', 'GitOpsCluster', 'LVMCluster', 'StorageCluster', 'TidbCluster']
  expect(kinds.filter(isDatabaseKind)).toEqual(['TidbCluster'])
})
