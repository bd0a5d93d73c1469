import { expect, test, vi } from 'vitest'
import { stringify } from 'yaml'
import { ring, workload } from '../../../test/benches/team-repository.ts'
import { needsTool } from '../../base/std/testing/needs-tool.ts'
import { answerOf, AT_RISK, CLEAR, configMap, type Files, UNREAD } from './testing/answers.ts'
import { surveyOf } from './testing/of-repository.ts'
import { exitCodeOf, MAY_BE_EMPTY, postgres } from './testing/results.ts'

vi.setConfig({ testTimeout: 120_000 })

const flux = (name: string, path: string, more = {}) => ({
  apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
  kind: 'Kustomization',
  metadata: { name },
  spec: { path, sourceRef: { kind: 'GitRepository', name: 'flux-system' }, ...more },
})
const from = (kind: string) => ({ postBuild: { substituteFrom: [{ kind, name: 'vars' }] } })
const cluster = (name: string, size: string) => ({
  [`clusters/${name}/sync.yaml`]: [
    flux('settings', `./settings/${name}`),
    flux('db', './apps', from('ConfigMap')),
  ],
  [`settings/${name}/vars.yaml`]: configMap('vars', { SIZE: size }),
})

test.for<[string, Files, string]>([
  ['nothing sets it', {}, CLEAR],
  ['a pipeline sets the same', { 'ci.yml': 'env:\n  SIZE: "3"' }, CLEAR],
  ['a pipeline sets it', { 'ci.yml': 'env:\n  SIZE: "1"' }, UNREAD],
  ['a script sets it', { 'deploy.sh': 'SIZE=1 envsubst < apps/db.yaml' }, UNREAD],
  [
    'two clusters set it',
    { ...cluster('a', '3'), ...cluster('b', '1') },
    'at-risk no-risk-found 1',
  ],
  [
    'a Secret in the cluster may set it',
    { 'c/sync.yaml': flux('db', './apps', from('Secret')) },
    UNREAD,
  ],
  [
    "Flux's ConfigMap lacks it",
    { 'c/sync.yaml': [flux('db', './apps', from('ConfigMap')), configMap('vars', { A: '1' })] },
    CLEAR,
  ],
])("a variable's default, if %s", async ([, files, answer]) => {
  expect(await answerOf({ 'apps/db.yaml': postgres('orders', '${SIZE:=3}'), ...files })).toBe(
    answer,
  )
})

const CHART = {
  'charts/db/Chart.yaml': { apiVersion: 'v2', name: 'db', version: '1.0.0' },
  'charts/db/values.yaml': { count: 3 },
  'charts/db/templates/db.yaml': stringify(postgres('orders', 'COUNT')).replace(
    'COUNT',
    '{{ .Values.count }}',
  ),
}
const argo = (helm: object) => ({
  'prod.yaml': { count: 3 },
  'app.yaml': {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'Application',
    metadata: { name: 'db' },
    spec: { source: { path: 'charts/db', helm } },
  },
})
const ARGO = argo({ valueFiles: ['../../prod.yaml'] })
const fluxChart = (count: number) => ({
  'release.yaml': [
    configMap('values', { 'values.yaml': `count: ${count}` }),
    {
      apiVersion: 'helm.toolkit.fluxcd.io/v2',
      kind: 'HelmRelease',
      metadata: { name: 'db' },
      spec: {
        chart: { spec: { chart: './charts/db', sourceRef: { kind: 'GitRepository', name: 'a' } } },
        valuesFrom: [{ kind: 'ConfigMap', name: 'values' }],
      },
    },
  ],
})
const ONE_AT_RISK = 'at-risk no-risk-found 1'
const HELMFILE = { 'helmfile.yaml': 'releases:\n- name: a\n  chart: ./charts/db' }

test.runIf(needsTool('helm')).for<[string, Files, string]>([
  [
    'a check in CI',
    { 'ci.yml': 'run: helm lint charts/db', 'charts/db/ci/a-values.yaml': {} },
    CLEAR,
  ],
  ['Argo CD', ARGO, CLEAR],
  ['Argo CD and a helmfile', { ...ARGO, ...HELMFILE }, UNREAD],
  ['a helmfile', HELMFILE, UNREAD],
  ['Terraform', { 'a.tf': 'resource "helm_release" "a" {\n chart = "../charts/db" }' }, UNREAD],
  ['a script', { 'a.sh': 'helm upgrade a \\\n charts/db --set count=1' }, UNREAD],
  ['a kustomization', { 'kustomization.yaml': { helmCharts: [{ name: 'db' }] } }, UNREAD],
  ['values in another folder', { 'environments/prod/db.yaml': 'count: 1' }, ONE_AT_RISK],
  ['a Makefile', { Makefile: 'CHART = charts/db\na:\n\t$(HELM) upgrade db $(CHART)' }, UNREAD],
  [
    'Argo CD and a dry run',
    { ...ARGO, 'ci.yml': 'run: helm install --dry-run a charts/db' },
    CLEAR,
  ],
  ['Argo CD and an override', { ...ARGO, 'charts/db/.argocd-source.yaml': { helm: {} } }, UNREAD],
  ['Argo CD and values from a file parameter', argo({ fileParameters: [{ name: 'a' }] }), UNREAD],
  ['Flux and a ConfigMap', fluxChart(3), CLEAR],
  ['Flux and a ConfigMap with one server', fluxChart(1), AT_RISK],
  ['more values', { 'charts/db/values-prod.yaml': { count: 1 } }, ONE_AT_RISK],
])('a sound chart beside %s', async ([, files, answer]) => {
  expect(await answerOf({ ...CHART, ...files })).toBe(answer)
})

test.runIf(needsTool('helm')).for<[Files, object]>([
  [ARGO, { run: expect.stringMatching(/run --manifests \S+charts\/db --values \S+prod\.yaml$/) }],
  [
    argo({ valuesObject: { count: 5 } }),
    {
      run: expect.stringMatching(
        /^yq .* \| helm template db .* --values - \| npx zonefall run --manifests -$/,
      ),
    },
  ],
  [
    argo({ valueFiles: ['absent.yaml'] }),
    { noCommand: 'Its chart was rendered without absent.yaml.' },
  ],
])("the command for a chart has its installer's values: %#", async ([files, command]) => {
  expect((await surveyOf({ ...CHART, ...files })).databases).toMatchObject([command])
})

test("the command leaves out a stranger in the database's folder, and a broken kustomization gets none", async () => {
  const stranger = workload('Job', 'topics', { image: 'busybox' })
  const [plain] = (await surveyOf({ 'k8s/db.yaml': ring(), 'k8s/topics.yaml': stranger })).databases
  expect(plain?.run).toMatch(/--manifests \S+k8s\/db\.yaml$/)
  const helper = workload('Deployment', 'repair', { image: 'a', command: ['cqlsh', 'ring'] })
  const [helped] = (await surveyOf({ 'k8s/db.yaml': ring(), 'k8s/repair.yaml': helper })).databases
  expect(helped?.run).toMatch(/--manifests \S+k8s$/)
  const files = {
    'a/db.yaml': ring(),
    'a/kustomization.yaml': { resources: ['db.yaml', 'absent.yaml'] },
  }
  const [broken] = (await surveyOf(files)).databases
  expect([broken?.run, broken?.noCommand]).toEqual([
    undefined,
    expect.stringContaining('absent.yaml'),
  ])
})

test.for<[string, unknown, number]>([
  ['a.tf', 'resource "helm_release" "a" { chart = "cassandra" }', 3],
  ['a.tf', '# It is for cassandra.\nresource "aws_vpc" "cluster" { name = "server" }', 0],
  ['a.jsonnet', "{ image: 'postgres:17' }", 3],
  ['a.sh', 'helm install a bitnami/mariadb', 3],
  ['a.sh', 'helm install a ./web\npsql postgres', 0],
  ['a.yaml', Buffer.from(stringify(postgres('a')), 'utf16le'), 3],
  ['a.ts', "import 'mysql'", 0],
])('the unread file %s with %j gives the exit code %i', async ([name, text, code]) => {
  const survey = await surveyOf({ 'k8s/db.yaml': ring(), [`infra/${name}`]: text })
  expect([survey.leftOut.length, exitCodeOf(survey, { failOnUnread: true })]).toEqual([
    Math.sign(code),
    code,
  ])
})

const pool = (...zones: string[]) => ({
  apiVersion: 'karpenter.sh/v1',
  kind: 'NodePool',
  metadata: { name: 'db' },
  spec: {
    template: {
      metadata: { labels: { team: 'db' } },
      spec: {
        requirements: [{ key: 'topology.kubernetes.io/zone', operator: 'In', values: zones }],
      },
    },
  },
})
const apart = (folder: string, object: object) => ({
  [`${folder}/pool.yaml`]: object,
  [`${folder}/kustomization.yaml`]: { resources: ['pool.yaml'] },
})

test.for<[string, Files, string]>([
  ['one zone', apart('infra', pool('a')), UNREAD],
  ['three zones', apart('infra', pool('a', 'b', 'c')), CLEAR],
  ['three zones together', { ...apart('x', pool('a')), ...apart('y', pool('b', 'c')) }, CLEAR],
])('a ring that selects no nodes, beside NodePools with %s', async ([, files, answer]) => {
  expect(await answerOf({ 'k8s/ring.yaml': ring(), ...files })).toBe(answer)
})

test.for<[string, Files, string]>([
  ['one zone', { 'k8s/pool.yaml': pool('a') }, AT_RISK],
  ['two zones', { 'k8s/pool.yaml': pool('a', 'b') }, AT_RISK],
  ['three zones', { 'k8s/pool.yaml': pool('a', 'b', 'c') }, CLEAR],
  [
    'one zone, and a tainted one with three',
    {
      'k8s/pool.yaml': [
        pool('a'),
        JSON.parse(
          JSON.stringify(pool('a', 'b', 'c'))
            .replace('"name":"db"', '"name":"gpu"')
            .replace(
              '"requirements"',
              '"taints":[{"key":"gpu","effect":"NoSchedule"}],"requirements"',
            ),
        ),
      ],
    },
    AT_RISK,
  ],
  ['one zone, in another source', apart('infra', pool('a')), AT_RISK],
  [
    'other zones in each cluster',
    { ...apart('x', pool('a')), ...apart('y', pool('a', 'b', 'c')) },
    UNREAD,
  ],
])('a ring on a NodePool with %s', async ([, files, answer]) => {
  for (const selector of ['"karpenter.sh/nodepool":"db"', '"team":"db"']) {
    const selecting = JSON.stringify(ring()).replace(
      '"containers"',
      `"nodeSelector":{${selector}},"containers"`,
    )
    expect(await answerOf({ 'k8s/db.yaml': JSON.parse(selecting), ...files })).toBe(answer)
  }
})

test.for([
  ['apps.kruise.io/v1beta1', 'mysql:8.4', 1],
  ['apps/v1', 'quay.io/argoproj/argocd', 0],
  ['apps/v1', 'neo4j', 1],
] as const)(
  'a StatefulSet of %s with %s and no volume gives the exit code %i',
  async ([apiVersion, image, code]) => {
    const object = { ...workload('StatefulSet', 'a', { image }), apiVersion }
    expect(exitCodeOf(await surveyOf({ 'a.yaml': object }), MAY_BE_EMPTY)).toBe(code)
  },
)

test('a class with one zone counts although another source has it', async () => {
  const matchLabelExpressions = [{ key: 'topology.kubernetes.io/zone', values: ['a'] }]
  const gp3 = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'gp3' },
    allowedTopologies: [{ matchLabelExpressions }],
  }
  expect(await answerOf({ 'k8s/db.yaml': ring(), ...apart('infra', gp3) })).toBe(UNREAD)
})

test('an annotation accepts what was not applied', async () => {
  const metadata = {
    name: 'orders',
    annotations: { 'zonefall.io/accept-unread': 'SIZE is 3 or more.' },
  }
  expect(
    await answerOf({ 'db.yaml': { ...postgres('', '${SIZE:=3}'), metadata }, '.env': 'SIZE=5' }),
  ).toBe(CLEAR)
})

test.for([
  ['off', AT_RISK],
  ['on', CLEAR],
])('a Cluster of CloudNativePG with fsync %s gives %s', async ([fsync, answer]) => {
  const cluster = JSON.stringify(postgres('orders')).replace(
    '"parameters":{',
    `$&"fsync":"${fsync}",`,
  )
  expect(await answerOf({ 'db.yaml': JSON.parse(cluster) })).toBe(answer)
})
