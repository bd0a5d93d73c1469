import { mkdtemp } from 'node:fs/promises'
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { cordonNodes } from '../../../faults/cordon-zone.ts'
import type { Fault, FaultPlan } from '../../../faults/fault.ts'
import { maxSecondsOf } from '../../../faults/node-programs.ts'
import { changeNode, changeTaints, UNREACHABLE_TAINT } from '../../../cluster/kube/node-state.ts'
import { startTestApiServer, type TestApiServer } from '../../../cluster/kube/testing/api-server.ts'
import { AvailabilityError } from '../../../base/model/errors.ts'
import { pod } from '../../preflight/testing/outage-facts.ts'
import { targetLike } from '../../preflight/testing/target-like.ts'
import { createRun } from '../../run/run.ts'
import { conductScenario } from '../../worker/conduct.ts'
import { ScenarioContext } from '../context.ts'
import { NO_SABOTAGE } from '../seams.ts'
import { causeFault } from './cause-fault.ts'
import { EvictionPostponer } from './postpone-evictions.ts'

let api: TestApiServer

beforeAll(async () => {
  api = await startTestApiServer()
  for (const zone of ['a', 'b']) await api.addNode(`${zone}1`, zone)
  await api.cluster.core.createNamespacedPod({ namespace: 'default', body: pod('default') })
})
afterEach(() => void vi.useRealTimers())
afterAll(() => api[Symbol.asyncDispose]())

/** These nodes have no machines, so a cordon stands in for their loss. */
const OUTAGE: Fault<string, FaultPlan> = {
  name: 'zone-outage',
  does: 'takes a node away',
  hits: 'nodes',
  reach: 'zone',
  needs: [],
  calls: [],
  closesNodesBy: 'taint',
  trial: () => 'a1',
  plan: async (_view, node) => ({ subject: node, text: node, touches: [`node/${node}`] }),
  inject: async (context, { subject: name }) => ({
    changes: await cordonNodes(context, [{ name, wasUnschedulable: false }]),
  }),
  observe: async (context) => ({ text: '', data: { timerSeconds: maxSecondsOf(context) } }),
  recovered: async () => undefined,
}

const take = (context: ScenarioContext, node: string, fault = OUTAGE) =>
  causeFault(context, fault, node, async () => node)
const specOf = async (name: string) => (await api.cluster.core.readNode({ name })).spec
const setCordon = (name: string, unschedulable: boolean): Promise<void> =>
  changeNode(api.cluster, name, () => ({ spec: { unschedulable } }))

async function outcomeOf(body: (context: ScenarioContext) => Promise<unknown>): Promise<string> {
  const { kubeconfig, cluster } = api
  const run = await createRun(await mkdtemp(kubeconfig), {
    format: 2,
    runId: '20260101-000000-k3f9',
    startedAt: '2026-01-01T00:00:00.000Z',
    startedAtEpochMs: Date.now(),
    seed: 's',
    target: targetLike({
      kind: 'kubeconfig',
      kubeconfig,
      context: cluster.context,
      namespace: 'runs',
      zones: [],
    }),
    options: { tier: 'full', keep: false, manifests: {}, require: [] },
    selected: [],
    supervisor: { pid: 1, startTicks: '0', bootId: '' },
    clusterUid: '',
    lockKey: '',
    before: {},
  })
  onTestFinished(() => run.close())
  const file = 'scenarios/own/own.scenario.ts'
  const options = { tags: [], tier: 'full', faults: ['zone-outage'] } as const
  const state = { run, file, seams: () => NO_SABOTAGE, env: {}, isStale: false }
  const unset = { deployment: undefined, adoption: undefined, failure: undefined, hub: undefined }
  const { outcome } = await conductScenario(
    run,
    { id: 'own/own/one', file, title: '', options },
    async (control) => {
      await using context = new ScenarioContext(control, { ...state, ...unset })
      await body(context)
      control.evidence({ check: 'ended', verdict: 'true', summary: '' })
    },
  )
  return outcome
}

test('a fault that outlasts its limit is healed, and later checks of its scenario do not count', async () => {
  const seen: unknown[] = []
  const outcome = outcomeOf(async (context) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    const { observation } = await take(context, 'a1')
    seen.push(observation.data, (await specOf('a1'))?.unschedulable)
    vi.advanceTimersByTime(255_000)
    vi.useRealTimers()
    await expect.poll(() => context.run.journal.pending(), { timeout: 30_000 }).toEqual([])
    seen.push((await specOf('a1'))?.unschedulable)
    throw new AvailabilityError('The pod did not stay away.')
  })
  await expect(outcome).rejects.toThrow('zonefall ended the fault')
  expect(seen).toEqual([{ timerSeconds: 270 }, true, undefined])
})

test('a fault that evicts at once skips its scenario, but only on the node of a protected pod', async () => {
  const fault = { ...OUTAGE, evicts: 'all' } as const
  expect(await outcomeOf((context) => take(context, 'a1', fault))).toBe('skipped')
  expect(await outcomeOf((context) => take(context, 'b1', fault))).toBe('pass')
})

test('an impaired zone prevents a fault in another, unless the scenario has hit it', async () => {
  await setCordon('b1', true)
  onTestFinished(() => setCordon('b1', false))
  await expect(outcomeOf((context) => take(context, 'a1'))).rejects.toThrow('b1 is cordoned')
  const both = outcomeOf(async (context) => [await take(context, 'b1'), await take(context, 'a1')])
  expect(await both).toBe('pass')
})

test('only the evicting taint is removed, and only shortly before the eviction', async () => {
  const postponer = new EvictionPostponer(api.cluster, [pod('default')])
  const kept = [
    { key: UNREACHABLE_TAINT, effect: 'NoSchedule' },
    { key: 'dedicated', effect: 'NoExecute' },
  ]
  await postponer.postpone(0)
  await changeTaints(api.cluster, 'a1', () => [
    ...kept,
    { key: UNREACHABLE_TAINT, effect: 'NoExecute' },
  ])
  await postponer.postpone(269_000)
  expect((await specOf('a1'))?.taints).toHaveLength(3)
  await postponer.postpone(270_000)
  expect((await specOf('a1'))?.taints).toMatchObject(kept)
})
