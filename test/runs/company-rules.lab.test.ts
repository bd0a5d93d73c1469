import { setTimeout as delay } from 'node:timers/promises'
import type { V1ValidatingWebhook } from '@kubernetes/client-node'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { BUDGETS } from '../../lib/base/std/budgets.ts'
import { orAbsent } from '../../lib/cluster/kube/client/cluster.ts'
import { changeTaints } from '../../lib/cluster/kube/node-state.ts'
import { UNREACHABLE_TAINT } from '../../lib/cluster/kube/node-taints.ts'
import {
  startTestApiServer,
  type TestApiServer,
} from '../../lib/cluster/kube/testing/api-server.ts'
import { withDemandedLimits } from '../../lib/cluster/manifests/demanded-limits.ts'
import { isolatedZone } from '../../lib/faults/isolated-nodes.ts'
import { powerCut } from '../../lib/faults/power-cut.ts'
import { judgeManifests } from '../../lib/runner/preflight/judges/manifests.ts'
import { judgeQuota } from '../../lib/runner/preflight/judges/quota.ts'
import {
  readClosedWebhooks,
  webhookNotes,
} from '../../lib/runner/preflight/outage/closed-webhooks.ts'
import { whyUnhealable, whyUnrestorable } from '../../lib/runner/preflight/outage/unhealable.ts'
import { prepareSetups } from '../../lib/runner/preflight/prepare-setup.ts'
import { pod } from '../../lib/runner/preflight/testing/outage-facts.ts'
import { targetLike } from '../../lib/runner/preflight/testing/target-like.ts'
import { startRun } from '../../lib/runner/scenario/faults/testing/cordon-as-outage.ts'
import { EvictionGuard } from '../../lib/runner/supervisor/eviction-guard.ts'
import { undoAll } from '../../lib/runner/undo/undo.ts'

const { firstRetry } = BUDGETS
const SOON = { timeout: 30_000 }
const zones = ['a', 'b', 'c'].map((name) => ({ name, nodes: [{ name: `${name}1` }] }))
const target = targetLike({ kind: 'eks', namespace: 'runs', zones })
let api: TestApiServer

beforeAll(async () => {
  Object.assign(BUDGETS, { firstRetry: 10 })
  // That controller makes the index by which evictions find the pods of a node.
  api = await startTestApiServer(undefined, undefined, ['daemonset-controller'])
  await api.addNode('a1', 'a')
  for (const name of ['runs', 'policy', 'shop'])
    await api.cluster.core.createNamespace({ body: { metadata: { name } } })
  const metadata = { name: 'gate', labels: { 'kubernetes.io/service-name': 'gate' } }
  const endpoints = ['a1', 'b1'].map((nodeName, index) => ({
    nodeName,
    addresses: [`192.0.2.${index + 1}`],
    conditions: { ready: index === 0 },
  }))
  await api.cluster.discovery.createNamespacedEndpointSlice({
    namespace: 'policy',
    body: { metadata, addressType: 'IPv4', endpoints },
  })
})
afterAll(() => {
  Object.assign(BUDGETS, { firstRetry })
  return api[Symbol.asyncDispose]()
})

const createPod = (name: string, dryRun: { dryRun?: 'All' } = {}) =>
  api.cluster.core.createNamespacedPod({
    namespace: 'runs',
    body: pod('runs', 300, { name }),
    ...dryRun,
  })
const takesPods = () => createPod('try', { dryRun: 'All' }).then(Boolean, () => false)

/** Its Service doesn't exist, so the API server fails at once, and calls nobody. */
async function addWebhook(resources: string[], more: Partial<V1ValidatingWebhook> = {}) {
  const webhook = {
    name: 'gate.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: { service: { namespace: 'policy', name: 'gate' } },
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'runs' } },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['*'], resources }],
    ...more,
  }
  const header = {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'gate' },
  }
  await api.cluster.objects.create({ ...header, webhooks: [webhook] })
  const remove = async (): Promise<void> => {
    await orAbsent(api.cluster.objects.delete(header))
    await expect.poll(takesPods, SOON).toBe(true)
  }
  onTestFinished(remove)
  return remove
}

describe('a webhook whose only ready pod is on a1', () => {
  const loss = { fault: isolatedZone, lost: ['a1'], nodes: [], pods: [], target, runId: 'r' }
  const ALL = { namespaceSelector: {} }
  const MAYBE = { matchConditions: [{ name: 'any', expression: 'true' }] }

  test.for<[string, string, Partial<V1ValidatingWebhook>, object, RegExp]>([
    ['leaves the eviction open', 'pods', {}, {}, /^none/],
    ['sees evictions too', '*/*', {}, {}, /policy\/gate .* the heal needs it/],
    ['sees all of a pod', 'pods/*', {}, {}, /the heal needs it/],
    ['fails open', '*/*', { failurePolicy: 'Ignore' }, {}, /^none/],
    ['may not apply', '*/*', MAYBE, {}, /^none/],
    ['is not on the lost nodes', '*/*', {}, { lost: ['b1'] }, /^none/],
    ['is not needed to start an instance', '*/*', {}, { fault: powerCut }, /^none/],
    ['must admit its own pods', 'pods', ALL, { fault: powerCut }, /no new pod of its own/],
  ])('%s', async ([, resource, webhook, change, why]) => {
    await addWebhook([resource], webhook)
    expect((await whyUnhealable(api.cluster, { ...loss, ...change })) ?? 'none').toMatch(why)
  })

  test('is named with its zone, and keeps a custom fault from its own Service', async () => {
    await addWebhook(['services'], ALL)
    expect(webhookNotes(await readClosedWebhooks(api.cluster), zones)).toEqual([
      expect.stringContaining('policy/gate has pods only in a.'),
    ])
    const whyNot = (name: string) => {
      const ref = { kind: 'Service', namespace: 'policy', name } as const
      return whyUnrestorable(api.cluster, [{ ref, found: { apiVersion: 'v1' } }])
    }
    expect(await whyNot('gate')).toContain('must admit the undo')
    expect(await whyNot('other')).toBeUndefined()
  })

  test('zonefall in a pod needs its node and a name server', async () => {
    const own = { spec: { nodeName: 'b1', containers: [] }, status: { podIPs: [{ ip: 'own' }] } }
    const dns = pod('kube-system', 300, { labels: { 'k8s-app': 'kube-dns' } })
    dns.status = { phase: 'Running' }
    const whyNot = (node: string) =>
      whyUnhealable(api.cluster, { ...loss, pods: [own, dns], lost: [node] }, ['own'])
    expect(await Promise.all(['a1', 'b1', 'c1'].map(whyNot))).toEqual([
      expect.stringContaining('all pods of CoreDNS'),
      'zonefall itself runs on node b1',
      undefined,
    ])
  })

  test('holds up neither the end of a partition nor, for good, a younger undo or a change', async () => {
    const run = await startRun(api)
    const pods = [{ pod: 'isolate', node: 'gone' }]
    const taint = { key: 'ours', effect: 'NoSchedule' } as const
    await run.journal.change(
      { action: 'cut', undo: { kind: 'thaw-nodes', namespace: 'runs', pods } },
      () => createPod('isolate'),
    )
    await run.journal.change(
      { action: 'taint', undo: { kind: 'remove-taint', node: 'a1', ...taint } },
      () => changeTaints(api.cluster, 'a1', () => [taint]),
    )
    const remove = await addWebhook(['pods', 'nodes'])
    await expect.poll(takesPods, SOON).toBe(false)
    const undoing = undoAll(run, run.journal.pending())
    const changing = run.journal.change({ action: 'late', undo: { kind: 'none' } }, () =>
      createPod('late'),
    )
    const read = () =>
      orAbsent(api.cluster.core.readNamespacedPod({ namespace: 'runs', name: 'isolate' }))
    await expect.poll(read, SOON).toBeUndefined()
    // All ordinary tries are over by then.
    await delay(1500)
    await remove()
    expect(await undoing).toEqual([])
    expect((await changing).value.metadata?.name).toBe('late')
  })
})

test('the guard keeps a protected pod without any scenario, and names one that it came too late for', async () => {
  const { core } = api.cluster
  const run = await startRun(api)
  for (const [name, seconds] of [
    ['kept', 20],
    ['early', 0],
  ] as const)
    await core.createNamespacedPod({ namespace: 'shop', body: pod('shop', seconds, { name }) })
  const leaving = async () =>
    (await core.listNamespacedPod({ namespace: 'shop' })).items.filter(
      ({ metadata }) => metadata?.deletionTimestamp,
    )
  const undo = { kind: 'start-instances' as const, instances: [{ id: 'i-1', node: 'a1' }] }
  await run.journal.change({ action: 'stop', undo }, () =>
    changeTaints(api.cluster, 'a1', () => [{ key: UNREACHABLE_TAINT, effect: 'NoExecute' }]),
  )
  await expect.poll(leaving, SOON).toHaveLength(1)
  using guard = new EvictionGuard(run)
  expect(await guard.end()).toEqual([expect.stringContaining('the protected pod shop/early')])
  expect((await core.readNode({ name: 'a1' })).spec?.taints).toBeUndefined()
})

describe('a quota', () => {
  /** Plans a sample in a new namespace with this quota. */
  async function planWith(setup: string, hard: Record<string, string>) {
    const { cluster } = api
    const made = await cluster.core.createNamespace({
      body: { metadata: { generateName: 'quota-' } },
    })
    const [namespace, name] = [made.metadata!.name!, 'tenant']
    const body = { metadata: { name }, spec: { hard } }
    await cluster.core.createNamespacedResourceQuota({ namespace, body })
    // Its controller doesn't run here.
    const used = Object.fromEntries(Object.keys(hard).map((key) => [key, '0']))
    await cluster.core.replaceNamespacedResourceQuotaStatus({
      namespace,
      name,
      body: { ...body, status: { hard, used } },
    })
    const limitedNow = () => withDemandedLimits(cluster, namespace, { ...target, namespace })
    const wanted = Object.keys(hard).flatMap((key) => key.split('limits.').slice(1))
    await expect
      .poll(async () => (await limitedNow()).ownPods?.demandedLimits ?? [], SOON)
      .toEqual(wanted)
    const limited = await limitedNow()
    const setups = await prepareSetups(
      [setup],
      { manifests: {} },
      { target: limited, runId: 'k3f9' },
    )
    await judgeManifests(cluster, limited, setups)
    return judgeQuota(cluster, setups, limited)
  }

  test.for(['cassandra', 'mysql', 'valkey'])(
    'that demands limits takes the sample %s',
    async (setup) => {
      expect(await planWith(setup, { 'limits.cpu': '20', 'limits.memory': '20Gi' })).toEqual([])
    },
  )

  test.for([
    [
      'requests.memory',
      '2Gi',
      /needs 3Gi of requests.memory, and its clients 192Mi, .* allows 2Gi/,
    ],
    ['limits.cpu', '2500m', /needs 3 of limits.cpu/],
    ['persistentvolumeclaims', '2', /needs 3 of persistentvolumeclaims, but/],
    ['requests.storage', '2Gi', /needs 3Gi of requests.storage/],
  ] as const)('with too little %s is refused', async ([resource, hard, why]) => {
    await expect(planWith('cassandra', { [resource]: hard })).rejects.toThrow(why)
  })

  test('without room for clients gives a warning', async () => {
    expect(await planWith('cassandra', { pods: '4' })).toEqual([
      expect.stringContaining('at least 6'),
    ])
  })
})
