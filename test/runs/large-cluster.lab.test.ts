/** What the guards ask of a cluster with 600 pods, and that their view is never an old one. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { PatchStrategy, setHeaderOptions } from '@kubernetes/client-node'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { BUDGETS } from '../../lib/base/std/budgets.ts'
import { until } from '../../lib/base/std/poll.ts'
import { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import { readNodes } from '../../lib/cluster/kube/node-state.ts'
import { snapshotOf } from '../../lib/cluster/kube/snapshot.ts'
import { WatchHub } from '../../lib/cluster/kube/watch/hub.ts'
import { WatchedLists } from '../../lib/cluster/kube/watch/watched-lists.ts'
import { kubeconfigTarget } from '../../lib/cluster/targets/kubeconfig.ts'
import { inspectTarget } from '../../lib/runner/preflight/preflight.ts'
import { accessManifest } from '../../lib/runner/preflight/rights/access-manifest.ts'
import {
  conduct,
  OUTAGE,
  startRun,
  take,
} from '../../lib/runner/scenario/faults/testing/cordon-as-outage.ts'
import { type LargeCluster, startLargeCluster } from '../benches/large-cluster/large-cluster.ts'
import { nodeName } from '../benches/large-cluster/objects.ts'

const RELEASED = join(import.meta.dirname, '../releases/released/b451acae/eks/zonefall-rbac.yaml')
const NAMESPACE = 'zonefall-runs'
const MERGE = setHeaderOptions('Content-Type', PatchStrategy.MergePatch)

let large: LargeCluster
beforeAll(async () => {
  large = await startLargeCluster({ nodes: 18, nodesInScope: 18 })
})
afterAll(() => large[Symbol.asyncDispose]())
beforeEach(async () => {
  // The counts must not depend on the machine's load.
  const { snapshotAge, watchCatchUp } = BUDGETS
  Object.assign(BUDGETS, { snapshotAge: Infinity, watchCatchUp: 120_000 })
  onTestFinished(() => void Object.assign(BUDGETS, { snapshotAge, watchCatchUp }))
  await setMember('True')
  large.requests.length = 0
})

/** Changes the member in the second zone of a database that is also on the first node. */
async function setMember(status: 'True' | 'False'): Promise<void> {
  const conditions = [{ type: 'Ready', status, lastTransitionTime: '2025-01-01T00:00:00Z' }]
  await large.api.cluster.core.patchNamespacedPodStatus(
    { namespace: 'team-0', name: 'db0-1', body: { status: { conditions } } },
    MERGE,
  )
}

/** The queries of the lists of one kind in all namespaces, without their further pages. */
function listsOf(kind: string): string[] {
  return large.requests
    .filter(({ url }) => url.pathname === `/api/v1/${kind}`)
    .map(({ url }) => url.searchParams)
    .filter((query) => query.get('limit') === '500' && !query.has('continue'))
    .map((query) => query.get('labelSelector') ?? 'all')
}

const downloadsOfPods = (): number => listsOf('pods').filter((query) => query === 'all').length

function unpaged(): string[] {
  return large.requests
    .filter(({ method, url }) => method === 'GET' && /\/v1\/[a-z]+$/.test(url.pathname))
    .filter(({ url }) => !url.searchParams.has('limit') && !url.searchParams.has('watch'))
    .map(({ url }) => url.pathname)
}

describe.each([
  ['the roles of 0.4.0', readFileSync(RELEASED, 'utf8'), 2],
  ["today's roles", accessManifest(NAMESPACE), 1],
])('with %s', (_which, roles, downloads) => {
  beforeAll(() => large.grant(roles))

  test('the preflight checks list each thing once, and miss no right', async () => {
    const target = await kubeconfigTarget({ ...large.runner, namespace: NAMESPACE })
    const started = await target.start({
      onStep: () => undefined,
      signal: new AbortController().signal,
    })
    const options = { faults: ['zone-outage'], plannedMs: 1, manifests: async () => [] } as const
    const { refusals } = await inspectTarget(started, options)
    expect(refusals.map(({ check }) => check)).not.toContain('rights')
    expect([listsOf('pods'), unpaged()]).toEqual([['all'], []])
  })

  test(`the guards of an outage download the pods ${downloads} times`, async () => {
    const outcome = await conduct(await startRun(large.runner), (context) =>
      take(context, nodeName(0)),
    )
    const selected = listsOf('pods').filter((query) => query !== 'all')
    expect([outcome, downloadsOfPods(), unpaged()]).toEqual(['pass', downloads, []])
    // Six namespaces have a database.
    expect(selected).toContain('k8s-app=kube-dns')
    expect(selected).toEqual([...new Set(selected)])
    expect(selected.length).toBeLessThan(6)
    expect(listsOf('nodes').filter((query) => query === 'all')).toHaveLength(2)
  })

  test('a fault sees what has changed just before it', async () => {
    const outcome = conduct(await startRun(large.runner), async (context) => {
      await context.snapshot().core.listPodForAllNamespaces()
      await setMember('False')
      await take(context, nodeName(0))
    })
    await expect(outcome).rejects.toThrow('db0-1 in zone-b is not Ready')
    expect(downloadsOfPods()).toBe(downloads)
  })

  test('a fault sees what has changed during its long preparations', async () => {
    const slow: typeof OUTAGE = {
      ...OUTAGE,
      inject: async (context, plan) => {
        await setMember('False')
        Object.assign(BUDGETS, { snapshotAge: 0 })
        try {
          return await OUTAGE.inject(context, plan)
        } finally {
          await setMember('True')
        }
      },
    }
    const outcome = conduct(await startRun(large.runner), (context) =>
      take(context, nodeName(0), slow),
    )
    await expect(outcome).rejects.toThrow('db0-1 in zone-b is not Ready')
    expect(large.requests.filter(({ method }) => method === 'PATCH')).toEqual([])
  })
})

test('a watched list equals a new one after pods have come, changed and gone', async () => {
  const { core } = large.api.cluster
  const cluster = await Cluster.connect(large.admin)
  await using lists = new WatchedLists(cluster)
  const podsOf = async (seen: Cluster): Promise<Map<string | undefined, unknown>> => {
    const { items } = await seen.core.listPodForAllNamespaces()
    return new Map(
      items.map(({ metadata, spec, status }) => [metadata?.uid, { metadata, spec, status }]),
    )
  }
  await podsOf(snapshotOf(cluster, lists))
  const name = 'web1x0-5d8f-0'
  for (const namespace of ['team-2', 'team-3']) {
    const body = { metadata: { name }, spec: { containers: [{ name: 'c', image: 'c' }] } }
    await core.createNamespacedPod({ namespace, body })
  }
  await core.deleteNamespacedPod({ namespace: 'team-1', name, gracePeriodSeconds: 0 })
  await setMember('False')
  // The version of the whole store moves on, although no pod changes.
  await core.createNamespace({ body: { metadata: { name: 'later' } } })
  expect(await podsOf(snapshotOf(cluster, lists))).toEqual(await podsOf(large.api.cluster))
  expect(downloadsOfPods()).toBe(1)
})

test('a few nodes are read without the others, whatever their labels are', async () => {
  await large.api.addNode('unlabelled')
  const wanted = [nodeName(1), nodeName(2), 'unlabelled']
  const found = await readNodes(await Cluster.connect(large.admin), [...wanted, 'gone'])
  expect(found.map(({ metadata }) => metadata?.name)).toEqual(wanted)
  expect([large.requests.length, listsOf('nodes').includes('all')]).toEqual([3, false])
})

test('lists of many pages are whole, also those of a hub and of a custom kind', async () => {
  const { objects, core } = large.api.cluster
  const schema = { openAPIV3Schema: { type: 'object' } }
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'things.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { plural: 'things', kind: 'Thing' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  }
  await objects.create(definition)
  const apiVersion = 'example.com/v1'
  await until(
    { what: 'the new kind', budget: 'podReady' },
    async () => (await objects.knows(apiVersion, 'Thing')) || 'unknown',
  )
  for (let at = 0; at < 501; at += 1) {
    const metadata = { name: `n${at}` }
    await objects.create({ apiVersion, kind: 'Thing', metadata })
    await core.createNamespacedEvent({
      namespace: 'team-9',
      body: { metadata, involvedObject: { namespace: 'team-9' } },
    })
  }
  await using hub = await WatchHub.start(large.api.cluster, {
    namespace: 'team-9',
    kinds: ['event'],
  })
  const things = await objects.list(apiVersion, 'Thing')
  const events = await objects.list('v1', 'Event', 'team-9')
  const typed = await core.listNamespacedEvent({ namespace: 'team-9' })
  expect([things, events, typed].map(({ items }) => items.length)).toEqual([501, 501, 501])
  expect(hub.state('event').size).toBe(501)
  const pods = await objects.list('v1', 'Pod')
  expect(pods.items[500]?.metadata?.creationTimestamp).toBeInstanceOf(Date)
})
