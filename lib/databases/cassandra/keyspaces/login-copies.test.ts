import { expect, test } from 'vitest'
import { answersFor, manifest, object } from '../../../discovery/survey/testing/manifests.ts'
import { pasted, surveyedFix } from '../../testing/printed-fixes.ts'

/** Docker's image ignores CASSANDRA_PASSWORD, so this names the authenticator. */
const LOGIN = { CASSANDRA_SEEDS: 'db-0.db', AUTHENTICATOR: 'PasswordAuthenticator' }
const CQL =
  "ALTER KEYSPACE system_auth WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3};"

test.for<[string, string]>([
  ['cqlsh db -e "CQL"', 'cant-tell'],
  ['echo "CQL" | cqlsh db', 'cant-tell'],
  ['cqlsh db <<END\nCQL\nEND', 'cant-tell'],
  ['q="CQL"; until cqlsh db -e "$q"; do sleep 1; done', 'cant-tell'],
  ['echo "CQL" > /tmp/a; cqlsh db -f /tmp/a', 'cant-tell'],
  ['q="CQL"; cqlsh db -e "DESCRIBE CLUSTER"', 'login-copies'],
  ['echo "CQL" > /tmp/todo', 'login-copies'],
  [`cqlsh -e "${CQL.replace('system_auth', 'system_auth_old')}"`, 'login-copies'],
])('a Job with %j gives %s', ([script, answer]) => {
  const container = { command: ['sh', '-c', script.replace('CQL', CQL)] }
  expect(
    answersFor([
      manifest('db', 'cassandra', 3, { env: LOGIN }),
      manifest('init', 'tools', 1, { kind: 'Job', container }),
    ]),
  ).toEqual([answer])
})

const GOSSIP = { CASSANDRA_ENDPOINT_SNITCH: 'GossipingPropertyFileSnitch' }
const BITNAMI = 'bitnamilegacy/cassandra:3.11'

test.for<[string, Record<string, string>, string]>([
  [BITNAMI, {}, "'datacenter1'"],
  [BITNAMI, { CASSANDRA_DATACENTER: 'east' }, "'datacenter1'"],
  [BITNAMI, { ...GOSSIP, CASSANDRA_DATACENTER: 'east' }, "'east'"],
  [BITNAMI, { ...GOSSIP, CASSANDRA_DC: 'east' }, "'dc1'"],
  ['cassandra:5.0', { ...GOSSIP, CASSANDRA_DC: 'east' }, "'east'"],
  ['cassandra:5.0', { ...GOSSIP, CASSANDRA_DC: '$(REGION)' }, '<datacenter>'],
  ['cassandra:5.0', { CASSANDRA_ENDPOINT_SNITCH: 'Ec2Snitch' }, '<datacenter>'],
  ['gcr.io/google-samples/cassandra:v13', { CASSANDRA_DC: 'east' }, '<datacenter>'],
])('the fix for %s with %j names %s', ([image, env, datacenter]) => {
  const ring = manifest('db', image, 3, { env: { ...LOGIN, ...env } })
  expect(pasted(surveyedFix('login-copies', ring))).toBe(CQL.replace("'datacenter1'", datacenter))
})

interface Mounted {
  readonly image?: string
  readonly mount?: { readonly mountPath: string; readonly subPath?: string }
  readonly name?: string
  readonly cql?: string
  readonly env?: Record<string, string>
  readonly command?: string[]
}

const INIT = '/docker-entrypoint-initdb.d'
const ALL_DATACENTERS = CQL.replace('datacenter1', 'replication_factor')

test.for<[Mounted, string]>([
  [{}, 'cant-tell'],
  [{ mount: { mountPath: INIT } }, 'cant-tell'],
  [{ mount: { mountPath: `${INIT}/a.cql`, subPath: 'auth' }, name: 'auth' }, 'cant-tell'],
  [{ image: 'bitnami/cassandra:5.0', cql: ALL_DATACENTERS }, 'cant-tell'],
  [{ cql: ALL_DATACENTERS }, 'login-copies'],
  [{ cql: CQL.replace('datacenter1', 'dc1') }, 'login-copies'],
  [{ cql: `-- ${CQL}` }, 'login-copies'],
  [{ name: 'auth.sql' }, 'login-copies'],
  [{ mount: { mountPath: `${INIT}.old` } }, 'login-copies'],
  [{ mount: { mountPath: `${INIT}/a.txt`, subPath: 'auth.cql' } }, 'login-copies'],
  [{ image: 'cassandra:3.11' }, 'login-copies'],
  [{ name: 'auth.sh', cql: `cqlsh -e "${CQL}"` }, 'cant-tell'],
  [{ name: 'auth.sh', cql: `cqlsh -e "${CQL}"`, image: 'cassandra:3.11' }, 'login-copies'],
  [{ env: { CASSANDRA_IGNORE_INITDB_SCRIPTS: 'yes' } }, 'login-copies'],
  [{ command: ['cassandra', '-f'] }, 'login-copies'],
])('a mounted file with %j gives %s', ([mounted, answer]) => {
  const { image = BITNAMI, name = 'auth.cql', cql = CQL, env, command } = mounted
  const { mount = { mountPath: `${INIT}/configmap` } } = mounted
  const data = { name: 'data', mountPath: image.includes('/') ? '/bitnami' : '/var/lib/cassandra' }
  const ring = manifest('db', image, 3, {
    env: { ...LOGIN, ...env },
    container: { volumeMounts: [data, { name: 'init', ...mount }], ...(command && { command }) },
    spec: { volumes: [{ name: 'init', configMap: { name: 'init' } }] },
  })
  expect(answersFor([ring, object('ConfigMap', 'init', { data: { [name]: cql } })])).toEqual([
    answer,
  ])
})

test('a variable that no image turns into a setting gives the logins no copies', () => {
  const env = { ...LOGIN, CASSANDRA_DEFAULT_KEYSPACE_RF: '3' }
  expect(answersFor([manifest('db', 'cassandra:5.0', 3, { env })])).toEqual(['login-copies'])
})
