import { expect, test } from 'vitest'
import { parseManifests } from '../manifests/manifests.ts'
import type { DatabaseFacts } from '../model/database-facts.ts'
import { PreflightError } from '../model/errors.ts'
import { cassandraFacts } from '../databases/cassandra/facts.ts'
import { mongodbFacts } from '../databases/mongodb/facts.ts'
import { mysqlFacts } from '../databases/mysql/facts.ts'
import { postgresqlFacts } from '../databases/postgresql/facts.ts'
import { valkeyFacts } from '../databases/valkey/facts.ts'
import { workloadOf } from './recognize.ts'
import { accessTo } from './shown-access.ts'

const SETTINGS = `
apiVersion: v1
kind: Secret
metadata: { name: shop }
data: { MYSQL_ROOT_PASSWORD: R2VoZWlt }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: shop }
data:
  USER: zoe
  comment.yaml: "# authenticator: PasswordAuthenticator"
---
`

/** A database whose container has these fields, with volumes that show the Secret `shop`. */
const database = ({ port }: DatabaseFacts, container: string): string => `${SETTINGS}
apiVersion: v1
kind: Service
metadata: { name: db }
spec: { clusterIP: None, selector: { app: db } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  serviceName: db
  replicas: 3
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      containers: [{ name: db, ports: [{ containerPort: ${port} }], ${container} }]
      volumes:
        - { name: plain, secret: { secretName: shop } }
        - { name: chosen, projected: { sources: [{ secret: { name: shop, items: [{ key: a, path: b/c }] } }] } }
  volumeClaimTemplates: [{ metadata: { name: data }, spec: {} }]
`

function shown(facts: DatabaseFacts, text: string, given = {}) {
  const objects = parseManifests(text, 'db.yaml')
  return accessTo(objects, workloadOf(objects, facts), facts, { setup: facts.name, given })
}
const credentials = (facts: DatabaseFacts, container: string) =>
  shown(facts, database(facts, container)).access.credentials

const ROOT = { username: 'root', usernameKey: 'username' }

test.for<[string, string, object]>([
  [
    'a Secret’s key',
    'env: [{ name: MYSQL_ROOT_PASSWORD, valueFrom: { secretKeyRef: { name: a, key: b } } }]',
    { ...ROOT, secret: 'a', passwordKey: 'b' },
  ],
  [
    'a whole Secret',
    'envFrom: [{ secretRef: { name: shop } }]',
    { ...ROOT, secret: 'shop', passwordKey: 'MYSQL_ROOT_PASSWORD' },
  ],
  [
    'a file of a Secret',
    'env: [{ name: MYSQL_ROOT_PASSWORD_FILE, value: /x/pwd }], volumeMounts: [{ name: plain, mountPath: /x/ }]',
    { ...ROOT, secret: 'shop', passwordKey: 'pwd' },
  ],
  [
    'a file with another name than its key',
    'env: [{ name: MYSQL_ROOT_PASSWORD_FILE, value: /x/c }], volumeMounts: [{ name: chosen, mountPath: /x, subPath: b }]',
    { ...ROOT, secret: 'shop', passwordKey: 'a' },
  ],
])('the password of MySQL’s root is found in %s', ([, container, expected]) => {
  expect(credentials(mysqlFacts, container)).toEqual(expected)
})

test('a password in the manifests themselves gets a Secret, and is not in the access', () => {
  const env = 'env: [{ name: A, value: Geheim }, { name: MYSQL_ROOT_PASSWORD, value: $(A) }]'
  const { access, secrets } = shown(mysqlFacts, database(mysqlFacts, env))
  expect(access.credentials).toEqual({
    ...ROOT,
    secret: 'zonefall-login',
    passwordKey: 'password',
  })
  expect(secrets).toMatchObject([
    { metadata: { name: 'zonefall-login' }, data: { password: 'R2VoZWlt' } },
  ])
})

test('the user and the password of Cassandra are found', () => {
  const env =
    'envFrom: [{ configMapRef: { name: shop }, prefix: CASSANDRA_ }], ' +
    'env: [{ name: CASSANDRA_PASSWORD, valueFrom: { secretKeyRef: { name: a, key: b } } }]'
  expect(credentials(cassandraFacts, env)).toMatchObject({ username: 'zoe', secret: 'a' })
  expect(credentials(cassandraFacts, 'image: "cassandra:5.0"')).toBe(undefined)
})

test('a login that the manifests don’t show is refused, with the setting to add', () => {
  const asks = 'args: ["echo authenticator: PasswordAuthenticator >> cassandra.yaml"]'
  const text = database(cassandraFacts, asks)
  expect(() => shown(cassandraFacts, text)).toThrow(
    expect.objectContaining({
      message: expect.stringContaining('Cassandra asks for a login, but its password'),
      hint: expect.stringContaining("databases: { 'cassandra': { credentials: { secret: "),
    }),
  )
  const given = { credentials: { secret: 'mine', usernameKey: 'u', passwordKey: 'p' } }
  expect(shown(cassandraFacts, text, given).access).toEqual(given)
  for (const hidden of [
    'env: [{ name: MYSQL_RANDOM_ROOT_PASSWORD, value: "yes" }]',
    'envFrom: [{ secretRef: { name: elsewhere } }]',
  ]) {
    expect(() => credentials(mysqlFacts, hidden)).toThrow('MySQL asks for a login')
  }
  const open = 'env: [{ name: MYSQL_ALLOW_EMPTY_PASSWORD, value: "1" }]'
  expect(credentials(mysqlFacts, open)).toBe(undefined)
})

/** What a run does about the login of a database with these arguments, and this file in a Secret. */
function outcomeOf(facts: DatabaseFacts, args: readonly string[], file = ''): string {
  const text = database(facts, `args: ${JSON.stringify(args)}`).replace(
    'MYSQL_ROOT_PASSWORD: R2VoZWlt',
    `settings: "${btoa(file)}"`,
  )
  try {
    const [made] = shown(facts, text).secrets
    return made ? atob(made.data['password'] ?? '') : 'open'
  } catch (error) {
    if (error instanceof PreflightError && error.hint?.includes('credentials')) return 'refused'
    throw error
  }
}

const MD5 = 'host all all 0.0.0.0/0 md5'
const superuser = (password: string): string =>
  `postgresql:\n  authentication: { superuser: { password: '${password}' } }\n  pg_hba:\n    - ${MD5}`

test.for<[string, DatabaseFacts, string[], string, string]>([
  ['MongoDB with --auth', mongodbFacts, ['--auth'], '', 'refused'],
  ['MongoDB with a key file', mongodbFacts, ['-c', 'exec mongod --keyFile /k'], '', 'refused'],
  ['mongod.conf', mongodbFacts, [], 'security: { authorization: enabled }', 'refused'],
  [
    'mongod.conf without a login',
    mongodbFacts,
    [],
    'security: { authorization: disabled }',
    'open',
  ],
  ['MongoDB in transition', mongodbFacts, ['--keyFile=/k', '--transitionToAuth'], '', 'open'],
  ['a flag under a condition', mongodbFacts, ['if [ "$A" ]; then mongod --auth; fi'], '', 'open'],
  ['pg_hba.conf', postgresqlFacts, [], `host all all 127.0.0.1/32 trust\n${MD5}`, 'refused'],
  ['pg_hba.conf with trust', postgresqlFacts, [], `host all all 10.0.0.0/8 trust\n${MD5}`, 'open'],
  ['a password for standbys', postgresqlFacts, [], 'host replication all all md5', 'open'],
  ['patroni.yaml', postgresqlFacts, [], superuser('Geheim'), 'Geheim'],
  ['a template of patroni.yaml', postgresqlFacts, [], superuser('${PASSWORD}'), 'refused'],
  ['valkey.conf', valkeyFacts, [], 'requirepass Geheim', 'Geheim'],
  ['cassandra.yaml', cassandraFacts, [], 'authenticator: PasswordAuthenticator', 'refused'],
])('the login is settled before a deployment: %s', ([, facts, args, file, expected]) => {
  expect(outcomeOf(facts, args, file)).toBe(expected)
})

test.for<[string, string, object]>([
  ['nothing', '{}', { secret: 'pg-app', database: 'app' }],
  [
    'a Secret and a database',
    '{ bootstrap: { initdb: { database: orders, owner: zoe, secret: { name: zoe } } } }',
    { secret: 'zoe', database: 'orders' },
  ],
  [
    'a copy of another database',
    '{ bootstrap: { pg_basebackup: { source: old, database: orders } } }',
    { secret: 'pg-app', database: 'orders' },
  ],
  [
    'a backup',
    '{ bootstrap: { recovery: { source: old, secret: { name: zoe } } } }',
    { secret: 'zoe', database: 'app' },
  ],
])('a Cluster of CloudNativePG that names %s', ([, spec, expected]) => {
  const cluster = `
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: { name: pg }
spec: ${spec}
`
  expect(shown(postgresqlFacts, cluster).access.credentials).toEqual({
    usernameKey: 'username',
    passwordKey: 'password',
    ...expected,
  })
})
