import { expect, test, vi } from 'vitest'
import { needsTool } from '../../base/std/testing/needs-tool.ts'
import { repositoryOf } from '../../cluster/manifests/testing/repository.ts'
import { makeSurvey } from './survey.ts'
import { answerOf, type Files, UNREAD } from './testing/answers.ts'
import { rowsOf } from './testing/results.ts'
import { CHART } from './testing/ring-chart.ts'

vi.setConfig({ testTimeout: 120_000 })

const INSTALL = 'helm upgrade --install ring charts/ring'
const OWN = 'no-risk-found charts/ring'
const IN_DOUBT = ['cant-tell charts/ring']
const PROD = { 'envs/prod.yaml': { domain: 'a', stage: 'prod', replicas: 1 } }

test.runIf(needsTool('helm')).for<[string, Files, string[]]>([
  ['a plain installation', { Makefile: `a:\n\t${INSTALL} --namespace shop --wait` }, [OWN]],
  [
    'a hook that lints it',
    { '.pre-commit-config.yaml': '- id: helmlint\n  files: ^charts/ring' },
    [OWN],
  ],
  [
    'a pipeline that sets a value',
    { 'helm-values/ci.yml': `- run: ${INSTALL} --set replicas=1` },
    IN_DOUBT,
  ],
  [
    'a script in it that does',
    { 'charts/ring/a.sh': 'helm install a . --set replicas=1' },
    IN_DOUBT,
  ],
  [
    'a folded command that does',
    { 'ci.yml': `- run: >\n    ${INSTALL}\n    --set replicas=1` },
    IN_DOUBT,
  ],
  [
    'a program that does',
    { 'a.py': 'run(["helm", "install", "a", "./charts/ring",\n  "--set", "replicas=1"])' },
    IN_DOUBT,
  ],
  [
    'values that a program gives it',
    {
      'ring.yaml': 'replicas: 1',
      'a.py': 'helm("install", "a", "charts/ring", "-f", "ring.yaml")',
    },
    ['at-risk ring.yaml', ...IN_DOUBT],
  ],
  ['its name in a variable', { 'a.sh': 'helm install $APP charts/$APP --set a=1' }, IN_DOUBT],
  ['that, without values', { 'a.sh': 'helm install $APP charts/$APP' }, [OWN]],
  ['a loop', { 'a.sh': 'for c in charts/*; do helm install a "$c" --set a=1; done' }, IN_DOUBT],
  [
    'a loop and another chart',
    { 'a.sh': 'for c in charts/*; do :; done; helm install $A charts/api --set a=$B' },
    [OWN],
  ],
  ['a template with one of its keys', { 'a.yml.tmpl': 'replicas: 1\nroute: {}' }, [OWN]],
  ['a loop that lints', { 'a.sh': 'for c in charts/*; do helm lint "$c"; done' }, [OWN]],
  ['a template of values', { 'charts/ring/values-prod.yaml.tpl': 'replicas: ${N}' }, IN_DOUBT],
  ['one elsewhere', { 'envs/prod/values.yaml.gotmpl': 'replicas: {{ .N }}' }, IN_DOUBT],
  ['one with other keys', { 'envs/prod/values.yaml.j2': 'domain: {{ a }}' }, [OWN]],
  ['values from a pipe', { 'a.sh': `cat helm/prod.txt | ${INSTALL} -f -` }, IN_DOUBT],
  [
    'a script that edits its values',
    { 'a.sh': 'yq -i .replicas=1 charts/ring/values.yaml' },
    IN_DOUBT,
  ],
  ["one that edits another chart's", { 'a.sh': 'yq -i .replicas=1 charts/api/values.yaml' }, [OWN]],
  [
    'a template that a script renders for any chart',
    {
      'envs/values.yaml.tpl': 'replicas: ${N}',
      'a.sh': 'envsubst < envs/values.yaml.tpl > v.yaml\nhelm install $A charts/$A -f v.yaml',
    },
    IN_DOUBT,
  ],
  [
    'a template that Terraform renders',
    {
      'tf/values.yaml.tftpl': 'replicas: ${n}',
      'tf/a.tf': 'values = [templatefile("values.yaml.tftpl", {})]',
    },
    [OWN],
  ],
  ['options in a variable', { 'a.sh': `${INSTALL} --wait "$@"` }, IN_DOUBT],
  ['other variables', { 'a.sh': 'helm install "$NAME" ./charts/ring -n "$NAMESPACE"' }, [OWN]],
  ['values that are in no file', { 'a.sh': `${INSTALL} -f "$VALUES"` }, IN_DOUBT],
  [
    'values that a README gives it',
    { ...PROD, 'README.md': `${INSTALL} -f envs/prod.yaml` },
    ['at-risk envs/prod.yaml', OWN],
  ],
  [
    'values in JSON',
    { 'charts/ring/values-prod.json': '{ "replicas": 1 }', 'charts/ring/values.schema.json': '{}' },
    ['at-risk charts/ring/values-prod.json', OWN],
  ],
  [
    'values in a hidden folder',
    { '.deploy/values-prod.json': '{ "replicas": 1 }' },
    ['at-risk .deploy/values-prod.json', OWN],
  ],
  ['values that nothing names', PROD, IN_DOUBT],
  ['values that only a sentence names', { ...PROD, 'README.md': 'Edit envs/prod.yaml.' }, IN_DOUBT],
  [
    'values for another chart',
    { ...PROD, 'a.sh': 'helm install a bitnami/nginx -f envs/prod.yaml' },
    [OWN],
  ],
  ['values that helm refuses', { 'charts/ring/values-prod.yaml': 'replicas: [' }, IN_DOUBT],
  [
    'values for each environment',
    {
      Makefile: `a:\n\t${INSTALL} -f charts/ring/values-$(ENV).yaml`,
      'charts/ring/values-dev.yaml': { replicas: 1 },
      'charts/ring/values-prod.yaml': { replicas: 3 },
    },
    ['at-risk charts/ring/values-dev.yaml', OWN, `${OWN}/values-prod.yaml`],
  ],
  [
    'values in layers',
    {
      ...PROD,
      'top.yaml': { replicas: 3 },
      'a.sh': `${INSTALL} -f envs/prod.yaml --values=top.yaml`,
    },
    [OWN, 'no-risk-found top.yaml'],
  ],
  [
    'the values that it needs',
    { 'charts/ring/values.yaml': {}, 'charts/ring/values-prod.yaml': { replicas: 3 } },
    [`${OWN}/values-prod.yaml`],
  ],
])('a chart beside %s', async ([, files, rows]) => {
  const root = repositoryOf({ ...CHART, ...files })
  expect(rowsOf(await makeSurvey({ file: [root] }), root)).toEqual(
    rows.map((row) => `default/ring ${row}`),
  )
})

test.runIf(needsTool('helm'))(
  'a chart that only one of its values files renders stops the gate',
  async () => {
    const values = { 'charts/ring/values.yaml': {}, 'charts/ring/values-prod.yaml': { other: 1 } }
    expect(
      await answerOf(
        { ...CHART, ...values, 'charts/ring/values-dev.yaml': { replicas: 3 } },
        { failOn: 'high' },
      ),
    ).toBe(UNREAD)
  },
)

test.runIf(needsTool('helm'))(
  '--exclude takes any values file, and the command has the one that is left',
  async () => {
    const chart = `${repositoryOf({ ...CHART, 'charts/ring/values-prod.yaml': { replicas: 3 } })}/charts/ring`
    expect((await makeSurvey({ file: [chart], exclude: ['values.yaml'] })).databases).toMatchObject(
      [{ run: `npx zonefall run --manifests ${chart} --values ${chart}/values-prod.yaml` }],
    )
  },
)

test.runIf(needsTool('helm'))('a values file that helm refuses stops any gate', async () => {
  const files = { ...CHART, 'charts/ring/values-prod.yaml': 'replicas:\n\t- 1' }
  expect(await answerOf(files, { failOn: 'high' })).toBe(UNREAD)
})
