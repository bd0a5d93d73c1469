import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { Job } from '../nights/job.ts'
import { ZONES } from '../nights/schedule.ts'
import { GOOD_NIGHT, GOOD_OUTAGE, SizedCluster } from './sized-cluster.ts'

/**
 * Nights in a row under Karpenter's real controllers, which consolidate at once. Their provider is
 * `lab/artifacts/karpenter`. The first night has an empty, tainted NodePool that allows small
 * instances, and the second one a pool that a growing neighbour has filled.
 */
const NIGHTS = [
  { night: 1, database: 'cassandra', pool: 'db' },
  { night: 2, database: 'etcd', pool: 'shared' },
] as const
const NAME = 'karpenter'
const SHARED = { 'karpenter.sh/nodepool': 'shared' }
const ON_DB = ['etcd/failover', '--node-groups=karpenter/db']
const LONG = { timeout: 30 * 60_000 }

let cluster: SizedCluster

beforeAll(async () => {
  // One node of a node group has the add-ons, and is not in scope.
  const system = { labels: {}, zones: ZONES.slice(0, 1), nodesPerZone: 1 }
  cluster = await SizedCluster.start(
    NAME,
    { pools: [system], karpenter: 'self-managed' },
    { nodePools: ['db', 'shared'], subnetIds: [] },
  )
  await cluster.fillDaemonSets(6)
  await cluster.admin.kubectl('apply -f', join(import.meta.dirname, 'node-pools.yaml'))
  await cluster.grant('--node-groups=karpenter/db,karpenter/shared')
}, LONG.timeout)

afterAll(() => cluster.lab[Symbol.asyncDispose]())

/** The other team needs one more node, in the very zone that is cordoned. */
async function growDuringCordon(job: Job): Promise<void> {
  if (!(await job.reaches('cordon fault.planned'))) return
  const zone = await vi.waitUntil(
    async () => {
      const cordoned = (await cluster.admin.nodes()).find(({ spec }) => spec?.unschedulable)
      return cordoned?.metadata?.labels?.['topology.kubernetes.io/zone']
    },
    { timeout: 60_000, interval: 500 },
  )
  await cluster.addNeighbour(zone, SHARED)
}

async function expectPoolsToEmpty(): Promise<void> {
  await cluster.admin.kubectl('-n shop delete deployments --all')
  await expect
    .poll(() => cluster.admin.kubectl('get nodeclaims -o name'), {
      timeout: 300_000,
      interval: 3000,
    })
    .toBe('')
}

test.for(NIGHTS)(
  'night $night: $database passes the three faults in the pool $pool',
  LONG,
  async ({ database, pool }) => {
    if (pool === 'shared') {
      for (const zone of ZONES) await cluster.addNeighbour(zone, SHARED)
      await cluster.awaitNeighbours()
    }
    const before = await cluster.admin.instances()
    const morning = await cluster.spendNight(
      database,
      [`--node-groups=karpenter/${pool}`],
      growDuringCordon,
    )
    expect(morning).toMatchObject(GOOD_NIGHT)
    const launched = [...(await cluster.admin.instances()).keys()].filter((id) => !before.has(id))
    // One for each zone, one for the other team, and the replacement.
    expect(launched).toHaveLength(ZONES.length + 2)
    await expectPoolsToEmpty()
  },
)

test('the other team’s new node in a frozen zone spoils no outage', LONG, async () => {
  const morning = await cluster.loseZone('us-east-1b', ['--node-groups=karpenter/shared'], SHARED)
  expect(morning).toEqual(GOOD_OUTAGE)
  await expectPoolsToEmpty()
})

test('doctor and plan accept an empty pool, but an earlier consent gets no node in it', async ({
  onTestFinished,
}) => {
  const checked = await cluster.call('etcd', ['doctor'])
  expect.soft(checked).toMatchObject({ code: 0 })
  const planned = await cluster.call('etcd', ['plan', ...ON_DB])
  expect(planned).toMatchObject({
    code: 0,
    output: expect.stringContaining('asks for nodes in karpenter/db'),
  })
  await cluster.consent({ addNodesTo: null })
  onTestFinished(() => cluster.consent({ addNodesTo: 'karpenter/db karpenter/shared' }))
  const refused = await cluster.call('etcd', ['run', ...ON_DB])
  expect(refused).toMatchObject({ code: 3, output: expect.stringContaining('"addNodesTo"') })
  expect(await cluster.admin.kubectl('get nodeclaims -o name')).toBe('')
})

test('a pool at its limit refuses the run before anything is deployed', async () => {
  await cluster.admin.kubectl('patch nodepool db --type=merge -p {"spec":{"limits":{"cpu":0}}}')
  const { code, output } = await cluster.call('etcd', ['run', ...ON_DB])
  expect(output).toMatch(
    /gets no node in us-east-1a for etcd[^]*limits[^]*Let karpenter\/db launch/,
  )
  expect(code).toBe(3)
  expect(await cluster.remains()).toEqual([])
})
