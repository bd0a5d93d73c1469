import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { XMLParser } from 'fast-xml-parser'
import { afterAll, expect, test } from 'vitest'
import {
  nodes,
  stateless,
  type TestObject,
  workload,
} from '../../discovery/survey/testing/objects.ts'
import { planRisks } from '../../runner/plan/risks.ts'
import { checkGate } from './gate.ts'
import { failingRisks, surveyJunit } from './reports.ts'
import { surveySarif } from './sarif.ts'
import { surveyText } from './text.ts'
import { makeSurvey } from './survey.ts'

const dir = mkdtempSync(join(tmpdir(), 'zonefall-survey-'))
afterAll(() => rmSync(dir, { recursive: true }))
const file = join(dir, 'my db.yaml')

const yamlOf = (...objects: TestObject[][]): string =>
  objects
    .flat()
    .map((one) => `---\n${JSON.stringify(one)}\n`)
    .join('')
function surveyOf(...objects: TestObject[][]) {
  writeFileSync(file, yamlOf(...objects))
  return makeSurvey({ file: [file] })
}
const single = (annotations = {}) => workload('db', 'postgres', 'a1', { annotations }).slice(0, 1)
const command = (input: string, ...args: string[]) =>
  spawnSync(process.execPath, [join(import.meta.dirname, '../main.ts'), 'survey', ...args], {
    input,
    cwd: dir,
    encoding: 'utf8',
    timeout: 50_000,
  })

test('--fail-on fails the command, and the reports name file and line', { timeout: 60_000 }, () => {
  writeFileSync(file, yamlOf(single()))
  const { status, stdout } = command(
    '',
    '-f',
    'my db.yaml',
    '--fail-on',
    'high',
    '--sarif',
    'out/sarif',
    '--junit',
    'out/xml',
  )
  expect(status).toBe(1)
  expect(stdout).toContain("npx zonefall run --manifests 'my db.yaml'")
  expect(JSON.parse(readFileSync(join(dir, 'out/sarif'), 'utf8')).runs[0].results).toMatchObject([
    {
      ruleId: 'single-pod',
      level: 'error',
      locations: [
        {
          physicalLocation: { artifactLocation: { uri: 'my%20db.yaml' }, region: { startLine: 2 } },
        },
      ],
    },
  ])
  expect(readFileSync(join(dir, 'out/xml'), 'utf8')).toMatch(
    /<failure .*type="single-pod">.*my db\.yaml:2/,
  )
})

test('SARIF gives each risk of a cluster a path and an identity of its own', async () => {
  const pods = ['x', 'y'].map((name) => workload(name, 'postgres', 'a1'))
  const ofFile = await surveyOf(nodes(), ...pods)
  const survey = { ...ofFile, databases: ofFile.databases.map((one) => ({ ...one, origins: {} })) }
  const notices: string[] = []
  const resultsOf = (location?: string) =>
    JSON.parse(
      surveySarif(survey, { location, warn: (notice) => notices.push(notice) }),
    ).runs[0].results.filter(({ ruleId }: { ruleId: string }) => ruleId === 'single-pod')
  const [x, y] = resultsOf(file)
  expect(x.locations[0].physicalLocation).toEqual(y.locations[0].physicalLocation)
  expect(x.partialFingerprints).not.toEqual(y.partialFingerprints)
  expect(notices).toEqual([])
  expect(resultsOf()[0].locations[0].physicalLocation).toEqual({
    artifactLocation: { uri: 'cluster/StatefulSet/shop/x' },
    region: { startLine: 1 },
  })
  expect(notices[0]).toContain('--sarif-location')
})

test('SARIF names the given file for stdin, and the target of a link', { timeout: 120_000 }, () => {
  const placeOf = (...args: string[]) => {
    const { status, stderr } = command(yamlOf(single()), '--sarif', 'sarif', '-f', ...args)
    const [result] = JSON.parse(readFileSync(join(dir, 'sarif'), 'utf8')).runs[0].results
    const { artifactLocation, region } = result.locations[0].physicalLocation
    return [status, artifactLocation.uri, region.startLine, stderr.includes('--sarif-location')]
  }
  writeFileSync(file, yamlOf(single()))
  symlinkSync(file, join(dir, 'link.yaml'))
  expect(placeOf('-')).toEqual([0, 'stdin', 2, true])
  expect(placeOf('-', '--sarif-location', file)).toEqual([0, 'my%20db.yaml', 1, false])
  expect(placeOf('link.yaml')).toEqual([0, 'my%20db.yaml', 2, false])
  expect(command('', '-f', file, '--sarif', 'sarif', '--sarif-location', 'no')).toMatchObject({
    status: 3,
    stderr: expect.stringContaining('no is not a file'),
  })
})

test('a gate does not pass because its namespace is misspelled', async () => {
  writeFileSync(file, yamlOf(workload('db', 'postgres', 'a1'), nodes()))
  const survey = await makeSurvey({ file: [file], namespace: 'shpo' })
  expect(() => checkGate(survey, { failOn: 'high' })).toThrow('it checked no database')
  expect(checkGate(survey, {})).toMatchObject({ exitCode: 0 })
})

test(
  'without --fail-on a risk leaves the exit code 0, but an empty stdin is an error',
  { timeout: 60_000 },
  () => {
    expect(command(yamlOf(single()), '-f', '-')).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/^stdin: 1 at risk/),
    })
    expect(command('', '-f', '-')).toMatchObject({ status: 3, stdout: '' })
  },
)

test('an annotation accepts a risk only with a reason, which stays text', async () => {
  const reason = 'a <cache> & "no more" ]]>'
  const survey = await surveyOf(single({ 'zonefall.io/accept-single-pod': reason }))
  expect(survey.databases.flatMap((one) => failingRisks(one, 'low'))).toEqual([])
  expect(surveyText(survey)).toContain('at risk: accepted')
  expect(surveyText(survey)).toContain('1 at risk (1 accepted)')
  expect(JSON.parse(surveySarif(survey)).runs[0]).toMatchObject({
    results: [],
    properties: { acceptedRisks: [{ ruleId: 'single-pod', justification: reason }] },
  })
  expect(new XMLParser().parse(surveyJunit(survey)).testsuites.testsuite.testcase).toEqual({
    skipped: '',
    'system-out': expect.stringContaining(reason),
  })
  const { databases } = await surveyOf(single({ 'zonefall.io/accept-single-pod': ' ' }))
  expect(databases.flatMap((one) => failingRisks(one, 'high'))).toHaveLength(1)
})

test('a gate counts its severity and the higher ones, and plan has the same risks', async () => {
  const { databases } = await surveyOf(workload('db', 'etcd', 'a b c').slice(0, 1))
  const counts = (['high', 'medium', 'low'] as const).map(
    (severity) => databases.flatMap((one) => failingRisks(one, severity)).length,
  )
  expect(counts).toEqual([0, 1, 2])
  expect((await planRisks({ mysql: file }, undefined)).risks).toMatchObject(
    databases.flatMap(({ risks }) => risks),
  )
})

test('many databases fit on a screen, with the worst first and the notes counted', async () => {
  const healthy = Array.from({ length: 20 }, (_, index) =>
    workload(`db${index}`, 'etcd', 'a1 b1 c1'),
  )
  const survey = await surveyOf(
    nodes(),
    ...healthy,
    workload('x', 'own', 'a1 b1'),
    workload('z', 'etcd', 'a1 a2 b1'),
  )
  const text = surveyText(survey)
  expect(text.split('\n').slice(2, 6)).toEqual([
    'database   system  a    b  c  result',
    'shop/z     etcd    2 !  1  -  at risk: majority-in-one-zone',
    'shop/db0   etcd    1    1  1  no risk found',
    'shop/db1   etcd    1    1  1  no risk found',
  ])
  expect(text).toMatch(/\nRisks\n.*\nNo risk found\n.*\nOther workloads\n.*shop\/x.*\d+ notes\.$/s)
  expect(text.split('\n').length).toBeLessThan(50)
  expect(surveyText(survey, { verbose: true }).match(/ {2}no risk found$/gm)).toHaveLength(20)
})

test('a risk of several databases is told once', async () => {
  const survey = await surveyOf(
    nodes(),
    workload('x', 'etcd', 'a1 b1 c1'),
    workload('y', 'etcd', 'a1 b1 c1'),
    stateless('coredns', 'coredns', 'a1', { namespace: 'kube-system' }),
  )
  expect(surveyText(survey)).toContain('high  dns-in-one-zone  shop/x, shop/y')
})

test('manifests without a database say what would count as one', async () => {
  expect(surveyText(await surveyOf(stateless('db', 'redis', 'a')), {})).toContain('Known servers')
})

test('an invalid object in stdin is an error beside a valid one', { timeout: 60_000 }, () => {
  const invalid = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'x' },
    spec: { replicas: 'three' },
  }
  expect(command(`${yamlOf(single())}---\n${JSON.stringify(invalid)}`, '-f', '-')).toMatchObject({
    status: 3,
    stdout: expect.stringMatching(/^stdin: 1 at risk/),
  })
})
