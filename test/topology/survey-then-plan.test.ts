import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { messageOf } from '../../lib/base/std/message-of.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { makeSurvey } from '../../lib/cli/survey/survey.ts'
import { surveyText } from '../../lib/cli/survey/text.ts'
import type { ManifestObject } from '../../lib/cluster/manifests/manifest-object.ts'
import { loadManifests } from '../../lib/cluster/manifests/manifests.ts'
import { inventoryOf } from '../../lib/discovery/recognition/inventory.ts'
import { recognize, refuseUnfit, workloadOf } from '../../lib/discovery/recognition/recognize.ts'
import { servers } from '../../lib/discovery/recognition/testing/objects.ts'

const folder = mkdtempSync(join(tmpdir(), 'zonefall-survey-then-plan-'))
afterAll(() => rmSync(folder, { recursive: true }))

function written(name: string, objects: readonly ManifestObject[]): string {
  const path = join(folder, `${name}.yaml`)
  writeFileSync(path, objects.map(({ object }) => JSON.stringify(object)).join('\n---\n'))
  return path
}

/** The StatefulSets that `plan` takes, or its refusal. */
async function planned(path: string): Promise<{ sets?: string[]; refusal?: string }> {
  try {
    const inventory = inventoryOf(await loadManifests(path))
    const facts = recognize(inventory)
    const workload = workloadOf(inventory, facts)
    refuseUnfit(workload, facts)
    return { sets: workload.sets.map(({ statefulSet }) => statefulSet) }
  } catch (error) {
    return { refusal: messageOf(error) }
  }
}

const FILES = globSync(
  '{manifests,examples/{deploy,etcd,shop},test/verdicts/cases,lib/**/testing}/**/*.yaml',
  { cwd: INSTALL_ROOT },
)
const ALL = [...new Set(FILES.map((file) => (/\/\d\d-[^/]*$/.test(file) ? dirname(file) : file)))]

test('plan takes all manifests of the repository for which survey prints a command without an obstacle', async () => {
  const commands = []
  for (const name of ALL) {
    const path = join(INSTALL_ROOT, name)
    const { databases } = await makeSurvey({ file: [path] })
    const ready = databases.find(({ run, obstacle }) => run?.endsWith(path) && !obstacle)
    if (ready) commands.push({ name, ...(await planned(path)) })
  }
  expect(commands.filter(({ refusal }) => refusal)).toEqual([])
  expect(commands.length).toBeGreaterThan(30)
}, 300_000)

const JOIN = `[mysql, -e, "CHANGE REPLICATION SOURCE TO SOURCE_HOST='shop-source'"]`

test.for([
  ['hook', { container: `lifecycle: { postStart: { exec: { command: ${JOIN} } } }` }],
  ['init', { pod: `initContainers: [{ name: join, image: tools, command: ${JOIN} }]` }],
] as const)('replicas that name their primary in a %s follow it', async ([name, options]) => {
  const path = written(name, [
    ...servers('mysql:8.4', 3306, { name: 'shop-replicas', replicas: 2, ...options }),
    ...servers('mysql:8.4', 3306, { name: 'shop-source', replicas: 1 }),
  ])
  const { databases } = await makeSurvey({ file: [path] })
  expect(databases.map(({ risks, obstacle }) => [risks[0]?.id, obstacle])).toEqual([
    ['no-failover', undefined],
  ])
  expect(await planned(path)).toEqual({ sets: ['shop-source', 'shop-replicas'] })
})

test('StatefulSets that survey joins are one database for plan, also if none names another', async () => {
  const sets = ['db-primary', 'db-read'].flatMap((name) => servers('postgres:17', 5432, { name }))
  expect(await planned(written('joined', sets))).toEqual({ sets: ['db-primary', 'db-read'] })
})

const SEEDS = { container: 'env: [{ name: CASSANDRA_SEEDS, value: db-0.db }]' }

test.for(['apps/v1beta1', 'apps/v1beta2'])('%s gets one sentence from both', async (apiVersion) => {
  const ring = servers('cassandra:5.0', 9042, SEEDS)
  Object.assign(ring[0]!.object, { apiVersion })
  const path = written('old', ring)
  const sentence = `${path}:1: StatefulSet db has the API version ${apiVersion}, which Kubernetes has removed. Write apps/v1, which also needs spec.selector.`
  expect(await planned(path)).toEqual({ refusal: sentence })
  const { databases } = await makeSurvey({ file: [path] })
  expect(databases).toMatchObject([{ replicas: 3, obstacle: sentence }])
})

test.for([
  ['PodDisruptionBudget', 'policy/v1beta1', 'policy/v1'],
  ['CronJob', 'batch/v1beta1', 'batch/v1'],
  ['HorizontalPodAutoscaler', 'autoscaling/v2beta2', 'autoscaling/v2'],
  ['RoleBinding', 'rbac.authorization.k8s.io/v1beta1', 'rbac.authorization.k8s.io/v1'],
])('so does a %s of %s', async ([kind = '', apiVersion = '', current]) => {
  const [old] = servers('cassandra:5.0', 9042, SEEDS)
  Object.assign(old!.object, { apiVersion, kind, spec: {} })
  const path = written(kind, [old!, ...servers('cassandra:5.0', 9042, SEEDS)])
  const sentence = `${path}:1: ${kind} db has the API version ${apiVersion}, which Kubernetes has removed. Write ${current}.`
  expect(await planned(path)).toEqual({ refusal: sentence })
  expect((await makeSurvey({ file: [path] })).databases).toMatchObject([{ obstacle: sentence }])
})

test('survey prints the obstacle below the command, and a doubt beside a high risk', async () => {
  const path = written(
    'alone',
    servers('cassandra:5.0', 9042, { ...SEEDS, replicas: 6 }).slice(0, 1),
  )
  const text = surveyText(await makeSurvey({ file: [path] }), { verbose: true })
  expect(text).toMatch(/run --manifests .*\n +It can't begin yet\. No Service leads to port 9042/)
  expect(text).toMatch(/at risk: no-volume[^]*\nAlso unknown\n.*Several pods share a zone/)
})
