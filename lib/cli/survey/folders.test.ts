import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { XMLParser } from 'fast-xml-parser'
import { expect, test } from 'vitest'
import { nodes, type TestObject, workload } from '../../discovery/survey/testing/objects.ts'
import { checkGate } from './gate.ts'
import { surveyJunit } from './reports.ts'
import { surveySarif } from './sarif.ts'
import { repositoryOf } from '../../cluster/manifests/testing/repository.ts'
import { makeSurvey } from './survey.ts'
import { exitCodeOf, leftOutOf, postgres, rowsOf } from './testing/results.ts'
import { surveyText } from './text.ts'

const BROKEN = 'apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: [\n'
const sopsSecret = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'login' },
  stringData: { password: 'ENC[AES256_GCM,data:cGFzcw==,type:str]' },
  sops: { version: '3.9.0' },
}

test('subfolders are read, other files are skipped, and encrypted ones are named', async () => {
  const root = repositoryOf({
    '.pre-commit-config.yaml': 'repos: []',
    'renovate.json': '{ // not even JSON',
    'ansible/play.yml': '- hosts: {{ all }}\n  tasks: [',
    'kind.yaml': 'apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\nnodes: []',
    'data.json': `[${'1,'.repeat(5_000_000)}1]`,
    'node_modules/x/db.yaml': postgres('of-a-package', 1),
    '.git/db.yaml': postgres('of-git', 1),
    '.k8s/orders/db.yaml': postgres('orders', 1),
    'apps/billing/db.yaml': postgres('billing'),
    'apps/billing/secret.yaml': Buffer.from('\0GITCRYPT\0\u{80}', 'latin1'),
    'apps/billing/login.sops.yaml': sopsSecret,
  })
  const survey = await makeSurvey({ file: [root] })
  expect(rowsOf(survey, root)).toEqual([
    'default/billing no-risk-found .',
    'default/orders at-risk .',
  ])
  expect(leftOutOf(survey, root)).toEqual([
    'encrypted apps/billing/secret.yaml',
    'secret apps/billing/login.sops.yaml',
  ])
  expect(surveyText(survey)).toContain('2 parts that were left out')
  expect(surveyText(survey, { verbose: true })).toMatch(
    /secret\.yaml is encrypted with\s+git-crypt/,
  )
  expect(exitCodeOf(survey)).toBe(1)
  const billing = await makeSurvey({ file: [join(root, 'apps')] })
  expect(checkGate(billing, { failOn: 'medium' })).toEqual({
    exitCode: 0,
    lines: [expect.stringContaining('secret.yaml')],
  })
})

test.each([
  ['bad YAML', BROKEN],
  ['a field of the wrong type', postgres('bad', 'three')],
  ['no apiVersion', 'kind: StatefulSet\nmetadata: {name: db}\nspec: {}'],
  ['a template', 'apiVersion: apps/v1\nkind: StatefulSet\nmetadata:\n  name: {{ name }}\n'],
  ['too much', `apiVersion: v1\nkind: List\nitems: []\n${'#\n'.repeat(2 ** 22)}`],
  ['one object twice', [postgres('bad', 1), postgres('bad', 2)]],
])('a file with %s hides no other, and no gate passes', async (_, content) => {
  const root = repositoryOf({ 'a/bad.yaml': content, 'a/db.yaml': postgres('orders') })
  const survey = await makeSurvey({ file: [root] })
  expect(survey.databases.map(({ name }) => name)).toEqual(['orders'])
  expect(leftOutOf(survey, root)).toEqual(['invalid a/bad.yaml'])
  expect([exitCodeOf(survey), exitCodeOf(survey, {})]).toEqual([3, 0])
  expect(surveyJunit(survey)).toContain('errors="1"')
  expect(exitCodeOf(await makeSurvey({ file: [join(root, 'a')] }), {})).toBe(3)
  expect(exitCodeOf(await makeSurvey({ file: [root], exclude: ['**/bad.yaml'] }))).toBe(0)
})

test('a path without objects, a missing one and a named file of another kind are errors', async () => {
  const root = repositoryOf({ 'a/values.yaml': 'replicas: 3', 'b/db.yaml': postgres('orders') })
  await expect(makeSurvey({ file: [join(root, 'a')] })).rejects.toThrow(
    'There is no Kubernetes object in',
  )
  await expect(makeSurvey({ file: [`${root}/a/.`] })).rejects.toThrow(/object in \S+\/a\.$/)
  await expect(makeSurvey({ file: [join(root, 'c')] })).rejects.toThrow("can't be read")
  await expect(makeSurvey({ file: [join(root, 'a/values.yaml')] })).rejects.toThrow(
    'is not a Kubernetes object',
  )
  await expect(makeSurvey({ file: [root], values: ['x'] })).rejects.toThrow(
    '--values needs a Helm chart',
  )
  expect(exitCodeOf(await makeSurvey({ file: [join(root, 'a'), join(root, 'b')] }), {})).toBe(3)
})

test('links are followed once, and not out of the repository', async () => {
  const root = repositoryOf({
    'a/db.yaml': postgres('orders'),
    '../outside/db.yaml': postgres('other', 1),
  })
  symlinkSync('..', join(root, 'a/up'))
  symlinkSync('a', join(root, 'again'))
  symlinkSync('loop', join(root, 'loop'))
  symlinkSync('../outside', join(root, 'out'))
  symlinkSync('../../outside/db.yaml', join(root, 'a/out.yaml'))
  const survey = await makeSurvey({ file: [root] })
  expect(rowsOf(survey, root)).toEqual(['default/orders no-risk-found a'])
  expect(leftOutOf(survey, root)).toEqual(['external a/out.yaml', 'external out'])
})

test('folders with a database of one name stay apart, in every report', async () => {
  const root = repositoryOf({
    'staging/db.yaml': postgres('orders', 1),
    'test/db.yaml': postgres('orders', 1),
    'prod/db.yaml': postgres('orders'),
  })
  const survey = await makeSurvey({ file: [root] })
  expect(rowsOf(survey, root)).toEqual([
    'default/orders at-risk staging',
    'default/orders at-risk test',
    'default/orders no-risk-found prod',
  ])
  expect(surveyText(survey)).toMatch(/single-pod +\S+staging and 1 more\n/)
  const { results } = JSON.parse(surveySarif(survey)).runs[0]
  expect(JSON.stringify(results).match(/\w+\/db\.yaml/g)).toEqual([
    'staging/db.yaml',
    'test/db.yaml',
  ])
  const { testcase } = new XMLParser({ ignoreAttributes: false }).parse(surveyJunit(survey))
    .testsuites.testsuite
  expect(new Set(testcase.map((one: Record<string, string>) => one['@_name'])).size).toBe(3)
})

test('alternative files stay apart, and the database beside them is listed once', async () => {
  const root = repositoryOf({
    'small.yaml': postgres('orders', 1),
    'large.yaml': postgres('orders'),
    'billing.yaml': postgres('billing'),
  })
  expect(rowsOf(await makeSurvey({ file: [root] }), root)).toEqual([
    'default/billing no-risk-found .',
    'default/orders at-risk small.yaml',
    'default/orders no-risk-found large.yaml',
  ])
})

test('a database sees the class in a shared folder, but not that of an alternative', async () => {
  const db = (storageClass: string) =>
    postgres('orders', 3, { storage: { size: '1Gi', storageClass } })
  const inOneZone = (name: string) => ({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name },
    provisioner: 'ebs.csi.aws.com',
    parameters: { zone: 'a' },
  })
  const root = repositoryOf({
    'storage/class.yaml': inOneZone('shared'),
    'a/db.yaml': db('shared'),
    'a/class.yaml': inOneZone('own'),
    'b/db.yaml': db('own'),
  })
  expect(rowsOf(await makeSurvey({ file: [root] }), root)).toEqual([
    'default/orders at-risk a',
    'default/orders no-risk-found b',
  ])
})

const votes = (on: string, name = 'votes') => workload(name, 'etcd', on)
const exported = (objects: TestObject[]) =>
  objects.map((one, uid) => ({
    ...one,
    metadata: Object.assign({ uid: `${uid} of ${objects.length}` }, one.metadata),
  }))
const SOUND = [...nodes(), ...votes('a1 b1 c1')]

test.for<[string, Record<string, unknown>, string]>([
  ['its manifest', { 'a.yaml': exported(SOUND), 'b.yaml': votes('a1')[0] }, 'votes'],
  ['another manifest', { 'a.yaml': exported(SOUND), 'b.yaml': votes('a1', 'x')[0] }, 'x'],
  ['its manifest, without uids', { 'a.yaml': SOUND, 'b.yaml': votes('a1')[0] }, 'votes'],
  [
    'its manifest, in several files',
    {
      'a.yaml': exported(votes('a1 b1 c1')),
      'b.yaml': votes('a1')[0],
      'nodes.yaml': exported(nodes()),
    },
    'votes',
  ],
  [
    'that of another cluster',
    { 'a.yaml': exported(SOUND), 'b.yaml': exported([...nodes(), ...votes('a1')]) },
    'votes',
  ],
])('an export beside %s is judged apart', async ([, files, name]) => {
  const { databases } = await makeSurvey({ file: [repositoryOf(files)] })
  expect(
    databases
      .map((one) => `${one.name} ${one.result === 'at-risk' ? one.risks[0]?.id : one.result}`)
      .toSorted(),
  ).toEqual(['votes no-risk-found', `${name} single-pod`])
})

const [SET, ...RUNNING] = votes('a1 a2 b1')

test.for<[string, TestObject[], string]>([
  ['pods', exported(RUNNING), 'majority-in-one-zone'],
  ['pods without uids', RUNNING, 'majority-in-one-zone'],
  ['volumes', exported(RUNNING.filter(({ kind }) => kind !== 'Pod')), 'pods-not-ready'],
])('an export with %s takes its StatefulSet from a manifest', async ([, objects, risk]) => {
  const root = repositoryOf({ 'a.yaml': exported(nodes()), 'b.yaml': objects, 'c.yaml': SET })
  const { databases } = await makeSurvey({ file: [root] })
  expect(databases.flatMap(({ risks }) => risks.map(({ id }) => id))).toContain(risk)
})

test('an edited copy of an exported object is judged too', async () => {
  const copyWith = (instances: number) => ({
    ...postgres('', instances),
    metadata: { name: 'orders', uid: '1' },
  })
  const root = repositoryOf({ 'a.yaml': copyWith(3), 'b.yaml': copyWith(1) })
  expect(rowsOf(await makeSurvey({ file: [root] }), root)).toEqual([
    'default/orders at-risk b.yaml',
    'default/orders no-risk-found a.yaml',
  ])
})

test('an object that was exported twice is one object', async () => {
  const all = exported(votes('a1 b1 c1'))
  const later = { ...all[0], status: { replicas: 3 } }
  const root = repositoryOf({ 'a.yaml': exported(nodes()), 'b.yaml': all, 'c.yaml': later })
  expect(rowsOf(await makeSurvey({ file: [root] }), root)).toEqual(['shop/votes no-risk-found .'])
})

test.for([
  ['a1 b1', 'cant-tell'],
  ['a1 b1 c1', 'no-risk-found'],
])('a manifest beside the Nodes %s gives %s', async ([names, result]) => {
  const root = repositoryOf({ 'a.yaml': exported(nodes(names)), 'b.yaml': postgres('orders') })
  expect(rowsOf(await makeSurvey({ file: [root] }), root)).toEqual([`default/orders ${result} .`])
})

test("the volumes of an export don't limit a manifest", async () => {
  const claim = { name: 'data', persistentVolumeClaim: { claimName: 'votes-0' } }
  const [manifest] = workload('votes', 'etcd', 'a1', { spec: { volumes: [claim] } })
  const root = repositoryOf({ 'a.yaml': exported(SOUND), 'b.yaml': manifest })
  expect(JSON.stringify(await makeSurvey({ file: [root] }))).not.toContain('limits the zones')
})

test('--fail-on-unread fails for an export without Nodes', async () => {
  const running = exported(votes('a1 b1 c1')).map((one) => ({
    ...one,
    status: { phase: 'Running' },
  }))
  const survey = await makeSurvey({ file: [repositoryOf({ 'a.yaml': running })] })
  expect(exitCodeOf(survey, { failOnUnread: true })).toBe(3)
})

test('the snapshot of a cluster in a subfolder hides no manifests', async () => {
  const root = repositoryOf({
    'dump/all.yaml': [...nodes(), ...workload('votes', 'etcd', 'a1 b1 c1')],
    'apps/db.yaml': postgres('orders', 1),
  })
  expect(rowsOf(await makeSurvey({ file: [root] }), root)).toEqual([
    'default/orders at-risk apps',
    'shop/votes no-risk-found dump/all.yaml',
  ])
})

test('a variable gets its default, and one without a value clears nothing', async () => {
  const root = repositoryOf({
    'a.yaml': postgres('${APP}', '${INSTANCES:=3}'),
    'b.yaml': postgres('small', '${FEW:=1}'),
    'c.yaml': postgres('open', '${COUNT}'),
    'd.yaml': postgres('class', 3, { storage: { size: '1Gi', storageClass: '${CLASS}' } }),
  })
  const survey = await makeSurvey({ file: [root] })
  expect(rowsOf(survey, root)).toEqual([
    'default/${APP} no-risk-found .',
    'default/class cant-tell .',
    'default/open cant-tell .',
    'default/small at-risk .',
  ])
  expect(surveyText(survey, { verbose: true })).toContain('${INSTANCES} is assumed to be 3')
  expect(surveyText(survey, { verbose: true })).toContain('${CLASS} has no value')
  expect(exitCodeOf(await makeSurvey({ file: [root], exclude: ['b.yaml'] }))).toBe(3)
})

test("a script's variables are not taken for those of Flux", async () => {
  const container = {
    command: ['sh', '-c', 'etcd --name ${HOSTNAME} --initial-cluster ${PEERS:-x}'],
  }
  const root = repositoryOf({
    'db.yaml': workload('votes', 'etcd', 'a b c', { container }).slice(0, 1),
  })
  const survey = await makeSurvey({ file: [root] })
  expect(survey.variables).toEqual([])
})

test('a system without a driver gets no command, also beside one that has', async () => {
  const textOf = async (...images: string[]): Promise<string> => {
    const files = images.map((one) => [`${one}/db.yaml`, workload(one, one, 'a b c').slice(0, 1)])
    return surveyText(await makeSurvey({ file: [repositoryOf(Object.fromEntries(files))] }))
  }
  const [alone, beside] = [await textOf('consul'), await textOf('consul', 'etcd')]
  for (const text of [alone, beside]) expect(text).toMatch(/A run of \S+\/consul needs a driver/)
  expect(alone).not.toContain('zonefall run')
  expect(beside.match(/zonefall run .*/g)).toEqual([expect.stringMatching(/\/etcd$/)])
})

test('the template of a database is named, and alone passes no gate', async () => {
  const root = repositoryOf({ 'db.yaml.j2': BROKEN, 'values.yaml.gotmpl': 'a: {{ .b }}' })
  const survey = await makeSurvey({ file: [root] })
  expect(leftOutOf(survey, root)).toEqual(['external db.yaml.j2'])
  expect([exitCodeOf(survey), exitCodeOf(survey, {})]).toEqual([3, 0])
})

test('--exclude also leaves out a file that a kustomization lists', async () => {
  const root = repositoryOf({
    'a/kustomization.yaml': { resources: ['bad.yaml', 'db.yaml'] },
    'a/bad.yaml': BROKEN,
    'a/db.yaml': postgres('orders'),
  })
  expect(rowsOf(await makeSurvey({ file: [root] }), root)).toEqual(['default/orders cant-tell a'])
  expect(exitCodeOf(await makeSurvey({ file: [root], exclude: ['a/bad.yaml'] }))).toBe(0)
})

test('endings in capitals, JSON Lines and arrays of objects are read', async () => {
  const root = repositoryOf({
    'db.YML': JSON.stringify(postgres('capitals')),
    'db.jsonl': ['one', 'two'].map((name) => JSON.stringify(postgres(name))).join('\n'),
    'array.json': JSON.stringify([postgres('array')]),
    'owners.json': JSON.stringify([{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'x' }]),
  })
  const survey = await makeSurvey({ file: [root] })
  expect(survey.databases.map(({ name }) => name)).toEqual(['array', 'capitals', 'one', 'two'])
  expect(survey.leftOut).toEqual([])
  expect((await makeSurvey({ file: [join(root, 'array.json')] })).databases).toHaveLength(1)
})

test('a database takes the namespace of its folder or of named files, and of no others', async () => {
  const root = repositoryOf({
    'monitoring/cm.yaml': {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'dash', namespace: 'monitoring' },
    },
    'monitoring/db.yaml': postgres('metrics'),
    'shop/db.yaml': postgres('orders'),
    'db.yaml': postgres('top'),
  })
  const namesIn = async (...paths: string[]) =>
    (await makeSurvey({ file: paths.map((path) => join(root, path)) })).databases.map(
      ({ namespace, name }) => `${namespace}/${name}`,
    )
  expect(await namesIn('.')).toEqual(['default/orders', 'default/top', 'monitoring/metrics'])
  expect(await namesIn('monitoring', 'shop')).toEqual(['monitoring/metrics', 'monitoring/orders'])
})

test('a namespace without a database suggests leaving the flag out', async () => {
  const file = [
    repositoryOf({
      'db.yaml': { ...postgres('orders'), metadata: { name: 'orders', namespace: 'shop' } },
    }),
  ]
  const advice = 'Leave out --namespace'
  expect(surveyText(await makeSurvey({ file, namespace: 'shpo' }))).toContain(advice)
  expect(surveyText(await makeSurvey({ file, namespace: 'shop' }))).not.toContain(advice)
})
