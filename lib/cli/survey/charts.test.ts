import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { stringify } from 'yaml'
import { checkGate } from './gate.ts'
import { repositoryOf } from '../../cluster/manifests/testing/repository.ts'
import { makeSurvey } from './survey.ts'
import { exitCodeOf, MAY_BE_EMPTY, postgres, rowsOf } from './testing/results.ts'
import { surveyText } from './text.ts'
import { needsTool } from '../../base/std/testing/needs-tool.ts'

vi.setConfig({ testTimeout: 120_000 })
afterEach(() => vi.unstubAllEnvs())

const objectOf = (apiVersion: string, kind: string, spec: object, name = 'orders') => ({
  apiVersion,
  kind,
  metadata: { name, namespace: 'shop' },
  spec,
})
const helmRelease = (chart: string, values?: object, kind = 'HelmRepository') =>
  objectOf('helm.toolkit.fluxcd.io/v2', 'HelmRelease', {
    chart: { spec: { chart, version: '1.0.0', sourceRef: { kind, name: 'charts' } } },
    values,
  })
const URL = 'https://charts.example.com'
const application = (chart: string) => ({
  destination: { namespace: 'shop' },
  source: { repoURL: URL, chart, targetRevision: '1.0.0' },
})
const HELM = `--repo ${URL} --version 1.0.0 --namespace shop`

test.each([
  [
    'a HelmRelease',
    {
      'a.yaml': helmRelease('postgresql-ha', { a: 1 }),
      'b/c.yaml': objectOf('source.toolkit.fluxcd.io/v1', 'HelmRepository', { url: URL }, 'charts'),
    },
    'PostgreSQL',
    `a.yaml | helm template orders postgresql-ha ${HELM} --values -`,
  ],
  [
    'a HelmRelease from a registry',
    {
      'a.yaml': [
        objectOf('helm.toolkit.fluxcd.io/v2', 'HelmRelease', {
          chartRef: { kind: 'OCIRepository', name: 'x' },
        }),
        objectOf(
          'source.toolkit.fluxcd.io/v1',
          'OCIRepository',
          { url: 'oci://example.com/valkey', ref: { tag: '2.0.0' } },
          'x',
        ),
      ],
    },
    'Valkey',
    'helm template orders oci://example.com/valkey --version 2.0.0',
  ],
  [
    'a subchart',
    { 'a.yaml': helmRelease('shop', { mariadb: { enabled: true } }) },
    'MariaDB',
    'helm template orders shop',
  ],
  [
    'an Application',
    { 'a.yaml': objectOf('argoproj.io/v1alpha1', 'Application', application('redis')) },
    'Redis',
    `helm template orders redis ${HELM}`,
  ],
  [
    'an ApplicationSet',
    {
      'a.yaml': objectOf('argoproj.io/v1alpha1', 'ApplicationSet', {
        generators: [{ list: { elements: [{ chart: 'mongodb' }, { chart: 'nginx' }] } }],
        template: { metadata: { name: 'orders' }, spec: application('{{ .chart }}') },
      }),
    },
    'MongoDB',
    `helm template orders mongodb ${HELM}`,
  ],
  [
    'a HelmChart of k3s',
    {
      'a.yaml': objectOf('helm.cattle.io/v1', 'HelmChart', {
        chart: 'mysql',
        repo: URL,
        version: '1.0.0',
      }),
    },
    'MySQL',
    `helm template orders mysql ${HELM}`,
  ],
  [
    'a helmfile',
    {
      'helmfile.yaml.gotmpl':
        'releases:\n{{ if .Values.x }}\n- name: orders\n  namespace: shop\n  chart: x/cassandra\n  version: {{ .Values.v }}\n{{ end }}\n',
    },
    'Cassandra',
    '--selector name=orders template',
  ],
  [
    'helmCharts',
    {
      'a/kustomization.yaml': {
        namespace: 'shop',
        helmCharts: [{ name: 'etcd', releaseName: 'orders', repo: URL }],
      },
    },
    'etcd',
    'kubectl kustomize --enable-helm',
  ],
])(
  "%s of a database is can't tell, with its command, and alone passes no gate",
  async (_, files, system, command) => {
    const survey = await makeSurvey({ file: [repositoryOf(files)] })
    expect(survey.databases).toMatchObject([
      { namespace: 'shop', name: 'orders', system, result: 'cant-tell' },
    ])
    expect(surveyText(survey)).toContain(command)
    expect([exitCodeOf(survey), exitCodeOf(survey, {})]).toEqual([3, 0])
  },
)

test('an unrendered database fails a gate that checked another, unless it is excluded', async () => {
  const root = repositoryOf({ 'a.yaml': helmRelease('redis'), 'b.yaml': postgres('billing') })
  const survey = await makeSurvey({ file: [root] })
  expect(() => checkGate(survey, { failOn: 'high' })).toThrow(
    expect.objectContaining({
      message: expect.stringContaining('shop/orders'),
      hint: expect.stringMatching(/zonefall\.io\/accept-unread: REASON.*--exclude/),
    }),
  )
  expect(exitCodeOf(await makeSurvey({ file: [root], exclude: ['a.yaml'] }))).toBe(0)
})

test.each([{}, ...(needsTool('kubectl') ? [{ namePrefix: 'x-' }] : [])])(
  '--exclude leaves out a release that the named kustomization lists (%j)',
  async (changes) => {
    const root = repositoryOf({
      'kustomization.yaml': { resources: ['a.yaml', 'b.yaml'], ...changes },
      'a.yaml': helmRelease('redis'),
      'b.yaml': postgres('billing'),
    })
    expect(exitCodeOf(await makeSurvey({ file: [root] }))).toBe(3)
    expect(exitCodeOf(await makeSurvey({ file: [root], exclude: ['a.yaml'] }))).toBe(0)
  },
)

test.each([
  ['Only a cache.', 0],
  [' ', 3],
])('accept-unread with the reason "%s" gives exit code %i', async (reason, exitCode) => {
  const metadata = { name: 'orders', annotations: { 'zonefall.io/accept-unread': reason } }
  for (const files of [
    { 'a.yaml': { ...helmRelease('redis'), metadata } },
    { 'a/kustomization.yaml': { metadata, helmCharts: [{ name: 'etcd', repo: URL }] } },
  ]) {
    const survey = await makeSurvey({ file: [repositoryOf(files)] })
    expect(survey.databases).toMatchObject([{ result: 'cant-tell' }])
    expect(exitCodeOf(survey)).toBe(exitCode)
  }
})

test('--fail-on-unread fails for a template beside a database that was read', async () => {
  const root = repositoryOf({ 'a.yaml.j2': 'kind: StatefulSet', 'b.yaml': postgres('billing') })
  const survey = await makeSurvey({ file: [root] })
  expect([exitCodeOf(survey), exitCodeOf(survey, { failOnUnread: true })]).toEqual([0, 3])
})

test.each([
  helmRelease('mariadb-operator'),
  helmRelease('cluster'),
  helmRelease('shop', { postgresql: { enabled: false, image: 'postgres' } }),
])('the release of another chart is only named', async (release) => {
  const survey = await makeSurvey({ file: [repositoryOf({ 'a.yaml': release })] })
  expect(survey).toMatchObject({ databases: [], leftOut: [{ kind: 'release' }] })
  expect([exitCodeOf(survey), exitCodeOf(survey, MAY_BE_EMPTY)]).toEqual([3, 0])
})

const CHART = {
  'chart/Chart.yaml': { apiVersion: 'v2', name: 'postgresql', version: '1.0.0' },
  'chart/values.yaml': { count: 3 },
  'chart/templates/db.yaml': stringify(postgres('orders', 'COUNT')).replace(
    'COUNT',
    '{{ .Values.count }}',
  ),
}

test.runIf(needsTool('helm'))(
  'a chart is rendered with its own values, with --values, or with those of its release',
  async () => {
    const root = repositoryOf({ ...CHART, 'small.yaml': { count: 1 } })
    expect(rowsOf(await makeSurvey({ file: [root] }), root)).toEqual([
      'default/orders at-risk small.yaml',
      'default/orders no-risk-found chart',
    ])
    const [chart, values] = [join(root, 'chart'), join(root, 'small.yaml')]
    expect((await makeSurvey({ file: [chart], values: [values] })).databases).toMatchObject([
      {
        result: 'at-risk',
        origin: `${chart}/templates/db.yaml:1`,
        run: `npx zonefall run --manifests ${chart} --values ${values}`,
        recheck: `npx zonefall survey -f ${chart} --values ${values} --verbose`,
      },
    ])
    const other = repositoryOf({
      ...CHART,
      'a.yaml': helmRelease('./chart', { count: 1 }, 'GitRepository'),
    })
    expect(rowsOf(await makeSurvey({ file: [other] }), other)).toEqual([
      'shop/orders at-risk chart',
    ])
  },
)

test("without helm, the chart of a database is can't tell, and no gate passes", async () => {
  const root = repositoryOf({ ...CHART, 'db.yaml': postgres('billing') })
  vi.stubEnv('PATH', root)
  const survey = await makeSurvey({ file: [root] })
  expect(rowsOf(survey, root)).toEqual([
    'default/billing no-risk-found .',
    'default/postgresql cant-tell chart',
  ])
  expect(exitCodeOf(survey)).toBe(3)
  expect(exitCodeOf(await makeSurvey({ file: [join(root, 'chart')] }), {})).toBe(3)
})
