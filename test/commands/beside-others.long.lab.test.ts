import { join } from 'node:path'
import { PatchStrategy, setHeaderOptions } from '@kubernetes/client-node'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { Aws } from '../../lib/cluster/aws/aws.ts'
import { launchLike, launchModelOf } from '../../lib/cluster/aws/launch.ts'
import { type EksBench, startEksBench } from '../benches/eks-bench.ts'
import { instanceIdOf, nodeProblems } from '../../lib/cluster/kube/node-state.ts'
import { readTimeline } from '../../lib/report/records.ts'
import { poll } from '../../lib/base/std/poll.ts'
import { runDemo } from '../benches/run-demo.ts'

/** A cluster with a node of another team, in a node group that the consent doesn't name. */
let bench: EksBench
let theirs = ''

beforeAll(async () => {
  // The rights for a migration include the launch of an instance.
  bench = await startEksBench('beside-others', { migrates: true })
  for (const [name, value] of Object.entries(bench.env)) vi.stubEnv(name, value)
  await bench.zonefall('init', '--context', bench.context)
  await bench.apply('zonefall-consent.yaml')
  theirs = await addNode('us-east-1a', 'web')
})
afterAll(async () => {
  vi.unstubAllEnvs()
  await bench[Symbol.asyncDispose]()
})

/** Adds a node like the one that the zone has, but in another node group. Returns its name. */
async function addNode(zone: string, group: string): Promise<string> {
  const { core } = bench.owner
  const { items: before } = await core.listNode()
  const model = before.find(
    ({ metadata }) => metadata?.labels?.['topology.kubernetes.io/zone'] === zone,
  )
  const aws = new Aws({ region: 'us-east-1' })
  try {
    const ec2 = await aws.ec2()
    const InstanceIds = [(model && instanceIdOf(model)) ?? '']
    const { Reservations = [] } = await ec2.client.send(
      new ec2.sdk.DescribeInstancesCommand({ InstanceIds }),
    )
    const launch = launchModelOf(Reservations[0]?.Instances?.[0] ?? {})
    if (!launch) throw new Error(`zone ${zone} has an instance`)
    await launchLike(ec2, launch, group, { Name: group })
  } finally {
    await aws.close()
  }
  const name = await poll({ what: 'the new node to be Ready', budget: 'nodeReady' }, async () => {
    const { items } = await core.listNode()
    const added = items.find((node) =>
      before.every(({ metadata }) => metadata?.name !== node.metadata?.name),
    )
    return added?.metadata?.name !== undefined && nodeProblems(added).length === 0
      ? { done: true, value: added.metadata.name }
      : { done: false, seen: added ? nodeProblems(added) : 'none' }
  })
  await core.patchNode(
    { name, body: { metadata: { labels: { 'eks.amazonaws.com/nodegroup': group } } } },
    setHeaderOptions('Content-Type', PatchStrategy.MergePatch),
  )
  return name
}

test('faults may hit nodes beside those of others, and no pod of the run goes there', async () => {
  const { dir, summary } = await runDemo(bench, 'beside-others')
  expect(summary).toMatchObject({
    exitCode: 0,
    results: [{ outcome: 'pass' }],
    leaks: [],
    undoErrors: [],
  })
  const placed = readTimeline(join(dir, 'timeline.ndjson')).flatMap(({ kind, subject, data }) =>
    kind === 'pod.bound' ? [{ subject, node: data?.['node'] }] : [],
  )
  expect(placed.filter(({ node }) => node === theirs)).toEqual([])
  // The pod in this zone was placed twice, both times on a node that preflight has never seen.
  const atFirst = summary.target.zones.flatMap(({ nodes }) => nodes.map(({ name }) => name))
  expect(placed.filter(({ node }) => !atFirst.includes(String(node)))).toHaveLength(2)
})
