import { describe, expect, test } from 'vitest'
import { dataMounts } from '../../lib/discovery/survey/testing/objects.ts'
import {
  bash,
  CLEAR,
  cql,
  env,
  job,
  ring,
  risksOf,
  servers,
  survey,
  UNSURE,
} from './small-databases.ts'
import { inZones } from './member-objects.ts'

const POD = { valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }
const GROUP = {
  group_replication_group_seeds: 'db-0.db:33061,db-1.db:33061',
  group_replication_local_address: '$(POD).db:33061',
  gtid_mode: 'ON',
}
const GALERA = {
  wsrep_on: 'ON',
  wsrep_provider: 'galera.so',
  wsrep_cluster_address: 'gcomm://db-0.db,db-1.db',
}
const linesOf = (settings: object) =>
  Object.entries(settings).flatMap(([name, value]) => (value ? `${name}=${value}` : []))
const withFlags = (settings: object) => ({
  env: env({ POD }),
  args: linesOf(settings).map((line) => `--${line}`),
})

describe('an all-clear needs members that come back', () => {
  test.for([
    ['db-0.db,db-1.db,db-2.db', CLEAR],
    ['db.default.svc:4567?pc.wait_prim=no', CLEAR],
    ["$(seq -s, -f 'db-%g.db' 0 $((${HOSTNAME##*-} - 1)))", UNSURE],
    ['$(cat /tmp/peers)', UNSURE],
    ['db-0.db', UNSURE],
    ['db-0,db-1', UNSURE],
    ['@PEERS@', UNSURE],
    ['db-0.db:3306,db-1.db:3306', UNSURE],
    ['$HOSTNAME.db', UNSURE],
    ['db-0.other,db-1.other', UNSURE],
  ])('Galera with the peers %s is %s', async ([peers, result]) => {
    const start = `peers="${peers}"\nexec docker-entrypoint.sh mariadbd --wsrep-on=ON --wsrep-provider=galera.so --wsrep-cluster-address="gcomm://$peers"`
    expect(await survey(servers('mariadb:11.8', bash(start)))).toMatchObject({ result })
  })

  const START = 'mysql -e "START GROUP_REPLICATION"'
  test.for([
    ['ON', 'true', CLEAR],
    ['OFF', START, CLEAR],
    ['OFF', 'true', UNSURE],
    ['OFF', `if [ "$HOSTNAME" != db-0 ]; then ${START}; fi`, UNSURE],
    ['OFF', `n=\${HOSTNAME##*-}; if [ $n -eq 0 ]; then ${START}; fi`, UNSURE],
    ['OFF', `if [ ! -d /var/lib/mysql/mysql ]; then ${START}; fi`, UNSURE],
  ] as const)(
    'a group with start_on_boot=%s and the hook %s is %s',
    async ([onBoot, hook, result]) => {
      const flags = withFlags({ ...GROUP, group_replication_start_on_boot: onBoot })
      const lifecycle = { postStart: { exec: bash(hook) } }
      expect(await survey(servers('mysql:8.4', { ...flags, lifecycle }))).toMatchObject({ result })
    },
  )

  test.for([
    ['db-0.db.$(NAMESPACE).svc', CLEAR],
    ['cassandra-0.cassandra', UNSURE],
    ['$(POD).db', UNSURE],
  ])('a ring with the seed %s is %s', async ([CASSANDRA_SEEDS, result]) => {
    expect(await survey(ring({ CASSANDRA_SEEDS }))).toMatchObject({ result })
  })

  test.for([
    [{ command: ['schema-tool', '--endpoint', 'db', 'create'] }, UNSURE],
    [{ env: env({ URL: 'cassandra://db-0.db:9042/shop' }) }, UNSURE],
    [bash('until nc -z db 9042; do sleep 1; done'), CLEAR],
    [{ command: ['schema-tool', '--endpoint', 'search'] }, CLEAR],
  ] as const)('a ring beside the Job %j is %s', async ([container, result]) => {
    expect(await survey([...ring(), job('example.com/tools:1', container)])).toMatchObject({
      result,
    })
  })

  test('the annotation that a doubt names settles it, and the all-clear says so', async () => {
    const withLogin = (annotations: object) =>
      survey([
        ...ring({ CASSANDRA_PASSWORD: 'only-a-test' }, { annotations }, 'team/cassandra:5'),
        cql('ALTER KEYSPACE system_auth', 3),
      ])
    const [key = ''] = /zonefall\.io\/[\w-]+/.exec((await withLogin({})).doubt ?? '') ?? []
    expect(await withLogin({ [key]: 'It has three.' })).toMatchObject({
      result: CLEAR,
      reason: expect.stringContaining('login-copies'),
    })
  })
})

describe('an all-clear needs members that can join', () => {
  test.for([
    { gtid_mode: '' },
    { gtid_mode: 'OFF_PERMISSIVE' },
    { server_id: '1' },
    { group_replication_local_address: '' },
    { group_replication_local_address: '127.0.0.1:33061' },
    { group_replication_local_address: 'db-0.db:33061' },
    { group_replication_group_seeds: 'db-0.db:33061 db-1.db:33061' },
  ])('the doubt about a group with %j names that setting', async (change) => {
    const { doubt } = await survey(servers('mysql:8.4', withFlags({ ...GROUP, ...change })))
    expect(doubt).toContain(Object.keys(change)[0])
  })

  test.for([
    [{ wsrep_node_address: '$(POD).db', wsrep_cluster_name: 'shop' }, CLEAR],
    [{ wsrep_node_address: 'localhost' }, UNSURE],
    [{ wsrep_cluster_name: 'shop-$(POD)' }, UNSURE],
  ] as const)('Galera with %j is %s', async ([change, result]) => {
    const objects = servers('mariadb:11.8', withFlags({ ...GALERA, ...change }))
    expect(await survey(objects)).toMatchObject({ result })
  })

  test.for([
    [{ CASSANDRA_LISTEN_ADDRESS: 'auto', CASSANDRA_CLUSTER_NAME: 'shop' }, CLEAR],
    [{ CASSANDRA_BROADCAST_ADDRESS: POD, CASSANDRA_SEEDS: 'db-0.db, db-1.db' }, CLEAR],
    [{ CASSANDRA_LISTEN_ADDRESS: '127.0.0.1' }, UNSURE],
    [{ CASSANDRA_BROADCAST_ADDRESS: 'db' }, UNSURE],
    [{ CASSANDRA_CLUSTER_NAME: POD }, UNSURE],
    [{ CASSANDRA_SEEDS: 'db-0.db db-1.db' }, UNSURE],
  ] as const)('a ring with %j is %s', async ([variables, result]) => {
    expect(await survey(ring(variables))).toMatchObject({ result })
  })

  test.for([
    ['/etc/mysql/conf.d', {}, CLEAR],
    ['/config', { args: ['--defaults-extra-file=/config/my.cnf'] }, CLEAR],
    ['/config', bash('cp /config/* /etc/mysql/conf.d; exec docker-entrypoint.sh mariadbd'), CLEAR],
    ['/etc/mysql/conf.d', { volumeMounts: dataMounts('mysql') }, UNSURE],
    ['/config', {}, UNSURE],
    ['/etc/galera', {}, UNSURE],
  ] as const)('an option file in %s, with %j, is %s', async ([mountPath, start, result]) => {
    const name = 'options'
    const volumeMounts = [...dataMounts('mysql'), { name, mountPath }]
    const pod = { volumes: [{ name, configMap: { name } }] }
    const data = { 'my.cnf': ['[mysqld]', ...linesOf(GALERA)].join('\n') }
    const objects = [
      ...servers('mariadb:11.8', { volumeMounts, ...start }, { pod }),
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data },
    ]
    expect(await survey(objects)).toMatchObject({ result })
  })

  test.for([
    ['percona/percona-xtradb-cluster-operator:1.17', CLEAR],
    ['example.com/vault-operator:1', UNSURE],
  ])('Galera with unknown peers and the init container %s is %s', async ([image, result]) => {
    const pod = { initContainers: [{ name: 'init', image }] }
    const objects = servers('percona/percona-xtradb-cluster:8.0', {}, { pod })
    expect(await survey(objects)).toMatchObject({ result })
  })
})

describe('one StatefulSet for each zone must make one cluster', () => {
  test.for([
    ['db-a-0.db', 'shop', CLEAR],
    ['db-a-0.db,db-ZONE-0.db', 'shop', CLEAR],
    ['db-ZONE-0.db', 'shop', UNSURE],
    ['db-a-0.db', 'shop-ZONE', UNSURE],
  ] as const)('a ring with the seeds %s and the name %s is %s', async ([seeds, name, result]) => {
    const objects = inZones('cassandra:5.0', (zone) => ({
      env: env({
        CASSANDRA_SEEDS: seeds.replace('ZONE', zone),
        CASSANDRA_CLUSTER_NAME: name.replace('ZONE', zone),
      }),
    }))
    expect(await survey(objects)).toMatchObject({ result })
  })

  test.for([
    ['shop', CLEAR],
    ['other', UNSURE],
  ])("a ring whose last zone's file has the name %s is %s", async ([last, result]) => {
    const name = 'options'
    const mount = { name, mountPath: '/etc/cassandra/cassandra.yaml', subPath: 'cassandra.yaml' }
    const objects = inZones(
      'cassandra:5.0',
      () => ({
        env: env({ CASSANDRA_SEEDS: 'db-a-0.db' }),
        volumeMounts: [...dataMounts('mysql'), mount],
      }),
      (zone) => ({ volumes: [{ name, configMap: { name: zone } }] }),
    )
    const files = Object.entries({ a: 'shop', b: "'shop'", c: last }).map(([zone, value]) => ({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: zone },
      data: { 'cassandra.yaml': `cluster_name: ${value}\nlisten_address: localhost` },
    }))
    expect(await survey([...objects, ...files])).toMatchObject({ result })
  })

  test.for([
    ['a', { CASSANDRA_CLUSTER_NAME: 'shop' }, CLEAR],
    ['c', { CASSANDRA_CLUSTER_NAME: 'shop' }, UNSURE],
    ['c', { CASSANDRA_CLUSTER_NAME: 'shop', CASSANDRA_SEEDS: 'localhost' }, UNSURE],
    ['c', { CASSANDRA_SEEDS: 'db-a-0.db' }, UNSURE],
  ] as const)('a ring whose zone %s has only %j is %s', async ([odd, only, result]) => {
    const usual = { CASSANDRA_CLUSTER_NAME: 'shop', CASSANDRA_SEEDS: 'db-a-0.db' }
    const objects = inZones('cassandra:5.0', (zone) => ({ env: env(zone === odd ? only : usual) }))
    expect(await survey(objects)).toMatchObject({ result })
  })

  test.for([
    [{}, CLEAR],
    [{ server_id: 1 }, UNSURE],
    [{ server_id: '' }, UNSURE],
    [{ gtid_mode: 'on' }, CLEAR],
    [{ report_host: 'db-b-0.db' }, UNSURE],
    [{ lower_case_table_names: 1 }, UNSURE],
    [{ group_replication_single_primary_mode: 'OFF' }, UNSURE],
    [{ group_replication_group_seeds: 'db-a-0.db,db-b-0.db,db-c-0.other' }, UNSURE],
    [{ gtid_mode: '' }, UNSURE],
    [{ group_replication_group_name: '' }, UNSURE],
    [{ group_replication_group_seeds: '' }, UNSURE],
    [{ group_replication_local_address: '' }, UNSURE],
    [{ group_replication_local_address: 'db-b-0.db:33061' }, UNSURE],
  ] as const)('a group with %j in one zone is %s', async ([change, result]) => {
    const objects = inZones('mysql:8.4', (zone) =>
      withFlags({
        ...GROUP,
        report_host: `db-${zone}-0.db`,
        server_id: ' abc'.indexOf(zone),
        group_replication_group_name: 'aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa',
        group_replication_group_seeds: 'db-a-0.db:33061,db-b-0.db:33061',
        group_replication_local_address: `db-${zone}-0.db:33061`,
        ...(zone === 'c' && change),
      }),
    )
    expect(await survey(objects)).toMatchObject({ result })
  })

  test.for(['DC', 'ENDPOINT_SNITCH'])(
    'the doubt names a node without CASSANDRA_%s',
    async (name) => {
      const objects = inZones('cassandra:5.0', (zone) => ({
        env: env({
          CASSANDRA_SEEDS: 'db-a-0.db',
          ...(zone !== 'c' && { [`CASSANDRA_${name}`]: 'x' }),
        }),
      }))
      expect((await survey(objects)).doubt).toContain(`${name.toLowerCase()} for db-a-0 and db-c-0`)
    },
  )

  const PEERS = 'gcomm://db-a-0.db,db-b-0.db,db-c-0.db'
  const galera = (change = {}) => withFlags({ ...GALERA, wsrep_cluster_address: PEERS, ...change })
  test.for([
    ['another spelling', galera({ wsrep_on: '1' }), CLEAR],
    ['no wsrep_on', galera({ wsrep_on: '' }), UNSURE],
    ['no provider', galera({ wsrep_provider: '' }), UNSURE],
    ['another name', { ...galera(), env: env({ MARIADB_GALERA_CLUSTER_NAME: 'x' }) }, UNSURE],
  ] as const)('Galera with %s in one zone', async ([, last, result]) => {
    const objects = inZones('team/mariadb-galera:11', (zone) => (zone === 'c' ? last : galera()))
    expect(await survey(objects)).toMatchObject({ result })
  })

  test.for([
    [{ command: ['garbd', '-a', PEERS, '-g', 'shop'] }, CLEAR],
    [{ command: ['garbd', PEERS, '--group', '$(NAME)'], env: env({ NAME: 'shop' }) }, CLEAR],
    [bash(`name=shop; exec garbd --address="${PEERS}" --group="$name"`), CLEAR],
    [{ command: ['garbd', '-a', 'gcomm://x', '-g', 'shop'] }, UNSURE],
    [{ command: ['garbd', '-a', PEERS, '-g', 'other', '--name', 'shop'] }, UNSURE],
    [{ command: ['garbd', '-a', PEERS] }, UNSURE],
    [bash(`exec garbd -a ${PEERS} -g "$(cat /tmp/name)"`), UNSURE],
  ] as const)('Galera with the arbitrator %j is %s', async ([last, result]) => {
    const byVariable = { ...galera(), env: env({ MARIADB_GALERA_CLUSTER_NAME: 'shop' }) }
    for (const server of [galera({ wsrep_cluster_name: 'shop' }), byVariable]) {
      const objects = inZones('team/mariadb-galera:11', (zone) => (zone === 'c' ? last : server))
      expect(await survey(objects)).toMatchObject({ result })
    }
  })

  test.for(['shop', 'other'])(
    'an arbitrator for %s beside servers with two names',
    async (name) => {
      const variables = env({ MARIADB_GALERA_CLUSTER_NAME: 'other' })
      const server = { ...galera({ wsrep_cluster_name: 'shop' }), env: variables }
      const last = { command: ['garbd', '-a', PEERS, '-g', name] }
      const objects = inZones('team/mariadb-galera:11', (zone) => (zone === 'c' ? last : server))
      expect(await survey(objects)).toMatchObject({ doubt: expect.stringContaining('db-c-0') })
    },
  )

  test('an arbitrator without a visible command is not taken for a server', async () => {
    const shared = { MARIADB_GALERA_CLUSTER_NAME: 'shop', MARIADB_GALERA_CLUSTER_ADDRESS: PEERS }
    const last = { name: 'garb', env: env({ ...shared, GALERA_GROUP: 'other' }) }
    const objects = inZones('team/mariadb-galera:11', (zone) =>
      zone === 'c' ? last : { env: env(shared) },
    )
    expect(await survey(objects)).toMatchObject({
      doubt: expect.stringContaining('arbitrator db-c-0'),
    })
  })

  test.for([
    ['ON', CLEAR],
    ['', UNSURE],
  ])('a server with wsrep_on=%s that may also run garbd is %s', async ([value, result]) => {
    const named = { wsrep_cluster_name: 'shop' }
    const server = galera({ ...named, wsrep_on: value })
    const garbd = `garbd -a ${PEERS} -g shop --sst backup`
    const image = 'team/mariadb-galera:11'
    const withLast = (last: object, pod = {}) =>
      survey(
        inZones(
          image,
          (zone) => (zone === 'c' ? last : galera(named)),
          (zone) => (zone === 'c' ? pod : {}),
        ),
      )
    const script = `if [ -e /arbiter ]; then exec ${garbd}; fi; exec mariadbd ${server.args.join(' ')}`
    expect(await withLast(bash(script))).toMatchObject({ result })
    const containers = [
      { name: 'db', image, volumeMounts: dataMounts('mysql'), ...server },
      { name: 'backup', image, ...bash(`while sleep 3600; do ${garbd}; done`) },
    ]
    expect(await withLast(server, { containers })).toMatchObject({ result })
  })

  test('names of clusters are compared letter by letter', async () => {
    const objects = inZones('mariadb:11.8', (zone) =>
      galera({ wsrep_cluster_name: zone === 'c' ? 'on' : 'ON' }),
    )
    expect(await survey(objects)).toMatchObject({ result: UNSURE })
  })

  test.for([
    [{ wsrep_on: '' }, {}, UNSURE],
    [{}, { wsrep_on: 'OFF' }, CLEAR],
    [{}, { wsrep_cluster_address: 'gcomm://gone' }, CLEAR],
    [{}, { wsrep_provider_options: 'pc.ignore_sb=true' }, CLEAR],
  ] as const)(
    'Galera with %j beside an empty StatefulSet with %j is %s',
    async ([used, unused, result]) => {
      const [, old] = inZones('mariadb:11.8', () => galera(unused))
      const spec = Object.assign({}, old?.['spec'], { replicas: 0 })
      const empty = { ...old, metadata: { name: 'db-old' }, spec }
      expect(await survey([...inZones('mariadb:11.8', () => galera(used)), empty])).toMatchObject({
        result,
      })
    },
  )

  test.for([0, 1])('a StatefulSet with %i pods that founds the cluster', async (replicas) => {
    const [, founder] = inZones('mariadb:11.8', () => galera({ wsrep_new_cluster: 'ON' }))
    const spec = Object.assign({}, founder?.['spec'], { replicas })
    const first = { ...founder, metadata: { name: 'db-first' }, spec }
    const risks = await risksOf([...inZones('mariadb:11.8', () => galera()), first])
    expect(risks.includes('founds-second-cluster')).toBe(replicas > 0)
  })

  test.for([
    ['"serviceName":"db"', '"serviceName":"other"'],
    ['"app":"db"', '"app":"other"'],
  ] as const)('a member has no name in DNS if its %s becomes %s', async ([right, wrong]) => {
    const objects = inZones('mariadb:11.8', () => galera())
    const last = JSON.parse(JSON.stringify(objects.pop()).replaceAll(right, wrong))
    expect((await survey([...objects, last])).doubt).toContain('db-c-0')
  })

  describe.for([
    '! -f /var/lib/mysql/grastate.dat',
    '! -d /bitnami/mariadb/data/mysql',
    '! -r "$DATADIR/grastate.dat"',
    '-z "$(ls -A /var/lib/mysql)"',
  ])('Galera that is founded if [ %s ]', (isEmpty) => {
    test.for([
      ['&& [ "$HOSTNAME" = db-a-0 ]', CLEAR],
      ['&& [ "${HOSTNAME##*-}" -eq 0 ]', UNSURE],
      ['', UNSURE],
    ])('%s is %s', async ([more, result]) => {
      const { args } = withFlags({ ...GALERA, wsrep_cluster_address: 'gcomm://db' })
      const start = `if [ ${isEmpty} ] ${more}; then new=--wsrep-new-cluster; fi
exec docker-entrypoint.sh mariadbd ${args.join(' ')} $new`
      expect(await survey(inZones('mariadb:11.8', () => bash(start)))).toMatchObject({ result })
    })
  })
})
