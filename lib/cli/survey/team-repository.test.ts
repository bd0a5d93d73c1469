import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import {
  keyspace,
  inNamespace,
  jobWith,
  overlay,
  ring,
  schemaJob,
  workload,
} from '../../../test/benches/team-repository.ts'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import type { Survey } from './survey-result.ts'
import { resultsOf, surveyOf } from './testing/of-repository.ts'
import { exitCodeOf, MAY_BE_EMPTY } from './testing/results.ts'
import { surveyText } from './text.ts'

const risksOf = ({ databases }: Survey): string[] =>
  databases.flatMap(({ risks }) => risks.map(({ id }) => id))

test.for([
  ['cassandra', ['at-risk', 'no-risk-found unseen']],
  ['-u cassandra', ['at-risk', 'at-risk']],
] as const)(
  'a Job with cqlsh %s counts for each ring that it may reach',
  async ([host, results]) => {
    const all = [...ring({ name: 'cassandra' }), ...ring(), schemaJob(1, host)]
    expect(resultsOf(await surveyOf({ 'all.yaml': all }))).toEqual(results)
  },
)

test('a Job that the command must leave out is an obstacle', async () => {
  const other = workload('StatefulSet', 'users', { image: 'postgres:17' })
  const { databases } = await surveyOf({ 'db.yaml': ring(), 'more.yaml': [other, schemaJob(1)] })
  expect(databases[0]?.obstacle).toContain('Job schema-of-ring may set ring up')
})

test.for([
  ['Deployment', 'cassandra:5.0'],
  ['Pod', 'cassandra:5.0'],
  ['ReplicationController', 'mysql:8.4'],
  ['Deployment', 'postgres:17'],
] as const)('a %s with %s and no claim fails the gate', async ([kind, image]) => {
  const survey = await surveyOf({ 'db.yaml': workload(kind, 'db', { image }) })
  expect(risksOf(survey)).toEqual(expect.arrayContaining(['single-pod', 'no-volume']))
  expect(exitCodeOf(survey)).toBe(1)
})

test.for([
  ['argoproj.io/v1alpha1', 'Rollout', 'cassandra:5.0', ['at-risk']],
  ['apps.openshift.io/v1', 'DeploymentConfig', 'mysql:8.4', ['at-risk']],
  ['apps.kruise.io/v1alpha1', 'CloneSet', 'postgres:17', ['at-risk']],
  ['argoproj.io/v1alpha1', 'Rollout', 'nginx', []],
  ['argoproj.io/v1alpha1', 'Rollout', 5, []],
] as const)(
  'a workload of %s, %s with %s, gives %j',
  async ([apiVersion, kind, image, results]) => {
    const object = { ...workload(kind, 'a', { image }), apiVersion }
    expect(resultsOf(await surveyOf({ 'a.yaml': object }))).toEqual(results)
  },
)

test.for([
  ['DaemonSet', { image: 'cassandra' }, ['cant-tell']],
  ['Deployment', { image: 'redis' }, []],
  [
    'Deployment',
    { image: 'cassandra', args: ['sleep', '1d'], envFrom: [{ configMapRef: { name: 'x' } }] },
    [],
  ],
] as const)('a %s with %j gives %j', async ([kind, container, results]) => {
  expect(resultsOf(await surveyOf({ 'a.yaml': workload(kind, 'a', container) }))).toEqual(results)
})

function withClaim(image: string, reason = ''): object {
  return workload(
    'Deployment',
    'other',
    { image, volumeMounts: [{ name: 'data', mountPath: '/data' }] },
    { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
    { annotations: { 'zonefall.io/not-a-database': reason } },
  )
}

test.for([
  ['grafana/grafana:11.0.0', '', 0, /Not databases: default\/other\./],
  ['example.com/crawler', 'Only downloads.', 0, /Not databases: default\/other\./],
  ['example.com/ledger', 'False', 1, /These may be databases/],
  ['neo4j:5', '', 1, /default\/other\s+\(single-pod\)[^]*not-a-database:\s+REASON/],
] as const)('%s with a claim is named after the databases', async ([image, reason, code, line]) => {
  const survey = await surveyOf({ 'db.yaml': [...ring(), withClaim(image, reason)] })
  const [databases, others] = surveyText(survey, { verbose: code === 0 }).split('Other workloads')
  expect(databases).not.toContain('default/other')
  expect(others).toMatch(line)
  expect(exitCodeOf(survey)).toBe(code)
})

test.for(['mysql', 'clickhouse'])('no annotation makes %s no database', async (image) => {
  expect(exitCodeOf(await surveyOf({ 'db.yaml': withClaim(image, 'No.') }))).toBe(1)
})

test.for([
  [{ seeds: 'ring-0.ring.default.svc.cluster.local' }, true],
  [{ seeds: 'ring-0.ring:7000' }, true],
  [{ seeds: 'ring-0.ring', service: { publishNotReadyAddresses: true } }, false],
  [{ seeds: 'ring' }, false],
  [{}, false],
] as const)(
  'a ring with %j is clear, with a note about its seed: %s',
  async ([options, hasNote]) => {
    const survey = await surveyOf({ 'db.yaml': ring(options), 'a.cql': keyspace(3) })
    expect(resultsOf(survey)).toEqual(['no-risk-found'])
    expect(/single-seed[^]*--second-failure/.test(surveyText(survey))).toBe(hasNote)
  },
)

const groupWith = (line: string): string =>
  globSync(join(INSTALL_ROOT, 'manifests/mysql-group/*.yaml'))
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n---\n')
    .replace('relay-log-recovery=ON', `$&\n    ${line}`)

test.for([
  ['log-bin=/var/tmp/binlog', true],
  ['relay_log=/var/tmp/relay', true],
  ['log-bin=/var/lib/mysql/binlog', false],
  ['log-bin=binlog', false],
] as const)('with %s, a log is off the volume: %s', async ([line, isOff]) => {
  const text = groupWith(line)
  expect(risksOf(await surveyOf({ 'db.yaml': text })).includes('no-volume')).toBe(isOff)
})

test('a log that may leave the data directory prevents an all-clear', async () => {
  const results = async (line: string): Promise<string[]> =>
    resultsOf(await surveyOf({ 'db.yaml': groupWith(line) }))
  expect(await results('log-bin=logs/binlog')).toEqual(['no-risk-found'])
  expect(await results('log-bin=../binlog')).toEqual(['cant-tell'])
})

test.for([
  [{ service: { clusterIP: '' } }, 'headless'],
  [{ service: { selector: { app: 'other' } } }, 'select'],
  [{ seeds: 'ring-0.ring ring-1.ring' }, 'comma'],
  [{ seeds: 'ring-0.ring:9042' }, 'port 9042'],
  [{ seeds: 'ring-0' }, 'write it as ring-0.ring'],
] as const)('the doubt about %j names only its cause', async ([options, cause]) => {
  const { databases } = await surveyOf({ 'db.yaml': ring(options) })
  const causes = /headless|select|comma|port 9042|write it as ring-0\.ring/g
  expect(databases[0]?.doubt?.match(causes)).toEqual([cause])
})

const OVERLAYS = {
  'base/db.yaml': ring({ seeds: 'ring-0.ring,ring-1.ring' }),
  'base/kustomization.yaml': 'resources: [db.yaml]',
  'dev/kustomization.yaml': overlay('dev', '../base'),
  'prod/kustomization.yaml': overlay('prod', '../base'),
}

test.for([
  ['in its namespace', { 'jobs/j.yaml': inNamespace('prod', schemaJob(1)) }, ['prod']],
  [
    'with its full name',
    { 'jobs/j.yaml': inNamespace('dev', schemaJob(1, 'ring.prod')) },
    ['prod'],
  ],
  ['in its folder', { 'prod/j.yaml': schemaJob(1) }, ['prod']],
  ['without a namespace', { 'jobs/j.yaml': schemaJob(1) }, ['dev', 'prod']],
  ['as a Pod', { 'jobs/j.yaml': schemaJob(1, 'ring.prod', 'Pod') }, ['prod']],
  ['with three replicas', { 'jobs/j.yaml': schemaJob(3) }, []],
] as const)('a Job apart from an overlay, %s', async ([, files, atRisk]) => {
  const { databases } = await surveyOf({ ...OVERLAYS, ...files })
  const open = databases.filter(({ result }) => result !== 'no-risk-found')
  expect(open.map(({ namespace }) => namespace)).toEqual(atRisk)
  for (const { reason, origins = {}, run, obstacle } of open) {
    expect(reason).toMatch(/^(Job|Pod) schema-of-\S+ gives keyspace shop 1 replica/)
    expect(Object.values(origins).join()).toContain('j.yaml')
    expect([run, obstacle]).toEqual([expect.stringMatching(/j\.yaml$/), undefined])
  }
})

test.for([
  ['names none of its hosts', [schemaJob(1, 'alias')]],
  [
    'comes with another database',
    [schemaJob(1), workload('StatefulSet', 'pg', { image: 'postgres' })],
  ],
] as const)('a command says that it lacks a Job which %s', async ([why, objects]) => {
  const apart = objects.map((one) => inNamespace('shop', one))
  const { databases } = await surveyOf({ 'db/db.yaml': ring(), 'shop/all.yaml': apart })
  expect(databases[0]).toMatchObject({ result: 'at-risk', obstacle: expect.stringContaining(why) })
})

test.for([
  [keyspace(1, 'CREATE SCHEMA'), 'at-risk'],
  ['CREATE KEYSPACE shop WITH $(OPTIONS)', 'cant-tell'],
] as const)('a Job of another namespace with %s gives %s', async ([cql, result]) => {
  const files = { 'db/db.yaml': ring(), 'app/j.yaml': inNamespace('app', jobWith(cql)) }
  expect((await surveyOf(files)).databases[0]?.result).toBe(result)
})

test.for([
  [{}, 'at-risk'],
  [{ 'helm.sh/hook': 'test' }, 'no-risk-found unseen'],
] as const)('a Pod with a weak keyspace and %j gives %s', async ([annotations, result]) => {
  const pod = { ...schemaJob(1, 'ring', 'Pod'), metadata: { name: 'schema', annotations } }
  expect(resultsOf(await surveyOf({ 'db.yaml': [...ring(), pod] }))).toEqual([result])
})

test('a Pod into which a person types leaves no doubt', async () => {
  const pod = workload('Pod', 'shell', {
    image: 'cassandra',
    command: ['cqlsh', 'ring'],
    stdin: true,
  })
  expect(resultsOf(await surveyOf({ 'db.yaml': [...ring(), pod] }))).toEqual([
    'no-risk-found unseen',
  ])
})

test('of two Jobs with one name, the file of the weak one is named', async () => {
  const { databases } = await surveyOf({
    ...OVERLAYS,
    'a/j.yaml': schemaJob(3),
    'b/j.yaml': schemaJob(1),
  })
  expect(databases[0]?.reason).toContain('b/j.yaml')
  expect(databases[0]?.obstacle).toContain('a second Job')
})

test.for(['Statefulset', 'Deploymnet', 'PetSet'])('the kind %s is reported', async (kind) => {
  const { leftOut } = await surveyOf({ 'a/db.yaml': workload(kind, 'db', { image: 'postgres' }) })
  expect(leftOut).toMatchObject([{ kind: 'invalid', reason: expect.stringContaining(kind) }])
})

test.for([
  ['StatefulSet', 'grafana/grafana postgres:16', 1],
  ['Deployment', 'example.com/shop mysql:8', 1],
  ['Deployment', 'mcr.microsoft.com/mssql/server:2022-latest', 1],
  ['Deployment', 'neo4j', 1],
  ['StatefulSet', 'grafana/grafana redis', 0],
  ['Deployment', 'example.com/server bitnami/postgres-exporter', 0],
] as const)('a %s with %s and no claim exits with %i', async ([kind, images, code]) => {
  const containers = images.split(' ').map((image, at) => ({ name: `c${at}`, image }))
  expect(
    exitCodeOf(await surveyOf({ 'a.yaml': workload(kind, 'a', {}, { containers }) }), MAY_BE_EMPTY),
  ).toBe(code)
})

test.for([
  ['example.com/shop-mysql', 3306, 1],
  ['example.com/cassandra_with_schema:2', 9042, 1],
  ['example.com/mysql-client-app', 8080, 0],
  ['example.com/mysql-proxy', 3306, 0],
  ['example.com/shop-redis', 6379, 0],
] as const)(
  'an own image %s with port %i and no claim exits with %i',
  async ([image, port, code]) => {
    const own = workload('Deployment', 'a', { image, ports: [{ containerPort: port }] })
    expect(exitCodeOf(await surveyOf({ 'a.yaml': own }), MAY_BE_EMPTY)).toBe(code)
  },
)

test('a server in a native sidecar fails the gate', async () => {
  const initContainers = [{ name: 'db', image: 'mysql:8', restartPolicy: 'Always' }]
  const shop = workload('Deployment', 'a', { image: 'example.com/shop' }, { initContainers })
  expect(exitCodeOf(await surveyOf({ 'a.yaml': shop }))).toBe(1)
})

test('of several commands, each names its database', async () => {
  const survey = await surveyOf({ 'a/db.yaml': ring({ name: 'a' }), 'b/db.yaml': ring() })
  expect(surveyText(survey)).toMatch(/\n {2}default\/a:\n {4}npx zonefall run \S+ \S+\/a$/m)
})

test('a ring of one node is told to add nodes', async () => {
  expect(surveyText(await surveyOf({ 'db.yaml': ring({ replicas: 1 }) }))).toContain(
    'at least 3 nodes',
  )
})
