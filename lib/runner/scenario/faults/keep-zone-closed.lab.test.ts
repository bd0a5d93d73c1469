import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { startTestApiServer, type TestApiServer } from '../../../cluster/kube/testing/api-server.ts'
import type { Fault, FaultPlan } from '../../../faults/fault.ts'
import { causeFault } from './cause-fault.ts'
import { zoneToHit } from './fault-zones.ts'
import { conduct, OUTAGE, startRun } from './testing/cordon-as-outage.ts'

let api: TestApiServer
beforeEach(async () => {
  api = await startTestApiServer()
  for (const zone of ['a', 'b']) await api.addNode(`${zone}1`, zone)
})
afterEach(() => api[Symbol.asyncDispose]())

/** A cordon without a canary, which would need a scheduler. */
const CORDON: Fault<string, FaultPlan> = {
  ...OUTAGE,
  name: 'cordon-zone',
  sparesOthers: true,
  closesNodesBy: 'cordon',
  plan: async (_view, node) => ({ subject: node, text: node, touches: ['zone/a', `node/${node}`] }),
}
const SOON = { timeout: 60_000, interval: 250 }

async function cordoned(): Promise<unknown[]> {
  const { items } = await api.cluster.core.listNode()
  return items.filter(({ spec }) => spec?.unschedulable).map(({ metadata }) => metadata?.name)
}

test('nodes that join a cordoned zone are cordoned until the heal, up to the blast radius', async () => {
  const run = await startRun(api)
  const seen: unknown[] = []
  const outcome = await conduct(
    run,
    async (context) => {
      const fault = await causeFault(context, CORDON, 'zone/a', async () => {
        await zoneToHit(context, CORDON.name, 'a')
        return 'a1'
      })
      for (const name of ['b2', 'a2', 'a3']) await api.addNode(name, name[0])
      await expect.poll(cordoned, SOON).toContain('a3')
      await api.addNode('a4', 'a')
      await expect
        .poll(() => readFile(join(run.dir, 'timeline.ndjson'), 'utf8'), SOON)
        .toMatch(/a4 .* stays open/)
      seen.push(await cordoned())
      await fault.heal()
      seen.push(await cordoned())
    },
    { faults: ['cordon-zone'] },
  )
  expect({ outcome, seen }).toEqual({ outcome: 'pass', seen: [['a1', 'a2', 'a3'], []] })
})
