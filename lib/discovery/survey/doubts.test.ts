import { expect, test } from 'vitest'
import { answersFor, job, manifest } from './testing/manifests.ts'
import { assess, type TestObject } from './testing/objects.ts'

const CLEAR = 'no-risk-found'
const UNKNOWN = 'cant-tell'

const dcs = (lines: string) => `bootstrap:\n  dcs: ${lines}`
const script = (image: string, text: string, file?: string, count = 3) =>
  manifest('db', image, count, {
    container: { command: ['sh', '-c', text] },
    ...(file && { file }),
  })
const SYNC = dcs('{ synchronous_mode: true, synchronous_mode_strict: true }')
const GROUP =
  'mysqld --group-replication-group-seeds=db --gtid-mode=ON --group-replication-local-address=$HOSTNAME:33061'
const FOLLOW = `mysql -e "CHANGE REPLICATION SOURCE TO SOURCE_HOST='db-0'"`

test.for<[string, TestObject[][], string]>([
  [
    'a comment',
    [script('patroni', 'patroni', dcs('# synchronous_mode: true\n    synchronous_mode: false'))],
    'async-commits',
  ],
  [
    'a script against a field',
    [script('patroni', 'echo "synchronous_mode: true" >>f', dcs('{ synchronous_mode: false }'))],
    'async-commits',
  ],
  ['a script alone', [script('patroni', 'echo "synchronous_mode: true" >>f')], UNKNOWN],
  [
    'a setting in the wrong place',
    [script('patroni', 'patroni', 'synchronous_mode: true')],
    UNKNOWN,
  ],
  ['a file that does not parse', [script('patroni', 'patroni', `${SYNC}\n[`)], UNKNOWN],
  [
    'a file that the server does not read',
    [manifest('db', 'patroni', 3, { file: SYNC, fileName: 'README.md' })],
    UNKNOWN,
  ],
  [
    'a section that the server does not read',
    [script('mysql', 'mysqld', '[client]\ngroup-replication-group-name=x')],
    UNKNOWN,
  ],
  ['a label', [manifest('db', 'mysql', 3, { labels: { roadmap: 'group-replication' } })], UNKNOWN],
  [
    'a flag that is not always given',
    [script('mysql', `if [ -e x ]; then exec mysqld; fi; exec ${GROUP}`)],
    UNKNOWN,
  ],
  [
    'a group in a script, beside a fixed primary',
    [script('mysql', `echo group_replication >>f; ${FOLLOW}`)],
    'no-failover',
  ],
  [
    'a script that takes the fourth vote away',
    [
      script('mongo', 'mongod --replSet rs', undefined, 4),
      job('rs.initiate({ members: [{ host: "db-3.db", votes: 0 }] })'),
    ],
    'majority-in-one-zone',
  ],
  [
    'a snitch in a script',
    [script('cassandra', 'sed -i s/x/Ec2Snitch/ f', 'seeds: db-0', 6)],
    UNKNOWN,
  ],
])('a guess clears no risk: %s', ([, objects, expected]) => {
  expect(answersFor(objects)).toEqual([expected])
})

test.for<[string, TestObject[], string]>([
  [
    'a script raises a risk',
    script('patroni', 'patronictl edit-config -s synchronous_mode=off', SYNC),
    'async-commits',
  ],
  [
    'a comment in a script raises none',
    script('patroni', 'patroni # synchronous_mode=off', SYNC),
    CLEAR,
  ],
  [
    'a command that always runs is parsed',
    script('mysql', `set -e\nexec docker-entrypoint.sh ${GROUP}`),
    CLEAR,
  ],
  [
    'the last line of a file counts',
    script('mariadb-galera', 'mariadbd', '[galera]\nwsrep_on=OFF\nwsrep-on=ON'),
    CLEAR,
  ],
  [
    'a flag overrides a file',
    script('mariadb-galera', 'mariadbd --wsrep-on=OFF', '[galera]\nwsrep_on=ON'),
    UNKNOWN,
  ],
])('%s', ([, objects, expected]) => {
  expect(answersFor([objects])).toEqual([expected])
})

test('servers that share a claim from elsewhere may all be in its zone', () => {
  const volumes = [{ name: 'shared', persistentVolumeClaim: { claimName: 'backups' } }]
  const [found] = assess(manifest('db', 'mariadb-galera', 3, { spec: { volumes } }))
  expect(found).toMatchObject({ result: UNKNOWN, reason: expect.stringContaining('claim backups') })
})

test.for([
  ['volcano', true],
  ['default-scheduler', false],
] as const)(
  'the result names the scheduler %s as an assumption: %s',
  ([schedulerName, isNamed]) => {
    const [found] = assess(manifest('db', 'mariadb-galera', 3, { spec: { schedulerName } }))
    expect(found?.result).toBe(CLEAR)
    expect(found?.reason.includes(schedulerName)).toBe(isNamed)
  },
)

test.for([
  ['$(metadata.name)', UNKNOWN],
  ["$(metadata.labels['topology.kubernetes.io/zone'])", UNKNOWN],
  ['$(metadata.namespace)', CLEAR],
  ['zone-test', CLEAR],
] as const)('Cassandra with the datacenter %s: %s', ([CASSANDRA_DC, expected]) => {
  const env = {
    CASSANDRA_SEEDS: 'db',
    CASSANDRA_ENDPOINT_SNITCH: 'GossipingPropertyFileSnitch',
    CASSANDRA_DC,
  }
  expect(answersFor([manifest('db', 'cassandra', 3, { env })])).toEqual([expected])
})
