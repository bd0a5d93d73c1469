import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import type { Zone } from '../../lib/base/model/target.ts'
import { changeNode } from '../../lib/cluster/kube/node-state.ts'
import { readSlices } from '../../lib/cluster/kube/zone-endpoints.ts'
import { cause } from '../../lib/faults/active-fault.ts'
import { FAULTS } from '../../lib/faults/index.ts'
import { judgeOtherZones } from '../../lib/runner/preflight/outage/other-zones.ts'
import { readOutageFacts } from '../../lib/runner/preflight/outage/outage-facts.ts'
import { type BenchRun, FaultBench } from '../benches/fault-bench.ts'
import { deployProbeSet, NAMESPACE, probeSetReady, SET } from '../benches/probe-set.ts'
import { podIn } from '../benches/probe-zones.ts'

const SHIFT = FAULTS['zonal-shift']
const SOON = { timeout: 20_000, interval: 500 }
let bench: FaultBench
let zones: readonly Zone[]

beforeAll(async () => {
  bench = await FaultBench.start('zonal-shift')
  zones = await bench.zones()
  await deployProbeSet(bench.cluster)
})
afterAll(() => bench[Symbol.asyncDispose]())

async function newRun(): Promise<BenchRun> {
  onTestFinished(() => bench.heal())
  return bench.run()
}

async function createService(name: string, selector: Record<string, string>): Promise<void> {
  const body = { metadata: { name }, spec: { selector, clusterIP: 'None', ports: [{ port: 1 }] } }
  await bench.cluster.core.createNamespacedService({ namespace: NAMESPACE, body })
}

/** The last letters of the zones that a Service leads to. */
async function zonesOf(service: string): Promise<string> {
  return (await readSlices(bench.cluster, NAMESPACE))
    .filter(({ metadata }) => metadata?.labels?.['kubernetes.io/service-name'] === service)
    .flatMap(({ endpoints }) => (endpoints ?? []).flatMap(({ zone }) => zone?.at(-1) ?? []))
    .toSorted()
    .join('')
}

function setCordon({ nodes: [node] }: Zone, unschedulable: true | null): Promise<unknown> {
  return changeNode(bench.cluster, node!.name, () => ({ spec: { unschedulable } }))
}

test("a shift is refused if its end would open somebody else's cordon", async () => {
  const { context, run } = await newRun()
  await setCordon(zones[0]!, true)
  onTestFinished(async () => void (await setCordon(zones[0]!, null)))
  await expect(cause(SHIFT, context, zones[0]!)).rejects.toThrow('would uncordon')
  expect(run.journal.pending()).toEqual([])
})

test("a shift takes a zone's Ready pods out of the Services that have others, until a clean-up", async () => {
  const zone = zones[0]!
  const pod = await podIn((await newRun()).context, zone)
  await createService('all', { app: SET })
  await createService('one', { 'statefulset.kubernetes.io/pod-name': pod })
  await expect.poll(() => Promise.all([zonesOf('all'), zonesOf('one')]), SOON).toEqual(['abc', 'a'])
  const run = await newRun()

  const { plan, effect, observation } = await cause(SHIFT, run.context, zone)
  expect([await zonesOf('all'), await zonesOf('one')]).toEqual(['bc', 'a'])
  expect(observation.data).toMatchObject({ servicesOnlyThere: ['one'] })
  await probeSetReady(bench.cluster)
  await createService('late', { app: SET })
  await expect.poll(() => zonesOf('late'), SOON).toBe('bc')
  await bench.cluster.core.deleteNamespacedService({ namespace: NAMESPACE, name: 'late' })

  // To any other run, this is somebody else's shift.
  const facts = await readOutageFacts(bench.cluster, {
    target: bench.started.description,
    existing: [],
  })
  expect(judgeOtherZones(facts, [])).toMatchObject([
    { text: expect.stringContaining('under a zonal shift') },
  ])
  await expect(SHIFT.plan(run.context, zones[1]!)).rejects.toThrow('already has a zonal shift')

  expect(await SHIFT.endedEarly(run.context, plan, effect)).toBeUndefined()
  await setCordon(zone, null)
  expect(await SHIFT.endedEarly(run.context, plan, effect)).toMatch(/is not cordoned/)
  await setCordon(zone, true)

  expect(await run.replayTwice()).toEqual([])
  expect(await SHIFT.endedEarly(run.context, plan, effect)).toMatch(/was cancelled/)
  await expect.poll(() => zonesOf('all'), SOON).toBe('abc')
})
