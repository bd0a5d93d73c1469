import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Cluster } from '../../cluster/kube/client/cluster.ts'
import { labTarget } from '../../cluster/targets/lab.ts'
import type { StartedTarget } from '../../cluster/targets/target.ts'
import { Journal } from '../run/journal.ts'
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
  expect(policies.map(({ metadata }) => metadata?.name)).toEqual(['open'])
  expect(run.journal.pending()).toEqual([])
})
