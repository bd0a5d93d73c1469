import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { ZONES } from '../nights/schedule.ts'
import { GOOD_NIGHT, SizedCluster } from './sized-cluster.ts'

/** A tainted node group for the run, beside an untainted one of others. */
const GROUP = 'eks.amazonaws.com/nodegroup'
const LONG = { timeout: 30 * 60_000 }

let cluster: SizedCluster

beforeAll(async () => {
  const others = { labels: {}, zones: ZONES.slice(0, 2), nodesPerZone: 1 }
  const taints = [
    { key: 'team', value: 'qa', effect: 'NoSchedule' },
    { key: 'chaos', value: '', effect: 'NoExecute' },
  ]
  const subnetIds = [1, 2, 3].map((zone) => `subnet-0000000000000000${zone}`)
  cluster = await SizedCluster.start('tainted', [others, { ...others, zones: ZONES, taints }], {
    nodeGroups: ['zonefall-2'],
    subnetIds,
  })
  await cluster.grant('--node-groups=zonefall-2')
  await cluster.addNeighbour('us-east-1a', {}, '64Mi')
}, LONG.timeout)

afterAll(() => cluster.lab[Symbol.asyncDispose]())

test('an earlier consent tolerates nothing, and the refusal comes first', async ({
  onTestFinished,
}) => {
  await cluster.consent({ tolerateTaintsOf: null })
  onTestFinished(() => cluster.consent({ tolerateTaintsOf: 'zonefall-2' }))
  expect((await cluster.call('cassandra', ['doctor'])).output).toContain('team=qa:NoSchedule')
  for (const command of ['plan', 'run']) {
    const { code, output } = await cluster.call('cassandra', [command])
    expect(output).toMatch(/taint team=qa:NoSchedule[^]*name zonefall-2 under "tolerateTaintsOf"/)
    expect(code).toBe(3)
  }
  expect(await cluster.remains()).toEqual([])
})

test('the three faults pass, and no pod of the run gets to the other nodes', LONG, async () => {
  const { core } = cluster.lab.admin
  const othersNow = async () =>
    (await core.listNode({ labelSelector: `${GROUP}=zonefall` })).items.map(
      ({ metadata, spec }) => ({
        name: metadata?.name,
        uid: metadata?.uid,
        spec,
      }),
    )
  const others = await othersNow()
  const used = new Set<string | undefined>()
  const morning = await cluster.spendNight('cassandra', [], async ({ ended }) => {
    while ((await Promise.race([ended, delay(1000, 'running')])) === 'running') {
      const { items } = await core.listPodForAllNamespaces({ labelSelector: 'zonefall.io/run' })
      for (const { spec } of items) used.add(spec?.nodeName)
    }
  })
  expect(morning).toMatchObject(GOOD_NIGHT)
  expect(others.filter(({ name }) => used.has(name))).toEqual([])
  expect(await othersNow()).toEqual(others)
})
