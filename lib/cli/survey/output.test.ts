import { expect, onTestFinished, test, vi } from 'vitest'
import { ring, workload } from '../../../test/benches/team-repository.ts'
import { repositoryOf } from '../../cluster/manifests/testing/repository.ts'
import { checkGate } from './gate.ts'
import { makeSurvey } from './survey.ts'
import type { Files } from './testing/answers.ts'
import { surveyOf } from './testing/of-repository.ts'
import { exitCodeOf, MAY_BE_EMPTY, postgres } from './testing/results.ts'
import { surveyText } from './text.ts'

const API = { 'app/api.yaml': workload('Deployment', 'api', { image: 'example.com/api' }) }
const TERRAFORM = { 'main.tf': 'resource "helm_release" "orders" { chart = "cassandra" }' }
const GRAPH = {
  apiVersion: 'database.arangodb.com/v1',
  kind: 'ArangoDeployment',
  metadata: { name: 'graph' },
}

test.for<[string, Files]>([
  ['db/values.yaml', { ...API, 'db/values.yaml': { image: { repository: 'bitnami/mysql' } } }],
  ['README.md', { ...API, 'README.md': 'helm install orders bitnami/mysql' }],
  ['db.yaml', { 'db.yaml': GRAPH }],
  ['main.tf', TERRAFORM],
])(
  'a gate without a database fails and names %s, unless that is allowed',
  async ([path, files]) => {
    const file = [repositoryOf(files)]
    await expect(
      makeSurvey({ file }).then((one) => checkGate(one, { failOn: 'high' })),
    ).rejects.toMatchObject({
      hint: expect.stringContaining(`mention a database: ${file[0]}/${path}.`),
    })
    expect(exitCodeOf(await makeSurvey({ file, ...MAY_BE_EMPTY }), MAY_BE_EMPTY)).toBe(0)
  },
)

const unspread = (name: string, image: string): object => {
  const set = JSON.stringify(workload('StatefulSet', name, { image }))
  return JSON.parse(set.replace('"selector"', '"replicas":3,"selector"'))
}
const KINDS = {
  sound: (name: string) => ring({ name }),
  single: (name: string) => postgres(name, 1),
  unspread: (name: string) => unspread(name, 'cassandra:5.0'),
  unreplicated: (name: string) => unspread(name, 'mariadb:11.8'),
  'in doubt': (name: string) => postgres(name, 3, { storage: { storageClass: '${CLASS}' } }),
}
const NOISE = {
  ...TERRAFORM,
  'a.yaml.j2': 'kind: StatefulSet',
  'grafana/a.yaml': workload('StatefulSet', 'grafana', { image: 'grafana/grafana' }),
}
const PAIRS = Object.entries(KINDS).flatMap(([first, a], at, all) =>
  all.slice(at).map(([second, b]) => ({ first, second, a, b })),
)

test.for(PAIRS)(
  'two databases fit in 30 lines with the gate: $first and $second',
  async ({ a, b }) => {
    const survey = await surveyOf({ 'x/db.yaml': a('one'), 'y/db.yaml': b('two'), ...NOISE })
    const text = surveyText(survey)
    expect(text.split('\n').length + 2).toBeLessThanOrEqual(30)
    expect(text).not.toMatch(/main\.tf|grafana/)
    expect(text).toMatch(/1 other workload,? and 2 parts that were left out\.$/)
  },
)

test('the commands have the order of the table, and a database has one result', async () => {
  const files = {
    'x/db.yaml': ring({ name: 'a' }),
    'y/db.yaml': ring({ replicas: 1 }),
    'a.sh': 'kubectl scale sts ring',
  }
  const text = surveyText(await surveyOf(files))
  expect(text.match(/^ *default\/\w+(?= {2}|:$)/gm)?.map((one) => one.trim())).toEqual([
    'default/ring',
    'default/a',
    'default/ring',
    'default/a',
  ])
  expect(text).not.toContain("Can't tell")
})

test("only a remark on a database's folder is printed, and the others are counted", async () => {
  const printed = vi.spyOn(console, 'error').mockReturnValue()
  onTestFinished(() => printed.mockRestore())
  const twice = 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: NAME }\ndata: { a: b, a: c }'
  const survey = await surveyOf({
    'db/db.yaml': ring(),
    'db/a.yaml': twice.replace('NAME', 'a'),
    'jobs/b.yaml': twice.replace('NAME', 'b'),
  })
  expect(printed.mock.calls).toEqual([[expect.stringContaining('db/a.yaml:4')]])
  expect(surveyText(survey)).toMatch(/ 1 note\.$/)
})
