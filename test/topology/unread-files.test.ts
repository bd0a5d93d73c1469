import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { stringify } from 'yaml'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { needsTool } from '../../lib/base/std/testing/needs-tool.ts'
import type { Survey } from '../../lib/cli/survey/survey-result.ts'
import type { Files } from '../../lib/cli/survey/testing/answers.ts'
import { surveyOf } from '../../lib/cli/survey/testing/of-repository.ts'
import { exitCodeOf } from '../../lib/cli/survey/testing/results.ts'
import { surveyText } from '../../lib/cli/survey/text.ts'
import { SHIPPED } from './results.ts'
import { env, servers } from './small-databases.ts'

vi.setConfig({ testTimeout: 120_000 })

const textOf = (pattern: string): string =>
  globSync(pattern, { cwd: INSTALL_ROOT })
    .toSorted()
    .map((file) => readFileSync(join(INSTALL_ROOT, file), 'utf8'))
    .join('\n---\n')

/** Only all manifests together show that these three servers don't replicate. */
const UNREPLICATED = servers('mariadb:11.8', { env: env({ MARIADB_ROOT_PASSWORD: 'example' }) })
  .map((one) => stringify(one, { aliasDuplicateObjects: false }))
  .join('---\n')

const FIXTURES: readonly (readonly [name: string, text: string])[] = [
  ['servers that do not replicate', UNREPLICATED],
  ...[...SHIPPED, ...globSync('test/verdicts/cases/*', { cwd: INSTALL_ROOT }).toSorted()].map(
    (folder) => [folder, textOf(`${folder}/*.yaml`)] as const,
  ),
]

const FLUX = {
  apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
  kind: 'Kustomization',
  metadata: { name: 'db' },
  spec: { path: './db', sourceRef: { kind: 'GitRepository', name: 'flux-system' } },
}
const SOPS = { mac: 'ENC[AES256_GCM,data:a]', version: '3.9.0' }
const named = (apiVersion: string, kind: string, more: object): object => ({
  apiVersion,
  kind,
  metadata: { name: 'other' },
  ...more,
})

/** The survey can't read these, or doesn't apply them. The database is in the folder `db`. */
const UNREAD_FILES: readonly Files[] = [
  { Makefile: 'deploy:\n\thelm upgrade --install db db' },
  { '.github/workflows/deploy.yml': 'run: helm upgrade db db --set replicas=5' },
  { 'helmfile.yaml': 'releases:\n- name: db\n  chart: ./db' },
  { 'db/values-prod.yaml': 'replicas: 5' },
  { 'db/values-broken.yaml': 'replicas: [' },
  { 'infra/nodes.tf': 'resource "aws_eks_node_group" "main" {}' },
  { 'infra/nodes.yaml': named('kops.k8s.io/v1alpha2', 'InstanceGroup', { spec: {} }) },
  { 'infra/db.tf': 'resource "helm_release" "db" {\n chart = "../db" # mariadb\n}' },
  { 'scale.sh': 'kubectl scale statefulset mariadb --replicas 5' },
  { '.sourceignore': 'db.yaml' },
  { 'db/.argocd-source.yaml': { helm: {} } },
  { 'db/more.yaml.j2': 'kind: StatefulSet\nmetadata: {{ metadata }}' },
  { 'db/locked.yaml': Buffer.from('\0GITCRYPT\0abc') },
  { 'db/broken.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: [' },
  { 'db/wrong-type.yaml': named('v1', 'Service', { spec: { ports: 'all' } }) },
  { 'db/wrong-kind.yaml': named('v1', 'pod', { spec: { containers: [] } }) },
  { 'db/secret.yaml': named('v1', 'Secret', { data: { a: SOPS.mac }, sops: SOPS }) },
  { 'db/settings.yaml': named('v1', 'ConfigMap', { data: { a: SOPS.mac }, sops: SOPS }) },
  { 'db/hidden.yaml': named(SOPS.mac, SOPS.mac, { sops: SOPS }) },
]

/** Each gives a repository with these manifests. */
const LAYOUTS = {
  'plain files': (text: string): Files => ({ 'db/db.yaml': text }),
  'a folder of Flux': (text: string): Files => ({ 'db/db.yaml': text, 'clusters/sync.yaml': FLUX }),
  'a chart': (text: string): Files => ({
    'db/Chart.yaml': { apiVersion: 'v2', name: 'db', version: '1.0.0' },
    'db/values.yaml': { replicas: 3 },
    'db/templates/db.yaml': text.replaceAll('{{', '{{ "{{" }}'),
  }),
}

const risksIn = ({ databases }: Survey): string[] =>
  databases.flatMap(({ name, risks }) =>
    risks.map(({ id, severity }) => `${name}: ${severity} ${id}`),
  )

/** For each set of unread files that takes something away, their names and the risks that are gone. */
async function lostRisks(files: Files, sets: readonly (readonly Files[])[]): Promise<string[][]> {
  const before = risksIn(await surveyOf(files))
  const lost = []
  for (const set of sets) {
    const added = set.flatMap((one) => Object.entries(one))
    const after = risksIn(await surveyOf({ ...files, ...Object.fromEntries(added) }))
    const gone = before.filter((risk) => !after.includes(risk))
    if (gone.length > 0) lost.push([...added.map(([path]) => path), ...gone])
  }
  return lost
}

for (const [title, layOut] of Object.entries(LAYOUTS)) {
  const canRun = title !== 'a chart' || needsTool('helm')

  test.runIf(canRun)(`no unread file hides that nothing replicates in ${title}`, async () => {
    const repository = layOut(UNREPLICATED)
    expect(risksIn(await surveyOf(repository))).toContain('db: high no-replication')
    const each = UNREAD_FILES.map((one) => [one])
    expect(await lostRisks(repository, each)).toEqual([])
  })

  test.runIf(canRun).for(FIXTURES.map(([name, text], seed) => ({ name, text, seed })))(
    `unread files take no risk away from $name in ${title}`,
    async ({ text, seed }) => {
      const some = await fc.sample(fc.subarray([...UNREAD_FILES], { minLength: 1 }), {
        seed,
        numRuns: 1,
      })
      expect(await lostRisks(layOut(text), [...some, UNREAD_FILES])).toEqual([])
    },
  )
}

test.runIf(needsTool('helm'))('a risk fails the gate, and the unread file is named', async () => {
  const survey = await surveyOf({ ...LAYOUTS['a chart'](UNREPLICATED), ...UNREAD_FILES[1] })
  expect(exitCodeOf(survey)).toBe(1)
  expect(surveyText(survey, { verbose: true })).toMatch(
    /at risk: no-replication[^]*deploy\.yml\s+may\s+change/,
  )
})
