import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { OPERATOR_LABEL } from '../../base/model/operator-label.ts'
import { until } from '../../base/std/poll.ts'
import { Cluster, orAbsent } from '../../cluster/kube/client/cluster.ts'
import { apiServerEgress } from '../../cluster/manifests/api-server-egress.ts'
import { isolationPolicy } from '../../cluster/manifests/isolation-policy.ts'
import { NODE_IMAGE } from '../../cluster/manifests/root-pod.ts'
import { labTarget } from '../../cluster/targets/lab.ts'
import type { StartedTarget } from '../../cluster/targets/target.ts'
import { Journal } from '../run/journal.ts'
import { allowPolicy } from './prepare-namespace.ts'
import { proveIsolation } from './prove-isolation.ts'
import { Timeline } from '../run/timeline.ts'

let lab: StartedTarget
let cluster: Cluster
let dir = ''

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'zonefall-isolation-'))
  const options = { namespace: 'default', keep: false, name: 'isolation', timers: 'short' } as const
  const target = labTarget({ ...options, networkPolicy: true })
  lab = await target.start({ onStep: () => undefined, signal: new AbortController().signal })
  cluster = await Cluster.connect(lab.description)
})
afterAll(async () => {
  await lab.stop()
  await rm(dir, { recursive: true })
})

/** Prints which of the addresses in its arguments it reaches on port 443, once its policy has had time. */
const DIAL = `
const dial = (host) => new Promise((resolve) => {
  const socket = require('net').connect({ host, port: 443, timeout: 5000 })
  socket.on('connect', () => resolve(host)).on('error', () => resolve('')).on('timeout', () => resolve(''))
})
setTimeout(async () => {
  console.log((await Promise.all(process.argv.slice(1).map(dial))).filter(Boolean).join(' '))
  process.exit(0)
}, 10000)`

async function runPod(
  namespace: string,
  name: string,
  labels: Record<string, string>,
  args: readonly string[],
  phase: string,
): Promise<string> {
  const containers = [{ name: 'main', image: NODE_IMAGE, command: ['node', '-e', ...args] }]
  const spec = { containers, restartPolicy: 'Never', terminationGracePeriodSeconds: 0 }
  await cluster.core.createNamespacedPod({ namespace, body: { metadata: { name, labels }, spec } })
  const read = async () => (await cluster.core.readNamespacedPod({ namespace, name })).status
  await until(
    { what: name, budget: 'podReady' },
    async () => (await read())?.phase === phase || 'not yet',
  )
  return (await read())?.podIP ?? ''
}

test('an isolated pod reaches DNS, the API server, an operator and what is named, but no other HTTPS', async () => {
  const namespace = 'isolated'
  for (const name of [namespace, 'live', 'named']) {
    await cluster.core.createNamespace({ body: { metadata: { name } } })
    const account = () =>
      orAbsent(cluster.core.readNamespacedServiceAccount({ namespace: name, name: 'default' }))
    await until(
      { what: name, budget: 'podReady' },
      async () => (await account()) !== undefined || 'no account',
    )
  }
  const serve = ["require('net').createServer((one) => one.on('error', () => {})).listen(443)"]
  const [archive, operator, named] = await Promise.all([
    runPod('live', 'archive', {}, serve, 'Running'),
    runPod('live', 'operator', { [OPERATOR_LABEL]: namespace }, serve, 'Running'),
    runPod('named', 'downloads', {}, serve, 'Running'),
  ])
  const pods = { held: 'yes' }
  const egress = [...(await apiServerEgress(cluster, namespace)), { namespace: 'named' }]
  const body = isolationPolicy('held', { namespace, labels: {}, pods, egress })
  await cluster.networking.createNamespacedNetworkPolicy({ namespace, body })
  const needed = ['kubernetes.default', operator, named]
  const reached = async (name: string, labels: Record<string, string>): Promise<string[]> => {
    await runPod(namespace, name, labels, [DIAL, archive, ...needed], 'Succeeded')
    return (await cluster.core.readNamespacedPodLog({ namespace, name })).trim().split(' ')
  }
  expect(await Promise.all([reached('free', {}), reached('held', pods)])).toEqual([
    [archive, ...needed],
    needed,
  ])
})

test('tells whether NetworkPolicies keep pods apart, and leaves nothing', async () => {
  const startedAtEpochMs = Date.now()
  const run = {
    id: 'r',
    cluster,
    target: lab.description,
    journal: new Journal(join(dir, 'journal.ndjson')),
    timeline: new Timeline(join(dir, 'timeline.ndjson'), startedAtEpochMs, 'supervisor'),
    startedAtEpochMs,
  }
  expect(await proveIsolation(run)).toBe(true)

  await cluster.networking.createNamespacedNetworkPolicy({
    namespace: 'default',
    body: allowPolicy(run.id, 'default', false),
  })
  expect(await proveIsolation(run)).toBe(true)

  await cluster.networking.createNamespacedNetworkPolicy({
    namespace: 'default',
    body: { metadata: { name: 'closed' }, spec: { podSelector: {}, policyTypes: ['Egress'] } },
  })
  expect(await proveIsolation(run)).toBe(true)

  // The union of all policies applies, so a policy that allows everything leaves no pod restricted.
  await cluster.networking.createNamespacedNetworkPolicy({
    namespace: 'default',
    body: {
      metadata: { name: 'open' },
      spec: { podSelector: {}, policyTypes: ['Egress'], egress: [{}] },
    },
  })
  expect(await proveIsolation(run)).toBe(false)

  const namespace = 'default'
  const { items: pods } = await cluster.core.listNamespacedPod({ namespace })
  const { items: policies } = await cluster.networking.listNamespacedNetworkPolicy({ namespace })
  expect(pods).toEqual([])
  expect(policies.map(({ metadata }) => metadata?.name)).toEqual([
    'closed',
    'open',
    'zonefall-allow',
  ])
  expect(run.journal.pending()).toEqual([])
})
