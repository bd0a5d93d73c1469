import { expect, test } from 'vitest'
import { answersFor, manifest, object } from '../survey/testing/manifests.ts'
import { assess, dataMounts, type TestObject } from '../survey/testing/objects.ts'

const ID = 'probe-needs-others'
const ENV = {
  ETCD_INITIAL_CLUSTER: 'x',
  SIZE: '3',
  PEERS: 'db-0.db:2379,db-1.db:2379,db-2.db:2379',
}
const shell = (script: string) => ({ exec: { command: ['sh', '-c', script] } })
const database = (container: object, more = {}) =>
  manifest('db', 'etcd', 3, { env: ENV, container, ...more })
const riskOf = (...objects: TestObject[][]) =>
  assess(...objects)[0]?.risks.find(({ id }) => id === ID)

test.for([
  ['etcdctl endpoint health --endpoints=$PEERS', 'etcdctl --endpoints=$PEERS get key'],
  ['etcdctl endpoint health --cluster', 'etcdctl endpoint health # --cluster'],
  ['etcdctl cluster-health', 'etcdctl member list'],
  ["rpk cluster health | grep 'Healthy:.*true'", 'curl localhost:9644/v1/status/ready'],
  [
    'test -z "$(kafka-topics.sh --describe --under-replicated-partitions)"',
    'kafka-topics.sh --list --bootstrap-server db-0.db:9092,db-1.db:9092',
  ],
  ['curl -f :9200/_cluster/health?wait_for_status=green', 'curl :9200/_cluster/health?local=true'],
  ['curl :9200/_cat/health | grep green', "curl :9200/_cat/health | grep -E 'green|yellow'"],
  ['curl :9200/_cluster/health?wait_for_nodes=3', 'curl :9200/_cluster/health?wait_for_nodes=2'],
  [
    'curl :9200/_cluster/health?wait_for_status=green && touch /tmp/up',
    'F=/tmp/up\n[ -f "$F" ] || { curl :9200/_cluster/health?wait_for_status=green && touch ${F}; }',
  ],
  ['! nodetool status | grep -q ^DN', 'nodetool status | grep -E "^UN\\s+${POD_IP}"'],
  ['[ $(nodetool status | grep -c UN) -eq $SIZE ]', '[ $(nodetool status | grep -c UN) -ge 2 ]'],
  ['valkey-cli info | grep connected_slaves:2', 'valkey-cli info | grep connected_slaves:1'],
  [
    `mysql -Ne "SHOW STATUS LIKE 'wsrep_cluster_size'" | grep -qw 3`,
    `mysql -Ne "SHOW STATUS LIKE 'wsrep_local_state'" | grep -qw 4`,
  ],
  [
    `n=$(mysql -e "SHOW STATUS LIKE 'wsrep_cluster_size'" 2>&1); [ "$n" -gt 2 ]`,
    `n=$(mysql -e "SHOW STATUS LIKE 'wsrep_cluster_size'" 2>&1); [ "$n" -gt 1 ]`,
  ],
  [
    "mongosh --eval 'quit(rs.status().members.every(m => m.health) ? 0 : 1)'",
    "mongosh mongodb://db-0.db,db-1.db,db-2.db --eval 'db.hello()'",
  ],
  [
    "mongosh --eval 'rs.status().members.filter(m => m.health === 1).length === 3'",
    "mongosh --eval 'rs.status().members.filter(m => m.health === 1).length >= 2'",
  ],
  [
    "curl -s :8008/cluster | jq -e '.members | length == 3'",
    "curl -s :8008/cluster | jq -e '.members | length >= 2'",
  ],
  ['[ $(getent hosts db | wc -l) -ge 3 ]', '[ $(getent hosts db | wc -l) -ge 2 ]'],
  ['rabbitmqctl await_online_nodes 3', 'rabbitmq-diagnostics ping'],
  [
    'for i in 0 1 2; do nc -z db-$i.db 1 || exit 1; done',
    'for i in 0 1 2; do nc -z db-$i.db 1 && exit 0; done; exit 1',
  ],
  [
    'for h in db-{0..2}; do nc -z $h 1 && n=$((n+1)); done; [ $n -eq 3 ]',
    'for h in db-{0..2}; do nc -z $h 1 && n=$((n+1)); done; [ $n -ge 2 ]',
  ],
  ['nc -z db-0.db 1 && nc -z db-1.db 1', 'nc -z db-0.db 1 || nc -z db-1.db 1'],
  ['[ -f /tmp/log ] || touch /tmp/log; nc -z db-0.db 1', 'echo db-0.db; nc -z localhost 1'],
  [
    '[ -f /tmp/f ] && exit 0; touch /tmp/f; nc -z db-0.db 1; rm /tmp/f',
    '[ -f /tmp/f ] && exit 0; nc -z db-0.db 1 && touch /tmp/f',
  ],
  ['nc -z $POD_IP 1 && ! nodetool status | grep DN', 'nodetool status | grep $POD_IP | grep -v DN'],
  [
    'echo not yellow; curl :9200/_cat/health | grep green',
    's=$(curl :9200/_cat/health); [ "$s" = green ] || [ "$s" = yellow ]',
  ],
  [
    'rm f || true; for h in db-0 db-1; do nc -z $h 1 || exit 1; done',
    'for h in db-0 db-1\ndo\nif nc -z $h 1\nthen\necho up\nexit 0\nfi\ndone; exit 1',
  ],
  [
    'for h in db-0 db-1; do nc -z $h 1 || ok=no; done; [ -z "$ok" ]',
    'for h in db-0 db-1; do nc -z $h 1 || true; done',
  ],
  ['nc -z db-0.db 1', '[ "$HOSTNAME" = db-0 ] || nc -z localhost 1'],
])('%s needs other zones, and its mended form does not', ([faulty = '', mended = '']) => {
  expect(answersFor([database({ livenessProbe: shell(faulty) })])).toEqual([ID])
  expect(answersFor([database({ livenessProbe: shell(mended) })])).toEqual(['no-risk-found'])
})

test('it follows mounted scripts, and leaves out the parts that the probe never calls', () => {
  const library =
    'all=(db-{0,1,2}.db)\nping_all() {\n  for one in "${all[@]}"; do\n    nc -z $one 1\n  done\n}'
  const answers = (script: string) =>
    answersFor([
      database(
        {
          livenessProbe: { exec: { command: ['bash', '/scripts/alive.sh'] } },
          volumeMounts: [...dataMounts('etcd'), { name: 'scripts', mountPath: '/scripts' }],
        },
        { spec: { volumes: [{ name: 'scripts', configMap: { name: 'scripts' } }] } },
      ),
      object('ConfigMap', 'scripts', {
        data: { 'lib.sh': library, 'alive.sh': `. /scripts/lib.sh\n${script}` },
      }),
    ])
  expect(answers('ping_all')).toEqual([ID])
  expect(answers('nc -z localhost 1')).toEqual(['no-risk-found'])
})

test('readiness counts unless all Services ignore it, and a startup probe never counts', () => {
  const probe = { httpGet: { path: '/_cluster/health?wait_for_status=green', port: 9200 } }
  const service = (publishNotReadyAddresses: boolean) =>
    object('Service', 'db', { spec: { selector: { app: 'db' }, publishNotReadyAddresses } })
  expect(riskOf(database({ readinessProbe: probe }), service(false))?.severity).toBe('high')
  expect(riskOf(database({ readinessProbe: probe }), service(true))).toBeUndefined()
  expect(riskOf(database({ startupProbe: probe }))).toBeUndefined()
})

test('the host of a TCP probe counts, and so do the probes of a sidecar', () => {
  const probe = (host?: string) => ({ livenessProbe: { tcpSocket: { host, port: 1 } } })
  const sidecar = { name: 'watch', image: 'busybox', restartPolicy: 'Always', ...probe('db-0.db') }
  expect(riskOf(database(probe('db-0.db')))?.severity).toBe('high')
  expect(riskOf(database({}, { spec: { initContainers: [sidecar] } }))?.severity).toBe('high')
  expect(riskOf(database(probe()))).toBeUndefined()
})

test.for([
  ['PGHOST', 'pg_isready -U app', 'pg_isready -h 127.0.0.1'],
  ['PGHOST', "psql -c 'SELECT 1'", "psql -c 'SELECT 1;' --host=localhost"],
  ['PGHOST', 'psql -l', 'PGHOST=/tmp psql -l'],
  ['PGHOST', 'psql -l', 'psql postgresql://localhost/app -l'],
  ['MYSQL_HOST', "mysql -e 'SELECT 1'", "mysql -h127.0.0.1 -e 'SELECT 1'"],
  ['MYSQL_HOST', "mariadb -e 'SELECT 1'", 'test -S /run/mysql/mysql.sock'],
  ['CQLSH_HOST', "cqlsh -e 'SHOW HOST'", "cqlsh localhost -e 'SHOW HOST'"],
  ['CONSUL_HTTP_ADDR', 'consul info', 'consul info -http-addr=localhost:8500'],
  ['COCKROACH_HOST', "cockroach sql -e 'SELECT 1'", "cockroach sql --host=localhost -e 'SELECT 1'"],
])('%s leads %s to another pod, but not %s', ([variable = '', faulty = '', mended = '']) => {
  const riskWith = (host: string, script: string) =>
    riskOf(database({ livenessProbe: shell(script) }, { env: { ...ENV, [variable]: host } }))
  expect(riskWith('db-0.db', faulty)?.severity).toBe('high')
  expect(riskWith('localhost', `export ${variable}=db-0.db; ${faulty}`)?.severity).toBe('high')
  expect(riskWith('db-0.db', mended)).toBeUndefined()
  expect(riskWith('localhost', faulty)).toBeUndefined()
})

test("an unknown number gives can't tell", () => {
  const livenessProbe = shell('[ $(nodetool status | grep -c UN) -ge $(cat /wanted) ]')
  expect(answersFor([database({ livenessProbe })])).toEqual(['cant-tell'])
})

test('the risk says how long the probe takes to fail', () => {
  const probe = shell('etcdctl endpoint health --cluster')
  expect(riskOf(database({ livenessProbe: { ...probe, failureThreshold: 24 } }))).toMatchObject({
    reason: expect.stringContaining('240 s'),
  })
})
