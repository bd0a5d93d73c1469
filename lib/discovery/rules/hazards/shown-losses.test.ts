import { expect, test } from 'vitest'
import { manifest } from '../../survey/testing/manifests.ts'
import { assess } from '../../survey/testing/objects.ts'
import { allHazards } from './shown-losses.ts'

interface Server {
  /** Where the claim is mounted. */
  readonly claim?: string
  readonly emptyDir?: string
  readonly secret?: string
  readonly args?: string[]
  readonly script?: string
  readonly env?: Record<string, string>
  readonly file?: string
  readonly fileName?: string
  readonly name?: string
}

function survey(
  image: string,
  { claim, emptyDir, secret, args = [], script, name = 'db', ...more }: Server,
) {
  const volumeMounts = Object.entries({ data: claim, emptyDir, secret }).flatMap(
    ([volume, mountPath]) => (mountPath ? { name: volume, mountPath } : []),
  )
  const volumes = [
    { name: 'emptyDir', emptyDir: {} },
    { name: 'secret', secret: { secretName: 'db' } },
    { name: 'file', configMap: { name } },
  ]
  const container = { volumeMounts, args, ...(script && { command: ['sh', '-c', script] }) }
  return assess(manifest(name, image, 3, { ...more, container, spec: { volumes } }))[0]!
}

const ETCD = 'quay.io/coreos/etcd:v3.5.16'
const ON_CLAIM = { claim: '/d', env: { ETCD_DATA_DIR: '/d/etcd' } }
const RING = '/var/lib/cassandra'
const PG = '/var/lib/postgresql'
const APPENDS = ['--appendonly', 'yes']
const patroni = (settings: string): Server => ({
  claim: '/pg',
  file: `{ postgresql: { data_dir: /pg/data }, bootstrap: { dcs: { ttl: 30, postgresql: { ${settings} } } } }`,
})

test.for<[string, Server, string]>([
  ['cassandra:5.0', { claim: RING }, ''],
  ['cassandra:5.0', { claim: '/cassandra_data' }, 'no-volume'],
  ['cassandra:5.0', { emptyDir: RING }, 'no-volume'],
  ['cassandra:5.0', { claim: `${RING}/data` }, 'no-volume'],
  ['cassandra:5.0', { claim: RING, emptyDir: `${RING}/commitlog` }, 'no-volume'],
  [
    'cassandra:5.0',
    { claim: '/d', file: 'data_file_directories: [/d/a]\ncommitlog_directory: /d/b' },
    '',
  ],
  ['cassandra:5.0', { claim: RING, file: `data_file_directories: [${RING}/a, /b]` }, 'no-volume'],
  ['cassandra:5.0', { claim: '/d', script: `ln -s /d ${RING}; cassandra -f` }, 'unknown-directory'],
  [
    'cassandra:5.0',
    { claim: '/d', emptyDir: RING, script: 'ln -s /d/log /var/log/db; cassandra' },
    'no-volume',
  ],
  [
    'cassandra:5.0',
    { claim: '/d', emptyDir: RING, script: `HELP='ln -s /d ${RING}'; cassandra` },
    'no-volume',
  ],
  [
    'cassandra:5.0',
    { claim: '/d', emptyDir: RING, script: `ln -f -s /d/data ${RING}/; cassandra` },
    'unknown-directory',
  ],
  ['gcr.io/google-samples/cassandra:v13', { claim: '/cassandra_data' }, ''],
  ['example.com/cassandra', { claim: '/d' }, 'unknown-directory'],
  ['mariadb:11.8', { claim: '/bitnami/mariadb' }, 'no-volume'],
  ['bitnamilegacy/mariadb-galera', { claim: '/bitnami/mariadb' }, ''],
  ['public.ecr.aws/docker/library/mysql', { claim: '/var/lib/mysql2' }, 'no-volume'],
  ['mysql', { claim: '/d', args: ['--datadir=/d/mysql'] }, ''],
  ['mysql', { claim: '/d', secret: '/etc/mysql/conf.d' }, 'unknown-directory'],
  ['mysql', { claim: '/var/lib/mysql', args: ['--innodb-doublewrite=0'] }, 'no-crash-safety'],
  [
    'mysql',
    { claim: '/var/lib/mysql', args: ['--default-storage-engine=MyISAM'] },
    'myisam-tables',
  ],
  [
    'mariadb',
    { claim: '/var/lib/mysql', args: ['--default_storage_engine=heap'] },
    'memory-tables',
  ],
  ['mysql', { claim: '/var/lib/mysql', args: ['--default-storage-engine=InnoDB'] }, ''],
  ['mysql', { claim: '/var/lib/mysql', args: ['--default-tmp-storage-engine=MyISAM'] }, ''],
  [ETCD, { emptyDir: '/d', args: ['--data-dir=/d/etcd'] }, 'no-volume'],
  [ETCD, { claim: '/d' }, 'no-volume'],
  [ETCD, { claim: '/d', env: { ETCD_DATA_DIR: '/d/etcd' } }, ''],
  [ETCD, { claim: '/d', script: 'if a; then etcd --data-dir /d; else etcd --data-dir /d; fi' }, ''],
  [
    ETCD,
    { claim: '/d', script: 'if a; then etcd --data-dir /d; else etcd; fi' },
    'unknown-directory',
  ],
  [ETCD, { ...ON_CLAIM, script: 'ETCD_DATA_DIR=/tmp/e exec etcd' }, 'unknown-directory'],
  [ETCD, { ...ON_CLAIM, script: 'unset ETCD_DATA_DIR; exec etcd' }, 'unknown-directory'],
  [ETCD, { ...ON_CLAIM, script: 'ETCD_DATA_DIR=${ETCD_DATA_DIR:-/e}; exec etcd' }, ''],
  [ETCD, { ...ON_CLAIM, emptyDir: '/d/etcd/member' }, 'unknown-directory'],
  [ETCD, { ...ON_CLAIM, args: ['--unsafe-no-fsync'] }, 'no-crash-safety'],
  [ETCD, { ...ON_CLAIM, args: ['--unsafe-no-fsync=false'] }, ''],
  ['mariadb', { claim: '/var/lib/mysql', args: ['-h', '/tmp/d'] }, 'no-volume'],
  ['postgres:17', { claim: PG }, 'no-volume'],
  ['postgres:17', { claim: PG, env: { PGDATA: `${PG}/17` } }, ''],
  ['postgres:18', { claim: PG }, ''],
  ['postgres:17', { claim: `${PG}/data`, args: ['-c', 'fsync=off'] }, 'no-crash-safety'],
  ['patroni', patroni(''), 'no-rewind'],
  ['patroni', patroni('use_pg_rewind: false'), 'no-rewind'],
  ['patroni', patroni('use_pg_rewind: true'), ''],
  ['patroni', patroni('remove_data_directory_on_diverged_timelines: true'), ''],
  ['zalando/spilo-17', patroni(''), ''],
  ['mongo:8.0', { claim: '/data' }, 'no-volume'],
  ['mongo:8.0', { claim: '/data', args: ['--dbpath', '/data'] }, ''],
  ['mongo:8.0', { name: 'db-arbiter' }, ''],
  ['apache/kafka', { claim: '/var/lib/kafka/data' }, 'no-volume'],
  ['apache/kafka', { claim: '/d', env: { KAFKA_LOG_DIRS: '/d/a,/d/b' } }, ''],
  ['zookeeper', { claim: '/data' }, 'no-volume'],
  ['rabbitmq', { claim: '/var/lib/rabbitmq/mnesia', emptyDir: '/var/lib/rabbitmq/' }, ''],
  ['redis', { claim: '/data' }, 'old-snapshot'],
  ['redis', { claim: '/data', args: ['--save', ''] }, 'no-persistence'],
  ['redis', { claim: '/data', args: [...APPENDS, '--dir', '/tmp'] }, 'no-volume'],
  ['redis', { claim: '/data', file: 'dir ./\nappendonly yes' }, ''],
  ['redis', { claim: '/data', args: APPENDS, file: 'dir /tmp', fileName: 'sentinel.conf' }, ''],
  ['redis', { claim: '/data', secret: '/s', args: ['/s/redis.conf'] }, 'unknown-persistence'],
  ['redis', { name: 'db-sentinel' }, ''],
  ['bitnami/redis', { claim: '/bitnami' }, ''],
  ['bitnami/redis', { claim: '/bitnami', env: { REDIS_AOF_ENABLED: 'no' } }, 'no-persistence'],
  [
    'bitnami/redis-cluster',
    { claim: '/bitnami', file: 'appendonly no', fileName: 'redis-default.conf' },
    '',
  ],
  ['bitnami/scylladb', { claim: '/bitnami/scylladb' }, ''],
  ['bitnami/clickhouse-keeper', { claim: '/bitnami/clickhouse-keeper' }, ''],
  ['alertmanager', { emptyDir: '/data' }, ''],
])('%s with %j has the hazards "%s"', ([image, server, expected]) => {
  const ids = survey(image, server).risks.map(({ id }) => id)
  expect(ids.filter((id) => allHazards().some((one) => one.id === id)).join(' ')).toBe(expected)
})

test('data beside its volume is at risk, and an unknown place is no all-clear', () => {
  const server = { claim: '/d', env: { CASSANDRA_SEEDS: 'db-0.db' } }
  expect(survey('cassandra', { ...server, claim: RING }).result).toBe('no-risk-found')
  expect(survey('cassandra', server).result).toBe('at-risk')
  expect(survey('example.com/cassandra', server).result).toBe('cant-tell')
})

test.for<[string, Server, string]>([
  ['cassandra', { claim: '/d' }, `${RING}/data and ${RING}/commitlog`],
  ['cassandra', { claim: `${RING}/data` }, `${RING}/commitlog`],
  ['apache/kafka', { claim: '/d', env: { KAFKA_LOG_DIRS: '/a,/d/b,/c' } }, '/a and /c'],
])('the fix for %s with %j names all that is on no volume: %s', ([image, server, paths]) => {
  const risk = survey(image, server).risks.find(({ id }) => id === 'no-volume')
  expect(risk?.fix).toContain(`that holds ${paths}.`)
})
