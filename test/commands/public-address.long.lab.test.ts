import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { Aws } from '../../lib/cluster/aws/aws.ts'
import { awaitStates, startStopped, stopInstances } from '../../lib/cluster/aws/instances.ts'
import {
  awaitNodesUsable,
  instanceIdOf,
  isNodeReady,
  readNodes,
} from '../../lib/cluster/kube/node-state.ts'
import { CONSENT } from '../../lib/base/model/safety-rules.ts'
import { until } from '../../lib/base/std/poll.ts'
import { type EksBench, startEksBench } from '../benches/eks-bench.ts'

/** A cluster as eksctl makes it by default: public subnets, and two interfaces on each node. */
let bench: EksBench

/** Other nodes of the lab are Ready a few seconds after their start. */
const REJOIN_MS = 20_000

beforeAll(async () => {
  bench = await startEksBench('public-address', { flags: ['--vpc-cni', 'secondary-ips'] })
  await bench.zonefall('init', '--context', bench.context)
  await bench.apply('zonefall-consent.yaml')
})
afterAll(async () => {
  vi.unstubAllEnvs()
  await bench[Symbol.asyncDispose]()
})

const on = (): string[] => [
  'cassandra/zone-outage/quorum',
  '--target',
  'eks',
  '--context',
  bench.context,
]

test('without the consent to a freeze, a run skips its outages, changes no instance, and is not green', async () => {
  const body = await bench.owner.core.readNamespacedConfigMap(CONSENT)
  expect(body.data?.['freezeNodesOf']).toBe('zonefall\n')
  delete body.data?.['freezeNodesOf']
  await bench.owner.core.replaceNamespacedConfigMap({ ...CONSENT, body })
  const { code, stdout } = await bench.zonefall('run', ...on())
  expect(stdout).toMatch(/a stopped node of zonefall\s+would\s+lose\s+its\s+public\s+address/)
  expect(code).toBe(2)
  expect((await bench.changes()).filter((call) => /Instances|Processes/.test(call))).toEqual([])
})

test('with the consent to a freeze, the plan stops no instance', async () => {
  const { core } = bench.owner
  const body = await core.readNamespacedConfigMap(CONSENT)
  body.data = { ...body.data, freezeNodesOf: 'zonefall' }
  await core.replaceNamespacedConfigMap({ ...CONSENT, body })
  const { code, stdout } = await bench.zonefall('plan', ...on())
  expect(stdout).toContain('Fault zone-outage: freezes')
  expect([code, stdout.includes('StopInstances')]).toEqual([0, false])
})

test('a node that is stopped by hand does not rejoin, but its replacement does', async () => {
  for (const [name, value] of Object.entries(bench.env)) vi.stubEnv(name, value)
  const aws = new Aws({ region: 'us-east-1', endpoint: bench.awsEndpoint })
  const ec2 = await aws.ec2()
  const { items } = await bench.owner.core.listNode()
  const node = items.at(-1) ?? {}
  const [name, id] = [node.metadata?.name ?? '', instanceIdOf(node) ?? '']
  const isReady = async () => (await readNodes(bench.owner, [name])).some(isNodeReady)
  const scaling = await aws.autoScaling()
  const [{ AutoScalingGroupName: group = '' } = {}] = await scaling.listGroups()
  await scaling.suspend(group, ['HealthCheck'])
  await stopInstances(ec2, [id], 'power-cut')
  await until(
    { what: 'the node to be lost', budget: 'nodeLost' },
    async () => !(await isReady()) || 'Ready',
  )
  await startStopped(ec2, [id])
  await awaitStates(ec2, [id], ['running'])
  await scaling.resume(group, ['HealthCheck'])
  await sleep(REJOIN_MS)
  const [started] = await ec2.listInstances([id])
  expect([started?.State?.Name, started?.PublicIpAddress, await isReady()]).toEqual([
    'running',
    undefined,
    false,
  ])

  await ec2.client.send(new ec2.sdk.TerminateInstancesCommand({ InstanceIds: [id] }))
  const old = new Set(items.map(({ metadata }) => metadata?.name))
  let added: string[] = []
  await until({ what: 'another node', budget: 'nodeReplaced' }, async () => {
    const now = await bench.owner.core.listNode()
    added = now.items.flatMap(({ metadata }) => metadata?.name ?? []).filter((one) => !old.has(one))
    return added.length > 0 || 'none yet'
  })
  await awaitNodesUsable(bench.owner, added)
  await aws.close()
})
