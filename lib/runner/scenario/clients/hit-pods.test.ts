import { expect, test } from 'vitest'
import { judgeGoals } from '../../../verdict/scenario/goals.ts'
import { faultIn, minuteUnder } from '../../../verdict/testing/small-load.ts'
import { markHitPods } from './away-zones.ts'
import { ModelClients } from './testing/model-clients.ts'

const zones = ['a', 'b', 'c']
const agents = zones.map((zone) => ({ zone, node: `${zone}0`, laterNodes: [`${zone}1`] }))

/** The node of one of the two pods in zone b stops after 20 s, and the pod never returns. */
async function verdictsOf(part: number, flaw?: 'no takeover' | 'refusals'): Promise<string[]> {
  const clients = new ModelClients(
    { name: 'load', zones, rate: 240, pods: 2 },
    ({ dueNs, background }, zone, at) => {
      if (zone !== 'b' || dueNs < 19e9) return { outcome: 'ok' }
      if (at === part) return undefined
      return { outcome: flaw === 'refusals' && background ? 'fail' : 'ok' }
    },
  )
  const fault = faultIn('b', 20, 50, { name: 'stop-instance', touches: [`node/b${part}`] })
  const caused = [{ name: fault.name, plan: fault, beganAtMs: 20_000 }]
  const context = Object.create({ faultState: { caused } })
  markHitPods({ context, places: { agents, healedBefore: [] } }, clients.fleet)
  await clients.run(23)
  if (flaw !== 'no takeover') await clients.takeOver(['b'], (pod) => pod.endsWith(`${part}`))
  await clients.run(37)
  await clients.fleet.stop()
  const logged = clients.reads.histories().flatMap(({ records }) => records)
  const load = { ...clients.reads.loadFacts(), logged, statedRate: 240 }
  clients.fleet[Symbol.dispose]()
  const loads = [minuteUnder([fault], logged, { load, places: agents })]
  const faults = [Object.create({ name: fault.name, beganAtMs: 20_000 })]
  const found = judgeGoals({ demands: { goals: { p99Ms: 100 } }, loads, faults })
  return found.map(({ setting, verdict }) => `${setting} ${verdict}`)
}

test.for([0, 1])('a run is healthy although a fault has ended pod %i of a zone', async (part) => {
  expect(await verdictsOf(part)).toEqual(['goals.p99 true', 'goals.p99 true', 'rate true'])
})

test.for([0, 1])("a zone's other pod must be served after pod %i has ended", async (part) => {
  expect(await verdictsOf(part, 'refusals')).toContain('rate false')
})

test.for([0, 1])('the rate is not proven if nobody stands in for pod %i', async (part) => {
  expect(await verdictsOf(part, 'no takeover')).toContain('rate unknown')
})
