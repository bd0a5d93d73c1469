import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { startTestApiServer, type TestApiServer } from '../../../cluster/kube/testing/api-server.ts'
import type { Fault, FaultPlan } from '../../../faults/fault.ts'
import type { Run } from '../../run/run.ts'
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

/** Cordons zone a, runs `meanwhile`, and heals. Returns the cordoned nodes before and after the heal. */
async function duringCordon(meanwhile: (run: Run) => Promise<void>): Promise<unknown> {
  const run = await startRun(api)
  const seen: unknown[] = []
  const conducting = conduct(
    run,
    async (context) => {
      const fault = await causeFault(context, CORDON, 'zone/a', async () => {
        await zoneToHit(context, CORDON.name, 'a')
        return 'a1'
      })
      for (const name of ['b2', 'a2', 'a3']) await api.addNode(name, name[0])
      await expect.poll(cordoned, SOON).toContain('a3')
      await meanwhile(run)
      seen.push(await cordoned())
      await fault.heal()
      seen.push(await cordoned())
    },
    { faults: ['cordon-zone'] },
  )
  const outcome = await conducting.catch((error: unknown) => error)
  return { outcome, seen }
}

const SEEN = [['a1', 'a2', 'a3'], []]
const UNKNOWN = expect.any(InconclusiveError)
const timelineOf = (run: Run) => () => readFile(join(run.dir, 'timeline.ndjson'), 'utf8')

test('nodes that join a cordoned zone are cordoned until the heal', async () => {
  expect(await duringCordon(async () => undefined)).toEqual({ outcome: 'pass', seen: SEEN })
})

test('a new node beyond the blast radius stays open, and makes the scenario unknown', async () => {
  const result = await duringCordon(async (run) => {
    await api.addNode('a4', 'a')
    await expect.poll(timelineOf(run), SOON).toMatch(/a4 .* stays open/)
  })
  expect(result).toEqual({ outcome: UNKNOWN, seen: SEEN })
})

test('a scenario is unknown if the scope of a new node stays unreadable', async () => {
  const result = await duringCordon(async (run) => {
    const list = vi.spyOn(run.cluster.core, 'listNode').mockRejectedValue(new Error('Forbidden'))
    await api.addNode('a4', 'a')
    await expect.poll(timelineOf(run), SOON).toMatch(/may stay open. Forbidden/)
    list.mockRestore()
  })
  expect(result).toEqual({ outcome: UNKNOWN, seen: SEEN })
})
