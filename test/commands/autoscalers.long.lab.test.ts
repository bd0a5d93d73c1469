import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { Aws } from '../../lib/cluster/aws/aws.ts'
import { CONSENT } from '../../lib/base/model/safety-rules.ts'
import { type EksBench, startEksBench } from '../benches/eks-bench.ts'
import { powerCut } from '../../lib/faults/power-cut.ts'
import { changeNode } from '../../lib/cluster/kube/node-state.ts'
import { zonesOf } from '../../lib/cluster/targets/describe.ts'
import { runDemo } from '../benches/run-demo.ts'

const ROOT = join(import.meta.dirname, '../autoscaled-project')

/** A cluster with Cluster Autoscaler, whose last node has the labels of Karpenter. Neither runs. */
let bench: EksBench
let names: string[] = []

beforeAll(async () => {
  bench = await startEksBench('autoscalers')
  for (const [name, value] of Object.entries(bench.env)) vi.stubEnv(name, value)
  const { items } = await bench.owner.core.listNode()
  names = items.map(({ metadata }) => metadata?.name ?? '')
  await changeNode(bench.owner, names[2] ?? '', () => ({
    metadata: { labels: { 'karpenter.sh/nodepool': 'db', 'eks.amazonaws.com/nodegroup': null } },
  }))
  const labels = { 'app.kubernetes.io/name': 'cluster-autoscaler' }
  const spec = { schedulerName: 'nobody', containers: [{ name: 'c', image: 'none' }] }
  await bench.owner.apps.createNamespacedDeployment({
    namespace: 'kube-system',
    body: {
      metadata: { name: 'scaler', labels },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    },
  })
})
afterAll(async () => {
  vi.unstubAllEnvs()
  await bench[Symbol.asyncDispose]()
})

const on = (): string[] => ['cassandra/zone-outage', '--target', 'eks', '--context', bench.context]

test('plan shows what a run would refuse', async () => {
  const { code, stdout } = await bench.zonefall('plan', ...on())
  expect(stdout).toMatch(
    /A run would be refused:\n {2}The cluster of context chaos has not consented/,
  )
  expect(code).toBe(3)
})

test('without consent to a freeze, outages are skipped, and the run is not green', async () => {
  await bench.zonefall('init', '--context', bench.context)
  await bench.apply('zonefall-consent.yaml')
  const body = await bench.owner.core.readNamespacedConfigMap(CONSENT)
  expect(body.data?.['freezeNodesOf']).toBe('karpenter/db\nzonefall\n')
  delete body.data?.['freezeNodesOf']
  // As in the consent of an earlier release.
  delete body.data?.['addNodesTo']
  await bench.owner.core.replaceNamespacedConfigMap({ ...CONSENT, body })
  const why = /needs the fault zone-outage \(Karpenter .* does not name zonefall, karpenter\/db\)/
  expect((await bench.zonefall('list', '--samples', ...on())).stdout).toMatch(why)
  const mine = join(import.meta.dirname, '../../manifests/cassandra')
  const { code, stdout } = await bench.zonefall(
    'run',
    '--manifests',
    mine,
    '--json',
    ...on().slice(1),
  )
  expect(JSON.parse(stdout)).toMatchObject({
    zoneLoss: [{ survives: null, text: expect.stringMatching(why) }],
    results: [1, 2, 3].map((turn) => ({
      id: `cassandra/each-zone/outage-${turn}`,
      outcome: 'skipped',
    })),
  })
  expect(code).toBe(2)
})

test('a fault refuses to stop the node, whatever preflight saw', async () => {
  const { items } = await bench.owner.core.listNode()
  const aws = new Aws({ region: 'us-east-1', endpoint: bench.awsEndpoint })
  const nodes = zonesOf(items).flatMap((zone) => zone.nodes)
  const view = { cluster: bench.owner, namespace: 'default', aws }
  await expect(powerCut.plan(view, { subject: 'all', nodes })).rejects.toThrow(
    'belongs to Karpenter',
  )
  await aws.close()
})

test('with that consent, the zone is frozen, autoscalers are kept away, and the report says so', async () => {
  const { core } = bench.owner
  const body = await core.readNamespacedConfigMap(CONSENT)
  body.data = { ...body.data, freezeNodesOf: 'zonefall karpenter/db' }
  await core.replaceNamespacedConfigMap({ ...CONSENT, body })
  const { code, stdout } = await bench.zonefall('plan', ...on())
  expect(stdout).toMatch(/Fault zone-outage: freezes[^]*patch nodes: .*autoscalers/)
  expect([code, stdout.includes('StopInstances')]).toEqual([0, false])

  const { summary } = await runDemo(bench, 'autoscalers', ROOT)
  const kept = { 'cluster-autoscaler.kubernetes.io/scale-down-disabled': 'true' }
  const data = {
    nodes: [kept, kept, { 'karpenter.sh/do-not-disrupt': 'true' }],
    pod: { 'cluster-autoscaler.kubernetes.io/pod-scale-up-delay': '168h' },
    affinity: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', values: names }] }],
    },
  }
  expect(summary).toMatchObject({
    exitCode: 0,
    verdictText: expect.stringContaining('was a freeze, not a power cut'),
    results: [
      { outcome: 'pass', evidence: [{ data }, { check: 'freeze' }] },
      { outcome: 'skipped', reason: expect.stringMatching(/^needs a real power cut/) },
    ],
  })
  expect((await bench.changes()).filter((call) => /Instances|Processes/.test(call))).toEqual([])
  expect(JSON.stringify(await core.listNode())).not.toMatch(/held-by|do-not-disrupt|scale-down/)
})
