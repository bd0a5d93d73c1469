import { expect, test } from 'vitest'
import { answersFor, manifest } from '../../../discovery/survey/testing/manifests.ts'

const CQL =
  "ALTER KEYSPACE system_auth WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3};"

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
  const env = { CASSANDRA_SEEDS: 'db-0.db', CASSANDRA_AUTHENTICATOR: 'PasswordAuthenticator' }
  const container = { command: ['sh', '-c', script.replace('CQL', CQL)] }
  expect(
    answersFor([
      manifest('db', 'cassandra', 3, { env }),
      manifest('init', 'tools', 1, { kind: 'Job', container }),
    ]),
  ).toEqual([answer])
})
