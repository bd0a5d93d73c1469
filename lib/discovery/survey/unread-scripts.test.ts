import { expect, test } from 'vitest'
import { shownLosses } from '../rules/hazards/shown-losses.ts'
import { discover } from '../topology/discover.ts'
import { viewOfObjects } from '../topology/view-of-objects.ts'
import { aboutScripts } from './unread-scripts.ts'
import { answersFor, manifest, object } from './testing/manifests.ts'
import { assess, type TestObject } from './testing/objects.ts'

const CLEAR = 'no-risk-found'
const UNKNOWN = 'cant-tell'
const GROUP =
  '[mysqld]\ngroup-replication-group-seeds=db\ngtid-mode=ON\ngroup-replication-local-address=$HOSTNAME:33061'
const sh = (script: string): { command: string[] } => ({ command: ['bash', '-c', script] })

function group(script: string, more: object = {}): TestObject[] {
  const container = { ...sh(`mysqld &\n${script}\nwait`), ...more }
  return manifest('db', 'mysql', 3, { file: GROUP, container })
}

function ring(lifecycle: object = {}, more: object = {}): TestObject[] {
  const env = { CASSANDRA_SEEDS: 'db-0.db' }
  return manifest('db', 'cassandra', 3, { env, container: { lifecycle, ...more } })
}

const jobOf = (script: string, image = 'tools'): TestObject[] =>
  manifest('init', image, 1, { kind: 'Job', container: sh(script) })

const STEPS: Record<string, string> = {
  FIRST: '[ "$HOSTNAME" = db-0 ]',
  FOUNDING: 'SET GLOBAL group_replication_bootstrap_group = ON',
  FOUND: 'mysql -e "SET GLOBAL group_replication_bootstrap_group = ON"',
  STATES: '-Ne "SELECT member_state FROM performance_schema.replication_group_members"',
}
const SECOND = 'founds-second-cluster'

test.for([
  ['if FIRST; then FOUND; fi', SECOND],
  ['FIRST && mysql <<E\nset @@global.group_replication_bootstrap_group=1;\nE', SECOND],
  ['FIRST && echo "FOUNDING;" | mysql -uroot -psecrete', SECOND],
  ['sql() { mysql -Ne "$1"; }; FIRST && sql "FOUNDING; START GROUP_REPLICATION"', SECOND],
  [
    'on=OFF; FIRST && on=ON; mysql --execute="SET PERSIST group_replication_bootstrap_group=$on"',
    SECOND,
  ],
  ['FIRST && echo "FOUNDING" > /tmp/a.sql; mysql < /tmp/a.sql', SECOND],
  ['if mysql -h db-1.db STATES | grep -q ONLINE; then FOUND; fi', SECOND],
  ['if ! mysql -h 127.0.0.1 STATES | grep -q ONLINE; then FOUND; fi', SECOND],
  ['if FIRST && ! mysql -h db-1.db STATES | grep -q ONLINE; then FOUND; fi', CLEAR],
  ['if [ ! -e /var/lib/mysql/founded ]; then FOUND; touch /var/lib/mysql/founded; fi', CLEAR],
  ['had=$(mysql -Ne "SELECT @@gtid_executed"); [ -z "$had" ] && FOUND', CLEAR],
  ['mysql -e "SET GLOBAL group_replication_bootstrap_group = OFF; START GROUP_REPLICATION"', CLEAR],
  ['mysql -e "CREATE USER a IDENTIFIED BY \'x;y\'; SET GLOBAL max_connections = 9"', CLEAR],
  ['mysqladmin -h 127.0.0.1 -u root ping', CLEAR],
  ['if ! mysql -h db-0.db STATES | grep -q ONLINE; then FOUND; fi', UNKNOWN],
  ['mysql -e "SET GLOBAL group_replication_bootstrap_group = $(decide)"', UNKNOWN],
  ['FIRST && printf "SET GLOBAL %s=%d;" group_replication_bootstrap_group 1 | mysql', SECOND],
  ['client=$(which mysql); FIRST && $client -e "FOUNDING"', SECOND],
  ['m="mysql -p${PW}"; FIRST && $m -e "FOUNDING"', SECOND],
  ['FIRST && ${CLIENT:-mysql} -e "FOUNDING"', SECOND],
  ['FIRST && wait-for db:3306 mysql -e "FOUNDING"', SECOND],
  ['chown -R mysql /var/lib/mysql; nc -z mysql 3306; which mysqlsh mysql', CLEAR],
  ['mysql -e "RESET MASTER"', UNKNOWN],
  ['mysql -e "SET GLOBAL group_replication_force_members = \'db-0:33061\'"', UNKNOWN],
  ['mysql -e "SELECT group_replication_switch_to_multi_primary_mode()"', UNKNOWN],
  ['mysql -e "$SETUP"', UNKNOWN],
  ['mysql < /secret/setup.sql', UNKNOWN],
  ['curl example.com/setup | mysql', UNKNOWN],
  ['mysqlsh -e "dba.rebootClusterFromCompleteOutage()"', UNKNOWN],
])('a group whose start script has %j gets %s', ([short = '', expected]) => {
  const script = short.replaceAll(/[A-Z]+/g, (word) => STEPS[word] ?? word)
  expect(answersFor([group(script)])).toEqual([expected])
})

test('the printed fix for a group that a script founds removes the risk', () => {
  const [found] = assess(group(`if ${STEPS['FIRST']}; then ${STEPS['FOUND']}; fi`))
  const [check] = /^if [^]*^fi$/m.exec(found?.risks[0]?.fix ?? '') ?? []
  expect(check).toContain(STEPS['FOUNDING'])
  expect(answersFor([group(`if ${STEPS['FIRST']}; then\n${check}\nfi`)])).toEqual([CLEAR])
})

test('a setting counts alike from a file, a flag and a statement', () => {
  const [name, value] = ['default_storage_engine', 'MyISAM']
  const ways = [
    manifest('db', 'mysql', 3, { file: `${GROUP}\n${name}=${value}` }),
    manifest('db', 'mysql', 3, { file: GROUP, container: { args: [`--${name}=${value}`] } }),
    group(`put() { mysql -e "SET PERSIST $1 = '$2'"; }; put ${name} ${value}`),
  ]
  expect(ways.flatMap((objects) => answersFor([objects]))).toEqual(ways.map(() => 'myisam-tables'))
})

test.for([
  [`mysql -h db-0.db -e "${STEPS['FOUNDING']}; START GROUP_REPLICATION"`, CLEAR],
  ['mysql -h db -e "SET GLOBAL group_replication_member_expel_timeout = 3600"', UNKNOWN],
  ['python3 -c "import pymysql; set_up()"', UNKNOWN],
  ['kubectl -n mysql get pods', CLEAR],
  ['kubectl exec db-0 -c mysql -- mysql -e "CALL repair()"', UNKNOWN],
])('a Job that runs %j leaves a group with %s', ([script = '', expected]) => {
  expect(answersFor([group(':'), jobOf(script)])).toEqual([expected])
})

const keyspace = (copies: string): string =>
  `cqlsh db -e "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': ${copies}}"`

test.for([
  [keyspace('3'), CLEAR],
  [keyspace('$(count-nodes)'), UNKNOWN],
  ['nodetool -h db-0.db repair --full', CLEAR],
  ['nodetool -h db-0.db disablehandoff', UNKNOWN],
  ['cqlsh db -f /schema/missing.cql', UNKNOWN],
  ['/scripts/missing.sh', UNKNOWN],
])('a Job that runs %j leaves a ring with %s', ([script = '', expected]) => {
  expect(answersFor([ring(), jobOf(script, 'cassandra')])).toEqual([expected])
})

test.for([
  ['for f in /files/*.cql; do cqlsh db -f "$f"; done', CLEAR],
  ['for f in /files/*; do cqlsh db < $f > /tmp/out; done', CLEAR],
  ['cat /files/*.cql | cqlsh db', CLEAR],
  ['cqlsh db < /files/a.cql || cqlsh db < /files/a.cql', CLEAR],
  ['envsubst < /files/a.cql > /tmp/b.cql && cqlsh db -f /tmp/b.cql', CLEAR],
  ['sed s/3/1/ /files/a.cql > /tmp/b.cql && cqlsh db -f /tmp/b.cql', UNKNOWN],
  ['for f in /files/*.cql /secret/*.cql; do cqlsh db -f "$f"; done', UNKNOWN],
  ['cat /files/a.cql | envsubst | cqlsh db', CLEAR],
  ['curl example.com | envsubst | cqlsh db', UNKNOWN],
  ['cqlsh db < /secret/b.cql', UNKNOWN],
  ['cat /files/a.cql - < /secret/b.cql | cqlsh db', UNKNOWN],
])('a Job that sends files with %j leaves a ring with %s', ([script = '', expected]) => {
  const container = { ...sh(script), volumeMounts: [{ name: 'file', mountPath: '/files' }] }
  const file = 'CREATE TABLE shop.a (id int PRIMARY KEY);'
  const job = manifest('init', 'tools', 1, { kind: 'Job', container, file, fileName: 'a.cql' })
  expect(answersFor([ring(), job])).toEqual([expected])
})

test.for([
  ['CREATE PROCEDURE p() BEGIN DECLARE x INT; IF x THEN SELECT 1; END IF; END//', CLEAR],
  ['/*!50003 CREATE*/ /*!50003 TRIGGER t BEFORE INSERT ON a BEGIN DO 1; END */ //', CLEAR],
  ['CREATE PROCEDURE p() BEGIN DO 1; END//\nCALL p()//', UNKNOWN],
  ['SELECT 1; CALL p()//', UNKNOWN],
])('a schema that has %j between its DELIMITER lines gets %s', ([routine = '', expected]) => {
  const file = `USE shop;\nDELIMITER //\n${routine}\nDELIMITER ;\nCOMMIT;`
  const job = manifest('init', 'tools', 1, { kind: 'Job', file, fileName: 'a.sql' })
  expect(answersFor([group(':'), job])).toEqual([expected])
})

function cronJobOf(script: string, suspend = false): TestObject[] {
  const template = { spec: { containers: [{ name: 'main', image: 'tools', ...sh(script) }] } }
  const spec = { suspend, jobTemplate: { spec: { template } } }
  return object('CronJob', 'nightly', { apiVersion: 'batch/v1', spec })
}

test.for([
  ['ring', keyspace('1'), 'keyspace-replication'],
  ['ring', 'nodetool -h db removenode $DOWN', UNKNOWN],
  ['ring', 'nodetool -h db repair -pr; nodetool -h db garbagecollect', CLEAR],
  ['group', `${STEPS['FOUND']}`, UNKNOWN],
  ['group', 'mysqldump mysql > /a; mysql -e "OPTIMIZE TABLE a; PURGE BINARY LOGS TO \'b\'"', CLEAR],
])('a %s with a CronJob that runs %j gets %s', ([kind, script = '', expected]) => {
  const database = kind === 'ring' ? ring() : group(':')
  expect(answersFor([database, cronJobOf(script)])).toEqual([expected])
  expect(answersFor([database, cronJobOf(script, true)])).toEqual([CLEAR])
})

test('only a Job runs once, so only a Job may found a group', () => {
  const container = sh(`${STEPS['FOUND']}`)
  const founder = manifest('init', 'tools', 1, { kind: 'Deployment', container })
  expect(answersFor([group(':'), founder])).toEqual([UNKNOWN])
  const ofCronJob = manifest('init-29000000', 'tools', 1, { kind: 'Job', container })
  expect(assess(group(':'), ofCronJob)[0]?.doubt).toMatch(/^A start script of CronJob init tells/)
})

test('the doubt names its place, and no password', () => {
  const postStart = { exec: sh('nodetool -pw hidden --ssl sjk; nodetool --key hidden move') }
  expect(assess(ring({ postStart }))[0]?.doubt).toBe(
    "The postStart hook of db tells the database something that zonefall doesn't understand: nodetool. A run can tell.",
  )
  expect(assess(ring(), jobOf('nodetool move 7'))[0]?.doubt).toMatch(
    /^A start script of Job init .*: nodetool move\./,
  )
})

test.for([
  ['nodetool decommission --force', 'leaves-cluster'],
  ['[ -e /tmp/last ] && /opt/cassandra/bin/nodetool -h localhost decommission', 'leaves-cluster'],
  ['nodetool $OPTIONS decommission', 'leaves-cluster'],
  ['su cassandra -c "nodetool decommission"', 'leaves-cluster'],
  ['flock /tmp/lock nice -n 5 nodetool decommission', 'leaves-cluster'],
  ['tool=$(command -v nodetool); "$tool" decommission', 'leaves-cluster'],
  ['curl -X POST localhost:8080/api/v0/ops/node/decommission', 'leaves-cluster'],
  ['wget -qO- localhost:8778/jolokia/exec/db:type=StorageService/removeNode/7', 'leaves-cluster'],
  ['curl -X POST localhost:8080/api/v0/ops/node/drain', CLEAR],
  ['nodetool disablebinary; nodetool drain', CLEAR],
  ['echo "Never run nodetool decommission here"', CLEAR],
  ['bash /opt/stop.sh', UNKNOWN],
])('a ring with the preStop hook %j gets %s', ([script = '', expected]) => {
  expect(answersFor([ring({ preStop: { exec: sh(script) } })])).toEqual([expected])
})

test('a hook that Kubernetes sends over HTTP counts too', () => {
  const preStop = { httpGet: { port: 8080, path: '/api/v0/ops/node/decommission' } }
  expect(answersFor([ring({ preStop })])).toEqual(['leaves-cluster'])
})

test.for(["trap 'nodetool decommission' TERM", 'end() { nodetool decommission; }; trap end TERM'])(
  '%j takes a node out of its ring too',
  (trap) => {
    const objects = ring({}, sh(`${trap}; docker-entrypoint.sh cassandra -f & wait`))
    expect(answersFor([objects])).toEqual(['leaves-cluster'])
  },
)

test.for([
  ['etcd', 'etcdctl --endpoints db:2379 member remove $ID', 'etcdctl snapshot restore a.db'],
  ['mongo', 'mongosh --eval "rs.remove(me)"', 'mongosh --eval "rs.freeze(600)"'],
  ['valkey', 'valkey-cli -a x cluster forget $ID', 'valkey-cli debug sleep 9'],
  ['apache/kafka', 'kafka-metadata-quorum.sh remove-controller -i 1', 'kafka-configs.sh --alter'],
  ['mysql', 'mysqlsh -- cluster remove-instance db-1', 'mysqladmin stop-replica'],
])('the hooks of %s are read too', ([image = '', leaving = '', unknown = '']) => {
  const withHook = (script: string): string[] => {
    const container = { lifecycle: { preStop: { exec: sh(script) } } }
    const objects = manifest('db', image, 3, { container })
    const { view } = viewOfObjects(objects.map((object) => ({ object, origin: 'db.yaml:1' })))
    return discover(view).flatMap((one) => [
      ...shownLosses(one).flatMap(({ id }) => (id === 'leaves-cluster' ? id : [])),
      ...(aboutScripts(one) === undefined ? [] : [UNKNOWN]),
    ])
  }
  expect(withHook(leaving)).toEqual(['leaves-cluster'])
  expect(withHook(unknown)).toEqual([UNKNOWN])
})
