import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  PatchStrategy,
  setHeaderOptions,
  type V1Pod,
  type V1PodStatus,
} from '@kubernetes/client-node'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { cassandra } from '../../lib/databases/cassandra/database.ts'
import { Journal } from '../../lib/runner/run/journal.ts'
import { placeManifests } from '../../lib/cluster/manifests/transform/place-manifests.ts'
import { Timeline } from '../../lib/runner/run/timeline.ts'
import { undoAll } from '../../lib/runner/undo/undo.ts'
import { drainZone } from '../../lib/faults/drain-zone.ts'
import { applyObjects } from '../../lib/cluster/manifests/apply.ts'
import { parseManifests } from '../../lib/cluster/manifests/manifests.ts'
import {
  startTestApiServer,
  type TestApiServer,
} from '../../lib/cluster/kube/testing/api-server.ts'
import { findWorkload, podsOf } from '../../lib/cluster/manifests/workload/workload.ts'
import { DATABASE_ROLE, ROLE_LABEL } from '../../lib/base/model/run-label.ts'
import { awaitCompanions } from '../../lib/runner/scenario/deployment/await-companions.ts'
import { companionsOf, findUnready } from '../../lib/runner/scenario/deployment/companions.ts'
import { Deployment } from '../../lib/runner/scenario/deployment/deployment.ts'

const CONTROLLERS = [
  'job',
  'deployment',
  'replicaset',
  'replicationcontroller',
  'daemonset',
  'ephemeral-volume',
]
const MERGE_PATCH = setHeaderOptions('Content-Type', PatchStrategy.MergePatch)
const PATIENT = { timeout: 60_000 }
const READY = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }
const CLAIM = 'spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }'
const silently = (): void => undefined

const podSpec = (more = ''): string => `containers: [{ name: c, image: none }], ${more}`
const template = (labels: string, more = ''): string =>
  `template: { metadata: { labels: { ${labels} } }, spec: { ${podSpec(more)} } }`
const selected = (labels: string, more = ''): string =>
  `selector: { matchLabels: { ${labels} } }, ${template(labels, more)}`
const object = (version: string, kind: string, name: string, spec: string): string =>
  `apiVersion: ${version}\nkind: ${kind}\nmetadata: { name: ${name} }\nspec: { ${spec} }`
const rack = (name: string): string =>
  object(
    'apps/v1',
    'StatefulSet',
    name,
    `replicas: 2, serviceName: db, podManagementPolicy: Parallel,
   ${selected(`app: db, rack: ${name}`, 'nodeName: node-a')},
   volumeClaimTemplates: [{ metadata: { name: data }, ${CLAIM} }]`,
  )

const DATABASE = [
  object('v1', 'Service', 'db', 'clusterIP: None, selector: { app: db }'),
  rack('west'),
  rack('east'),
]
const JOB = object(
  'batch/v1',
  'Job',
  'schema',
  `backoffLimit: 0, ${template('app: schema', 'restartPolicy: Never')}`,
)

let api: TestApiServer
let dir = ''

beforeAll(async () => {
  api = await startTestApiServer(
    undefined,
    undefined,
    CONTROLLERS.map((name) => `${name}-controller`),
  )
  dir = await mkdtemp(join(tmpdir(), 'zonefall-deployment-'))
  await api.addNode('node-a', 'a')
})
afterAll(async () => {
  await api[Symbol.asyncDispose]()
  await rm(dir, { recursive: true })
})

async function podsIn(namespace: string): Promise<V1Pod[]> {
  return (await api.cluster.core.listNamespacedPod({ namespace })).items
}

/** Applies manifests as a run does, and waits until the controllers have made this many pods. */
async function apply(namespace: string, documents: readonly string[], count: number) {
  const { cluster } = api
  const startedAtEpochMs = Date.now()
  const run = {
    id: 'r',
    cluster,
    target: { kind: 'lab', context: '' } as const,
    journal: new Journal(join(dir, `${namespace}-journal`)),
    timeline: new Timeline(join(dir, `${namespace}-timeline`), startedAtEpochMs, 'scenario'),
    startedAtEpochMs,
  }
  await cluster.core.createNamespace({ body: { metadata: { name: namespace } } })
  const objects = placeManifests(
    parseManifests(documents.join('\n---\n'), 'test'),
    { namespace },
    run.id,
  )
  await applyObjects(cluster, run.journal, objects, { namespace, scope: 'file' })
  await expect.poll(() => podsIn(namespace), PATIENT).toHaveLength(count)
  const workload = findWorkload(parseManifests(DATABASE.join('\n---\n'), 'test'), 9042, namespace)
  return {
    run,
    workload,
    companions: companionsOf(objects, workload),
    pods: await podsIn(namespace),
  }
}

/** Does what a kubelet would do. */
async function report({ metadata }: V1Pod, status: V1PodStatus): Promise<void> {
  const { name = '', namespace = '' } = metadata ?? {}
  await api.cluster.core.patchNamespacedPodStatus(
    { namespace, name, body: { status } },
    MERGE_PATCH,
  )
}

test('every kind that owns pods is waited for, and leaves no pod or claim', async () => {
  const namespace = 'kinds'
  const scratch = `volumes: [{ name: scratch, ephemeral: { volumeClaimTemplate: { ${CLAIM} } } }]`
  const documents = [
    JOB,
    object('apps/v1', 'Deployment', 'router', `replicas: 2, ${selected('app: router', scratch)}`),
    object(
      'apps/v1',
      'DaemonSet',
      'tuner',
      selected('app: tuner', 'tolerations: [{ operator: Exists }]'),
    ),
    object('v1', 'ReplicationController', 'old', template('app: old')),
    object('v1', 'Pod', 'shell', podSpec()),
  ]
  const { run, companions, pods } = await apply(namespace, documents, 6)
  for (const { metadata } of pods) expect(metadata?.labels?.[ROLE_LABEL]).toBe(DATABASE_ROLE)
  const problems = async () =>
    (await findUnready(api.cluster, companions)).map(({ problem }) => problem)
  await expect
    .poll(problems, PATIENT)
    .toEqual([
      'Job schema has not finished.',
      'Deployment router has 0 of 2 pods ready.',
      'DaemonSet tuner has 0 of 1 pods ready.',
      'ReplicationController old has 0 of 1 pods ready.',
      'Pod shell is not ready.',
    ])
  for (const pod of pods)
    await report(pod, pod.spec?.restartPolicy === 'Never' ? { phase: 'Succeeded' } : READY)
  await awaitCompanions(api.cluster, companions, silently)
  const claims = async () =>
    (await api.cluster.core.listNamespacedPersistentVolumeClaim({ namespace })).items
  await expect.poll(claims, PATIENT).toHaveLength(2)

  expect(await undoAll(run, run.journal.pending())).toEqual([])
  const left = [...(await podsIn(namespace)), ...(await claims())]
  expect(left.map(({ metadata }) => metadata?.name)).toEqual([])
})

test('a Job that never ends, or fails, is named', async () => {
  const { companions, pods } = await apply('jobs', [JOB], 1)
  await expect(
    awaitCompanions(api.cluster, companions, silently, { budgetMs: 1000 }),
  ).rejects.toThrow(/^Job schema has not finished\. Its pod: schema-\w+ Pending\. The run waited/)
  for (const pod of pods) await report(pod, { phase: 'Failed' })
  await expect(awaitCompanions(api.cluster, companions, silently)).rejects.toThrow(
    /^Job schema failed: Job has reached the specified backoff limit\. Its pod: schema-\w+ Failed/,
  )
})

test('attach lists the pods in order, and a drain spares those of others', async () => {
  const namespace = 'shared'
  const router = object('v1', 'Pod', 'router', podSpec('nodeName: node-a'))
  const { run, workload, companions } = await apply(namespace, [...DATABASE, router], 5)
  expect(companions.map(({ metadata }) => metadata.name)).toEqual(['router'])
  const spec = { nodeName: 'node-a', containers: [{ name: 'c', image: 'none' }] }
  await api.cluster.core.createNamespacedPod({
    namespace,
    body: { metadata: { name: 'bystander' }, spec },
  })
  const parts = { database: cassandra, workload, access: {} }
  const evicted = async ({ podSet: pods }: Deployment): Promise<string[]> => {
    const view = { cluster: api.cluster, namespace, aws: undefined, pods }
    const plan = await drainZone.plan(view, { name: 'a', nodes: [{ name: 'node-a' }] })
    return plan.pods.map(({ name }) => name)
  }

  const attached = await Deployment.attach(run, { ...parts, owned: undefined })
  const names = (await attached.members()).map(({ pod }) => pod)
  expect(names).toEqual(['west-0', 'east-0', 'west-1', 'east-1'])
  expect(names).toEqual(podsOf(workload, 4).map(({ name }) => name))
  expect(attached.podName(1)).toBe('east-0')
  expect(() => attached.requireOwned()).toThrow('deployed itself')
  expect(await evicted(attached)).toEqual(names.toSorted())

  const owned = { madeBy: '', predictions: [], companions, tearDown: () => Promise.resolve() }
  const deployed = await Deployment.attach(run, { ...parts, owned })
  expect(await evicted(deployed)).toEqual([...names, 'router'].toSorted())
})
