import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { PatchStrategy, setHeaderOptions } from '@kubernetes/client-node'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import {
  startThreeZoneApiServer,
  type TestApiServer,
} from '../../lib/cluster/kube/testing/api-server.ts'
import { readRisks } from '../../lib/discovery/rules/read-risks.ts'
import { until } from '../../lib/base/std/poll.ts'

/** `zonefall survey` against a real API server, as users who may list a few kinds and nothing else. */
let api: TestApiServer
let dir = ''

const core = ['nodes', 'persistentvolumes', 'pods']
const others = [
  { apiGroups: ['apps'], resources: ['statefulsets'], verbs: ['list'] },
  { apiGroups: ['policy'], resources: ['poddisruptionbudgets'], verbs: ['list'] },
]

beforeAll(async () => {
  api = await startThreeZoneApiServer()
  dir = await mkdtemp(join(tmpdir(), 'zonefall-survey-'))
  await addUser('reader', core)
  await addUser('half', ['nodes', 'pods'])
  await addUser('blind', ['nodes', 'persistentvolumes'])
  await deploy('spread', ['node-a', 'node-b', 'node-c'])
  await deploy('heap', ['node-a', 'node-a', 'node-b'])
})
afterAll(async () => {
  await rm(dir, { recursive: true, force: true })
  await api[Symbol.asyncDispose]()
})

/** Writes the kubeconfig of a user who may list these kinds of the core group, and `others`. */
async function addUser(user: string, resources: readonly string[]): Promise<void> {
  const rbac = { apiGroup: 'rbac.authorization.k8s.io' }
  const apiVersion = `${rbac.apiGroup}/v1`
  const metadata = { name: user }
  const rules = [{ apiGroups: [''], resources, verbs: ['list'] }, ...others]
  const make = (object: object) => api.cluster.objects.create({ apiVersion, metadata, ...object })
  await make({ kind: 'ClusterRole', rules })
  await make({
    kind: 'ClusterRoleBinding',
    roleRef: { ...rbac, kind: 'ClusterRole', name: user },
    subjects: [{ ...rbac, kind: 'User', name: user }],
  })
  const config: { users: { user: object }[] } = JSON.parse(await readFile(api.kubeconfig, 'utf8'))
  for (const entry of config.users) entry.user = { ...entry.user, as: user }
  await writeFile(join(dir, user), JSON.stringify(config))
}

/** A StatefulSet whose pods are ready on these nodes, as a scheduler and kubelets would have it. */
async function deploy(name: string, nodes: readonly string[]): Promise<void> {
  const namespace = 'default'
  const labels = { app: name }
  await api.cluster.apps.createNamespacedStatefulSet({
    namespace,
    body: {
      metadata: { name },
      spec: {
        serviceName: name,
        replicas: nodes.length,
        podManagementPolicy: 'Parallel',
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: {
            containers: [
              {
                name: 'c',
                image: 'etcd',
                volumeMounts: [{ name: 'data', mountPath: '/var/lib/etcd' }],
              },
            ],
            volumes: [{ name: 'data', nfs: { server: 'files', path: '/' } }],
          },
        },
      },
    },
  })
  for (const [i, node] of nodes.entries()) {
    const pod = { namespace, name: `${name}-${i}` }
    await until({ what: `pod ${pod.name}`, budget: 'podRecreated', intervalMs: 200 }, async () => {
      const { items } = await api.cluster.core.listNamespacedPod({ namespace })
      const isThere = items.some(({ metadata }) => metadata?.name === pod.name)
      return isThere || `${items.length} pods`
    })
    const target = { apiVersion: 'v1', kind: 'Node', name: node }
    await api.cluster.objects.create({
      apiVersion: 'v1',
      kind: 'Binding',
      metadata: pod,
      target,
    })
    const conditions = [{ type: 'Ready', status: 'True' }]
    await api.cluster.core.patchNamespacedPodStatus(
      { ...pod, body: { status: { phase: 'Running', conditions } } },
      setHeaderOptions('Content-Type', PatchStrategy.MergePatch),
    )
  }
}

/** Runs the command as one of the users. */
async function survey(user: string, ...more: string[]) {
  const args = ['survey', '--context', api.context, '--kubeconfig', join(dir, user), ...more]
  const child = spawn(process.execPath, [
    join(import.meta.dirname, '../../lib/cli/bin.js'),
    ...args,
  ])
  const [[code], stdout, stderr] = await Promise.all([
    once(child, 'exit'),
    text(child.stdout),
    text(child.stderr),
  ])
  return { code, stdout, stderr }
}

test('names what a zone takes down, and needs the rights to list five kinds', async () => {
  const { code, stdout, stderr } = await survey('reader')
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
  expect(stdout).toMatch(/default\/heap +etcd +2 ! +1 +- +at risk: majority-in-one-zone\n/)
  expect(stdout).toMatch(/default\/spread +etcd +1 +1 +1 +no risk found\n/)
  expect(stdout).toContain('Not seen, for lack of permissions: services')
})

test('tells what is unknown without a right, and goes on', async () => {
  const { code, stdout, stderr } = await survey('half', '--json')
  expect(code).toBe(3)
  expect(stderr).toContain(
    'The user of context test may not list persistentvolumes, so it is unknown which pods',
  )
  expect(JSON.parse(stdout)).toMatchObject({
    version: 2,
    nodesByZone: { a: 1, b: 1, c: 1 },
    notListed: ['persistentvolumes'],
    databases: [
      { name: 'heap', quorumLostWith: ['a'] },
      { name: 'spread', quorumLostWith: [] },
    ],
  })
})

test('has nothing to say to who may not list pods', async () => {
  const { code, stdout, stderr } = await survey('blind')
  expect({ code, stdout }).toEqual({ code: 3, stdout: '' })
  expect(stderr).toContain('The user of context test may not list pods.')
})

test("a run gets its database's risks from what it may read", async () => {
  const namespace = 'default'
  const selector = { 'statefulset.kubernetes.io/pod-name': 'spread-1' }
  await api.cluster.core.createNamespacedService({
    namespace,
    body: { metadata: { name: 'write' }, spec: { selector, ports: [{ port: 1 }] } },
  })
  const database = { namespace, pods: ['spread-0'] }
  const always = [{ id: 'no-zone-spread', severity: 'medium' }, { id: 'no-disruption-budget' }]
  expect(await readRisks(api.cluster, database)).toMatchObject([
    { id: 'service-to-one-pod', zones: ['b'], effect: 'outage' },
    ...always,
  ])
  const half = await Cluster.connect({ kubeconfig: join(dir, 'half'), context: api.context })
  expect(await readRisks(half, database)).toMatchObject(always)
})

test("the Cluster of CloudNativePG is read, and its operator's pods in another namespace", async () => {
  const make = (object: object) => api.cluster.objects.create({ apiVersion: 'v1', ...object })
  const group = 'postgresql.cnpg.io'
  const schema = {
    openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
  }
  await make({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `clusters.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { plural: 'clusters', kind: 'Cluster' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  })
  const type = { apiVersion: `${group}/v1`, kind: 'Cluster' }
  await until(
    { what: 'the kind Cluster', budget: 'stateVisible' },
    async () => (await api.cluster.objects.knows(type.apiVersion, type.kind)) || 'unknown',
  )
  const start = async (
    namespace: string,
    name: string,
    zones: readonly string[],
    labels: object,
    volumes: object[],
  ): Promise<void> => {
    const owner = await make({
      ...type,
      metadata: { namespace, name },
      spec: { instances: zones.length },
    })
    const ownerReferences = [
      {
        ...type,
        name,
        uid: Object.assign({ metadata: { uid: '' } }, owner).metadata.uid,
        controller: true,
      },
    ]
    for (const zone of zones) {
      const metadata = { namespace, name: `${name}-${zone}` }
      await make({
        kind: 'Pod',
        metadata: { ...metadata, labels, ownerReferences },
        spec: { nodeName: `node-${zone}`, volumes, containers: [{ name, image: name }] },
      })
      await api.cluster.objects.changeStatus(
        { apiVersion: 'v1', kind: 'Pod', metadata },
        { conditions: [{ type: 'Ready', status: 'True' }] },
      )
    }
  }
  await start(
    'default',
    'pg',
    ['a', 'b'],
    { 'cnpg.io/cluster': 'pg', 'cnpg.io/podRole': 'instance' },
    [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
  )
  await start('kube-system', 'operator', ['a'], { 'app.kubernetes.io/name': 'cloudnative-pg' }, [])
  expect(await readRisks(api.cluster, { namespace: 'default', pods: ['pg-a'] })).toMatchObject([
    { id: 'async-commits', effect: 'data-loss' },
    { id: 'operator-in-one-zone', zones: ['a'] },
    { id: 'no-zone-spread' },
    { id: 'slot-fills-disk' },
  ])

  await start('kube-system', 'policy', ['b'], { app: 'policy' }, [])
  const service = { namespace: 'kube-system', name: 'policy' }
  await make({
    kind: 'Service',
    metadata: service,
    spec: { selector: { app: 'policy' }, ports: [{ port: 443 }] },
  })
  await make({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'policy' },
    webhooks: [
      {
        name: 'pods.policy.example.com',
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
        clientConfig: { service },
        objectSelector: { matchLabels: { 'cnpg.io/cluster': 'pg' } },
        rules: [
          { apiGroups: [''], apiVersions: ['v1'], operations: ['UPDATE'], resources: ['pods'] },
        ],
      },
    ],
  })
  await writeFile(join(dir, 'admin'), await readFile(api.kubeconfig))
  for (const scope of [['--verbose'], ['--verbose', '--namespace', 'default']])
    expect((await survey('admin', ...scope)).stdout).toMatch(/high +webhook-in-one-zone/)
  expect((await survey('reader', '--json')).stdout).toContain('validatingwebhookconfigurations')
})
